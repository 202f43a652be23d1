using MySqlHa.Infra.Census;
using MySqlHa.Infra.Components;
using MySqlHa.Infra.Plan;
using Pulumi;

namespace MySqlHa.Infra;

/// <summary>
/// Every output of the stack and of the component, with its meaning and its value. Their properties and docs/reference/stack.md are
/// generated from this table: after a change, run <c>UPDATE_APPROVED=1 ./test GeneratedCodeTests GeneratedPageTests</c>.
/// </summary>
internal static class StackOutputs
{
    private static readonly List<StackOutput> Declared = [];

    public static IReadOnlyList<StackOutput> All => Declared;

    public static StackOutput<string> ClientUser { get; } = Text(
        "clientUser", "The account that `adminPassword` belongs to.", c => Output.Create(c.Plan.Settings.ClientUser));

    public static StackOutput<string> AdminPassword { get; } = Secret(
        "adminPassword", "The password of `clientUser`.", c => c.Password);

    public static StackOutput<string> LoginSecretArn { get; } = Text(
        "loginSecretArn", "The secret of Secrets Manager with the application's current login; empty without `loginSecret`.",
        c => c.LoginSecretArn);

    public static StackOutput<string> CaCertificate { get; } = Text(
        "caCertificate", "The CA certificate (PEM) that verifies the servers and, with `curl --cacert`, the agents' API.",
        c => Output.Unsecret(c.Secrets.RingKey.Apply(RingAuthority.Of)));

    public static StackOutput<string> SessionEndpoint { get; } = Text(
        "sessionEndpoint", "host:port of the leader, for connections that survive a change of leader; empty without a load balancer.",
        c => c.Aws.Balancer?.SessionEndpoint);

    public static StackOutput<string> WriterEndpoint { get; } = Text(
        "writerEndpoint", "host:port of the current leader; empty without a load balancer.", c => c.Aws.Balancer?.WriterEndpoint);

    public static StackOutput<string> ReaderEndpoint { get; } = Text(
        "readerEndpoint", "host:port of the followers; empty without a load balancer.", c => c.Aws.Balancer?.ReaderEndpoint);

    public static StackOutput<string> BinlogEndpoint { get; } = Text(
        "binlogEndpoint", "host:port for readers of the binary log, which never leads to the leader; empty without a load balancer.",
        c => c.Aws.Balancer?.BinlogEndpoint);

    public static StackOutput<string> LeaderIp { get; } = Text(
        "leaderIp", "The address of the node that led at the end of the last `pulumi up`; public if the machines have public addresses.",
        c => c.Leader.Apply(node => node.Address));

    public static StackOutput<string> LeaderPrivateIp { get; } = Text(
        "leaderPrivateIp", "The private address of the node in `leaderIp`.", c => c.Leader.Apply(node => node.PrivateIp));

    public static StackOutput<string[]> NodeIps { get; } = List(
        "nodeIps", "The machines' addresses, node1 first; public if the machines have public addresses.", c => Addresses(c));

    public static StackOutput<string> CensusUrl { get; } = Text(
        "censusUrl", "The members and their roles, without a token: a page for browsers, JSON for programs.",
        c => OfLeader(c, node => $"{Commands.Scheme(c.Plan.Settings)}://{node.Address}:{Ports.Http}/census"));

    public static StackOutput<string> PageUrl { get; } = Secret(
        "pageUrl", "The whole web page, with a token that may only read.",
        c => Output.Tuple(c.Leader, c.Secrets.PageToken)
            .Apply(both => both.Item1 == Cluster.NoNode ? "" : PageToken.Url(both.Item1.Address, both.Item2)));

    public static StackOutput<string[]> SshCommands { get; } = List(
        "sshCommands", "For each node, the command that logs in by ssh.",
        c => Addresses(c).Apply(ips => ips.Select(ip => Commands.Ssh(c.Plan.Settings, ip)).ToArray()));

    public static StackOutput<string> SshPrivateKey { get; } = Secret(
        "sshPrivateKey", "The key that `sshCommands` need as a file of mode 0600.", c => c.Aws.Login.PrivateKey);

