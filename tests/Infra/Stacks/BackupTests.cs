using System.Collections.Immutable;
using System.Text.Json;
using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Support;
using Pulumi.Utilities;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>Backups to the stack's own bucket or a team's, with a key that the stack creates once.</summary>
[Collection(PulumiCollection.Name)]
public sealed class BackupTests : IDisposable
{
    private const string Bucket = "aws:s3/bucket:Bucket";
    private const string To = """{"to": "s3://shop-backups/mysql", "keep": "30d", "rate": 50}""";

    private static readonly (string Key, string Value)[] Config = [("backup", To), ("instanceProfile", "backups")];

    private readonly DirectoryInfo _etc = Directory.CreateTempSubdirectory("mha-backup-key-");

    public void Dispose() => _etc.Delete(recursive: true);

    [Fact]
    public void The_agent_configuration_has_the_backup_destination()
    {
        var plan = Good.Plan(Config);
        const string Line = """
            backup: {"keep":"30d","key":"/etc/mysqlha/backup.key","rate":"50","region":"eu-central-1","to":"s3://shop-backups/mysql"}
            """;
        Assert.Contains($"\n{Line}\n", AgentYaml.Render(plan, plan.Nodes[0]), StringComparison.Ordinal);
        Assert.DoesNotContain("backup", AgentYaml.Render(Good.Plan(("backup", "{}")), plan.Nodes[0]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("s3://shop", "backup 's3://shop': use a mapping with the keys to")]
    [InlineData("""{"to": "/srv/backups"}""", "backup.to '/srv/backups': use new (a bucket that the stack creates), none, or an existing")]
    [InlineData("""{"to": "s3://Shop"}""", "backup.to 's3://Shop': use new")]
    [InlineData("""{"to": "s3://shop", "key": "x"}""", "backup.key is unknown: use a mapping with the keys to")]
    [InlineData("""{"to": "s3://shop", "keep": ["30d"]}""", "backup.keep '[\"30d\"]': use one line of text")]
    [InlineData("""{"keep": "30d", "region": "eu-west-1"}""", "backup.region needs an existing bucket: ")]
    [InlineData("""{"scratchGb": 9}""", "backup.scratchGb '9': use a whole number from 10 to 16384")]
    [InlineData("""{"scratchGb": "100G"}""", "backup.scratchGb '100G': use a whole number")]
    [InlineData("""{"scratchSpeed": 500}""", "backup.scratchSpeed '500': use data for the iops and throughput of the data volumes")]
    [InlineData("""{"scratch": "/tmp"}""", "backup.scratch is unknown")]
    [InlineData("""{"lock": 30}""", "backup.lock '30': use true or false")]
    [InlineData("""{"lock": true, "keep": "4000d"}""", "backup.keep '4000d': with backup.lock, use whole hours or days up to 400d")]
    [InlineData("""{"lock": true, "to": "s3://shop"}""", "backup.lock applies only to the stack's own bucket")]
    public void A_wrong_value_is_refused(string value, string expected)
    {
        var refused = Assert.Throws<PlanException>(() => Good.Plan(("backup", value), ("instanceProfile", "backups")));
        Assert.Contains(expected, Assert.Single(refused.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void An_existing_bucket_requires_an_instance_profile() => Assert.Contains(
        "' without instanceProfile: ", Assert.Throws<PlanException>(() => Good.Plan(("backup", To))).Message, StringComparison.Ordinal);

    [Fact]
    public async Task The_key_is_created_once_and_installed_on_each_node_before_its_agent_starts()
    {
        var run = await StackRun.OfAsync(Config.ToDictionary(a => a.Key, a => a.Value), stack: "prod");
        Assert.NotEqual(true, run.Named("backup-key").Options.Protect); // otherwise backups could not be disabled
        Assert.Equal($"{StackRun.Marker}-backup-key", run.Named("backup-key-now").Text("stdin"));
        Assert.All(
            new[] { 1, 2, 3 }, n => Assert.Equal($"{StackRun.Marker}-backup-key-now", run.Named($"node{n}-backup-key").Text("stdin")));
        Assert.Empty(run.Of(Bucket));
        Assert.Equal("s3://shop-backups/mysql", await OutputAsync(run, "backupBucket"));
    }

    [Fact]
    public async Task A_new_stack_has_a_bucket_of_its_own_that_outlives_it()
    {
        var run = await StackRun.OfAsync();
        var bucket = Assert.Single(run.Of(Bucket));
        Assert.Matches(@"\Amysql-production-backups-[0-9a-f]{12}\z", bucket.Text("bucket"));
        Assert.Equal("s3://backups-bucket-id", await OutputAsync(run, "backupBucket"));
        Assert.All(run.Of("aws:ec2/instance:Instance"), m => Assert.Equal("backups-profile-7f3a", m.Text("iamInstanceProfile")));
        Assert.All([1, 2, 3], n => Assert.Contains(
            "\"to\":\"s3://backups-bucket-id\"}", run.Named($"node{n}-stage").Text("stdin"), StringComparison.Ordinal));

        // The bucket, its protective settings and the key are retained.
        var kept = run.Resources.Where(r => r.Options.RetainOnDelete == true).Select(r => r.Type.Split(':')[0] + ":" + r.Name);
        Assert.Equal(
            [
                "aws:backups-bucket", "aws:backups-cleaning", "aws:backups-closed", "aws:backups-encryption", "aws:backups-key",
                "aws:backups-key-text", "aws:backups-policy", "aws:backups-versions",
                "aws:network-internet", // ends with its route table
            ],
            kept.Order(StringComparer.Ordinal));
        Assert.Equal($"{StackRun.Marker}-backup-key-now", run.Named("backups-key-text").Text("secretString"));
        var listed = run.Named("node2-saved-backup-keys");
        Assert.Equal($"{StackRun.Marker}-backup-key-now", listed.Text("stdin"));
        Assert.True(run.Named("backups-key-text").Position < listed.Position);
        Assert.Matches("^echo The backups stay in s3://backups-bucket-id and [A-Za-z0-9 ./-]+$", run.Named("backups-kept").Text("delete"));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(100)]
    [InlineData(16384)]
    public async Task A_new_stack_has_room_for_a_copy_of_a_data_volume_that_is_80_percent_full(int dataGb)
    {
        var run = await StackRun.OfAsync(new Dictionary<string, string> { ["dataGb"] = $"{dataGb}" });

        // ext4 keeps up to 3 % of both volumes for itself. A copy needs a tenth more than the data, and 2 GiB.
        Assert.InRange((double)run.Named("node3-scratch").Inputs["size"] * 0.97, (dataGb * 0.98 * 0.8 * 1.1) + 2, 16384);
        Assert.Contains(
            "\"expiredObjectDeleteMarker\":true", JsonSerializer.Serialize(run.Named("backups-cleaning").Inputs), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_machines_may_use_only_the_backup_bucket()
    {
        var run = await StackRun.OfAsync();
        var statements = JsonElement.Parse(run.Named("backups-rights").Text("policy")!).GetProperty("Statement");
        var rights = statements.EnumerateArray().ToLookup(
            s => s.GetProperty("Effect").GetString(), s => $"{s.GetProperty("Action")} {s.GetProperty("Resource")}");
        Assert.Equal(
            [
                """["s3:ListBucket","s3:ListBucketVersions"] arn:aws:s3:::backups-bucket-id""",
                """["s3:GetObject","s3:GetObjectVersion","s3:PutObject","s3:DeleteObject"] arn:aws:s3:::backups-bucket-id/*""",
            ],
            rights["Allow"]);
        Assert.Matches(@"""s3:DeleteObjectVersion"".*:backups-bucket-id/\*", Assert.Single(rights["Deny"]));
    }

    [Theory]
    [InlineData("""{"lock": true}""", 22)]
    [InlineData("""{"lock": "true", "keep": "30d", "every": "36h"}""", 46)]
    [InlineData("""{"lock": false}""", null)]
    public async Task A_lock_covers_the_oldest_needed_copy_for_14_days_and_changes_neither_bucket_nor_agents(string backup, int? days)
    {
        var plain = await StackRun.OfAsync();
        var run = await StackRun.OfAsync(new Dictionary<string, string> { ["backup"] = backup });

        var rules = run.Of("aws:s3/bucketObjectLockConfiguration:BucketObjectLockConfiguration")
            .Select(one => JsonSerializer.SerializeToElement(one.Inputs["rule"]).GetProperty("defaultRetention"))
            .Select(rule => $"{rule.GetProperty("mode")} {rule.GetProperty("days")}");
        Assert.Equal(days is null ? [] : [$"COMPLIANCE {days}"], rules);
        Assert.Equal(plain.Named("backups-bucket").Inputs.Keys.Order(), run.Named("backups-bucket").Inputs.Keys.Order());
        Assert.DoesNotContain("\"lock\"", run.Named("node1-stage").Text("stdin"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_bucket_policy_admits_the_machines_existing_role()
    {
        var run = await StackRun.OfAsync(new Dictionary<string, string> { ["instanceProfile"] = "shop" });
        Assert.Empty(run.Of("aws:iam/role:Role"));
        Assert.All(run.Of("aws:ec2/instance:Instance"), machine => Assert.Equal("shop", machine.Text("iamInstanceProfile")));
        Assert.Contains(
            "\"AWS\":\"arn:aws:iam::123456789012:role/shop\"", run.Named("backups-policy").Text("policy"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stack_of_the_first_release_gets_backups_and_keeps_its_volumes_which_leave_no_snapshot()
    {
        var made = FakeAws.With(Good.Plan());
        var run = await StackRun.OfAsync(aws: made);
        _ = Assert.Single(run.Of(Bucket));
        Assert.Equal([true, true, true], run.Of("aws:ebs/volume:Volume").Select(volume => volume.Options.RetainOnDelete == true));
        Assert.DoesNotContain("mysqlha:defaults", Tags(run).Keys);

        run = await StackRun.OfAsync(new Dictionary<string, string> { ["backup"] = """{"to": "none"}""" }, aws: made);
        Assert.DoesNotContain(run.Resources, r => r.Name.Contains("backup", StringComparison.Ordinal));
        Assert.All(run.DataVolumes, volume => Assert.True(volume.Options.RetainOnDelete));
    }

    [Fact]
    public async Task A_stack_created_with_backups_keeps_them_until_they_are_disabled()
    {
        var made = new FakeAws { Volumes = FakeAws.VolumesOf(ClusterPlan.Of(Good.Settings() with { HasNewDefaults = true })) };
        var upgraded = await StackRun.OfAsync(aws: made);
        _ = Assert.Single(upgraded.Of(Bucket));
        Assert.Equal(upgraded.DataVolumes, upgraded.Of("aws:ebs/volume:Volume"));
        Assert.DoesNotContain(upgraded.DataVolumes, volume => volume.Options.RetainOnDelete == true);
        var run = await StackRun.OfAsync(new Dictionary<string, string> { ["backup"] = """{"to": "none"}""" }, aws: made);
        Assert.DoesNotContain(run.Resources, r => r.Name.Contains("backup", StringComparison.Ordinal));
        Assert.Equal("2", Tags(run)["mysqlha:defaults"]);
    }

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task A_machine_installs_a_key_once_and_reports_the_installed_key()
    {
        var put = Steps.PutBackupKey(Good.Plan().Nodes[1]).Replace("chown mysqlha:mysqlha", "true", StringComparison.Ordinal);
        Assert.Equal((0, "the first\n"), await RunAsync(Steps.CurrentBackupKey(), "the first"));
        Assert.Equal((1, "node2 (10.20.1.11): no backup key came over standard input: run pulumi up again\n"), await RunAsync(put, ""));
        Assert.Equal((0, ""), await RunAsync(put, "one"));
        Assert.Equal((0, "node2: keeps the backup key that it has\n"), await RunAsync(put, "another"));
        Assert.Equal((0, "one"), await RunAsync(Steps.CurrentBackupKey(), "the first"));
        var file = Assert.Single(_etc.GetFiles());
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, file.UnixFileMode);
    }

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task A_machine_lists_the_saved_keys_unless_it_has_begun_with_another()
    {
        const string Old = "MYSQLHA-BACKUP-KEY-1 0a secret\n";
        const string Both = $"\uFEFF# MYSQLHA-BACKUP-KEY-1 0c no\r\n\tMYSQLHA-BACKUP-KEY-1 0B secret # new\r{Old}";
        var (list, key) = (Steps.ListSavedBackupKeys(Good.Plan().Nodes[1]), Path.Combine(_etc.FullName, "backup.key"));
        await File.WriteAllTextAsync(key, Both);

        var (code, output) = await RunAsync(list, Old);
        Assert.Equal((1, false), (code, File.Exists($"{key}.saved")));
        Assert.Matches("no copy of its backup key 0b: .*--replace", output);

        Assert.Equal((0, ""), await RunAsync(list, Both));
        Assert.Equal("0b\n0a\n", await File.ReadAllTextAsync($"{key}.saved"));
    }

    private static ImmutableDictionary<string, object> Tags(StackRun run) =>
        (ImmutableDictionary<string, object>)run.Named("node1-data").Inputs["tags"];

    private static async Task<object?> OutputAsync(StackRun run, string name) => await OutputUtilities.GetValueAsync(run.Outputs[name]);

    /// <summary>Runs a command in a temporary folder, as the current user.</summary>
    private Task<(int Code, string Output)> RunAsync(string command, string stdin)
    {
        var here = command.Replace("/etc/mysqlha", _etc.FullName, StringComparison.Ordinal)
            .Replace("root='sudo -n'", "root=", StringComparison.Ordinal);
        return LocalShell.RunAsync("-s", $"printf %s {Shell.Quoted(stdin)} | {{ {here}\n}}");
    }
}
