using System.Collections.Immutable;
using MySqlHa.Provisioning;
using MySqlHa.Infra.Census;
using Pulumi;

namespace MySqlHa.Infra;

/// <summary>The stack of this repository: one cluster, defined by the stack's configuration.</summary>
public sealed class ClusterStack : Stack
{
    public ClusterStack()
        : this(null)
    {
    }

    /// <param name="census">Finds the leader; null: query the nodes.</param>
    public ClusterStack(ICensus? census, StackOptions? options = null)
        : base(options)
    {
        var cluster = MySqlCluster.OfStack(census);
        LeaderIp = cluster.LeaderIp;
        LeaderPrivateIp = cluster.LeaderPrivateIp;
        CensusUrl = cluster.CensusUrl;
        PageUrl = cluster.PageUrl;
        NodeIps = cluster.NodeIps.Apply(ips => ips.ToImmutableArray());
        VpcId = cluster.VpcId;
        SubnetIds = cluster.SubnetIds.Apply(ids => ids.ToImmutableArray());
        RouteTableId = cluster.RouteTableId;
        SecurityGroupId = cluster.SecurityGroupId;
        RoleName = cluster.RoleName;
        SshCommands = cluster.SshCommands.Apply(commands => commands.ToImmutableArray());
        KnownHosts = cluster.KnownHosts;
        WriterEndpoint = cluster.WriterEndpoint;
        ReaderEndpoint = cluster.ReaderEndpoint;
        SessionEndpoint = cluster.SessionEndpoint;
        BinlogEndpoint = cluster.BinlogEndpoint;
        MysqlCommand = cluster.MysqlCommand;
        MysqlUpdate = cluster.MysqlUpdate;
        ClientUser = cluster.ClientUser;
        AdminPassword = cluster.AdminPassword;
        LoginSecretArn = cluster.LoginSecretArn;
        CaCertificate = cluster.CaCertificate;
        BackupKey = cluster.BackupKey;
        BackupBucket = cluster.BackupBucket;
        SshPrivateKey = cluster.SshPrivateKey;
        MonthlyCost = cluster.MonthlyCost;
    }

    /// <summary>The public address of the node that leads now.</summary>
    [Output("leaderIp")]
    public Output<string> LeaderIp { get; private set; }

    [Output("leaderPrivateIp")]
    public Output<string> LeaderPrivateIp { get; private set; }

    /// <summary>The members and their roles, without a token: a page for browsers, JSON for programs.</summary>
    [Output("censusUrl")]
    public Output<string> CensusUrl { get; private set; }

    /// <summary>Secret: the whole web page, with a token that may only read.</summary>
    [Output("pageUrl")]
    public Output<string> PageUrl { get; private set; }

    /// <summary>Public addresses, node1 first.</summary>
    [Output("nodeIps")]
    public Output<ImmutableArray<string>> NodeIps { get; private set; }

    /// <summary>The VPC of the machines.</summary>
    [Output("vpcId")]
    public Output<string> VpcId { get; private set; }

    /// <summary>Their subnets, one for each zone.</summary>
    [Output("subnetIds")]
    public Output<ImmutableArray<string>> SubnetIds { get; private set; }

    /// <summary>The route table of a new VPC, to which you may add routes; empty in an existing VPC.</summary>
    [Output("routeTableId")]
    public Output<string> RouteTableId { get; private set; }

    /// <summary>A group of all machines: name it as a source in other groups, or add rules of your own to it.</summary>
    [Output("securityGroupId")]
    public Output<string> SecurityGroupId { get; private set; }

    /// <summary>The machines' IAM role, to which you may add policies; empty if the stack has created none.</summary>
    [Output("roleName")]
    public Output<string> RoleName { get; private set; }

    [Output("sshCommands")]
    public Output<ImmutableArray<string>> SshCommands { get; private set; }

    /// <summary>host:port of the current leader; empty without a load balancer.</summary>
    [Output("writerEndpoint")]
    public Output<string> WriterEndpoint { get; private set; }

    /// <summary>host:port of the followers; empty without a load balancer.</summary>
    [Output("readerEndpoint")]
    public Output<string> ReaderEndpoint { get; private set; }

    /// <summary>host:port of the leader, for connections that survive a change of leader; empty without a load balancer.</summary>
    [Output("sessionEndpoint")]
    public Output<string> SessionEndpoint { get; private set; }

    /// <summary>host:port for readers of the binary log, which never leads to the leader; empty without a load balancer.</summary>
    [Output("binlogEndpoint")]
    public Output<string> BinlogEndpoint { get; private set; }

    /// <summary>A command that opens a session on the leader.</summary>
    [Output("mysqlCommand")]
    public Output<string> MysqlCommand { get; private set; }

    /// <summary>An available MySQL update and how to apply it; empty: none.</summary>
    [Output("mysqlUpdate")]
    public Output<string> MysqlUpdate { get; private set; }

    /// <summary>The account that <see cref="AdminPassword"/> belongs to.</summary>
    [Output("clientUser")]
    public Output<string> ClientUser { get; private set; }

    /// <summary>Secret.</summary>
    [Output("adminPassword")]
    public Output<string> AdminPassword { get; private set; }

    /// <summary>The secret of Secrets Manager with the application's current login; empty without loginSecret.</summary>
    [Output("loginSecretArn")]
    public Output<string> LoginSecretArn { get; private set; }

    /// <summary>The CA certificate (PEM) that verifies the servers and, with <c>curl --cacert</c>, the agents' API.</summary>
    [Output("caCertificate")]
    public Output<string> CaCertificate { get; private set; }

    /// <summary>
    /// Secret: the file with the keys of the backups. Without it nobody can read them, so keep a copy elsewhere; empty without backups.
    /// </summary>
    [Output("backupKey")]
    public Output<string> BackupKey { get; private set; }

    /// <summary>Address of the backups, for `mysqlha restore --backups`; empty without backups. `pulumi destroy` keeps them.</summary>
    [Output("backupBucket")]
    public Output<string> BackupBucket { get; private set; }

    /// <summary>The machines' host keys, which <see cref="SshCommands"/> need as the file mysqlha.hosts.</summary>
    [Output("knownHosts")]
    public Output<string> KnownHosts { get; private set; }

    /// <summary>Secret: the key that <see cref="SshCommands"/> need as a file of mode 0600.</summary>
    [Output("sshPrivateKey")]
    public Output<string> SshPrivateKey { get; private set; }

    /// <summary>The estimated cost, with its basis and exclusions.</summary>
    [Output("monthlyCost")]
    public Output<string> MonthlyCost { get; private set; }
}
