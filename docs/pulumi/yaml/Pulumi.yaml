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
      instanceType: m7g.large
      dataGb: 200
      clientsFrom: [10.9.0.0/16]
      loadBalancer: internal
      mysqlSettings: { max_connections: "500" }
      tags: { node3: { nofailover: true } }
      resourceTags: { CostCenter: "42" }
outputs:
  writerEndpoint: ${orders.writerEndpoint}
  adminPassword: ${orders.adminPassword}
