// Generated from StackOutputs. Edit that table, and run: UPDATE_APPROVED=1 ./test GeneratedCodeTests GeneratedPageTests
using MySqlHa.Infra;
using MySqlHa.Infra.Components;
using Pulumi;

namespace MySqlHa.Provisioning;

public sealed partial class MySqlCluster
{
    /// <summary>The account that <c>adminPassword</c> belongs to.</summary>
    [Output("clientUser")]
    public Output<string> ClientUser { get; private set; } = null!;

    /// <summary>Secret. The password of <c>clientUser</c>.</summary>
    [Output("adminPassword")]
    public Output<string> AdminPassword { get; private set; } = null!;

    /// <summary>The secret of Secrets Manager with the application's current login; empty without <c>loginSecret</c>.</summary>
    [Output("loginSecretArn")]
    public Output<string> LoginSecretArn { get; private set; } = null!;

    /// <summary>The CA certificate (PEM) that verifies the servers and, with <c>curl --cacert</c>, the agents' API.</summary>
    [Output("caCertificate")]
    public Output<string> CaCertificate { get; private set; } = null!;

    /// <summary>host:port of the leader, for connections that survive a change of leader; empty without a load balancer.</summary>
    [Output("sessionEndpoint")]
    public Output<string> SessionEndpoint { get; private set; } = null!;

    /// <summary>host:port of the current leader; empty without a load balancer.</summary>
    [Output("writerEndpoint")]
    public Output<string> WriterEndpoint { get; private set; } = null!;

    /// <summary>host:port of the followers; empty without a load balancer.</summary>
    [Output("readerEndpoint")]
    public Output<string> ReaderEndpoint { get; private set; } = null!;

    /// <summary>host:port for readers of the binary log, which never leads to the leader; empty without a load balancer.</summary>
    [Output("binlogEndpoint")]
    public Output<string> BinlogEndpoint { get; private set; } = null!;

    /// <summary>
    /// The address of the node that led at the end of the last <c>pulumi up</c>; public if the machines have public addresses.
    /// </summary>
    [Output("leaderIp")]
    public Output<string> LeaderIp { get; private set; } = null!;

    /// <summary>The private address of the node in <c>leaderIp</c>.</summary>
    [Output("leaderPrivateIp")]
    public Output<string> LeaderPrivateIp { get; private set; } = null!;

    /// <summary>The machines' addresses, node1 first; public if the machines have public addresses.</summary>
    [Output("nodeIps")]
    public Output<string[]> NodeIps { get; private set; } = null!;

    /// <summary>The members and their roles, without a token: a page for browsers, JSON for programs.</summary>
    [Output("censusUrl")]
    public Output<string> CensusUrl { get; private set; } = null!;

    /// <summary>Secret. The whole web page, with a token that may only read.</summary>
    [Output("pageUrl")]
    public Output<string> PageUrl { get; private set; } = null!;

    /// <summary>For each node, the command that logs in by ssh.</summary>
    [Output("sshCommands")]
    public Output<string[]> SshCommands { get; private set; } = null!;

    /// <summary>Secret. The key that <c>sshCommands</c> need as a file of mode 0600.</summary>
    [Output("sshPrivateKey")]
    public Output<string> SshPrivateKey { get; private set; } = null!;

    /// <summary>The machines' host keys, which <c>sshCommands</c> need as the file <c>mysqlha.hosts</c>.</summary>
    [Output("knownHosts")]
    public Output<string> KnownHosts { get; private set; } = null!;

    /// <summary>A command that opens a session on the leader.</summary>
    [Output("mysqlCommand")]
    public Output<string> MysqlCommand { get; private set; } = null!;

    /// <summary>An available MySQL update and how to apply it; empty: none.</summary>
    [Output("mysqlUpdate")]
    public Output<string> MysqlUpdate { get; private set; } = null!;

