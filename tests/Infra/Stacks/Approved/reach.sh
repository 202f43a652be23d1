NODE='node2'
ADDRESS='10.20.1.11'
SEEDS='10.20.0.11 10.20.2.11'
WAIT='300'
OLDEST='0.6.0'
KERNEL='aarch64'
ARCHITECTURE='arm64'
ROOT_GB='16'
DATA='/var/lib/mysqlha'
<Scripts/common.sh>
<Scripts/reach.sh>
main </dev/null
flush
