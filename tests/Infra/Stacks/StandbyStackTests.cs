using System.Net;
using System.Text.Json.Nodes;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>The keys backupRegion and standbyOf.</summary>
[Collection(PulumiCollection.Name)]
public sealed class StandbyStackTests
{
    private const string Place = "s3://shop-backups/mysql";
    private const string BackupKey = "MYSQLHA-BACKUP-KEY-1 a b";

    private static ClusterPlan StandbyPlan => Good.Plan(("standbyOf", Place), ("standbyKey", BackupKey));

    [Fact]
    public async Task Only_the_bucket_and_its_key_are_in_the_backup_region()
    {
        var run = await StackRun.OfAsync(new Dictionary<string, string> { ["backupRegion"] = "eu-west-1", ["alarmsTo"] = "a@example.com" });
        Assert.Equal(8, run.Resources.Count(IsStorage));
        Assert.All(run.Resources.Where(IsStorage), resource => Assert.Equal("eu-west-1", resource.Text("region")));
        Assert.DoesNotContain(run.Resources, resource => !IsStorage(resource) && resource.Inputs.ContainsKey("region"));
        Assert.Contains("\"region\":\"eu-west-1\"", run.Named("node1-stage").Text("stdin"), StringComparison.Ordinal);
        Assert.Equal("StandbyProblem", run.Named("alarm-standby").Text("metricName"));
        RequireRights(run, "backups-bucket-id", "backups-bucket-id/*");
    }

    [Theory]
    [InlineData("1")]
    [InlineData("3")]
    public async Task A_standby_uses_the_bucket_and_the_key_of_its_primary(string nodes)
    {
        var values = StandbyWith("nodes", nodes);
        values["alarmsTo"] = "a@example.com";
        var run = await StackRun.OfAsync(values, leader: "node1");

        Assert.DoesNotContain(run.Resources, IsStorage);
        Assert.Matches($"\"to\":\"{Place}\".*\nstandby-of: \"auto\"", run.Named("node1-stage").Text("stdin"));
        Assert.Equal(BackupKey, run.Named("backup-key-now").Text("stdin"));
        Assert.Equal("StandbyProblem", run.Named("alarm-standby").Text("metricName"));
        Assert.All(run.Of("aws:ec2/instance:Instance"), node => Assert.Equal("backups-profile-7f3a", node.Text("iamInstanceProfile")));
        Assert.True(run.Named("backups-rights").Position < run.Named("node1-stage").Position);
        RequireRights(run, "shop-backups", "shop-backups/mysql/*");
    }