    public static StackOutput<string> KnownHosts { get; } = Text(
        "knownHosts", "The machines' host keys, which `sshCommands` need as the file `mysqlha.hosts`.",
        c => Output.All(c.Aws.Machines.Select(machine => Output.Format($"{machine.Address} {machine.Ssh.HostKey}")))
            .Apply(lines => string.Join('\n', lines)));

    public static StackOutput<string> MysqlCommand { get; } = Text(
        "mysqlCommand", "A command that opens a session on the leader.", c => OfLeader(c, node => Commands.Mysql(c.Plan.Settings, node)));

    public static StackOutput<string> MysqlUpdate { get; } = Text(
        "mysqlUpdate", "An available MySQL update and how to apply it; empty: none.", c => c.MysqlUpdate);

    public static StackOutput<string> BackupBucket { get; } = Text(
        "backupBucket",
        "Address of the backups, for `mysqlha restore --backups`; empty without backups. `pulumi destroy` keeps the backups.",
        c => c.Aws.OwnBackups?.Address ?? Output.Create(c.Plan.Settings.Backup?.To ?? ""));

    public static StackOutput<string> BackupKey { get; } = Secret(
        "backupKey",
        "The file with the keys of the backups; empty without backups. Nobody can read the backups without it, so keep a copy elsewhere.",
        c => c.Secrets.BackupKey);

    public static StackOutput<string> MonthlyCost { get; } = Text(
        "monthlyCost", "The estimated cost, with its basis and exclusions.", c => Output.Create(Plan.MonthlyCost.Of(c.Plan)));

    public static StackOutput<int> MonthlyUsd { get; } = Declare(new StackOutput<int>(
        "monthlyUsd", "The sum with which `monthlyCost` begins, to add up several clusters.",
        c => Output.Create(Plan.MonthlyCost.Usd(c.Plan)), Empty: 0)
    { OnlyOfComponent = true });

    public static StackOutput<string> VpcId { get; } = Text(
        "vpcId", "The VPC of the machines.", c => c.Aws.Network.VpcId);

    public static StackOutput<string[]> SubnetIds { get; } = List(
        "subnetIds", "The machines' subnets, one for each zone.",
        c => Output.All(c.Plan.Subnets.Select(subnet => c.Aws.Network.SubnetIn(subnet.Zone))).Apply(ids => ids.ToArray()));

    public static StackOutput<string> RouteTableId { get; } = Text(
        "routeTableId", "The route table of a new VPC, to which you may add routes; empty in an existing VPC.",
        c => c.Aws.Network.RouteTableId);

    public static StackOutput<string> SecurityGroupId { get; } = Text(
        "securityGroupId", "A group of all machines: name it as a source in other groups, or add rules of your own to it.",
        c => c.Aws.Firewall.CustomGroupId);

    public static StackOutput<string> RoleName { get; } = Text(
        "roleName", "The machines' IAM role, to which you may add policies; empty if the stack has created none.",
        c => c.Aws.Role?.RoleName);

    private static Output<string[]> Addresses(Cluster cluster) =>
        Output.All(cluster.Aws.Machines.Select(machine => machine.Address)).Apply(ips => ips.ToArray());

    /// <summary>Empty if no leader was found.</summary>
    private static Output<string> OfLeader(Cluster cluster, Func<CensusNode, string> text) =>
        cluster.Leader.Apply(node => node == Cluster.NoNode ? "" : text(node));

    private static StackOutput<string> Text(string name, string meaning, Func<Cluster, Output<string>?> value) =>
        Declare(new StackOutput<string>(name, meaning, value, ""));

    private static StackOutput<string> Secret(string name, string meaning, Func<Cluster, Output<string>?> value) =>
        Declare(new StackOutput<string>(name, meaning, value, "") { IsSecret = true });

    private static StackOutput<string[]> List(string name, string meaning, Func<Cluster, Output<string[]>> value) =>
        Declare(new StackOutput<string[]>(name, meaning, value, []));

    private static StackOutput<T> Declare<T>(StackOutput<T> output)
    {
        Declared.Add(output);
        return output;
    }
}
