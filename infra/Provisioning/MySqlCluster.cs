using MySqlHa.Infra;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Components;
using MySqlHa.Infra.Survey;
using Pulumi;
using Pulumi.Utilities;
using Aws = Pulumi.Aws;

namespace MySqlHa.Provisioning;

/// <summary>A MySQL cluster on AWS with automatic failover. Its machines, volumes and network are child resources.</summary>
public sealed class MySqlCluster : ComponentResource
{
    private const string Token = "mysqlha:index:MySqlCluster";

    /// <param name="name">Prefixes the names of all its resources, so that a program can have several clusters.</param>
    public MySqlCluster(string name, MySqlClusterArgs args, ComponentResourceOptions? options = null)
        : this(name, args, census: null, options)
    {
    }

    /// <param name="census">Finds the leader; null: query the nodes.</param>
    internal MySqlCluster(string name, MySqlClusterArgs args, ICensus? census, ComponentResourceOptions? options = null)
        : base(Token, name, options)
    {
        // An alias can rename the component. Its group, its tags and the names of its resources must stay.
        name = RecordedValue.First($"{name}-name", name, this);
        var given = Blocking.Await(() => ArgumentReader.ReadAsync(args));
        if (string.Join(", ", given.Unknown.Except(ArgumentReader.Placeholders.Keys)) is { Length: > 0 } shaping)
        {
            var why = $"{shaping}: not known before `pulumi up` creates their sources, so this preview cannot show the cluster's resources";
            if (Blocking.Await(() => AwsSurvey.ExistsAsync(name, given.Values.GetValueOrDefault("owner"), this)))
            {
                // Pulumi would show every resource that is left out as deleted.
                throw new RunException($"{why}. Create those sources first, with the former arguments; then pass them to {name}");
            }

            Log.Info(why, this);
            SetOutputs(null);
            return;
        }

        var values = new Dictionary<string, string>(given.Values);
        foreach (var key in given.Unknown)
        {
            values[key] = ArgumentReader.Placeholders[key];
            Log.Info($"{key}: not known before `pulumi up` creates its source, so this preview shows a placeholder", this);
        }

        _ = options?.Protect == true && values.TryAdd("protectData", "true");

        // The component has its URN when everything in dependsOn exists.
        _ = Blocking.Await(() => OutputUtilities.GetValueAsync(Urn));
        var listed = options is null ? [] : Blocking.Await(() => OutputUtilities.GetValueAsync(options.DependsOn.ToOutput())).OrEmpty();

        var queries =
            new AwsQueries(this) { Unknown = given.Unknown, Sources = [.. given.Sources.Union(listed).Where(r => r != options?.Parent)] };

        // The region of the component's provider, which may differ from the program's default.
        var region = Blocking.Await(() => queries.AskAsync("the region", () => Aws.GetRegion.InvokeAsync(null, queries.Options)));
        queries.ThrowFailures();
        var configuration = ClusterConfiguration.OfArguments(
            name, region!.Region, values, given.Secret, Secret(args.SshPrivateKey), Secret(args.JumpHostPrivateKey));
        census ??= configuration.Census();
        var survey = Blocking.Await(() => AwsSurvey.OfAsync(configuration.Settings, census, queries));
        SetOutputs(new Cluster(configuration, survey, census, this));
    }

    // The resources are direct children of the stack, so that existing stacks keep their URNs.
    private MySqlCluster(ClusterConfiguration configuration, AwsSurvey survey, ICensus census)
        : base(Token, "cluster") => SetOutputs(new Cluster(configuration, survey, census, parent: null));

    /// <summary>The public address of the node that leads now.</summary>
    [Output("leaderIp")]
    public Output<string> LeaderIp { get; private set; } = null!;

    [Output("leaderPrivateIp")]
    public Output<string> LeaderPrivateIp { get; private set; } = null!;

    /// <summary>The members and their roles, without a token: a page for browsers, JSON for programs.</summary>
    [Output("censusUrl")]
    public Output<string> CensusUrl { get; private set; } = null!;

    /// <summary>Secret: the whole web page, with a token that may only read.</summary>
    [Output("pageUrl")]
    public Output<string> PageUrl { get; private set; } = null!;

    /// <summary>Public addresses, node1 first.</summary>
    [Output("nodeIps")]
    public Output<string[]> NodeIps { get; private set; } = null!;

    /// <summary>The VPC of the machines.</summary>
    [Output("vpcId")]
    public Output<string> VpcId { get; private set; } = null!;

    /// <summary>Their subnets, one for each zone.</summary>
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

    [Output("sshCommands")]
    public Output<string[]> SshCommands { get; private set; } = null!;

    /// <summary>host:port of the current leader; empty without a load balancer.</summary>
    [Output("writerEndpoint")]
    public Output<string> WriterEndpoint { get; private set; } = null!;

    /// <summary>host:port of the followers; empty without a load balancer.</summary>
    [Output("readerEndpoint")]
    public Output<string> ReaderEndpoint { get; private set; } = null!;

    /// <summary>host:port of the leader, for connections that survive a change of leader; empty without a load balancer.</summary>
    [Output("sessionEndpoint")]
    public Output<string> SessionEndpoint { get; private set; } = null!;

    /// <summary>host:port for readers of the binary log, which never leads to the leader; empty without a load balancer.</summary>
    [Output("binlogEndpoint")]
    public Output<string> BinlogEndpoint { get; private set; } = null!;

