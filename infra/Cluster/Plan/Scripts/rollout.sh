mysqlha=/opt/mysqlha/versions/$VERSION/mysqlha
AGENT=$mysqlha # for upgrading.sh
role() { "$mysqlha" role --address "$ADDRESS" 2>/dev/null || echo none; }
# What runs has nobody to hand over to. An agent's restart leaves its mysqld alone, and nobody else has its data.
alone() { grep -qxs 'topology: standalone' /etc/mysqlha/agent.yaml; }
runs() { [ "$(cat /etc/mysqlha/release 2>/dev/null)" = "$RELEASE" ] && systemctl -q is-active mysqlha.service; }

activate() {
    local release=/etc/mysqlha/releases/$RELEASE unit
    [ -d "$release" ] || fail "release $RELEASE is not staged: run pulumi up again"
    say "starting release $RELEASE (agent $VERSION)"
    # One that was laid down before there were tokens has no such file.
    if [ -e "$release/tokens" ]; then
        install -m 0644 "$release/tokens" /etc/mysqlha/tokens.new
        mv -f /etc/mysqlha/tokens.new /etc/mysqlha/tokens
    fi
    cp -p "$release/agent.yaml" /etc/mysqlha/agent.yaml.new
    # Its first start takes restored data over. From then on they are its own, and the line changes nothing.
    if [ -e "$DATA/restored" ] && [ -e "$DATA/mysql/ibdata1" ]; then printf '\nadopt: true\n' >>/etc/mysqlha/agent.yaml.new; fi
    mv -f /etc/mysqlha/agent.yaml.new /etc/mysqlha/agent.yaml
    for unit in mysqlha.service mysqlha-guard.service mysqlha-fence.service; do
        install -m 0644 "$release/$unit" "/etc/systemd/system/$unit"
    done
    ln -sfn "versions/$VERSION" /opt/mysqlha/current.new
    mv -fT /opt/mysqlha/current.new /opt/mysqlha/current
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
    echo "$MYSQLD" >/etc/mysqlha/mysqld
    echo "$RELEASE" >/etc/mysqlha/release
}

# For dpkg, people and scripts: manual, completion, and a command in the usual place. What runs is the version's own folder.
registered() {
    local package=/opt/mysqlha/versions/$VERSION/mysqlha.deb why
    [ ! -e "$package" ] || why=$(dpkg -i "$package" 2>&1) ||
        say "the agent is running, but its package failed to install (this affects only man pages and dpkg): $(tail -n 1 <<<"$why")"
}

answers() {
    local i
    for i in $(seq 60); do
        ! "$mysqlha" role --address "$ADDRESS" >/dev/null 2>&1 || return 0
        sleep 1
    done
    # What the agent itself has to say, not what systemd says of it.
    fail "the agent did not respond within 60 s, so the rollout stopped: check journalctl -u mysqlha; last error: $(journalctl -u mysqlha.service -n 300 -o cat 2>/dev/null | grep -E ' crit: |^mysqlha: |^  [a-z-]+ |Unhandled exception' | tail -n 1 || true)"
}

in_order() {
    local why
    # Another node may be missing until a later step replaces it.
    why=$(MYSQLHA_WAIT_SELF=1 "$mysqlha" wait --timeout "$WAIT" --address "$ADDRESS" 2>&1 >/dev/null) ||
        fail "the node is not healthy on release $RELEASE, so the rollout stopped: ${why#mysqlha: }; fix the cause, then run pulumi up again"
    say "running release $RELEASE as $(role)"
}

follows() { # within a while; a change of leader is not over when the old one has stopped leading
    local i
    for i in $(seq 20); do
        case "$(role)" in follower) return 0 ;; leader) return 1 ;; esac
        sleep 0.5
    done
    return 1
}

hand_over() {
    local why= to i until=$((SECONDS + WAIT))
    # A follower that was restarted is a slow leader until it has loaded its cache.
    while [ "$SECONDS" -lt "$until" ] && [[ $("$mysqlha" status --json --address "$ADDRESS" 2>/dev/null || true) == *'"loadsCache":true'* ]]; do
        sleep 1
    done
    say "switching over to another leader"
    # To a named node: left to itself the cluster may find this one best again. Who cannot take over now may in a moment.
    for i in 1 2 3; do
        for to in $SEEDS; do
            why=$("$mysqlha" switchover --to "$to" --address "$ADDRESS" 2>&1 >/dev/null) || true
            ! follows || return 0
        done
        sleep 3
    done
    fail "the switchover failed, so release $RELEASE was not started on the leader: ${why#mysqlha: }; fix the cause, then run pulumi up again"
}

# The session proxy of an earlier version runs until its clients have left, and loads files of its folder when it needs them.
in_use() { # folder
    local program
    for program in /proc/[0-9]*/exe; do
        [ ! "$program" -ef "$1/mysqlha" ] || return 0
    done
    return 1
}

prune() { # what runs, and the two before it, stay
    local folder
    for folder in /opt/mysqlha/versions /etc/mysqlha/releases; do
        find "$folder" -mindepth 1 -maxdepth 1 -printf '%T@ %f\n' | sort -rn | tail -n +4 | cut -d ' ' -f 2 | while read -r old; do
            [ "$old" = "$VERSION" ] || [ "$old" = "$RELEASE" ] || in_use "$folder/$old" || rm -rf "${folder:?}/$old"
        done
    done
}

main() {
    local had_leader=no
    ! led "$mysqlha" || had_leader=yes
    case "$ROUND" in
        first)
            [ "$had_leader" = no ] || undo_unwanted_upgrade
            if ! runs; then
                if [ "$(role)" = leader ] && ! alone; then
                    say "the leader gets release $RELEASE last"
                    return
                fi
                activate
            fi
            answers
            # Without a leader there is nothing to come back to yet: the second round waits.
            if [ "$had_leader" = yes ]; then in_order; else say "running release $RELEASE; the cluster has no leader yet"; fi
            ;;
        last)
            if ! runs; then
                [ "$(role)" != leader ] || alone || hand_over
                activate
            fi
            answers
            in_order
            registered
            prune
            ;;
    esac
}
