set -eu
umask 022
key=/etc/mysqlha/backup.key
ids() { tr '\r' '\n' | awk '{ sub(/#.*/, "") } $1 ~ /MYSQLHA-BACKUP-KEY-/ { print tolower($2) }'; }
saved=$(ids)
first=$(ids <"$key" | head -n 1)
# Backups may already be sealed with that key.
if [ -z "$first" ] || ! printf '%s\n' "$saved" | grep -qxF "$first"; then
    echo "$NODE ($ADDRESS): the stack has no copy of its backup key $first: give all nodes the same $key, then run pulumi up --replace '**backup-key-now'" >&2
    exit 1
fi
rm -f "$key.saved.new"
printf '%s\n' "$saved" >"$key.saved.new"
sync -f "$key.saved.new" && mv -f "$key.saved.new" "$key.saved" || exit
# The agent rereads both files when this one has changed.
touch "$key"
sync -f /etc/mysqlha
