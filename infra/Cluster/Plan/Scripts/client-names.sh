main() {
    local file=/etc/mysqlha/client-names
    # The agent looks at it each second: whole it is, or not there.
    printf '%s\n' '# Written by the stack: changes made here are lost.' "$NAMES" >"$file.new"
    chmod 0644 "$file.new"
    mv -f "$file.new" "$file"
    say "additional names for clients: ${NAMES//$'\n'/, }"
}
