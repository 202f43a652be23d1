# Starts the agent where it does not run, and waits until the node is in order.
main() {
    local why last=
    if ! systemctl -q is-active mysqlha.service; then
        say 'starting the agent'
        systemctl -q enable mysqlha-fence.service mysqlha-guard.service mysqlha.service
        systemctl start mysqlha.service
    fi
    why=$(mysqlha wait --self --timeout "$WAIT" 2>&1 >/dev/null) || {
        # What the agent itself has to say, not what systemd says of it.
        last=$(journalctl -u mysqlha.service -n 300 -o cat 2>/dev/null | grep -E ' crit: |^mysqlha: |^  [a-z-]+ |Unhandled exception' | tail -n 1) || true
        fail "${why#mysqlha: }${last:+; last agent error: $last}"
    }
    say "role $(mysqlha role)"
}
