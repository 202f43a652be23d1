# MySQL's programs where there are none, and the agent's package where VERSION is to be installed: it comes over standard input.
file=/var/cache/apt/archives/mysqlha-install.deb

work() {
    local found
    if [ -n "$LACKS_MYSQL" ]; then
        choose
        say "installing MySQL ${found% *}"
        # Should a server package come along some day: its service would take our port.
        [ -e /etc/systemd/system/mysql.service ] || ln -sfn /dev/null /etc/systemd/system/mysql.service
        install_mysql "$found"
        keep
    fi
    zones
    [ -n "$VERSION" ] || return 0
    say "installing mysqlha $VERSION"
    # If somebody has changed the sample in /etc/mysqlha, dpkg would ask what to do with it.
    apt_get install -y --no-install-recommends -o Dpkg::Options::=--force-confold "$file"
    rm -f "$file"
}

main() {
    if [ -n "$VERSION" ]; then
        cat >"$file" || fail "the package cannot be written to $file ($(room) MiB free): $MAKE_ROOM, then run $AGAIN again"
        echo "$SUM  $file" | sha256sum --status --check || fail "the package upload is incomplete: run $AGAIN again"
    fi
    work </dev/null
}
