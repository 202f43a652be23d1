NODE='node1'
ADDRESS='10.20.0.11'
SEEDS='10.20.1.11 10.20.2.11'
WAIT='300'
OLDEST='0.6.0'
DATA='/var/lib/mysqlha'
VERSION='0123456789ab'
REGION='eu-central-1'
ENDPOINT=''
CREDENTIALS=''
FROM='s3://shop/mysql'
TO='latest'
ZONE=''
XA=''
STORED_AT=''
KEY='a key
another'
<Scripts/common.sh>
<Scripts/restore.sh>
main </dev/null
flush
