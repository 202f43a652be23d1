# shellcheck shell=bash
# The mysql client. Attempts.cs describes the output.
set -o pipefail
address=(--host="$DB_HOST" --port="$DB_PORT")
[ -z "$DB_SOCKET" ] || address=(--host=localhost --protocol=socket --socket="$DB_SOCKET" --ssl-mode=DISABLED)

until [ -e stop ]; do
    insert="INSERT INTO attempts (program, number) VALUES ('mysql', $((++number)));"
    if ((number % 2)); then printf '%s\n' 'BEGIN;' "$insert" 'COMMIT;'; else echo "$insert"; fi
    echo "SELECT 'done';"
    sleep 0.1
done | mysql --defaults-file=app.cnf "${address[@]}" --force --skip-reconnect --unbuffered --skip-column-names "$DB_NAME" 2>&1 \
    | while read -r line; do
        case $line in
            done) echo "${error:-ok}" && error= ;;
            *) [ -z "$error" ] || { echo "$error, then $line" >&2 && exit 1; }; error=${line#ERROR } ;;
        esac
    done
