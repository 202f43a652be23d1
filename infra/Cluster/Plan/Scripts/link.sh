# shellcheck shell=bash
here() { "$AGENT" "$@" --address "$ADDRESS" 2>&1; }

main() {
    local answer code=0 verify=(--source-unverified)
    answer=$(trap - ERR; here wait --timeout "$WAIT") || fail "$answer"$'\n'"no link was started: fix this, then run pulumi up again"
    answer=$(trap - ERR; here link status) || code=$?
    case $code in
        0 | 1) say "the cluster already has a link, so linkFrom is ignored: $answer"; return ;;
        4) ;;
        *) fail "$answer"$'\n'"the state of the link is unknown: fix this, then run pulumi up again" ;;
    esac
    if [ -n "$CA" ]; then
        ca_file=$(mktemp)
        trap 'rm -f "$ca_file"' EXIT
        printf '%s\n' "$CA" >"$ca_file"
        verify=(--source-ca "$ca_file")
    fi
    if answer=$(trap - ERR; here link start "$FROM" --password-file - "${verify[@]}" <<<"$PASSWORD"); then
        say "$answer"
    elif [[ $answer == *'[not-empty]'* ]]; then
        say "the cluster already has tables, so linkFrom is ignored"
    else
        fail "$answer"$'\n'"the link did not start: fix this, then run pulumi up again"
    fi
}
