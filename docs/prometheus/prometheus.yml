# Prometheus for one cluster of three nodes: put in your nodes' addresses and the cluster's name. A scrape is one HTTP request of about
# 60 kB that every node answers from what it knows; five seconds see most of a failover.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [mysqlha-alerts.yml]

# alerting:
#   alertmanagers:
#     - static_configs: [{ targets: ["127.0.0.1:9093"] }]

scrape_configs:
  - job_name: mysqlha
    # Make both files on a node, and put them beside this one:
    #   sudo mysqlha token read > mysqlha.token
    #   sudo mysqlha ring ca > mysqlha-ca.pem
    scheme: https
    authorization: { credentials_file: mysqlha.token }
    tls_config: { ca_file: mysqlha-ca.pem }
    static_configs:
      - targets: ["10.0.0.11:9631", "10.0.0.12:9631", "10.0.0.13:9631"]
        labels: { cluster: production }
