# MySQL's programs: which version a machine has, and which it gets. MYSQL is the version that is asked for, or nothing. The cloud stack
# and 'mysqlha install' have this file in common.
program=/usr/sbin/mysqld

apt_get() { # failed downloads are repeated for WAIT seconds, and a failure becomes one sentence
    local log locks=0 since=
    log=$(mktemp -p /run)
    until DEBIAN_FRONTEND=noninteractive apt-get -q -o DPkg::Lock::Timeout=300 -o Acquire::Retries=2 -o Acquire::http::Timeout=20 \
        "$@" >"$log" 2>&1 || lacks_only_backports "$log"; do
        if grep -q 'No space left on device\|enough free space' "$log"; then
            apt_failed "$log" "the root disk is full ($(room) MiB free): $MAKE_ROOM, then run $AGAIN again"
        elif grep -q 'Could not get lock' "$log" && [ $((++locks)) -lt 60 ]; then
            # A machine that has just been made updates its lists by itself; that lock is not waited for by the option above.
            sleep 5
        elif grep -qE 'Temporary failure resolving|Could not (resolve|connect)|Cannot initiate|Network is unreachable|Failed to fetch|Some index files failed' "$log"; then
            [ -n "$since" ] || say "a download from the package archive failed, and is repeated for up to $WAIT s"
            since=${since:-$SECONDS}
            [ $((SECONDS - since)) -lt "$WAIT" ] ||
                apt_failed "$log" "the package archive is unreachable or has failed for $WAIT s, and its mirror may be down: check the machine's route, DNS and proxy, or wait, then run $AGAIN again"
            sleep 10
            # The lists may name a file that the archive has replaced.
            ! grep -q '^E: Failed to fetch .*[.]deb  404 ' "$log" || refresh
        else
            apt_failed "$log" "apt-get $* failed: fix the error above, then run $AGAIN again"
        fi
    done
    rm -f "$log"
}

apt_failed() { # log, sentence
    tail -n 20 "$1" >&2
    fail "$2"
}

# Nothing is installed from backports. Any other list may have the version that the other nodes get.
lacks_only_backports() { # log
    grep -q '^E: .*-backports[/ ]' "$1" && [ -z "$(sed -n '/-backports[/ ]/d; /Some index files failed/d; /^E: /p' "$1")" ]
}

# What replaces programs by itself on an Ubuntu leaves ours alone: a mysqld changes by an upgrade only, and an agent is not restarted
# for the sake of a mysqld that would run on.
keep() {
    apt-mark -q hold "$(package)" >/dev/null
    [ ! -d /etc/needrestart/conf.d ] || put 0644 /etc/needrestart/conf.d/mysqlha.conf $'$nrconf{override_rc}{qr(^mysqlha)} = 0;\n'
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
        ! dpkg --compare-versions "$version" ge "$1" || break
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
    is_new=yes
    now=$(others)
    [ -n "$(offered)" ] || fail "the package archive has no MySQL server (mysql-server-core): choose a release that has one"
    if [ -n "$MYSQL" ]; then
        found=$(exactly "$MYSQL")
        # The archive drops a version when the next one comes. That must not keep a machine from being replaced.
        [ -n "$found" ] || found=$(nearest "$MYSQL")
        dpkg --compare-versions "${found% *}" ge "$MYSQL" ||
            fail "mysqlVersion '$MYSQL': the package archive has only $(list): choose a listed version"
    elif [ -n "$now" ]; then
        found=$(nearest "$now")
        [ -n "$found" ] || fail "the cluster runs MySQL $now, but the package archive lacks that series ($(list)): use the same OS release as the other machines"
    else
        # The series with long-term support before any other.
        found=$(offered | awk '/^8[.]4[.]/' | tail -n 1)
        [ -n "$found" ] || found=$(offered | tail -n 1)
    fi
}

install_mysql() { # version and package, further options
    local version=${1% *} server=${1#* }
    shift
    apt_get install -y --no-install-recommends --allow-change-held-packages --allow-downgrades "$@" "$server=$version" "${server/server/client}=$version"
    [ -x "$program" ] || fail "$server has no $program: choose a release whose archive has MySQL"
}

# Newer systems have names like US/Eastern in a package of their own. A machine that cannot get it still serves, so only a new
# one waits for the archive.
zones() {
    local name=tzdata-legacy patience=0
    [ -z "${is_new:-}" ] || patience=$WAIT
    [ "$(dpkg-query -W -f '${db:Status-Status}' $name 2>/dev/null || true)" != installed ] || return 0
    refresh
    [ -n "$(apt-cache madison $name 2>/dev/null || true)" ] || return 0
    (WAIT=$patience apt_get install -y --no-install-recommends tzdata $name) >/dev/null 2>&1 ||
        say "$name could not be installed, so time zones like US/Eastern are unknown: run apt-get install $name"
}

# For work that can do without the archive.
refresh() { timeout 120 apt-get -q update >/dev/null 2>&1 || true; }
