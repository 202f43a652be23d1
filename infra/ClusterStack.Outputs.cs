// Generated from StackOutputs. Edit that table, and run: UPDATE_APPROVED=1 ./test GeneratedCodeTests GeneratedPageTests
using System.Collections.Immutable;
using MySqlHa.Provisioning;
using Pulumi;

namespace MySqlHa.Infra;

public sealed partial class ClusterStack
{
    [Output("clientUser")]
    public Output<string> ClientUser { get; private set; } = null!;

    [Output("adminPassword")]
    public Output<string> AdminPassword { get; private set; } = null!;

    [Output("loginSecretArn")]
    public Output<string> LoginSecretArn { get; private set; } = null!;

    [Output("caCertificate")]
    public Output<string> CaCertificate { get; private set; } = null!;

    [Output("sessionEndpoint")]
    public Output<string> SessionEndpoint { get; private set; } = null!;

    [Output("writerEndpoint")]
    public Output<string> WriterEndpoint { get; private set; } = null!;

    [Output("readerEndpoint")]
    public Output<string> ReaderEndpoint { get; private set; } = null!;

    [Output("binlogEndpoint")]
    public Output<string> BinlogEndpoint { get; private set; } = null!;

    [Output("leaderIp")]
    public Output<string> LeaderIp { get; private set; } = null!;

    [Output("leaderPrivateIp")]
    public Output<string> LeaderPrivateIp { get; private set; } = null!;

    [Output("nodeIps")]
    public Output<ImmutableArray<string>> NodeIps { get; private set; } = null!;

    [Output("censusUrl")]
    public Output<string> CensusUrl { get; private set; } = null!;

    [Output("pageUrl")]
    public Output<string> PageUrl { get; private set; } = null!;

    [Output("sshCommands")]
    public Output<ImmutableArray<string>> SshCommands { get; private set; } = null!;

    [Output("sshPrivateKey")]
    public Output<string> SshPrivateKey { get; private set; } = null!;

    [Output("knownHosts")]
    public Output<string> KnownHosts { get; private set; } = null!;

    [Output("mysqlCommand")]
    public Output<string> MysqlCommand { get; private set; } = null!;

    [Output("mysqlUpdate")]
    public Output<string> MysqlUpdate { get; private set; } = null!;

    [Output("backupBucket")]
    public Output<string> BackupBucket { get; private set; } = null!;

    [Output("backupKey")]
    public Output<string> BackupKey { get; private set; } = null!;

    [Output("monthlyCost")]
    public Output<string> MonthlyCost { get; private set; } = null!;

    [Output("vpcId")]
    public Output<string> VpcId { get; private set; } = null!;

    [Output("subnetIds")]
    public Output<ImmutableArray<string>> SubnetIds { get; private set; } = null!;

    [Output("routeTableId")]
    public Output<string> RouteTableId { get; private set; } = null!;

    [Output("securityGroupId")]
    public Output<string> SecurityGroupId { get; private set; } = null!;

    [Output("roleName")]
    public Output<string> RoleName { get; private set; } = null!;

    private void SetOutputs(MySqlCluster cluster)
    {
        ClientUser = cluster.ClientUser;
        AdminPassword = cluster.AdminPassword;
        LoginSecretArn = cluster.LoginSecretArn;
        CaCertificate = cluster.CaCertificate;
        SessionEndpoint = cluster.SessionEndpoint;
        WriterEndpoint = cluster.WriterEndpoint;
        ReaderEndpoint = cluster.ReaderEndpoint;
        BinlogEndpoint = cluster.BinlogEndpoint;
        LeaderIp = cluster.LeaderIp;
        LeaderPrivateIp = cluster.LeaderPrivateIp;
        NodeIps = cluster.NodeIps.Apply(all => all.ToImmutableArray());
        CensusUrl = cluster.CensusUrl;
        PageUrl = cluster.PageUrl;
        SshCommands = cluster.SshCommands.Apply(all => all.ToImmutableArray());
        SshPrivateKey = cluster.SshPrivateKey;
        KnownHosts = cluster.KnownHosts;
        MysqlCommand = cluster.MysqlCommand;
        MysqlUpdate = cluster.MysqlUpdate;
        BackupBucket = cluster.BackupBucket;
        BackupKey = cluster.BackupKey;
        MonthlyCost = cluster.MonthlyCost;
        VpcId = cluster.VpcId;
        SubnetIds = cluster.SubnetIds.Apply(all => all.ToImmutableArray());
        RouteTableId = cluster.RouteTableId;
        SecurityGroupId = cluster.SecurityGroupId;
        RoleName = cluster.RoleName;
    }
}
