founded() {
    local answer=0
    stack founded || answer=$?
    [ "$answer" = 0 ] || [ "$answer" = 3 ] || exit 1
    return "$answer"
}

main() {
    local mysqlha=/opt/mysqlha/versions/$VERSION/mysqlha key=/etc/mysqlha/restore.key good=yes service=(--region "$REGION")
    if [ -e "$DATA/mysql/ibdata1" ] || [ -e /etc/mysqlha/release ] || founded; then
        say "the cluster already has data, so restoreFrom is ignored"
        return
    fi
    say "restoring $FROM (target: $TO)"
    (umask 077 && printf '%s\n' "$KEY" >"$key")
    chown mysqlha:mysqlha "$key"
    # Before there are data: without this file its agent would leave them alone.
    touch "$DATA/restored"
    sync -f "$DATA"
    [ -z "$ENDPOINT" ] || service+=(--endpoint "$ENDPOINT")
    [ -z "$CREDENTIALS" ] || service+=(--credentials "$CREDENTIALS")
    [ -z "$ZONE" ] || service+=(--time-zone "$ZONE")
    [ -z "$XA" ] || service+=(--prepared-xa "$XA")
    [ -z "$STORED_AT" ] || service+=(--as-stored-at "$STORED_AT")
    runuser -u mysqlha -- "$mysqlha" restore --backups "$FROM" "${service[@]}" --key "$key" --data "$DATA/mysql" --mysqld /usr/sbin/mysqld --to "$TO" ||
        good=no
    rm -f "$key"
    sync -f "$DATA"
    [ "$good" = yes ] || fail "nothing was restored from $FROM, and no agent was started: fix the error above, then run pulumi up again"
}
