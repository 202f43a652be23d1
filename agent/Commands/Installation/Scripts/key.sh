main() { while read -r line; do say "$line"; done </etc/mysqlha/ring.key; }
