# shellcheck shell=bash
# The key has another type than that of the user data, so sshd serves both.
main() {
    local file=/etc/ssh/ssh_host_ecdsa_key settings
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
    own_host_key ecdsa
    cut -d ' ' -f 1,2 $file.pub
}
