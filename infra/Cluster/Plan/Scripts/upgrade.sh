# shellcheck shell=bash disable=SC2154 # program and beside are from mysql.sh
# Gives the cluster the MySQL that the prepare step has unpacked. 'mysqlha upgrade' changes all servers, so on later nodes only the
# package is left to install.

uses() { # program
    local found
    # Some processes end while it looks.
    for found in $({ grep -lx mysqld /proc/[0-9]*/comm 2>/dev/null || true; } | cut -d / -f 3); do
        if grep -qszxF -- "--datadir=$DATA/mysql" "/proc/$found/cmdline" && cmp -s "/proc/$found/exe" "$1"; then return 0; fi
    done
    return 1
}

main() {
    local wanted=$beside/$MYSQL$program found folder how=()
    [ -n "$SEEDS" ] || how=(--interrupt-writes)
    if [ -n "$(unfinished)" ] || ! uses "$wanted"; then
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
