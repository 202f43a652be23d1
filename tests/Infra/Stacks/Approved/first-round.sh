NODE='node2'
ADDRESS='10.20.1.11'
SEEDS='10.20.0.11 10.20.2.11'
WAIT='300'
OLDEST='0.6.0'
DATA='/var/lib/mysqlha'
MYSQL=''
RELEASE='9dd3e6198645'
MYSQLD='fe1a9e52983d'
VERSION='0123456789ab'
ROUND='first'
<Scripts/common.sh>
<Scripts/mysql.sh>
<Scripts/programs.sh>
<Scripts/rollout.sh>
main </dev/null
flush
