# What a machine is and has, a fact a line: its name, then its value. Changes nothing but apt's lists, where these offer no MySQL.
fact() { [ -z "${2:-}" ] || say "$1 $2"; }

# Who listens on one of our ports and is no node of ours.
taken() {
    local port holder
    for port in $PORTS; do
        while read -r holder; do
            grep -qs mysqlha "/proc/${holder##* }/cmdline" || fact taken "$port $holder"
        done < <(ss -Hltnup "sport = :$port" | sed -nE 's/.*\(\("([^"]+)",pid=([0-9]+).*/\1 \2/p' | sort -u)
    done
}

# Databases of a MySQL or MariaDB that somebody else made.
databases() {
    [ -d /var/lib/mysql ] || return 0
    find /var/lib/mysql -mindepth 1 -maxdepth 1 -type d -printf '%f\n' |
        { grep -vxE 'mysql|performance_schema|sys|lost\+found|#.*' || true; } | sort | head -n 4 | paste -sd ,
}

server() {
    [ ! -x "$program" ] || fact mysqld "$("$program" --no-defaults --version 2>&1 | tail -n 1)"
    if [ ! -x "$program" ] || [ ! -x /usr/bin/mysql ]; then
        fact lacks mysql
        [ -n "$(offered)" ] || apt-get -q -o APT::Update::Error-Mode=any update >/dev/null 2>&1 || fact archive unreachable
        fact offered "$(list)"
    fi
}

agent() {
    local now wanted= pair
    now=$(dpkg-query -W -f '${db:Status-Status} ${Version}' mysqlha 2>/dev/null) || true
    case $now in
        'installed '*)
            fact agent "${now#* }"
            for pair in $PACKAGES; do [ "${pair%%=*}" != "$(dpkg --print-architecture)" ] || wanted=${pair#*=}; done
            [ -z "$wanted" ] || ! dpkg --compare-versions "${now#* }" lt "$wanted" || fact older yes
            ;;
    esac
    [ ! -e /etc/systemd/system/mysqlha.service ] || fact units own
    [ ! -e /etc/mysqlha/release ] || fact stack yes
    [ ! -s /etc/mysqlha/agent.yaml ] || fact config "$(base64 -w 0 </etc/mysqlha/agent.yaml)"
    [ ! -s /etc/mysqlha/ring.key ] || fact key "$(sha256sum </etc/mysqlha/ring.key | cut -c 1-16)"
    [ ! -e /var/lib/mysqlha/mysql ] || fact data yes
    ! systemctl -q is-active mysqlha.service 2>/dev/null || {
        fact active yes
        fact role "$(mysqlha role 2>/dev/null || true)"
    }
}

main() {
    local tool missing= address
    . /etc/os-release
    fact system "$ID ${VERSION_ID:-0} ${PRETTY_NAME:-$ID}"
    fact like "${ID_LIKE:-}"
    fact name "$(uname -n)"
    [ ! -d /run/systemd/system ] || fact systemd yes
    for tool in apt-get dpkg ip ss perl; do command -v $tool >/dev/null || missing="$missing $tool"; done
    fact missing "$missing"
    [ -z "$missing" ] || return 0
    fact architecture "$(dpkg --print-architecture)"
    ip -o -4 address show scope global | awk '{ print $4 }' | while read -r address; do fact address "$address"; done
    fact free "$(room) $(room "$([ -d /var/lib/mysqlha ] && echo /var/lib/mysqlha || echo /var/lib)")"
    taken
    fact databases "$(databases)"
    agent
    server
}
