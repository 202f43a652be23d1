group: shop
topology: leader
name: db1
listen: 10.0.0.11
http-listen: 0.0.0.0
api: {tokens: tokens, read: token, tls: required, certificate: /etc/mysqlha/api.pem, key: /etc/mysqlha/api.key,
  without-token: census}
ports: {ring: 19638, http: 19631, mysql: 13306}
proxy: {listen: 0.0.0.0, read-write: 16446, read-only: 16447, max-connections: 500, threads: 2, max-lag: 5s,
  close-lag: 1m, sessions: 16450, binlog: 16451, wait: 20s, lost-lock: session}
data: /srv/mysqlha
peers: [10.0.0.12, "db3:19638"]
ring-key: /etc/mysqlha/ring.key
voters: 5
timing: {lease: 1500ms, clock-drift: 0.02}
mysqld: /usr/sbin/mysqld
memory: 4G
adopt: true
durability: power
one-flush: true
flow-control: 20s
guard: service
settings: {max_connections: 1000, innodb-buffer-pool-size: 2G}
client-user: shop
client-names: /etc/mysqlha/client-names
reader-patience: 1m
check-percent: 3
warm-percent: 30
maintenance-window: sun:03:00-sun:04:00
log-level: debug
tags: {nofailover: true, priority: 200, nosync: true, clonefrom: true, noload: true}
hooks: {directory: /etc/mysqlha/hooks, timeout: 20s, suitability-every: 10s}
webhooks: [{url: "https://alerts.example.com/mysqlha", events: [epoch-opened, unguarded], secret-file: /etc/mysqlha/secret}]
telemetry: {otlp: "http://127.0.0.1:4318", protocol: http/protobuf, headers: {x-tenant: shop}}
backup:
  to: s3://shop-backups/mysql
  key: /etc/mysqlha/backup.key
  every: 12h
  keep: 30d
  endpoint: https://minio.example.com:9000
  region: eu-central-1
  credentials: /etc/mysqlha/aws-credentials
  rate: 100
  keep-weekly: 4
  keep-monthly: 12
  scratch: /mnt/scratch
