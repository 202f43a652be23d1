# shellcheck shell=bash disable=SC2154 # program and beside are from mysql.sh
# How steps run 'mysqlha upgrade'.
here() { "$AGENT" "$@" --address "$ADDRESS"; }

upgrade() {
    local result=/run/mysqlha-upgrade.log until=$((SECONDS + WAIT))
    # Progress is shown at once. A cluster that has just changed may refuse for a while, but obstacles stay.
    while ! here upgrade "$@" 2>&1 | tee "$result"; do
        if [ "$SECONDS" -ge "$until" ] || grep -qE '^(obstacle|PROBLEM): ' "$result"; then
            fail "${MYSQL:+"mysqlVersion '$MYSQL': "}'mysqlha upgrade $*' stopped: $({ grep -E '^(obstacle|PROBLEM|mysqlha): ' "$result" || true; } | tr '\n' ' ')Then run pulumi up again, or set the former version"
        fi
        sleep 5
    done
}

# Prints the cluster's upgrade as JSON if it is unfinished and the stack began it.
unfinished() {
    here upgrade --json 2>/dev/null | sed 's/\\u002B/+/g' | grep -E '"phase":"(checking|rolling|returning)"' |
        grep -F "\"mysqld\":\"$beside/" || true
}

# An upgrade that has stopped may have left a node without a mysqld, and a rollout would wait for that node.
undo_unwanted_upgrade() {
    local open
    open=$(unfinished)
    if [[ $open == *'"phase":"returning"'* || (-n $open && $open != *"\"mysqld\":\"$beside/$MYSQL$program\""*) ]]; then
        say "undoing an unfinished upgrade"
        upgrade --back
    fi
}
