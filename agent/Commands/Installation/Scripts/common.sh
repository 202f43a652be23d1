set -Eeuo pipefail
export LC_ALL=C.UTF-8 PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
AGAIN='mysqlha install'
MAKE_ROOM='free disk space'
fail() { trap - ERR; printf '%s\n' "$*" >&2; exit 1; }
# A login shell may print texts of its own before.
say() { printf ':: %s\n' "$*"; }
trap 'fail "\"$BASH_COMMAND\" exited with status $?: fix the error above, then run $AGAIN again"' ERR
# MiB free on the root disk, or where a folder is. (-m is GNU's alone, and Ubuntu has Rust's coreutils.)
room() { echo $(($(df -k --output=avail "${1:-/}" | tail -n 1) / 1024)); }
# A power cut leaves the old file or the whole new one.
settle() { sync -f "${1%/*}" && mv -fT "$1" "$2"; } # new, place
put() { # mode, place, text
    (umask 077 && printf '%s' "$3" >"$2.new")
    chmod "$1" "$2.new"
    settle "$2.new" "$2"
}
# Runs after main: what a step reports as done is on the disk.
flush() { sync -f /etc /usr /var; }
