using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>
/// The stack's keys <c>backup</c>, <c>restoreFrom</c> and <c>standbyOf</c> with real agents. The tests run in order and share state.
/// </summary>
[Collection("machines")]
[TestMethodOrderer(typeof(StoryOrder))]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class BackupsOnMachinesTests(BackedUpStack stack) : IClassFixture<BackedUpStack>
{
    private const int WaitSeconds = 45;

    /// <summary>MySQL begins a clone at full speed, and can copy 200 MiB before its limit holds.</summary>
    private const string Ballast = "CREATE TABLE shop.ballast (id SERIAL) AUTOEXTEND_SIZE = 384M";

    /// <summary>A clone then needs over a minute.</summary>
    private Dictionary<string, string> SlowClones => new(stack.Backup)
    {
        ["waitSeconds"] = $"{WaitSeconds}",
        ["mysqlSettings"] = """{"clone_max_data_bandwidth": 4, "clone_buffer_size": 1048576, "clone_max_concurrency": 1}""",
    };

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(1)]
    public async Task Backups_can_be_enabled_on_an_existing_stack()
    {
        await stack.OpenAsync();
        var (good, told) = await stack.Fixture.UpAsync(new Dictionary<string, string> { ["backup"] = """{"to": "none"}""" });
        Assert.True(good, told);
        await stack.AdmitAsync();

        (good, told) = await stack.Fixture.UpAsync(stack.Backup);
        Assert.True(good, told);
        await using (var connection = await stack.Fixture.ConnectToLeaderAsync())
        {
            _ = await SqlClient.DoAsync(connection, "CREATE DATABASE shop", within: 10);
            _ = await SqlClient.DoAsync(connection, "CREATE TABLE shop.orders (id INT PRIMARY KEY)", within: 10);
            _ = await SqlClient.DoAsync(connection, "INSERT INTO shop.orders VALUES (1), (2), (3)", within: 10);
            _ = await SqlClient.DoAsync(connection, Ballast, within: 60);
        }

        var written = DateTimeOffset.UtcNow;
        await ListedBackups.ExpectAsync(
            command => stack.Fixture.ExecAsync(stack.Fixture.Leader(), command),
            backups => backups.Copies.Count > 0 && backups.Until > written);
        stack.Key = stack.Fixture.Output("backupKey");
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(2)]
    public async Task A_new_stack_restores_the_backups_after_a_failed_run_and_with_slow_clones()
    {
        Assert.NotEmpty(stack.Key);
        Assert.Equal(0, (await stack.Fixture.ActAsync(actions => actions.DownAsync(force: false, default))).Exit);
        var restored = new Dictionary<string, string>(SlowClones)
        {
            ["restoreFrom"] = $"s3://{S3Server.Bucket}/mysql", ["restoreKey"] = stack.Key,
        };

        // The new machines have no credentials for the bucket.
        var (good, told) = await stack.Fixture.UpAsync(restored);
        Assert.False(good, told);
        Assert.Contains("credentials", told, StringComparison.Ordinal);
        Assert.DoesNotContain(stack.Key.Split(' ')[^1].Trim(), told, StringComparison.Ordinal);
        await stack.AdmitAsync();

        (good, told) = await stack.Fixture.UpAsync(restored);
        Assert.True(good, told);
        await using (var connection = await stack.Fixture.ConnectToLeaderAsync())
        {
            Assert.Equal([1, 2, 3], await Column.ReadAsync(connection, "SELECT id FROM shop.orders ORDER BY id", Convert.ToInt32));
        }

        await AssertClonesOutlastedTheWaitAsync();
        (good, told) = await stack.Fixture.UpAsync(restored);
        Assert.True(good, told);
        Assert.Matches(@"Resources: \d+ unchanged \(", told);
    }

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(3)]
    public async Task A_new_stack_becomes_a_standby_with_slow_clones()
    {
        const string Place = $"s3://{S3Server.Bucket}/primary";
        Assert.Equal(0, (await stack.Fixture.ActAsync(actions => actions.DownAsync(force: false, default))).Exit);
        await stack.OpenAsync();
        await using var regions = new RegionPair();
        await regions.PrepareAsync();
        var primary = regions.Primary;
        primary.Configure(
            nodes: 1,
            "client-user: admin",
            $"backup: {{to: {Place}, key: {regions.Key}, endpoint: {stack.Endpoint}, credentials: {regions.Credentials}}}");
        await primary.StartAsync();
        await RegionPair.OpenShopAsync(primary);
        await primary.DoAsync(Ballast);
        var standby = new Dictionary<string, string>(SlowClones)
        {
            ["backup"] = $$"""{"endpoint": "{{stack.Endpoint}}", "credentials": "/etc/mysqlha/bucket"}""",
            ["instanceProfile"] = "standby", // the machines have no IAM
            ["standbyOf"] = Place,
            ["standbyKey"] = await File.ReadAllTextAsync(regions.Key),
        };

        // The new machines have no credentials for the bucket.
        var (good, told) = await stack.Fixture.UpAsync(standby);
        Assert.False(good, told);
        Assert.True(told.Contains("backup.credentials", StringComparison.Ordinal), told);
        await stack.AdmitAsync();

        (good, told) = await stack.Fixture.UpAsync(standby);
        Assert.True(good, told);
        await AssertClonesOutlastedTheWaitAsync();
        Assert.All(await AskEachAsync("SELECT COUNT(*) FROM shop.totals"), rows => Assert.Equal(Fixtures.Standbys.Shop.Chains, rows));
    }

    private async Task AssertClonesOutlastedTheWaitAsync()
    {
        var seconds = await Task.WhenAll(stack.Fixture.Machines.Select(LongestCloneStageAsync));
        Assert.True(seconds.Count(took => took > WaitSeconds) == 2, $"the clones took {string.Join(", ", seconds)} s");
    }

    /// <summary>In seconds, from MySQL's record in the cloned data. Its performance_schema may show a later base copy instead.</summary>
    private async Task<long> LongestCloneStageAsync(Machine machine)
    {
        var record = await stack.Fixture.ExecAsync(machine, "sudo cat '/var/lib/mysqlha/mysql/#clone/#view_progress' 2>/dev/null || true");
        var stages = record.Split('\n').Select(line => line.Split(' ')).Where(fields => fields.Length > 3);
        var microseconds = stages.Select(stage => long.Parse(stage[3], provider: null) - long.Parse(stage[2], provider: null));
        return microseconds.DefaultIfEmpty(0).Max() / 1_000_000;
    }

    private Task<int[]> AskEachAsync(string query) => Task.WhenAll(stack.Fixture.Machines.Select(async machine =>
    {
        await using var connection = await stack.Fixture.ConnectAsync(machine.Record.Address);
        return (await Column.ReadAsync(connection, query, Convert.ToInt32)).Single();
    }));
}
