unpack() { # the agent's package, or an archive of its files alone; folder
    if [ "$(head -c 7 "$1" | tr -d '\0')" = '!<arch>' ]; then
        dpkg-deb -x "$1" "$2/all" && cp -al "$2"/all/usr/lib/mysqlha/* "$2" && rm -r "$2/all" && cp "$1" "$2/mysqlha.deb"
    else
        tar -xzf "$1" -C "$2" --no-same-owner
    fi
}

lay_down() { # folder
    if [ ! -x "$1/mysqlha" ]; then
        [ -s "$ARCHIVE" ] || fail "agent $VERSION is not on the machine ($ARCHIVE is missing): run pulumi up --replace with the resource $RESOURCE"
        rm -rf "$1.new"
        mkdir "$1.new"
        unpack "$ARCHIVE" "$1.new" ||
            fail "agent $VERSION cannot be unpacked ($(room) MiB are free on the root disk): free disk space, then run pulumi up again"
        chmod -R go-w,a+rX "$1.new"
        "$1.new/mysqlha" version >/dev/null || fail "agent $VERSION does not run on this machine: use a build for $(uname -m)"
        settle "$1.new" "$1"
    fi
    rm -f "$ARCHIVE"
}

# An older agent cannot roll, so the next steps stop all nodes.
may_stop() {
    [ -n "$INTERRUPTS" ] ||
        fail "its agent is older than $OLDEST, so the upgrade stops all nodes for about a minute; none was touched: run 'pulumi config set acceptInterruption true', then pulumi up"
    ! grep -Eq '"paused": ?true' <<<"$(/opt/mysqlha/current/mysqlha status --json --address "$ADDRESS" 2>/dev/null || true)" ||
        fail "the cluster is paused, and would elect no leader after the upgrade; no node was touched: run 'sudo mysqlha resume', then pulumi up"
}

main() {
    local alone='topology: standalone'
    if grep -qxF "$alone" <<<"$AGENT_YAML" && [ -s /etc/mysqlha/agent.yaml ] && ! grep -qxF "$alone" /etc/mysqlha/agent.yaml; then
        fail "nodes is 1, but this node belongs to a cluster, which cannot shrink to one node: set nodes to 3 or more; nothing was changed"
    fi
    local place=/opt/mysqlha/versions/$VERSION release=/etc/mysqlha/releases/$RELEASE
    if is_older /opt/mysqlha/current; then may_stop; fi
    lay_down "$place"
    ! is_older "$place" || fail "agent $VERSION is older than $OLDEST: set agentArchive to a newer package, or remove the key"
    ln -sfn "versions/$VERSION" /opt/mysqlha/tool.new
    settle /opt/mysqlha/tool.new /opt/mysqlha/tool
    ln -sfn /opt/mysqlha/current/mysqlha /usr/local/bin/mysqlha
    put 0755 /opt/mysqlha/fence "$FENCE"
    put 0755 /opt/mysqlha/hand-over "$HAND_OVER"
    install -d -m 0755 "$release"
    put "$([ "$SECRET" ] && echo 0640 || echo 0644)" "$release/agent.yaml" "$AGENT_YAML"
    chgrp mysqlha "$release/agent.yaml"
    local wrong
    wrong=$("$place/mysqlha" agent --config "$release/agent.yaml" --check 2>&1) ||
        fail "the agent rejected its configuration, and nothing was changed: $(echo "$wrong" | tail -n +2 | tr -s ' \n' ' ')"
    put 0644 "$release/mysqlha.service" "$AGENT_UNIT"
    put 0644 "$release/mysqlha-guard.service" "$GUARD_UNIT"
    put 0644 "$release/mysqlha-fence.service" "$FENCE_UNIT"
    say "release $RELEASE (agent $VERSION) staged"
}
