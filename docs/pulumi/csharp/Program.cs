using MySqlHa.Provisioning;
using Pulumi;

return await Deployment.RunAsync(() =>
{
    var orders = new MySqlCluster("orders", new MySqlClusterArgs
    {
        SubnetIds = { "subnet-0a1a1a1a", "subnet-0b2b2b2b", "subnet-0c3c3c3c" }, // public subnets of the application's VPC
        PublicAddresses = true,
        ClientsFrom = { "sg-0d4d4d4d" }, // the application's security group
        ProtectData = true,
        MaintenanceWindow = "sun:03:00-sun:04:00",
        InstanceType = "m7g.large",
        DataGb = 200,
        LoadBalancer = "internal",
        MysqlSettings = { ["max_connections"] = "500" },
        Tags = { ["node3"] = new NodeTagsArgs { NoFailover = true } },
        ResourceTags = { ["CostCenter"] = "42" },
    });
    return new Dictionary<string, object?>
    {
        ["sessionEndpoint"] = orders.SessionEndpoint,
        ["adminPassword"] = orders.AdminPassword,
    };
});
