# Says which newer MySQL there is for the cluster, and nothing where there is none. An archive that does not answer is no failure.
main() {
    local now newest
    apt-get -q update >/dev/null 2>&1 || true
    now=$(installed)
    newest=$(offered | cut -d ' ' -f 1 | awk -v series="$(series "$now")." 'index($0, series) == 1' | tail -n 1)
    if [ -n "$newest" ] && dpkg --compare-versions "$newest" gt "$now"; then
        # Only the packaging is newer: then its whole version says which.
        [ "$(number "$newest")" = "$(number "$now")" ] || newest=$(number "$newest")
        echo "MySQL $newest is available (installed: $(number "$now")): run \`pulumi config set mysqlVersion $newest\` and \`pulumi up\` for a rolling upgrade"
    fi
}