    /// <summary>A command that opens a session on the leader.</summary>
    [Output("mysqlCommand")]
    public Output<string> MysqlCommand { get; private set; } = null!;

    /// <summary>An available MySQL update and how to apply it; empty: none.</summary>
    [Output("mysqlUpdate")]
    public Output<string> MysqlUpdate { get; private set; } = null!;

    /// <summary>The account that <see cref="AdminPassword"/> belongs to.</summary>
    [Output("clientUser")]
    public Output<string> ClientUser { get; private set; } = null!;

    /// <summary>Secret.</summary>
    [Output("adminPassword")]
    public Output<string> AdminPassword { get; private set; } = null!;

    /// <summary>The secret of Secrets Manager with the application's current login; empty without loginSecret.</summary>
    [Output("loginSecretArn")]
    public Output<string> LoginSecretArn { get; private set; } = null!;

    /// <summary>The CA certificate (PEM) that verifies the servers and, with <c>curl --cacert</c>, the agents' API.</summary>
    [Output("caCertificate")]
    public Output<string> CaCertificate { get; private set; } = null!;

    /// <summary>
    /// Secret: the file with the keys of the backups. Without it nobody can read them, so keep a copy elsewhere; empty without backups.
    /// </summary>
    [Output("backupKey")]
    public Output<string> BackupKey { get; private set; } = null!;

    /// <summary>Address of the backups, for `mysqlha restore --backups`; empty without backups. `pulumi destroy` keeps them.</summary>
    [Output("backupBucket")]
    public Output<string> BackupBucket { get; private set; } = null!;

    /// <summary>The machines' host keys, which <see cref="SshCommands"/> need as the file mysqlha.hosts.</summary>
    [Output("knownHosts")]
    public Output<string> KnownHosts { get; private set; } = null!;

    /// <summary>Secret: the key that <see cref="SshCommands"/> need as a file of mode 0600.</summary>
    [Output("sshPrivateKey")]
    public Output<string> SshPrivateKey { get; private set; } = null!;

    /// <summary>The estimated cost, with its basis and exclusions.</summary>
    [Output("monthlyCost")]
    public Output<string> MonthlyCost { get; private set; } = null!;

    /// <summary>The sum with which <see cref="MonthlyCost"/> begins, to add up several clusters.</summary>
    [Output("monthlyUsd")]
    public Output<int> MonthlyUsd { get; private set; } = null!;

    /// <summary>
    /// Creates the cluster of this repository's stack from its configuration. Validation runs before any resource is registered, so each
    /// error is reported once and nothing has changed.
    /// </summary>
    /// <param name="census">Finds the leader; null: query the nodes.</param>
    internal static MySqlCluster OfStack(ICensus? census)
    {
        var configuration = ClusterConfiguration.OfStack();
        census ??= configuration.Census();
        return new MySqlCluster(
            configuration, Blocking.Await(() => AwsSurvey.OfAsync(configuration.Settings, census)), census);
    }

    private static Output<string>? Secret(Input<string>? given) => given is null ? null : Output.CreateSecret(given.ToOutput());

    /// <param name="cluster">Null if the arguments are not known yet.</param>
    private void SetOutputs(Cluster? cluster)
    {
        Output<T> Known<T>(Func<Cluster, Output<T>> output, T nothing) =>
            cluster is null ? OutputUtilities.CreateUnknown(nothing) : output(cluster);
        LeaderIp = Known(c => c.LeaderIp, "");
        LeaderPrivateIp = Known(c => c.LeaderPrivateIp, "");
        CensusUrl = Known(c => c.CensusUrl, "");
        PageUrl = Known(c => c.PageUrl, "");
        NodeIps = Known(c => c.NodeIps.Apply(ips => ips.ToArray()), []);
        VpcId = Known(c => c.VpcId, "");
        SubnetIds = Known(c => c.SubnetIds.Apply(ids => ids.ToArray()), []);
        RouteTableId = Known(c => c.RouteTableId, "");
        SecurityGroupId = Known(c => c.SecurityGroupId, "");
        RoleName = Known(c => c.RoleName, "");
        SshCommands = Known(c => c.SshCommands.Apply(commands => commands.ToArray()), []);
        KnownHosts = Known(c => c.KnownHosts, "");
        WriterEndpoint = Known(c => c.WriterEndpoint, "");
        ReaderEndpoint = Known(c => c.ReaderEndpoint, "");
        SessionEndpoint = Known(c => c.SessionEndpoint, "");
        BinlogEndpoint = Known(c => c.BinlogEndpoint, "");
        MysqlCommand = Known(c => c.MysqlCommand, "");
        MysqlUpdate = Known(c => c.MysqlUpdate, "");
        ClientUser = Known(c => c.ClientUser, "");
        AdminPassword = Known(c => c.AdminPassword, "");
        LoginSecretArn = Known(c => c.LoginSecretArn, "");
        CaCertificate = Known(c => c.CaCertificate, "");
        BackupKey = Known(c => c.BackupKey, "");
        BackupBucket = Known(c => c.BackupBucket, "");
        SshPrivateKey = Known(c => c.SshPrivateKey, "");
        MonthlyCost = Known(c => c.MonthlyCost, "");
        MonthlyUsd = Known(c => c.MonthlyUsd, 0);
        RegisterOutputs();
    }
}
