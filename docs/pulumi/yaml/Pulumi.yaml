name: shop
runtime: yaml
options:
  refresh: always
packages:
  mysqlha: ../../../infra/Plugin # in your clone, relative to this file
resources:
  orders:
    type: mysqlha:MySqlCluster
    properties:
      subnetIds: [subnet-0a1a1a1a, subnet-0b2b2b2b, subnet-0c3c3c3c] # public subnets of the application's VPC
      publicAddresses: true
      clientsFrom: [sg-0d4d4d4d] # the application's security group
      protectData: true
      maintenanceWindow: sun:03:00-sun:04:00
      instanceType: m7g.large
      dataGb: 200
      loadBalancer: internal
      mysqlSettings: { max_connections: "500" }
      tags: { node3: { nofailover: true } }
      resourceTags: { CostCenter: "42" }
outputs:
  sessionEndpoint: ${orders.sessionEndpoint}
  adminPassword: ${orders.adminPassword}
