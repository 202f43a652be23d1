main() {
    local until=$((SECONDS + WAIT))
    # A node on a new data volume joins the cluster and is cloned first.
    while [ ! -r "$DATA/client.cnf" ]; do
        [ "$SECONDS" -lt "$until" ] || fail "$DATA/client.cnf is still missing after $WAIT s: check the agent's log (journalctl -u mysqlha), then run pulumi up again"
        sleep 1
    done
    sed -n 's/^password=//p' "$DATA/client.cnf"
}
