using System.Net;
using System.Net.Sockets;
using MySqlHa.Cloud;
using MySqlHa.Model;
using MySqlHa.Sessions;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cloud;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Fixtures.Api.SampleCluster;

namespace MySqlHa.Tests.Units.Cloud;

/// <summary>Runs of a machine's timer against a local stand-in for AWS.</summary>
public sealed class AwsWatchTests : IAsyncLifetime
{
    private static readonly ClusterView Leader = SeenByLeader;
    private readonly LoopbackAws _aws = new();
    private readonly TemporaryDirectory _folder = new();
    private readonly List<string> _said = [];

    private WatchSettings Reports => new("eu-central-1", "node1", _folder.Path, _folder.Path, "shop");

    private string? Password => (string?)_aws.Login?["password"];

    public async ValueTask InitializeAsync() => await _aws.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _aws.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(100, 95, 100, 64, "")]
    [InlineData(100, 95, 100, 65, "data 150")]
    [InlineData(100, 95, 150, 44, "scratch 140")]
    [InlineData(1000, 100, 1000, 3, "")]
    [InlineData(1000, 100, 1500, 70, "data 2000,scratch 150")]
    [InlineData(100, 500, 150, 44, "")]
    [InlineData(2000, 100, 2000, 99, "")]
    public async Task Volumes_grow_once_and_a_chosen_scratch_size_keeps_its_share(int dataGb, int scratch, int now, int full, string asked)
    {
        var disks = new GivenDisks(now, full, scratch);
        Assert.Empty(await RunAsync(Grows(dataGb, scratch), Leader, disks));
        Assert.Empty(await RunAsync(Grows(dataGb, scratch), Leader, disks));

        Assert.Equal(asked, string.Join(',', _aws.Modifications));
        Assert.Equal([now, scratch], disks.Filled);
        Assert.Equal(($"{full}", "1"), (_aws.Metrics["DiskPercent"], _aws.Metrics["Reporting"]));
    }

    [Theory]
    [InlineData("VolumeModificationRateExceeded", 1, "1")]
    [InlineData("UnauthorizedOperation", 2, "0")]
    public async Task A_limit_of_AWS_is_waited_for_and_another_refusal_is_reported(string code, int requests, string reporting)
    {
        _aws.Refusals["ModifyVolume"] = code;
        _ = await RunAsync(Grows(), Leader, new(Full: 70));
        _ = await RunAsync(Grows(), Leader, new(Full: 70));
        Assert.Equal((requests, reporting), (_aws.Modifications.Count, _aws.Metrics["Reporting"]));

        _aws.Refusals.Clear();
        Array.ForEach(Directory.GetFiles(_folder.Path), file => File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddMinutes(-11)));
        Assert.Empty(await RunAsync(Grows(), Leader, new(Full: 70)));
        Assert.Empty(await RunAsync(Grows(), Leader, new(Full: 70)));
        Assert.Equal((requests + 1, "1"), (_aws.Modifications.Count, _aws.Metrics["Reporting"]));
    }

    [Fact]
    public async Task A_volume_grows_without_agent_and_CloudWatch_but_not_if_its_file_system_cannot()
    {
        _ = Assert.Single(await RunAsync(Grows(), Leader, new(Full: 70, CanGrow: false)));
        Assert.Empty(_aws.Modifications);

        _aws.Refusals["PutMetricData"] = "AccessDenied";
        Assert.Equal(2, (await RunAsync(Grows(), null, new(Full: 70))).Count);
        Assert.Equal(["data 150"], _aws.Modifications);
        Assert.Equal(("0", "0"), (_aws.Metrics["Leader"], _aws.Metrics["Reporting"]));
    }

    [Theory]
    [InlineData("010000000A", "^$")]
    [InlineData("01000000FF", "turns clients away")]
    [InlineData("", "does not answer")]
    public async Task A_port_has_to_greet_and_not_only_to_accept(string sent, string problem)
    {
        using var port = new TcpListener(IPAddress.Loopback, 0);
        port.Start();
        var probe = PortProbe.ProblemAsync((IPEndPoint)port.LocalEndpoint, TimeSpan.FromSeconds(sent.Length == 0 ? 1 : 60), default);
        using var client = await port.AcceptSocketAsync();
        _ = await client.SendAsync(Convert.FromHexString(sent));
        Assert.Matches(problem, await probe);
    }

    [Fact]
    public async Task The_leader_stores_each_login_once_in_the_form_of_RDS()
    {
        Assert.Empty(await KeepAsync(0, SeenByFollower));
        Assert.Empty(await KeepAsync(0, Leader with { Election = ElectionStatus.NoQuorum }));
        Assert.Null(_aws.Login);

        Assert.Empty(await KeepAsync(0, Leader));
        Assert.Equal(
            """{"engine":"mysql","host":"db","port":6450,"username":"app","password":"word=0","dbClusterIdentifier":"production"}""",
            _aws.Login?.ToJsonString());
        Assert.Empty(await KeepAsync(1, Leader));
        Assert.Empty(await KeepAsync(1, Leader with { Epoch = 8 }));
        Assert.Equal(("word=1", 2), (Password, _aws.Versions));
        Assert.DoesNotContain(_said, line => line.Contains("word=", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_old_file_is_never_stored_but_a_new_cluster_counts_anew()
    {
        _ = Assert.Single(await KeepAsync(0, Leader.With(Id2, m => m with { PasswordRotation = new(1, true) })));
        Assert.Null(_aws.Login);
        Assert.Empty(await KeepAsync(10, Leader));
        Assert.Empty(await KeepAsync(9, Leader with { Epoch = 6 }));
        Assert.Contains("user rotate", Assert.Single(await KeepAsync(9, Leader with { Epoch = 8 })), StringComparison.Ordinal);
        Assert.Equal("word=10", Password);

        Assert.Empty(await KeepAsync(0, Leader with { ClusterId = "another", Epoch = 1 }));
        Assert.Equal("word=0", Password);
    }

    [Theory]
    [InlineData("DescribeSecret", false)]
    [InlineData("PutSecretValue", false)]
    [InlineData("PutSecretValue", true)]
    [InlineData("UpdateSecretVersionStage", false)]
    public async Task A_leader_that_is_held_up_at_any_call_does_not_undo_its_successors_rotation(string call, bool isEmpty)
    {
        if (!isEmpty)
        {
            Assert.Empty(await KeepAsync(0, Leader));
        }

        _aws.Before[call] = () => KeepAsync(2, Leader with { Epoch = 8 });
        _ = await KeepAsync(1, Leader);
        Assert.Equal("word=2", Password);
    }

    [Fact]
    public async Task A_standby_stores_the_inherited_password_although_the_rotation_stays_the_same()
    {
        Assert.Empty(await KeepAsync(0, Leader.In(StandbyPhase.Copying)));
        Assert.Null(Password);

        var following = Leader.In(StandbyPhase.Following);
        Assert.Empty(await KeepAsync(0, following));
        MySqlHa.Runtime.ClientFile.Write(_folder.File("client.cnf"), new("app", "inherited"), null);
        Assert.Empty(await RunAsync(Reports with { Login = new("arn", "db") }, following, new()));
        Assert.Equal("inherited", Password);
    }

    [Fact]
    public void The_id_of_a_version_is_read_back_and_no_damaged_one_throws()
    {
        var random = new Random(1);
        for (var round = 0; round < 2000; round++)
        {
            var version = LoginVersion.Of($"{random.Next()}", random.Next() >> random.Next(32), random.Next() >> random.Next(32), "text");
            var id = $"{version}";
            Assert.InRange(id.Length, 32, 64);
            Assert.Equal(version, LoginVersion.Parse(id));
            Assert.NotEqual(version, LoginVersion.Parse(id.Insert(random.Next(id.Length), random.GetString("-+ x9", 1 + random.Next(20)))));
        }
    }

    [Theory]
    [InlineData("null", "null")]
    [InlineData("{}", "region")]
    [InlineData("""{"region":"a/b","node":"n","data":"d","state":"s"}""", "a/b")]
    [InlineData("""{"region":"r","node":"n","data":"d","state":"s","clutser":"c"}""", "clutser")]
    [InlineData("""{"region":"r","node":"n","data":"d","state":"s","growth":{"volume":"v","dataGb":0,"maxGb":5}}""", "size")]
    public void Bad_settings_are_refused_with_the_reason(string text, string named)
    {
        File.WriteAllText(_folder.File("watch.json"), text);
        var refusal = Assert.Throws<WatchException>(() => WatchSettings.Read(_folder.File("watch.json")));
        Assert.Contains(named, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("eu-central-1", "ec2.eu-central-1.amazonaws.com")]
    [InlineData("cn-north-1", "ec2.cn-north-1.amazonaws.com.cn")]
    public void A_service_has_the_domain_of_its_partition(string region, string host) =>
        Assert.Equal(host, new AwsApi(region, null, () => throw new InvalidOperationException()).AddressOf("ec2").Host);

    private WatchSettings Grows(int dataGb = 100, int scratchGb = 95) =>
        Reports with { Growth = new("data", dataGb, MaxGb: 2000, new("scratch", "/scratch", scratchGb)) };

    private Task<IReadOnlyList<string>> KeepAsync(int rotation, ClusterView view)
    {
        MySqlHa.Runtime.ClientFile.Write(_folder.File("client.cnf"), new("app", $"word={rotation}"), rotation == 0 ? null : rotation);
        return RunAsync(Reports with { Login = new("arn", "db") }, view, new());
    }

    private Task<IReadOnlyList<string>> RunAsync(WatchSettings settings, ClusterView? view, GivenDisks disks) =>
        new AwsWatch(settings, _aws.Api, disks, _said.Add)
            .RunAsync(() => Task.FromResult(view ?? throw new WatchException("no agent answers")), default);
}
