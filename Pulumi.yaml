name: mysql-ha-stack
description: A MySQL cluster that elects its leader, replicates and heals itself, on AWS
runtime: dotnet
main: infra
options:
  # A machine that somebody deleted is noticed, and made again.
  refresh: always
# What `pulumi new` asks for. All other keys are in Pulumi.dev.yaml.
template:
  description: A MySQL cluster on AWS that elects its leader, replicates and heals itself
  config:
    aws:region:
      description: The AWS region
      default: eu-central-1
    nodes:
      description: The number of machines, 3 to 9 (1 for development, without failover)
      default: "3"
    instanceType:
      description: The machines' type, for arm64
      default: m7g.large
    dataGb:
      description: The size of each data volume in GiB
      default: "100"
    dataGbMax:
      description: The size in GiB up to which the data volumes grow by themselves (0 for never)
      default: "0"
    alarmsTo:
      description: An e-mail address or the ARN of an SNS topic for alarms, or none
      default: none
