# shellcheck shell=bash
# The key has another type than that of the user data, so sshd serves both. The first one has to stay: an interrupted
# removal of the node takes this step out of the stack's state, and the next run then knows no other key.
main() {
    local file=/etc/ssh/ssh_host_ecdsa_key comment=made-by-mysqlha settings
    # shellcheck source=/dev/null
    . /etc/os-release
    case "$ID" in
        ubuntu | debian) ;;
        *) fail "the machine runs ${PRETTY_NAME:-$ID}, which is not supported: choose an Ubuntu or Debian image" ;;
    esac
    settings=$(sshd -T)
    if ! grep -qix "hostkey $file" <<<"$settings" || ! grep -qiE '^hostkeyalgorithms .*\becdsa-sha2-nistp256(,|$)' <<<"$settings"; then
        fail "sshd would not serve $file: allow it in HostKey and HostKeyAlgorithms, then run pulumi up again"
    fi
    if ! grep -qs " $comment\$" $file.pub; then
        rm -f $file.new $file.new.pub
        ssh-keygen -q -t ecdsa -N '' -C $comment -f $file.new
        settle $file.new $file
        settle $file.new.pub $file.pub
    fi
    # Open sessions outlive the restart.
    systemctl try-restart ssh.service
    cut -d ' ' -f 1,2 $file.pub
}
