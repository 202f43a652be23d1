# shellcheck shell=bash
# Gives sshd a host key of this type that was made on the machine. Open sessions outlive its restart.
own_host_key() { # type
    local key=/etc/ssh/ssh_host_$1_key comment=made-by-mysqlha
    if ! grep -qs " $comment\$" "$key.pub"; then
        rm -f "$key.new" "$key.new.pub"
        ssh-keygen -q -t "$1" -N '' -C $comment -f "$key.new"
        settle "$key.new" "$key"
        settle "$key.new.pub" "$key.pub"
    fi
    systemctl try-restart ssh.service
}
