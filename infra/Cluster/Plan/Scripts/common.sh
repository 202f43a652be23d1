set -Eeuo pipefail
export LC_ALL=C.UTF-8 PATH=/usr/sbin:/usr/bin:/sbin:/bin
AGAIN='pulumi up'
MAKE_ROOM='free disk space, or raise rootGb'
fail() { trap - ERR; printf '%s (%s): %s\n' "$NODE" "$ADDRESS" "$*" >&2; exit 1; }
say() { printf '%s: %s\n' "$NODE" "$*"; }
trap 'fail "\"$BASH_COMMAND\" exited with status $?: fix the error above, then run pulumi up again"' ERR
# MiB free on the root disk. (-m is GNU's alone, and Ubuntu has Rust's coreutils.)
room() { echo $(($(df -k --output=avail / | tail -n 1) / 1024)); }
# Whether a node that can be reached knows of a leader; the program to ask with is the argument.
led() { local a=("--address" "$ADDRESS"); for s in $SEEDS; do a+=(--address "$s"); done; "$1" status "${a[@]}" >/dev/null 2>&1; }
