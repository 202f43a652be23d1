NODE='node2'
ADDRESS='10.20.1.11'
SEEDS='10.20.0.11 10.20.2.11'
WAIT='300'
OLDEST='0.6.0'
NAMES='198.51.100.1
db.elb.example.com'
<Scripts/common.sh>
<Scripts/client-names.sh>
main </dev/null
flush
