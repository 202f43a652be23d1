# MySQL's programs: which version a machine has, and which it gets. MYSQL is the version that is asked for, or nothing. The cloud stack
# and 'mysqlha install' have this file in common.
program=/usr/sbin/mysqld
beside=/opt/mysqlha/mysql

apt_get() { # a failure becomes one sentence
    local log i
    log=$(mktemp -p /run)
    for i in $(seq 60); do
        if DEBIAN_FRONTEND=noninteractive apt-get -q -o DPkg::Lock::Timeout=300 -o Acquire::Retries=2 "$@" >"$log" 2>&1; then
            rm -f "$log"
            return
        fi
        # A machine that has just been made updates its lists by itself; that lock is not waited for by the option above.
        grep -q 'Could not get lock' "$log" || break
        sleep 5
    done
    tail -n 20 "$log" >&2
    if grep -q 'No space left on device\|enough free space' "$log"; then
        fail "the root disk is full ($(room) MiB free): $MAKE_ROOM, then run $AGAIN again"
    elif grep -qE 'Temporary failure resolving|Could not (resolve|connect)|Cannot initiate|Network is unreachable|Failed to fetch|Some index files failed' "$log"; then
        fail "the package archive is unreachable: check the machine's route, DNS and proxy, then run $AGAIN again"
    fi
    fail "apt-get $* failed: fix the error above, then run $AGAIN again"
}

# What replaces programs by itself on an Ubuntu leaves ours alone: a mysqld changes by an upgrade only, and an agent is not restarted
# for the sake of a mysqld that would run on.
keep() {
    apt-mark -q hold "$(package)" >/dev/null
    [ ! -d /etc/needrestart/conf.d ] || echo '$nrconf{override_rc}{qr(^mysqlha)} = 0;' >/etc/needrestart/conf.d/mysqlha.conf
}

package() { dpkg -S "$program" | cut -d : -f 1; }
installed() { dpkg-query -W -f '${Version}' "$(package)"; }
number() { echo "${1%%[-+~]*}"; } # MySQL's own, 8.4.10, of a package's version
series() { number "$1" | cut -d . -f 1,2; }

# Version and package of each server in the archive that an agent can run, oldest first: the distribution's, or MySQL's own. Programs
# only: a package with a server of its own would start it on our port.
offered() {
    local name
    { apt-cache pkgnames mysql-server-core; apt-cache pkgnames mysql-community-server-core; } | sed '/dbgsym/d' | sort -u | while read -r name; do
        apt-cache madison "$name" | tr -d ' ' | awk -F '|' '{ split($2, v, "."); if (v[1] * 100 + v[2] >= 804) print $2, $1 }'
    done | sort -Vu
}

# The one of a version, as a package has it or by MySQL's own number.
exactly() { offered | awk -v wanted="$1" '{ own = $1; sub(/[-+~].*/, "", own) } $1 == wanted || own == wanted' | tail -n 1; }

# The one that can be cloned from a server of a version, and follow it: of its series, that one or the next newer, else the newest.
nearest() {
    local version name found=
    while read -r version name; do
        [ "$(series "$version")" = "$(series "$1")" ] || continue
        found="$version $name"
        ! dpkg --compare-versions "$(number "$version")" ge "$(number "$1")" || break
    done <<<"$(offered)"
    echo "$found"
}

# What the others run, from the greeting of their servers; the newest of these, or nothing.
others() {
    local seed
    for seed in $SEEDS; do
        timeout 3 bash -c 'head -c 60 <"/dev/tcp/$0/3306"' "$seed" 2>/dev/null | tail -c +6 | tr '\0' '\n' | head -n 1 | grep -oE '^[0-9]+[.][0-9]+[.][0-9]+' || true
    done | sort -V | tail -n 1
}

list() { offered | cut -d ' ' -f 1 | tr '\n' ' '; }

# Sets found: for a machine that has none.
choose() {
    local now
    apt_get -o APT::Update::Error-Mode=any update
    now=$(others)
    [ -n "$(offered)" ] || fail "the package archive has no MySQL server (mysql-server-core-8.4 or mysql-server-core): choose a release that has one"
    if [ -n "$now" ]; then
        found=$(nearest "${MYSQL:-$now}")
        [ -n "$found" ] || fail "the cluster runs MySQL $now, but the package archive lacks that series ($(list)): use the same OS release as the other machines"
    elif [ -n "$MYSQL" ]; then
        found=$(exactly "$MYSQL")
        [ -n "$found" ] || fail "mysqlVersion '$MYSQL': the package archive has only $(list): choose a listed version"
    else
        # The series with long-term support before any other.
        found=$(offered | grep ' mysql-server-core-8[.]4$' | tail -n 1) || found=$(offered | tail -n 1)
    fi
}

install_mysql() { # version and package, further options
    local version=${1% *} server=${1#* }
    shift
    apt_get install -y --no-install-recommends --allow-change-held-packages --allow-downgrades "$@" "$server=$version" "${server/server/client}=$version"
    [ -x "$program" ] || fail "$server has no $program: choose a release whose archive has MySQL"
}

# Whether what is installed is what is asked for. A machine that was made when the archive had that version no more has a newer one.
fits() {
    local now
    [ -n "$MYSQL" ] || return 0
    now=$(installed)
    [ "$now" != "$MYSQL" ] && [ "$(number "$now")" != "$MYSQL" ] || return 0
    [ "$(series "$now")" = "$(series "$MYSQL")" ] && dpkg --compare-versions "$now" gt "$MYSQL" && [ -z "$(exactly "$MYSQL")" ]
}

# Puts the wanted version beside the installed one, for 'mysqlha upgrade'. It is refused here, before anything is changed.
fetch() {
    local now found folder=$beside/$MYSQL
    [ ! -x "$folder$program" ] || return 0
    rm -rf "$folder" "$beside/new"
    install -d -m 0755 "$beside" "$beside/new"
    if fits; then
        ln -s /usr "$beside/new/usr"
    else
        now=$(installed)
        [ "$(series "$now")" = "$(series "$MYSQL")" ] ||
            fail "mysqlVersion '$MYSQL': $now is installed, and the key changes versions within a series only; nothing was changed: choose a version of the installed series"
        apt_get -o APT::Update::Error-Mode=any update
        found=$(exactly "$MYSQL")
        [ -n "$found" ] || fail "mysqlVersion '$MYSQL': $now is installed, and the package archive has only $(list); nothing was changed: choose a listed version"
        say "downloading MySQL ${found% *}"
        (cd "$beside/new" && apt_get download "${found#* }=${found% *}")
        apt_get satisfy -y --no-install-recommends "$(dpkg-deb -f "$beside"/new/*.deb Depends)"
        dpkg-deb -x "$beside"/new/*.deb "$beside/new"
        rm "$beside"/new/*.deb
        sync -f "$beside/new"
    fi
    mv -T "$beside/new" "$folder"
}
