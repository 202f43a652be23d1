put() { # mode, place, text
    local new="$2.new"
    (umask 077 && printf '%s' "$3" >"$new")
    chmod "$1" "$new"
    mv -f "$new" "$2"
}

unpack() { # the agent's package, or an archive of its files alone
    if [ "$(head -c 7 "$ARCHIVE")" = '!<arch>' ]; then
        dpkg-deb -x "$ARCHIVE" "$1/all" && mv "$1"/all/usr/lib/mysqlha/* "$1" && rm -r "$1/all" && cp "$ARCHIVE" "$1/mysqlha.deb"
    else
        tar -xzf "$ARCHIVE" -C "$1" --no-same-owner
    fi
}

main() {
    local alone='topology: standalone'
    if grep -qxF "$alone" <<<"$AGENT_YAML" && [ -e /etc/mysqlha/release ] && ! grep -qxF "$alone" /etc/mysqlha/agent.yaml; then
        fail "nodes is 1, but this node belongs to a cluster, which cannot shrink to one node: set nodes to 3 or more; nothing was changed"
    fi
    local place=/opt/mysqlha/versions/$VERSION release=/etc/mysqlha/releases/$RELEASE
    if [ ! -x "$place/mysqlha" ]; then
        [ -e "$ARCHIVE" ] || fail "agent $VERSION is not on the machine ($ARCHIVE is missing): run pulumi up --replace with the resource $RESOURCE"
        rm -rf "$place.new"
        mkdir "$place.new"
        unpack "$place.new" ||
            fail "agent $VERSION cannot be unpacked ($(room) MiB are free on the root disk): free disk space, then run pulumi up again"
        chmod -R go-w,a+rX "$place.new"
        "$place.new/mysqlha" version >/dev/null || fail "agent $VERSION does not run on this machine: use a build for $(uname -m)"
        sync -f "$place.new"
        mv -T "$place.new" "$place"
    fi
    rm -f "$ARCHIVE"
    ln -sfn /opt/mysqlha/current/mysqlha /usr/local/bin/mysqlha
    put 0755 /opt/mysqlha/fence "$FENCE"
    put 0755 /opt/mysqlha/hand-over "$HAND_OVER"
    install -d -m 0755 "$release"
    put "$([ "$SECRET" ] && echo 0640 || echo 0644)" "$release/agent.yaml" "$AGENT_YAML"
    chgrp mysqlha "$release/agent.yaml"
    put 0644 "$release/tokens" "$TOKENS"
    local wrong
    wrong=$("$place/mysqlha" agent --config "$release/agent.yaml" --check 2>&1) ||
        fail "the agent rejected its configuration, and nothing was changed: $(echo "$wrong" | tail -n +2 | tr -s ' \n' ' ')"
    # The step that fills it waits for more than the agent does.
    [ -e /etc/mysqlha/client-names ] || put 0644 /etc/mysqlha/client-names ''
    put 0644 "$release/mysqlha.service" "$AGENT_UNIT"
    put 0644 "$release/mysqlha-guard.service" "$GUARD_UNIT"
    put 0644 "$release/mysqlha-fence.service" "$FENCE_UNIT"
    say "release $RELEASE (agent $VERSION) staged"
}
