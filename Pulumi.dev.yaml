# The keys that most clusters change, with their defaults. Only aws:region is required.
# docs/reference/stack.md describes these keys and all others.
config:
  aws:region: eu-central-1

  # Size. For trials, t4g.medium with dataGb: 20 is enough.
  mysql-ha-stack:nodes: 3
  mysql-ha-stack:architecture: arm64
  mysql-ha-stack:instanceType: m7g.large
  mysql-ha-stack:dataGb: 100

  # Access. auto is the computer that runs Pulumi. Applications have no access until clientsFrom lists them, like [198.51.100.0/24].
  mysql-ha-stack:sshFrom: [auto]
  mysql-ha-stack:censusFrom: [auto]
  mysql-ha-stack:clientsFrom: []
  mysql-ha-stack:withoutToken: census
  mysql-ha-stack:loadBalancer: none

  # To use your own VPC, name its subnets before the first `pulumi up`: see docs/start/component.md.
  # mysql-ha-stack:subnetIds: [subnet-…, subnet-…, subnet-…]

  # Set these for production: see docs/start/production.md.
  mysql-ha-stack:protectData: false
  mysql-ha-stack:dataGbMax: 0
  mysql-ha-stack:alarmsTo: none
  mysql-ha-stack:maintenanceWindow: none
