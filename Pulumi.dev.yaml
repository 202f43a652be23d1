# A complete example: every key with its default. Only aws:region is required. All missing or invalid values are
# reported together, before any resource is created.
config:
  # The region of all resources.
  aws:region: eu-central-1

  # The group, as in Habitat: the second half of mysql.production. Lower-case letters, digits and '-'. You cannot change group, network,
  # architecture or clientUser of an existing cluster: the preview rejects a different value.
  mysql-ha-stack:group: production
  # Number of machines: 3 to 9, changeable at any time. The number of voters is the largest of 3, 5 and 7 that fits. For development, use 1
  # (no failover). One node can grow to 3, but a cluster cannot shrink to 1.
  mysql-ha-stack:nodes: 3

  # At least three different zones (one for nodes: 1), so that a majority survives the loss of any zone. A new node goes to the zone with
  # the fewest nodes; a node that has data never moves. Default: the region's first three zones that offer the instance type.
  # mysql-ha-stack:zones: [eu-central-1a, eu-central-1b, eu-central-1c]
  # A private network, /16 to /22; each zone gets a /24 of it.
  # mysql-ha-stack:network: 10.20.0.0/16

  # arm64 or x64, and an instance type of that architecture. Default instanceType: m7g.large or m7i.large (two cores, 8 GiB).
  # A node needs at least 2 GiB. For trials, three t4g.medium with dataGb: 20 cost about 100 USD a month, in place of 240.
  mysql-ha-stack:architecture: arm64
  mysql-ha-stack:instanceType: m7g.large
  # Sizes in GiB of the system disk (8 to 1024) and of the data volume (10 to 16384), which outlives its machine. Both are encrypted and can
  # only grow. The data volume and its file system grow while mysqld runs.
  mysql-ha-stack:rootGb: 16
  mysql-ha-stack:dataGb: 100
  # The data volumes grow by themselves up to this size; 0: they do not.
  mysql-ha-stack:dataGbMax: 0
  # An e-mail address, or the ARN of an SNS topic, that gets alarms; or none.
  mysql-ha-stack:alarmsTo: none
  # A weekly time in UTC, like sun:03:00-sun:04:00, in which machines are rebooted one by one if their updates need it; or none. With
  # nodes: 1 the reboot interrupts the service.
  mysql-ha-stack:maintenanceWindow: none
  # Keeps the application's login in Secrets Manager, also after a rotation. The output loginSecretArn names the secret.
  mysql-ha-stack:loginSecret: false
  # The Ubuntu LTS release for new machines: 26.04 or later (24.04 has no MySQL 8.4). Existing machines keep their system. To use your own
  # image instead of Ubuntu's newest, set `image: ami-…` and its `loginUser` (root, or a user with sudo). The image must use Ubuntu or
  # Debian packages.
  mysql-ha-stack:ubuntu: "26.04"
  mysql-ha-stack:loginUser: ubuntu

  # A new cluster gets the newest MySQL 8.4 and keeps that version: system updates do not replace it. Set this key to roll out another 8.4
  # version node by node.
  # mysql-ha-stack:mysqlVersion: 8.4.10

  # The IPv4 ranges that may connect to ssh and to port 9631. The nodes can always reach each other. Both lists must include the computer
  # that runs Pulumi. auto stands for it, and each `pulumi up` replaces the former address: list other computers beside it, like
  # [auto, 198.51.100.0/24]. Without public addresses, auto is the VPC's range and the jump host.
  mysql-ha-stack:sshFrom: [auto]
  mysql-ha-stack:censusFrom: [auto]
  mysql-ha-stack:ringFrom: []
  # Applications outside the nodes have no access until you list them here. They also reach port 9631.
  mysql-ha-stack:clientsFrom: []
  # What port 9631 shows to callers without a token. census: members, roles and health checks; the page and Prometheus then need a token
  # (docs/operation/security.md). all: also versions, metrics, names of accounts and tables, and the audit.
  mysql-ha-stack:withoutToken: census

  # A network load balancer in front of the nodes, open to clientsFrom: none, internal (private addresses only) or internet-facing. The
  # outputs sessionEndpoint, writerEndpoint, readerEndpoint and binlogEndpoint give its ports 6450, 6446, 6447 and 6451.
  mysql-ha-stack:loadBalancer: none
  # Nodes see the client's address, for accounts that are limited by host. false avoids rare connection errors (docs/aws/connect.md).
  mysql-ha-stack:preserveClientIp: true

  # To use your own key pair instead of a generated one, set an authorized_keys line (ssh-ed25519 or ssh-rsa) and run
  # `pulumi config set --secret sshPrivateKey < FILE`.
  # mysql-ha-stack:sshPublicKey: ssh-ed25519 AAAA…

  # To use an existing VPC, set subnetIds instead of zones and network: private subnets with outbound internet access, one in each of at
  # least three zones. Or set `vpcId: vpc-…`, and set network to a free range of that VPC for new subnets. The machines then have no public
  # addresses (unless you set publicAddresses: true), so run `pulumi up` inside the VPC or use an ssh jump host:
  # mysql-ha-stack:subnetIds: [subnet-…, subnet-…, subnet-…]
  # mysql-ha-stack:jumpHost: ec2-user@jump.example.com
  # Set its public key with `jumpHostKey: ssh-ed25519 AAAA…`, and run `pulumi config set --secret jumpHostPrivateKey < FILE`.

  # Performance of the data volumes: up to 80000 IOPS and 2000 MiB/s, changeable while mysqld runs. By default a new volume gets the gp3
  # baseline (3000 and 125), and an existing volume keeps its values.
  # mysql-ha-stack:iops: 6000
  # mysql-ha-stack:throughput: 500
  # Other existing resources: kmsKeyId (id, alias or ARN) for all volumes, securityGroupIds and instanceProfile for all machines, and
  # placementGroup and tenancy (dedicated) for new machines. sshFrom, censusFrom and clientsFrom also accept security groups.
  mysql-ha-stack:tenancy: default
  # Tags and a name prefix for all resources created in AWS.
  mysql-ha-stack:resourceTags: {}
  # mysql-ha-stack:namePrefix: acme-
  # After `pulumi stack rename`, or a move to another organization or backend, set the stack's former name. The stack finds its AWS
  # resources by that name.
  # mysql-ha-stack:owner: ORGANIZATION/mysql-ha-stack/dev

  # How soon an unresponsive leader is replaced: fast (0.5 s), lan (1 s), balanced (3 s), wan (10 s).
  mysql-ha-stack:timing: lan
  # commit or power. With power, a follower flushes each transaction to disk before acknowledging it.
  mysql-ha-stack:durability: commit
  # With true, a commit waits for one disk flush instead of two. Read docs/operation/one-flush.md first.
  mysql-ha-stack:oneFlush: false
  # Additional mysqld settings, except those that the cluster's safety depends on. Changes are rolled out node by node. The buffer pool
  # defaults to three fifths of the machine's memory, and to less on machines with up to 4 GiB.
  mysql-ha-stack:mysqlSettings: {}
  # Additional agent configuration, as in agent.yaml: hooks, log-level, proxy (max-connections, threads, max-lag, close-lag, wait,
  # lost-lock), telemetry, webhooks, api (read, tls, tokens: a list of the lines that `mysqlha token new` prints). If it refers to other
  # files, copy them to the machines yourself. To set the API key of a collector or webhook, run
  # `pulumi config set --secret --path 'agent.telemetry.headers["x-api-key"]' KEY`.
  mysql-ha-stack:agent: {}
  # Backups. `to` is new (the stack creates a bucket), none, or an existing bucket like s3://my-backups/mysql, which needs an
  # instanceProfile with access to it. Default: new for new stacks, none for stacks created by earlier versions.
  # Schedule and retention: {every: 1d, keep: 7d}.
  # scratchGb gives each node a volume of that size for base copies and proofs (test restores), which otherwise need half of the data
  # volume; 0: none. Default: 90 % of dataGb and 5 GiB for new stacks, none for stacks created by earlier versions.
  # scratchSpeed: data gives those volumes the iops and throughput of the data volumes, and base takes them back.
  mysql-ha-stack:backup: {}
  # The region of the bucket and of the copy of its key. Default: aws:region. A bucket that exists cannot move.
  # mysql-ha-stack:backupRegion: eu-west-1
  # Makes a new cluster the standby of the one with this backupBucket. Also run `pulumi config set --secret standbyKey < backup.key`.
  # If that place has the backups of several primaries, standbyCluster names the id of one. The keys stay after a promotion.
  # mysql-ha-stack:standbyOf: s3://my-backups/mysql
  # Restores another cluster's backups into a new cluster. Also run `pulumi config set --secret restoreKey < backup.key`. restoreTo is
  # latest, a time like 2026-03-08T14:20:00Z, or a transaction. A cluster that has data is not changed.
  # mysql-ha-stack:restoreFrom: s3://my-backups/mysql
  # mysql-ha-stack:restoreTo: latest
  # A restore stops at XA transactions that are prepared at that moment, and names them. End them with commit, rollback, or a list.
  # mysql-ha-stack:restorePreparedXa: rollback
  # Copies and follows a running MySQL server, once, if the cluster has no tables. Also run `pulumi config set --secret linkPassword`,
  # and `pulumi config set linkCa < bundle.pem` to verify the server (or set it to `unverified`).
  # mysql-ha-stack:linkFrom: admin@shop.example.com:3306
  # Tags of individual nodes (docs/operation/switchover.md), like {node3: {nofailover: true, priority: 50}}.
  mysql-ha-stack:tags: {}
  # The MySQL account created for people and applications; its password is the output adminPassword.
  mysql-ha-stack:clientUser: admin

  # Protects data volumes and keys from deletion. Default: true if the stack's name indicates production (prod, shop-prod-eu, …).
  mysql-ha-stack:protectData: false
  # Allows an upgrade to stop all nodes for about a minute. Only agents of 0.5.0 and older need that; newer ones are never stopped.
  mysql-ha-stack:acceptInterruption: false
  # How long to wait for a node, or the cluster, to become healthy while it shows no progress: 30 to 3600 s.
  mysql-ha-stack:waitSeconds: 300
  # To use a prebuilt agent instead of building it from these sources, set `agentArchive: mysqlha_VERSION_ARCHITECTURE.deb`.
