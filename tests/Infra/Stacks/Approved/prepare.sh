NODE='node2'
ADDRESS='10.20.1.11'
SEEDS='10.20.0.11 10.20.2.11'
WAIT='300'
OLDEST='0.6.0'
DATA='/var/lib/mysqlha'
MYSQL=''
VOLUME='vol-0abc'
GB='100'
<Scripts/common.sh>
<Scripts/mysql.sh>
<Scripts/programs.sh>
<Scripts/prepare.sh>
main </dev/null
flush