    /// <summary>
    /// Address of the backups, for <c>mysqlha restore --backups</c>; empty without backups. <c>pulumi destroy</c> keeps the backups.
    /// </summary>
    [Output("backupBucket")]
    public Output<string> BackupBucket { get; private set; } = null!;

    /// <summary>
    /// Secret. The file with the keys of the backups; empty without backups. Nobody can read the backups without it, so keep a copy
    /// elsewhere.
    /// </summary>
    [Output("backupKey")]
    public Output<string> BackupKey { get; private set; } = null!;

    /// <summary>The estimated cost, with its basis and exclusions.</summary>
    [Output("monthlyCost")]
    public Output<string> MonthlyCost { get; private set; } = null!;

    /// <summary>The sum with which <c>monthlyCost</c> begins, to add up several clusters.</summary>
    [Output("monthlyUsd")]
    public Output<int> MonthlyUsd { get; private set; } = null!;

    /// <summary>The VPC of the machines.</summary>
    [Output("vpcId")]
    public Output<string> VpcId { get; private set; } = null!;

    /// <summary>The machines' subnets, one for each zone.</summary>
    [Output("subnetIds")]
    public Output<string[]> SubnetIds { get; private set; } = null!;

    /// <summary>The route table of a new VPC, to which you may add routes; empty in an existing VPC.</summary>
    [Output("routeTableId")]
    public Output<string> RouteTableId { get; private set; } = null!;

    /// <summary>A group of all machines: name it as a source in other groups, or add rules of your own to it.</summary>
    [Output("securityGroupId")]
    public Output<string> SecurityGroupId { get; private set; } = null!;

    /// <summary>The machines' IAM role, to which you may add policies; empty if the stack has created none.</summary>
    [Output("roleName")]
    public Output<string> RoleName { get; private set; } = null!;

    /// <param name="cluster">Null if the arguments are not known yet.</param>
    private void SetOutputs(Cluster? cluster)
    {
        ClientUser = StackOutputs.ClientUser.Of(cluster);
        AdminPassword = StackOutputs.AdminPassword.Of(cluster);
        LoginSecretArn = StackOutputs.LoginSecretArn.Of(cluster);
        CaCertificate = StackOutputs.CaCertificate.Of(cluster);
        SessionEndpoint = StackOutputs.SessionEndpoint.Of(cluster);
        WriterEndpoint = StackOutputs.WriterEndpoint.Of(cluster);
        ReaderEndpoint = StackOutputs.ReaderEndpoint.Of(cluster);
        BinlogEndpoint = StackOutputs.BinlogEndpoint.Of(cluster);
        LeaderIp = StackOutputs.LeaderIp.Of(cluster);
        LeaderPrivateIp = StackOutputs.LeaderPrivateIp.Of(cluster);
        NodeIps = StackOutputs.NodeIps.Of(cluster);
        CensusUrl = StackOutputs.CensusUrl.Of(cluster);
        PageUrl = StackOutputs.PageUrl.Of(cluster);
        SshCommands = StackOutputs.SshCommands.Of(cluster);
        SshPrivateKey = StackOutputs.SshPrivateKey.Of(cluster);
        KnownHosts = StackOutputs.KnownHosts.Of(cluster);
        MysqlCommand = StackOutputs.MysqlCommand.Of(cluster);
        MysqlUpdate = StackOutputs.MysqlUpdate.Of(cluster);
        BackupBucket = StackOutputs.BackupBucket.Of(cluster);
        BackupKey = StackOutputs.BackupKey.Of(cluster);
        MonthlyCost = StackOutputs.MonthlyCost.Of(cluster);
        MonthlyUsd = StackOutputs.MonthlyUsd.Of(cluster);
        VpcId = StackOutputs.VpcId.Of(cluster);
        SubnetIds = StackOutputs.SubnetIds.Of(cluster);
        RouteTableId = StackOutputs.RouteTableId.Of(cluster);
        SecurityGroupId = StackOutputs.SecurityGroupId.Of(cluster);
        RoleName = StackOutputs.RoleName.Of(cluster);
        RegisterOutputs();
    }
}
