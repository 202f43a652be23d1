mysqlha=/opt/mysqlha/versions/$VERSION/mysqlha
here() { "$mysqlha" "$@" --address "$ADDRESS"; }
number() { here status --json 2>/dev/null | grep -oE "\"$1\":[0-9]+" | cut -d : -f 2; }

# One name a line. A node that follows and is no member, or no longer, is not among them.
members() {
    here status --json 2>/dev/null | sed 's/{"number":/\n&/g' |
        sed -nE '/"standing":"(voter|learner|leaving)"/ s/^\{"number":[0-9]+,"id":"[^"]*","name":"([^"]*)".*/\1/p'
}

# Until it is taken: while another change is under way, or an epoch is young, the cluster refuses.
ask() { # what for, then the words
    local what=$1 why= until=$((SECONDS + WAIT))
    shift
    while ! why=$(here "$@" 2>&1 >/dev/null); do
        [ "$SECONDS" -lt "$until" ] || fail "$what failed for $WAIT s, so no machine is deleted: ${why#mysqlha: }; fix the cause, then run pulumi up again"
        sleep 2
    done
}

main() {
    local now name until
    for name in $(members | sort -u); do
        case " $NAMES " in
            *" $name "*) ;;
            *)
                say "removing $name from the cluster"
                ask "removing $name from the cluster" remove "$name"
                ;;
        esac
    done
    # Last: asked for fewer before, the cluster would choose by itself who votes no more.
    now=$(number votersTarget) || now=$(number votersExpected) || fail "the agent does not report the number of voters: check mysqlha status, then run pulumi up again"
    if [ "$now" != "$VOTERS" ]; then
        say "changing the number of voters from $now to $VOTERS"
        ask "changing to $VOTERS voters" voters "$VOTERS"
    fi
    until=$((SECONDS + WAIT))
    while [ "$(number votersExpected)" != "$VOTERS" ]; do
        [ "$SECONDS" -lt "$until" ] || fail "$(number votersExpected) of $VOTERS nodes vote after $WAIT s: $(here status | grep '^  - ' | head -n 3 | cut -c 5- | tr '\n' ';')"
        sleep 1
    done
    say "the members are: $NAMES; $VOTERS vote"
}
