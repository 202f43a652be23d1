using Microsoft.Extensions.Logging.Abstractions;
using MySqlHa.Configuration;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Runtime;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>The effects that give up a data directory check whose data it is. No mysqld runs.</summary>
public sealed class DataEffectsTests : IAsyncDisposable
{
    private const string Cluster = "ours";
    private static readonly NodeId Self = SampleCluster.Id1;
    private static readonly GtidSet CopyMark = GtidSet.Parse("11111111-aaaa-11ef-8000-000000000001:1-5");

    private readonly TemporaryDirectory _home = new();
    private readonly string _data;
    private readonly MysqldSetup _setup;
    private readonly MysqldHost _host;
    private readonly DataEffects _effects;

    public DataEffectsTests()
    {
        var options = AgentOptionsFile.Read(
            $"listen: 127.0.0.1\ndata: {_home.Path}\nring-key: /k\n", "agent.yaml", new Dictionary<string, IReadOnlyList<string>>());
        var local = new LocalRecord { ClusterId = Cluster, ClusterSecret = Convert.ToBase64String(new byte[32]) };
        var loop = new LoopPort(local);
        var certificate = new NodeCertificate(options, RingKeys.Of(RingKey.Create("test")), () => []);
        _setup = new MysqldSetup(options, Self, () => local, certificate, _ => { });
        var probe = new ServerProbe(options, _setup.Options.Socket, loop, () => false);
        _host = new MysqldHost(options, _setup, probe, loop, NullLogger.Instance);
        _effects = new DataEffects(options, Self, _setup, _host, new DataOwnership(options, Self), () => local, loop, NullLogger.Instance);
        _data = Directory.CreateDirectory(options.MysqldDirectory).FullName;
        File.WriteAllText(Table, "rows");
    }

    public static TheoryData<string?, string, string> Strangers => new()
    {
        { null, "", "lacks the agent's mark" },
        { "theirs", Self.Hex, "data of a cluster theirs, but this node belongs to cluster ours" },
        { Cluster, SampleCluster.Id2.Hex, $"the data of node {SampleCluster.Id2.Hex}" },
    };

    /// <summary>A mark need not name its owner.</summary>
    public static TheoryData<string, string> Own => new() { { Cluster, Self.Hex }, { "", "" } };

    private string Table => Path.Combine(_data, "table.ibd");

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        _home.Dispose();
    }

    [Theory]
    [MemberData(nameof(Strangers))]
    public async Task Data_of_others_is_neither_discarded_nor_exchanged(string? cluster, string node, string why)
    {
        if (cluster is not null)
        {
            DataDirectory.MarkComplete(_data, cluster, node);
        }

        var before = DataDirectory.Inspect(_data);
        StageCopy();

        EffectResult[] results = [await DiscardAsync(), await InstallAsync()];

        Assert.All(results, result => Assert.Equal("foreign-data", result.Failure?.Code));
        Assert.All(results, result => Assert.Contains(why, result.Failure!.Text, StringComparison.Ordinal));
        Assert.Equal(before, DataDirectory.Inspect(_data));
        Assert.True(File.Exists(Table));
    }

    [Theory]
    [MemberData(nameof(Own))]
    public async Task Own_data_is_discarded_and_that_can_be_repeated(string cluster, string node)
    {
        DataDirectory.MarkComplete(_data, cluster, node);

        Assert.Null((await DiscardAsync()).Failure);
        Assert.Null((await DiscardAsync()).Failure);
        Assert.Equal(DataDirectoryState.HalfInitialised, DataDirectory.Inspect(_data));
    }

    [Theory]
    [MemberData(nameof(Own))]
    public async Task Own_data_is_exchanged_and_that_can_be_repeated(string cluster, string node)
    {
        DataDirectory.MarkComplete(_data, cluster, node);
        StageCopy();

        Assert.Null((await InstallAsync()).Failure);
        Assert.Null((await InstallAsync()).Failure);
        Assert.False(File.Exists(Table));
    }

    [Fact]
    public async Task A_node_is_not_cloned_from_itself()
    {
        DataDirectory.MarkComplete(_data, Cluster, Self.Hex);
        await using var server = new LocalServer(_setup.Agent);
        var donor = new MemberInfo(Self, "db1", new NodeAddress("127.0.0.1"));
        var reseed = new ReseedServer(donor, GtidSet.Empty, new Reason("reinit", "requested"));

        var result = await _effects.ReseedAsync(server, reseed);

        Assert.Contains("the donor is this node itself", result.Failure?.Text, StringComparison.Ordinal);
        Assert.False(reseed.ValueIn(result) is { DataLost: true });
        Assert.Equal(DataDirectoryState.OurData, DataDirectory.Inspect(_data));
    }

    private void StageCopy()
    {
        _ = Directory.CreateDirectory(_effects.Staged.Folder);
        _effects.Staged.Complete(CopyMark, Cluster, Self.Hex);
    }

    private Task<EffectResult> DiscardAsync() => _effects.DiscardAsync(new DiscardData(GtidSet.Empty));

    private Task<EffectResult> InstallAsync() => _effects.InstallAsync(new InstallCopy(CopyMark, GtidSet.Empty));
}
