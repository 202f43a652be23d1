# shellcheck shell=bash
main() {
    is_older /opt/mysqlha/current || return 0
    # Disabled, so that a reboot does not bring it into the new ring. The rollout enables it again.
    systemctl -q disable --now mysqlha.service
    /opt/mysqlha/fence
    say "stopped the agent, which is older than $OLDEST, and its mysqld"
}
