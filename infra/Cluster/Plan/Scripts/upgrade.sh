# shellcheck shell=bash disable=SC2154 # program and beside are from mysql.sh
# Gives the cluster the MySQL that the prepare step has unpacked. 'mysqlha upgrade' changes all servers, so on later nodes only the
# package is left to install.
here() { "$AGENT" "$@" --address "$ADDRESS"; }

uses() { # program
    local found
    # Some processes end while it looks.
    for found in $({ grep -lx mysqld /proc/[0-9]*/comm 2>/dev/null || true; } | cut -d / -f 3); do
        if grep -qszxF -- "--datadir=$DATA/mysql" "/proc/$found/cmdline" && cmp -s "/proc/$found/exe" "$1"; then return 0; fi
    done
    return 1
}

upgrade() {
    local result=/run/mysqlha-upgrade.log until=$((SECONDS + WAIT))
    # Progress is shown at once. A cluster that has just changed may refuse for a while, but obstacles stay.
    while ! here upgrade "$@" 2>&1 | tee "$result"; do
        if [ "$SECONDS" -ge "$until" ] || grep -qE '^(obstacle|PROBLEM): ' "$result"; then
            fail "mysqlVersion '$MYSQL': 'mysqlha upgrade $*' stopped: $({ grep -E '^(obstacle|PROBLEM|mysqlha): ' "$result" || true; } | tr '\n' ' ')Then run pulumi up again, or set the former version"
        fi
        sleep 5
    done
}

main() {
    local wanted=$beside/$MYSQL$program last open=no found folder how=()
    [ -n "$SEEDS" ] || how=(--interrupt-writes)
    last=$(here upgrade --json 2>/dev/null | sed 's/\\u002B/+/g') || true
    ! grep -qE '"phase":"(checking|rolling|returning)"' <<<"$last" || open=yes
    if [ "$open" = yes ] && { ! grep -qF "\"mysqld\":\"$wanted\"" <<<"$last" || grep -qF '"phase":"returning"' <<<"$last"; }; then
        say "undoing an unfinished upgrade"
        upgrade --back
        open=no
    fi
    if [ "$open" = yes ] || ! uses "$wanted"; then
        say "upgrading all nodes to MySQL $MYSQL"
        upgrade --mysqld "$wanted" "${how[@]}"
    fi
    # For restores, the client and dpkg. No server runs the package's old program any more.
    if ! fits; then
        found=$(exactly "$MYSQL")
        [ -n "$found" ] || fail "mysqlVersion '$MYSQL': the package archive has only $(list): choose a listed version"
        install_mysql "$found"
        keep
    fi
    for folder in "$beside"/*; do
        [ "$folder" = "$beside/$MYSQL" ] || { [ ! -L "$folder/usr" ] && uses "$folder$program"; } || rm -rf "$folder"
    done
    say "running MySQL $MYSQL"
}
