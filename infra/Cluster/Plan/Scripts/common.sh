set -Eeuo pipefail
export LC_ALL=C.UTF-8 PATH=/usr/sbin:/usr/bin:/sbin:/bin
AGAIN='pulumi up'
MAKE_ROOM='free disk space, or raise rootGb'
fail() { trap - ERR; printf '%s (%s): %s\n' "$NODE" "$ADDRESS" "$*" >&2; exit 1; }
say() { printf '%s: %s\n' "$NODE" "$*"; }
trap 'fail "\"$BASH_COMMAND\" exited with status $?: fix the error above, then run pulumi up again"' ERR
# MiB free on the root disk. (-m is GNU's alone, and Ubuntu has Rust's coreutils.)
room() { echo $(($(df -k --output=avail / | tail -n 1) / 1024)); }
# A power cut leaves the old file or the whole new one.
settle() { sync -f "${1%/*}" && mv -fT "$1" "$2"; } # new, place
put() { # mode, place, text
    (umask 077 && printf '%s' "$3" >"$2.new")
    chmod "$1" "$2.new"
    settle "$2.new" "$2"
}
# Runs after main: what a step reports as done is on the disk.
flush() { sync -f /etc /opt /usr /var; }
# Replaces the line of a mount point in fstab, or removes it.
mounts() { # folder, line
    local lines
    lines=$(sed "\\, $1 ,d" /etc/fstab)
    [ $# = 1 ] || lines+=$'\n'$2
    put 0644 /etc/fstab "$lines"$'\n'
}
in_use() { # program
    local running
    for running in /proc/[0-9]*/exe; do
        [ ! "$running" -ef "$1" ] || return 0
    done
    return 1
}
# Whether a folder has an agent that shares no ring with the stack's.
is_older() { # folder
    local version
    version=$(trap - ERR; "$1/mysqlha" version 2>/dev/null) || return 1
    version=${version#mysqlha }
    dpkg --compare-versions "${version%%[-+]*}" lt "$OLDEST"
}
# Lets the agent decide. It prints its own errors. The key is named, because a new machine has no agent.yaml yet.
stack() {
    local seed peers=()
    for seed in $SEEDS; do peers+=(--peer "$seed"); done
    /opt/mysqlha/tool/mysqlha stack "$@" --node "$NODE" --address "$ADDRESS" "${peers[@]}" --timeout "$WAIT" \
        --ring-key /etc/mysqlha/ring.key
}
