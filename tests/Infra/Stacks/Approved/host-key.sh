NODE='node2'
ADDRESS='10.20.1.11'
SEEDS='10.20.0.11 10.20.2.11'
WAIT='300'
OLDEST='0.6.0'
<Scripts/common.sh>
<Scripts/host-key.sh>
main </dev/null
flush
