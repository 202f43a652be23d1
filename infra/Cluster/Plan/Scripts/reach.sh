# A disk that a larger rootGb made grow: partition and file system follow at the next boot, or now.
grow() {
    local part
    command -v cloud-init >/dev/null || return 0
    for part in growpart resizefs; do
        timeout 60 cloud-init single --name "$part" --frequency always >/dev/null 2>&1 || true
    done
}

# Whether a node knows of a leader. The stage step comes later, so this asks the agent that runs.
led() {
    local seed nodes=(--address "$ADDRESS")
    for seed in $SEEDS; do nodes+=(--address "$seed"); done
    /opt/mysqlha/current/mysqlha status "${nodes[@]}" >/dev/null 2>&1
}

is_whole() { [ -s /etc/mysqlha/ring.key ] && [ -s /etc/mysqlha/agent.yaml ] && [ -s /etc/systemd/system/mysqlha.service ]; }

main() {
    local free why
    [ "$(uname -m)" = "$KERNEL" ] || fail "the processor is $(uname -m), but the configured architecture is $ARCHITECTURE ($KERNEL): choose an instance type and an image of that architecture"
    # Its own errors are not ours; what we need of it is checked below.
    ! command -v cloud-init >/dev/null || timeout 300 cloud-init status --wait >/dev/null 2>&1 || true
    grow
    if [ -e /etc/mysqlha/release ] && ! mountpoint -q "$DATA"; then
        # Its agent cannot start before the next step has formatted or mounted the volume. Types of other machines are not changed meanwhile.
        say "machine is reachable; data volume is not mounted yet"
        return
    fi
    if [ -e /etc/mysqlha/release ] && ! is_whole; then
        # Waiting for its agent would keep the later steps from writing these files.
        say "machine is reachable; its key, configuration or unit is empty: run pulumi up --replace '**$NODE-release-change'"
        return
    fi
    if is_older /opt/mysqlha/current; then
        say "machine is reachable; its agent is older than $OLDEST"
        return
    fi
    if [ -e /etc/mysqlha/release ]; then
        # A node of ours that was stopped or changed: the next machine has to wait until this one is back.
        if led; then
            why=$(/opt/mysqlha/current/mysqlha wait --self --timeout "$WAIT" --address "$ADDRESS" 2>&1 >/dev/null) ||
                fail "the node has not rejoined the cluster, so no other machine is changed: ${why#mysqlha: }; fix the cause, then run pulumi up again"
            say "node is in the cluster"
        else
            say "machine is reachable; no node knows of a leader"
        fi
        return
    fi
    free=$(room)
    [ "$free" -ge 1200 ] || fail "the root disk ($ROOT_GB GiB) has $free MiB free, and 1200 are needed: free disk space, or raise rootGb"
    say "machine is reachable"
}
