# shellcheck shell=bash
serves() { # public key
    local served
    for _ in {1..10}; do
        served=$(trap - ERR; ssh-keyscan -t ecdsa "$ADDRESS" 2>/dev/null) || true
        [[ $served != *"$1"* ]] || return 0
        sleep 1
    done
    return 1
}

# The key has another type than that of the user data, so sshd serves both.
main() {
    local file=/etc/ssh/ssh_host_ecdsa_key key
    # shellcheck source=/dev/null
    . /etc/os-release
    case "$ID" in
        ubuntu | debian) ;;
        *) fail "the machine runs ${PRETTY_NAME:-$ID}, which is not supported: choose an Ubuntu or Debian image" ;;
    esac
    own_host_key ecdsa
    key=$(cut -d ' ' -f 1,2 $file.pub)
    serves "$key" || fail "sshd does not serve $file: allow it in HostKey and HostKeyAlgorithms, then run pulumi up again"
    echo "$key"
}
