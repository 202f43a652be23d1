using System.Text;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using MySqlHa.Cloud;
using MySqlHa.Infra.Plan;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Infra.Cli;
using MySqlHa.Tests.Infra.Stacks;
using MySqlHa.Tests.Support;
using MySqlHa.Tests.Units.Cloud;
using Xunit;

namespace MySqlHa.Tests.Contracts.StackAndAgent;

/// <summary>The stack's settings, rights and alarms fit <c>mysqlha aws-watch</c>, and that fits the agents of all releases.</summary>
public sealed class WatchContractTests : IDisposable
{
    private static readonly ClusterPlan Plan = Good.Plan(
        ("alarmsTo", "oncall@example.com"), ("dataGbMax", "120"), ("loginSecret", "true"), ("backup", """{"scratchGb": 50}"""));

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_agent_reads_the_stacks_file_and_grows_scratch_volumes_as_far_as_rights_and_costs_expect()
    {
        var settings = SettingsOf(new WatchedMachine(Plan.Nodes[0], "i-1", "vol-1", "vol-2"), "arn");
        Assert.Equal(new GrowthSettings("vol-1", 100, 120, new("vol-2", Paths.Scratch, 50)), settings.Growth);
        Assert.Equal(new LoginSettings("arn", Plan.Nodes[0].PrivateIp), settings.Login);
        Assert.All(Enumerable.Range(10, 200), gb => Assert.Equal(
            Math.Max(gb, VolumeGrowth.ScratchGb(gb, 100, 120)),
            Monitoring.LargestScratchGb(Plan.Settings with { Backup = Plan.Settings.Backup! with { ScratchGb = gb } })));
    }

    [Fact]
    public void A_real_view_of_the_newest_release_gets_a_verdict()
    {
        var view = ViewReader.View(Encoding.UTF8.GetBytes(Released.Release.Newest.Lines("real/view.txt")[1]));
        Assert.Empty(view.Verdict.Alarms);
        Assert.False((view with { Reasons = [new Reason("data-plane-cut", "writes wait")] }).Verdict.Commits());
    }

    [Fact(Skip = "needs tools/fetch-conda pulumi", SkipUnless = nameof(Has.PulumiCli), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Moto_has_each_alarms_metric_the_grown_volume_and_the_rotated_login_by_exactly_the_granted_calls()
    {
        await using var moto = await MotoAws.StartAsync(Assert.IsType<string>(Programs.Tool("fetch-conda aws")));
        var aws = new AwsApi(Good.Region, new Uri(moto.Address), () => new BasicAWSCredentials("a", "b"));
        var made = await aws.Ec2Async("CreateVolume", new() { ["AvailabilityZone"] = $"{Good.Region}a", ["Size"] = "100" }, default);
        var machine = new WatchedMachine(Plan.Nodes[0], "i-1", made.Split("<volumeId>")[1].Split('<')[0], "vol-2");
        var secret = $"{(await aws.SecretsAsync("CreateSecret", new() { ["Name"] = "login" }, default))["ARN"]}";
        var settings = SettingsOf(machine, secret) with { Data = _folder.Path, State = _folder.Path };
        var calls = new SortedSet<string>();
        foreach (var rotation in (int[])[1, 2, 2, 3])
        {
            moto.Calls.Clear();
            Runtime.ClientFile.Write(_folder.File("client.cnf"), new("app", $"word{rotation}"), rotation);
            var watch = new AwsWatch(settings, aws, new GivenDisks(Full: 70), _ => { });
            Repository.None(await watch.RunAsync(() => Task.FromResult(SampleCluster.SeenByLeader), default));
            calls.UnionWith(moto.Calls);
            var stored = await aws.SecretsAsync(
                "GetSecretValue", new() { ["SecretId"] = secret, ["VersionStage"] = "AWSCURRENT" }, default);
            Assert.Equal($"word{rotation}", (string?)JsonNode.Parse($"{stored["SecretString"]}")!["password"]);
        }

        var granted = JsonNode.Parse(WatchedMachine.Rights(Plan.Settings, [machine], secret))!["Statement"]!.AsArray()
            .SelectMany(right => right!["Action"] is JsonArray many ? many.GetValues<string>() : [$"{right["Action"]}"]);
        Assert.Equal(granted.Order(), calls);
        Assert.Contains("<size>120<", await aws.Ec2Async("DescribeVolumes", [], default), StringComparison.Ordinal);
        foreach (var alarm in CloudAlarm.Of(Plan))
        {
            var found = await aws.CloudWatchAsync("GetMetricStatistics", QueryOf(alarm), default);
            Assert.True(found.Contains($"<{alarm.Statistic}>", StringComparison.Ordinal) == (alarm.Node is null or "node1"), alarm.Name);
        }
    }

    private static Dictionary<string, string> QueryOf(CloudAlarm alarm)
    {
        var query = new Dictionary<string, string>
        {
            ["Namespace"] = CloudAlarm.Namespace,
            ["MetricName"] = alarm.Metric,
            ["Statistics.member.1"] = alarm.Statistic,
            ["Period"] = "7200",
            ["StartTime"] = $"{DateTime.UtcNow.AddHours(-1):s}Z",
            ["EndTime"] = $"{DateTime.UtcNow.AddHours(1):s}Z",
        };
        foreach (var (index, (name, value)) in alarm.Dimensions("shop").Index())
        {
            query[$"Dimensions.member.{index + 1}.Name"] = name;
            query[$"Dimensions.member.{index + 1}.Value"] = value;
        }

        return query;
    }

    private WatchSettings SettingsOf(WatchedMachine machine, string secret)
    {
        File.WriteAllText(_folder.File("watch.json"), machine.File(Plan.Settings, "shop", secret, host: ""));
        return WatchSettings.Read(_folder.File("watch.json"));
    }
}
