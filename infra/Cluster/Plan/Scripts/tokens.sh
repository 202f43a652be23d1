# shellcheck shell=bash
main() { put 0644 /etc/mysqlha/tokens "$TOKENS"; }
