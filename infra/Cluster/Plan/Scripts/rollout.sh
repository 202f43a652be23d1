# shellcheck shell=bash disable=SC2153,SC2154 # program is from mysql.sh, and beside from programs.sh
runs() {
    [ "$(cat /etc/mysqlha/release 2>/dev/null)" = "$RELEASE" ] && [ -s /etc/mysqlha/agent.yaml ] && systemctl -q is-active mysqlha.service
}

activate() {
    local release=/etc/mysqlha/releases/$RELEASE unit
    [ -d "$release" ] || fail "release $RELEASE is not staged: run pulumi up again"
    say "starting release $RELEASE (agent $VERSION)"
    cp -p "$release/agent.yaml" /etc/mysqlha/agent.yaml.new
    # Its first start takes restored data over. From then on they are its own, and the line changes nothing.
    if [ -e "$DATA/restored" ] && [ -e "$DATA/mysql/ibdata1" ]; then printf '\nadopt: true\n' >>/etc/mysqlha/agent.yaml.new; fi
    settle /etc/mysqlha/agent.yaml.new /etc/mysqlha/agent.yaml
    for unit in mysqlha.service mysqlha-guard.service mysqlha-fence.service; do
        install -m 0644 "$release/$unit" "/etc/systemd/system/$unit.new"
        settle "/etc/systemd/system/$unit.new" "/etc/systemd/system/$unit"
    done
    ln -sfn "versions/$VERSION" /opt/mysqlha/current.new
    settle /opt/mysqlha/current.new /opt/mysqlha/current
    systemctl daemon-reload
    systemctl -q enable mysqlha-fence.service mysqlha-guard.service mysqlha.service
    systemctl start mysqlha-fence.service
    # Before the agent, which leads with no guard. mysqld does not notice: the guard only holds it by a handle.
    systemctl restart mysqlha-guard.service
    if [ "$(cat /etc/mysqlha/mysqld 2>/dev/null)" != "$MYSQLD" ]; then
        # A running mysqld keeps the settings it started with. This one does not lead: as in a crash of it, nothing is lost.
        systemctl stop mysqlha.service
        /opt/mysqlha/fence --only-mysqld
    fi
    systemctl restart mysqlha.service
    put 0644 /etc/mysqlha/mysqld "$MYSQLD"$'\n'
    put 0644 /etc/mysqlha/release "$RELEASE"$'\n'
}

# For dpkg, people and scripts: manual, completion, and a command in the usual place. What runs is the version's own folder.
registered() {
    local package=/opt/mysqlha/versions/$VERSION/mysqlha.deb why
    [ ! -e "$package" ] || why=$(dpkg -i "$package" 2>&1) ||
        say "the agent is running, but its package failed to install (this affects only man pages and dpkg): $(tail -n 1 <<<"$why")"
}

# What the agent itself has to say, not what systemd says of it.
explain() {
    local last
    last=$(journalctl -u mysqlha.service --since "-$((SECONDS + 1))s" -n 300 -o cat 2>/dev/null |
        sed -nE '/ crit: |^mysqlha: |^  [^ ]+ |Unhandled exception/p' | tail -n 1) || true
    [ -z "$last" ] || fail "the agent's last error: $last"
    exit 1
}

# What runs, and the two before it, stay. The session proxy of an earlier version runs until its clients have left, and loads files of
# its folder when it needs them.
prune() {
    local folder
    for folder in /opt/mysqlha/versions /etc/mysqlha/releases; do
        find "$folder" -mindepth 1 -maxdepth 1 -printf '%T@ %f\n' | sort -rn | tail -n +4 | cut -d ' ' -f 2 | while read -r old; do
            [ "$old" = "$VERSION" ] || [ "$old" = "$RELEASE" ] ||
                in_use "$folder/$old/mysqlha" || rm -rf "${folder:?}/$old"
        done
    done
}

main() {
    local installed=false leaderless=false turn=0
    if runs; then installed=true; fi
    stack turn --round "$ROUND" --installed="$installed" ${MYSQL:+--mysqld "$beside/$MYSQL$program"} || turn=$?
    case $turn in
        0) ;;
        3) leaderless=true ;;
        4) return 0 ;;
        *) exit 1 ;;
    esac
    [ "$installed" = true ] || activate
    stack rejoin --release "$(cat /etc/mysqlha/release)" --leaderless="$leaderless" || explain
    if [ "$ROUND" = last ]; then
        registered
        prune
    fi
}
