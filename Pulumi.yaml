name: mysql-ha-stack
description: A MySQL cluster that elects its leader, replicates and heals itself, on AWS
runtime: dotnet
main: infra
options:
  # A machine that somebody deleted is noticed, and made again.
  refresh: always
# What `pulumi new` asks for. All other keys are in docs/reference/stack.md.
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
      description: The machines' size, an arm64 type. Three m7g.large cost about 240 USD a month; small is t4g.medium, about 100 USD
      default: m7g.large
    dataGb:
      description: The size of each data volume in GiB (the price of the small size is for 20)
      default: "100"
    dataGbMax:
      description: The size in GiB up to which the data volumes grow by themselves (0 for never)
      default: "0"
    alarmsTo:
      description: An e-mail address or the ARN of an SNS topic for alarms, or none
      default: none
    sshFrom:
      description: Who may log in by ssh, separated by commas. auto is the computer that runs Pulumi; add others like 198.51.100.0/24
      default: auto
    maintenanceWindow:
      description: The weekly time in UTC for reboots after security updates, or none. A single node is down during its reboot
      default: sun:03:00-sun:04:00
