main() {
    local until=$((SECONDS + WAIT)) why
    # A node on a new data volume joins the cluster and is cloned first.
    while [ ! -r "$DATA/client.cnf" ]; do
        [ "$SECONDS" -lt "$until" ] || fail "$DATA/client.cnf is still missing after $WAIT s: check the agent's log (journalctl -u mysqlha), then run pulumi up again"
        sleep 1
    done
    # A standby has the primary's accounts by now, but their password arrives separately.
    while [ -n "${STANDBY:-}" ] && ! why=$(mysql --defaults-file="$DATA/client.cnf" --host="$ADDRESS" --connect-timeout=10 -e 'DO 0' 2>&1); do
        [ "$SECONDS" -lt "$until" ] || fail "the primary's login does not work on this standby after $WAIT s ($why): check 'mysqlha standby status', and that clientUser is the primary's, then run pulumi up again"
        sleep 1
    done
    sed -n 's/^password=//p' "$DATA/client.cnf"
}
