using System.Data.Common;
using System.Text.Json;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Clusters.Linking;
using MySqlHa.Tests.Clusters.Verification;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Stories;

/// <summary>The life of one cluster, from a move out of RDS to its restore from a bucket. No step may lose a row.</summary>
[Collection(LinkCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class PromiseStoryTests(LinkCluster cluster, MinioServer bucket, ITestOutputHelper output)
    : LinkStory(cluster, output), IClassFixture<MinioServer>
{
    private const string Backups = $"s3://{S3Server.Bucket}/story";
    private const string Site = WordPressDump.Schema;

    private readonly MainJob _job = new(words => SandboxProgram.TryAtAsync(SandboxCluster.BaseIp, words, within: 900));
    private readonly Dictionary<string, IReadOnlyList<string>> _expected = [];
    private string _folder = "";

    public static bool HasPrograms => Has.Mysql80 && Has.Minio && Has.ApplicationExtras && Programs.Mysql840 is not null;

    private static string NewMysqld => Programs.Tool("fetch-mysql --where pinned")!;

    private string KeyFile => Path.Combine(_folder, "backup.key");

    private string CredentialsFile => Path.Combine(_folder, "credentials");

    private string[] BucketOptions => ["--key", KeyFile, "--endpoint", $"{bucket.Address}", "--credentials", CredentialsFile];

    [Fact(Skip = "needs micromamba and tools/fetch-applications --extras", SkipUnless = nameof(HasPrograms))]
    public async Task All_rows_survive_link_import_failover_repair_clone_upgrade_outage_undo_and_restore()
    {
        using var terminal = new Terminal();
        _folder = terminal.Folder;
        await Old.StartAsync(Programs.Mysql80!, isRds: true, gtids: false);
        var dump = await WordPressDump.MakeAsync(Old, terminal);

        await StepAsync("link", MoveInAsync);
        _expected[Site] = dump.Contents;
        await StepAsync("import and failover", () => _job.ImportAndLoseLeaderAsync(dump));
        await StepAsync("repair", RepairAsync);
        await StepAsync("reinit", ReinitAsync);
        await StepAsync("upgrade", UpgradeAsync);
        await StepAsync("all nodes down", RestartAllWithBucketAsync);
        await StepAsync("undo", UndoAsync);
        Say("restore");
        await RestoreAsync();
    }

    private async Task StepAsync(string name, Func<Task> step)
    {
        Say(name);
        await step();
        foreach (var (schema, contents) in _expected)
        {
            await _job.AssertAllHaveAsync(schema, contents);
        }
    }

    private async Task MoveInAsync()
    {
        await Old.DoAsync([.. OldShop.Statements(megabytes: 1)]);
        await NewClusterAsync("--mysqld", Programs.Mysql840!);
        await using var customers = new Customers(perSecond: 20);
        _ = await LinkAsync(0, ["start", .. Source]);
        await ChangeAsync("switch", customers);
        await AssertEqualAsync(customers);
        _ = await LinkAsync(0, "end", "--yes");
        await using var old = await Old.ConnectAsync();
        _expected["my_shop"] = await SchemaContents.ReadAsync(old, "my_shop");
    }

    private async Task RepairAsync()
    {
        var follower = await FollowerAsync();
        var server = Cluster[follower].Processes.MysqldPid;
        var wrongRow = new PlantedDifference(Site, "", "UPDATE wp_users SET user_login = 'planted'", "");
        await RepairCluster.PlantAsync(follower, [wrongRow]);
        Assert.Equal(1, await CountPlantedAsync());

        await MainJob.UntilAsync("the row is repaired", async () =>
        {
            _ = await SandboxProgram.TryAsync("compare", $"{Site}.wp_users");
            try
            {
                return await CountPlantedAsync() == 0;
            }
            catch (DbException)
            {
                return false; // a follower disconnects and refuses clients while it is repaired
            }
        });
        Assert.Equal(server, Cluster[follower].Processes.MysqldPid);

        async Task<long> CountPlantedAsync() =>
            (await Cluster.ReadAsync(follower, $"SELECT COUNT(*) FROM {Site}.wp_users WHERE user_login = 'planted'")).Single();
    }

    private async Task ReinitAsync()
    {
        var follower = await FollowerAsync();
        var server = Cluster[follower].Processes.MysqldPid;
        _ = await _job.RunAsync("reinit", $"{follower}", "--yes");
        _ = await Cluster.ExpectAsync("the clone follows", 300, status => status.Whole && status.Nodes[follower - 1].MysqldPid != server);
        Assert.Equal([1], await Cluster.ReadAsync(follower, "SELECT STATE = 'Completed' FROM performance_schema.clone_status"));
    }

    private async Task UpgradeAsync()
    {
        await AssertVersionAsync("8.4.0");
        var answers = await _job.UnderWritersAsync(() =>
            StackAlarms.OfSandbox.QuietDuringAsync(_job.RunAsync("upgrade", "--mysqld", NewMysqld), "is changing its version"));
        Assert.True(answers.NoErrors, $"{answers}");
        await AssertVersionAsync("8.4.2");
        _expected[MainJob.WritersSchema] = await _job.ContentsAsync(MainJob.WritersSchema);
    }

    /// <summary>A sandbox has no option for a bucket, so the nodes get it in their files while they are down.</summary>
    private async Task RestartAllWithBucketAsync()
    {
        BackupKeyFile.Create(KeyFile, new BackupKeys([BackupKey.Make()]));
        await File.WriteAllLinesAsync(
            CredentialsFile, ["[default]", $"aws_access_key_id = {S3Server.KeyId}", $"aws_secret_access_key = {S3Server.Secret}"]);
        _ = await Task.WhenAll(SandboxCluster.Numbers.Select(node => _job.RunAsync("kill-node", $"{node}", "--machine")));
        foreach (var node in SandboxCluster.Numbers)
        {
            await File.AppendAllLinesAsync(
                Cluster[node].ConfigFile,
                ["backup:", $"  to: {Backups}", $"  key: {KeyFile}", $"  endpoint: {bucket.Address}", $"  credentials: {CredentialsFile}"]);
        }

        _ = await Cluster.ReadyAsync(within: 300);
        await AssertVersionAsync("8.4.2");
        _ = await SandboxProgram.TryAsync("backup", "now", "--no-wait"); // refused if the first copy has begun by itself
        await StackAlarms.OfSandbox.QuietDuringAsync(
            MainJob.UntilAsync("a base copy exists", async () => await BackupTimeAsync("copied") is not null));
    }

    private async Task UndoAsync()
    {
        var deleted = await WriteAndArchiveAsync($"DELETE FROM {Site}.wp_options");
        Assert.True(deleted > 100, $"{deleted} rows were deleted");
        var found = await RepairCluster.CommandAsync(
            ["backup", "find", "--table", "wp_options", "--json", "--backups", Backups, .. BucketOptions]);
        var mistake = JsonElement.Parse(found).EnumerateArray()
            .Single(transaction => transaction.GetProperty("tables")[0].GetProperty("deleted").GetInt32() == deleted);
        _ = await RepairCluster.CommandAsync(
            ["undo", $"{mistake.GetProperty("gtid")}", "--apply", "--yes", "--backups", Backups, .. BucketOptions]);
    }

    private async Task RestoreAsync()
    {
        _ = await WriteAndArchiveAsync($"UPDATE {Site}.wp_users SET display_name = 'after the base copy'");
        _expected[Site] = await _job.ContentsAsync(Site);
        _ = await _job.RunAsync("down");
        _ = await RepairCluster.CommandAsync(["restore", "--backups", Backups, "--dry-run", .. BucketOptions]);
        var intact = await DeleteBackupsAsync();

        await using var node = new AgentNode(_folder, 64, []) { Zone = "Asia/Seoul" };
        node.Configure(NewMysqld, [], "timing: wan", "topology: standalone", "adopt: true");
        _ = Directory.CreateDirectory(node.Data);
        _ = await RepairCluster.CommandAsync(
        [
            "restore", "--backups", Backups, "--as-stored-at", RestorePoint.TextOf(intact), "--to", "latest", "--mysqld", NewMysqld,
            "--data", node.MysqlDirectory, .. BucketOptions,
        ]);
        node.Start();
        await node.UntilAsync("the restored node serves", async () => await node.ReadAsync("SELECT @@read_only") is ["0"], within: 300);

        // The link has taken the source's time_zone over. SYSTEM is still the zone of the former machines.
        const string Zones = "SELECT CONCAT_WS(' ', @@time_zone, DATE_FORMAT(CONVERT_TZ('2030-01-01', '+00:00', 'SYSTEM'), '%H:%i'))";
        var former = TimeZoneInfo.ConvertTime(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero), TimeZoneInfo.Local);
        Assert.Equal([FormattableString.Invariant($"+02:00 {former:HH:mm}")], await node.ReadAsync(Zones));
        await using var connection = await node.ConnectAsync(3306, within: 30);
        foreach (var (schema, contents) in _expected)
        {
            Assert.Equal(contents, await SchemaContents.ReadAsync(connection, schema));
        }
    }

    /// <summary>Returns a time at which the bucket still had everything.</summary>
    private async Task<DateTimeOffset> DeleteBackupsAsync()
    {
        var intact = await MinioServer.NextSecondAsync();
        await using var storage = BackupAddress.Parse(Backups).Open(new S3Options(bucket.Address, null, CredentialsFile));
        await Parallel.ForEachAsync(storage.ListAsync("", "", default), async (one, ending) => await storage.DeleteAsync(one.Name, ending));
        return intact;
    }

    private async Task<int> WriteAndArchiveAsync(string sql)
    {
        var leader = (await Cluster.HealthyAsync(within: 300)).LeaderNumber;
        var rows = await Cluster.DoAsync(leader, sql, within: 60);
        var written = DateTimeOffset.UtcNow;
        await MainJob.UntilAsync("the write is archived", async () => await BackupTimeAsync("archivedUntil") > written);
        return rows;
    }

    private async Task<DateTimeOffset?> BackupTimeAsync(string name) =>
        (DateTimeOffset?)JsonSerializer.SerializeToNode(await Cluster[1].ViewAsync())!["backups"]?[name];

    private async Task AssertVersionAsync(string version)
    {
        foreach (var node in SandboxCluster.Numbers)
        {
            await using var connection = await Cluster.ConnectAsync(node, within: 30);
            Assert.Equal(version, (await connection.RowAsync("SELECT @@version")).First);
        }
    }

    private async Task<int> FollowerAsync() => ((await Cluster.HealthyAsync(within: 300)).LeaderNumber % 3) + 1;
}
