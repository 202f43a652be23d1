# Makes the machine a node of the cluster. What is there already stays. The ring key comes over standard input.
main() {
    local key why new=/etc/mysqlha/agent.yaml.new
    key=$(cat)
    if [ ! -s /etc/mysqlha/ring.key ]; then
        [ -n "$key" ] || fail "no ring key was received on standard input: run $AGAIN again"
        (umask 077 && printf '%s\n' "$key" >/etc/mysqlha/ring.key.new)
        chown mysqlha:mysqlha /etc/mysqlha/ring.key.new
        settle /etc/mysqlha/ring.key.new /etc/mysqlha/ring.key
        say 'ring key installed'
    fi
    [ ! -s /etc/mysqlha/agent.yaml ] || return 0
    printf '%s' "$AGENT_YAML" >"$new"
    chmod 0644 "$new"
    why=$(mysqlha agent --config "$new" --check 2>&1) || {
        rm -f "$new"
        fail "the agent rejected its configuration: $(echo "$why" | tail -n +2 | tr -s ' \n' ' ')"
    }
    settle "$new" /etc/mysqlha/agent.yaml
    say 'configuration written to /etc/mysqlha/agent.yaml'
}
