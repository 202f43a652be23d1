# Written by the stack: changes made here are lost.
group: production
name: node2
listen: 10.20.1.11
peers:
  - 10.20.0.11
  - 10.20.2.11
data: /var/lib/mysqlha
ring-key: /etc/mysqlha/ring.key
mysqld: /usr/sbin/mysqld
timing: lan
durability: commit
guard: service
client-user: admin
client-names: /etc/mysqlha/client-names
api: {"tokens":"/etc/mysqlha/tokens","without-token":"census"}
settings:
  innodb_buffer_pool_size: "4915M"
  max_connections: "500"
  sql_mode: "ANSI_QUOTES"
voters: 3
