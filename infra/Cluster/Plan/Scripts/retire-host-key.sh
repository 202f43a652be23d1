# shellcheck shell=bash
main() {
    own_host_key ed25519
    say "sshd no longer has the host key of the user data"
}
