import pulumi
import pulumi_mysqlha as mysqlha

orders = mysqlha.MySqlCluster(
    "orders",
    subnet_ids=["subnet-0a1a1a1a", "subnet-0b2b2b2b", "subnet-0c3c3c3c"],  # public subnets of the application's VPC
    public_addresses=True,
    clients_from=["sg-0d4d4d4d"],  # the application's security group
    protect_data=True,
    maintenance_window="sun:03:00-sun:04:00",
    instance_type="m7g.large",
    data_gb=200,
    load_balancer="internal",
    mysql_settings={"max_connections": "500"},
    tags={"node3": {"nofailover": True}},
    resource_tags={"CostCenter": "42"},
)

pulumi.export("sessionEndpoint", orders.session_endpoint)
pulumi.export("adminPassword", orders.admin_password)