    [Theory]
    [InlineData("standbyOf", "shop", "standbyOf 'shop'")]
    [InlineData("standbyKey", "word", "standbyKey (not shown)")]
    [InlineData("standbyCluster", "1a2b", "first 8 digits")]
    [InlineData("backupRegion", "Ireland", "backupRegion 'Ireland'")]
    [InlineData("backup", """{"to": "none"}""", "backup.to differs from standbyOf")]
    [InlineData("restoreFrom", Place, "restoreFrom is given with standbyOf")]
    [InlineData("linkFrom", "admin@shop.example.com", "linkFrom is given with standbyOf")]
    public void A_wrong_value_is_refused(string key, string value, string problem)
    {
        var refused = Assert.Throws<PlanException>(() => SettingsReader.Read("dev", Good.Region, StandbyWith(key, value)));
        Assert.Contains(problem, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_existing_cluster_neither_gains_nor_loses_the_key()
    {
        Assert.Empty(ExistingVolumes.Check(StandbyPlan.Settings, FakeAws.VolumesOf(StandbyPlan)));
        Assert.Matches("only a new stack", Assert.Single(ExistingVolumes.Check(StandbyPlan.Settings, FakeAws.VolumesOf(Good.Plan()))));
        Assert.Matches("standbyOf is missing", Assert.Single(ExistingVolumes.Check(Good.Settings(), FakeAws.VolumesOf(StandbyPlan))));
    }

    [Theory]
    [InlineData("s3://other-backups", "standbyOf 's3://other-backups'")]
    [InlineData(StandbySource.UnknownPlace, "standbyOf (known after the run)")]
    public async Task The_preview_warns_of_another_place(string place, string start)
    {
        var aws = FakeAws.With(StandbyPlan);
        var moved = await StackRun.SurveyAsync(Good.Settings(("standbyOf", place), ("standbyKey", BackupKey)), aws);
        Assert.StartsWith($"{start}: this cluster has used {Place}", Assert.Single(moved.Warnings), StringComparison.Ordinal);
        Assert.Empty((await StackRun.SurveyAsync(StandbyPlan.Settings, aws)).Warnings);
    }

    [Fact]
    public void The_cost_has_requests_and_storage_and_the_transfer_to_another_region()
    {
        Assert.Matches(@"requests to follow the primary 25\).*0.53 USD for each compressed GiB of data$", MonthlyCost.Of(StandbyPlan));
        Assert.Matches("transfer between regions adds", MonthlyCost.Of(Good.Plan(("backupRegion", "eu-west-1"))));
        Assert.DoesNotMatch("between regions", MonthlyCost.Of(Good.Plan(("backupRegion", Good.Region))));
    }

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task The_password_of_a_standby_is_read_only_when_it_works()
    {
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder.File("client.cnf"), "password=own\n");
        Assert.Matches("^1 .*login does not work on this standby", await RunAsync(0));
        Assert.Equal("0 inherited", await RunAsync(60));

        async Task<string> RunAsync(int seconds)
        {
            var step = Steps.ReadPassword(StandbyPlan);
            var ran = await LocalShell.RunAsync("-s", step.Insert(step.LastIndexOf("main </dev/null", StringComparison.Ordinal), $$"""
                DATA='{{folder.Path}}' WAIT={{seconds}}
                mysql() { grep -q inherited "$DATA/client.cnf"; }
                sleep() { echo password=inherited >"$DATA/client.cnf"; }; sync() { :; }

                """));
            return $"{ran.Code} {ran.Output.Trim()}";
        }
    }

    [Fact]
    public async Task The_census_finds_the_leader_of_a_read_only_cluster()
    {
        CensusNode[] nodes = [.. Enumerable.Range(1, 3).Select(number => new CensusNode($"node{number}", $"127.0.0.{number}", ""))];
        var census = new HttpCensus(() => new ReadOnlyAgents());
        Assert.Equal(nodes[2], await census.LeaderAsync(nodes, TimeSpan.FromSeconds(30)));
    }

    private static Dictionary<string, string> StandbyWith(string key, string value) =>
        new() { ["standbyOf"] = Place, ["standbyKey"] = BackupKey, [key] = value };

    private static bool IsStorage(RecordedResource resource) => resource.Type.Split('/')[0] is "aws:s3" or "aws:secretsmanager";

    /// <summary>Only the right to list, without a condition, makes S3 answer 404 for a missing object.</summary>
    private static void RequireRights(StackRun run, string bucket, string objects)
    {
        var rights = JsonNode.Parse(run.Named("backups-rights").Text("policy"))!["Statement"]!.AsArray();
        string[] expected =
        [
            $"s3:ListBucket s3:ListBucketVersions on arn:aws:s3:::{bucket}",
            $"s3:GetObject s3:GetObjectVersion s3:PutObject s3:DeleteObject on arn:aws:s3:::{objects}",
        ];
        var denied = Assert.Single(rights, right => (string?)right!["Effect"] == "Deny");
        Assert.Contains("s3:DeleteObjectVersion", denied!["Action"]!.AsArray().GetValues<string>());
        var granted = rights.Except([denied])
            .Select(right => $"{string.Join(' ', right!["Action"]!.AsArray().GetValues<string>())} on {right["Resource"]}");
        Assert.Equal(expected, granted);
        Assert.All(rights, right => Assert.Null(right!["Condition"]));
    }

    /// <summary>A follower, a former leader and the leader.</summary>
    private sealed class ReadOnlyAgents : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var other = request.RequestUri!.Host switch
            {
                "127.0.0.1" => """{"code": "not-the-leader", "text": ""},""",
                "127.0.0.2" => """{"code": "no-lease", "text": ""},""",
                _ => "",
            };
            var body = new StringContent($$"""{"reasons": [{{other}} {"code": "standby", "text": ""}]}""");
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.ServiceUnavailable) { Content = body });
        }
    }
}
