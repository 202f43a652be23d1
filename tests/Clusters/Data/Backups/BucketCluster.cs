using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using MySqlHa.Backups;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Backups;

/// <summary>Three real nodes that back up to the bucket behind a proxy, and a client that writes a few rows a second.</summary>
internal sealed class BucketCluster(S3Proxy proxy, ITestOutputHelper output) : OwnCluster
{
    public const string FirstKey = S3Server.KeyId;

    private const string Secret = S3Server.Secret;

    private static readonly int[] Addresses = [61, 62, 63];
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(300);

    private readonly string _to = $"s3://{S3Server.Bucket}/t{Guid.NewGuid():N}";
    private DbConnection? _connection;
    private int _rows;

    public S3Proxy Proxy => proxy;

    public int LogObjects => proxy.Stored.Count(path => path.Contains("/log/", StringComparison.Ordinal));

    /// <summary>A folder that does not exist yet, and is deleted with the cluster.</summary>
    public string SpareFolder => Path.Combine(Home, "spare");

    private AgentNode Living => Nodes.First(n => n.IsRunning);

    private string Key => Path.Combine(Home, "backup.key");

    private string Credentials => Path.Combine(Home, "credentials");

    /// <summary>Returns when there is a base copy.</summary>
    /// <param name="release">The folder of a released agent; null: this build.</param>
    public async Task StartAsync(string? release = null)
    {
        BackupKeyFile.Create(Key, new BackupKeys([BackupKey.Make()]));
        WriteCredentials(FirstKey);
        foreach (var last in Addresses)
        {
            var node = AddNode(last, Addresses.Except([last]));
            node.Configure(
                "timing: wan",
                "backup:", $"  to: {_to}", $"  key: {Key}", $"  endpoint: {proxy.Address}", $"  credentials: {Credentials}",
                $"  scratch: {Path.Combine(node.Directory, "scratch")}");
            node.Program = release is null ? TestedAgent.Command : TestedAgent.ByteCode(release);
            node.Start();
        }

        _ = await LeaderKnownToAsync(Living, within: 400);
        await DoAsync("CREATE DATABASE IF NOT EXISTS kept");
        await DoAsync("CREATE TABLE IF NOT EXISTS kept.notes (id INT PRIMARY KEY, note TEXT)");
        await WriteUntilAsync("a base copy", async () => (await ViewAsync())?["backups"]?["copied"] is not null, within: 900);
    }

    public void WriteCredentials(string id) =>
        File.WriteAllText(Credentials, $"[default]\naws_access_key_id = {id}\naws_secret_access_key = {Secret}\n");

    /// <summary>Writes some rows, and more until the condition holds.</summary>
    public async Task<Moment> WriteUntilAsync(string what, Func<Task<bool>> condition, double within)
    {
        Moment? moment = null;
        await Eventually.HoldsAsync(what, HoldsAfterWritesAsync, within, every: TimeSpan.Zero, explain: DescribeAsync);
        return moment!;

        async Task<bool> HoldsAfterWritesAsync()
        {
            moment = await WriteSomeAsync();
            return await condition();
        }
    }

    public async Task<bool> ReportsAsync(string words) => Problems(await ViewAsync()).Split('\n')
        .Any(p => p.Contains("nothing that was committed since", StringComparison.Ordinal) && p.Contains(words, StringComparison.Ordinal));

    public async Task<Moment> UntilReportedAsync(string words)
    {
        var since = Stopwatch.StartNew();
        var moment = await WriteUntilAsync($"'{words}' is reported", () => ReportsAsync(words), within: 120);
        output.WriteLine($"'{words}' is reported after {since.Elapsed.TotalSeconds:0} s");
        await new StackAlarms(Nodes).RaisesAsync("backups");
        return moment;
    }

    /// <summary>Writes rows and returns their time, once they are archived and no node reports a backup problem.</summary>
    public async Task<Moment> UntilCaughtUpAsync()
    {
        var since = Stopwatch.StartNew();
        var moment = await WriteSomeAsync();
        await WriteUntilAsync(
            "all is archived, and no problem is left",
            async () => await ViewAsync() is { } view && (DateTimeOffset?)view["backups"]?["archivedUntil"] > moment.At
                && Problems(view).Length == 0,
            within: 300);
        output.WriteLine($"caught up after {since.Elapsed.TotalSeconds:0} s, at {moment.Rows} rows");
        return moment;
    }

    /// <summary>Waits for the problem about a loss, and accepts it.</summary>
    public async Task AcceptLossAsync(string words)
    {
        _ = await WriteUntilAsync(words, async () => Problems(await ViewAsync()).Contains(words, StringComparison.Ordinal), within: 120);
        var (exit, _, errors) = await MysqlhaProgram.RunAsync(
            "backup", "accept-loss", "--backups", _to, "--key", Key, "--endpoint", $"{proxy.Address}", "--credentials", Credentials);
        Assert.True(exit == 0, errors);
    }

    public IBackupStorage OpenBucket() => BackupAddress.Parse(_to).Open(new S3Options(proxy.Address, null, Credentials));

    public async Task<DateTimeOffset?> CopiedAsync() => (DateTimeOffset?)(await ViewAsync())?["backups"]?["copied"];

    /// <summary>Starts the nodes that are down with this build.</summary>
    public void StartLost()
    {
        foreach (var node in Nodes.Where(n => !n.IsRunning))
        {
            node.Program = TestedAgent.Command;
            node.Start();
        }
    }

    public async Task LoseLeaderAsync()
    {
        var leader = await LeaderKnownToAsync(Living, within: 60);
        await leader.KillAsync();
    }

    public async Task LoseAllAsync()
    {
        foreach (var node in Nodes)
        {
            await node.KillAsync();
            Assert.DoesNotContain(Secret, node.Printed, StringComparison.Ordinal);
        }
    }

    /// <summary>Restores a new node from only the bucket and the key, and checks its rows.</summary>
    public async Task RestoresExactlyAsync(Moment moment)
    {
        await using var node = new AgentNode(Path.Combine(Home, $"r{moment.Rows}"), 64, []);
        node.Configure("timing: wan", "topology: standalone", "adopt: true");
        _ = Directory.CreateDirectory(node.Data);
        var to = moment.At.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);
        var estimate = (long)(await RestoreAsync(to, "--dry-run"))["estimatedSeconds"]!;
        var since = Stopwatch.StartNew();
        _ = await RestoreAsync(to, "--data", node.MysqlDirectory);
        since.Stop();
        node.Start();
        const string Rows = "SELECT CONCAT_WS(' ', COUNT(*), MAX(id), SUM(note = REPEAT('x', id % 1000))) FROM kept.notes";
        var found = await node.UntilAsync("the restored rows can be read", () => node.ReadAsync(Rows), rows => rows.Count > 0, within: 300);
        Assert.Equal($"{moment.Rows} {moment.Rows} {moment.Rows}", found[0]);
        output.WriteLine($"exactly {moment.Rows} rows are restored in {since.Elapsed.TotalSeconds:0} s; estimated: {estimate} s");
    }

    /// <summary>Runs 'mysqlha restore', and returns its report.</summary>
    public async Task<JsonNode> RestoreAsync(string to, params string[] words)
    {
        var (exit, printed, errors) = await MysqlhaProgram.RunAsync(
            TimeSpan.FromMinutes(15),
            [
                "restore", "--backups", _to, "--key", Key, "--endpoint", $"{proxy.Address}", "--credentials", Credentials,
                "--mysqld", MysqldOnThisMachine.Mysqld, "--json", "--to", to, .. words,
            ]);
        Assert.True(exit == 0, printed + errors);
        return JsonNode.Parse(printed)!;
    }

    public override ValueTask DisposeAsync()
    {
        Disconnect();
        return base.DisposeAsync();
    }

    private protected override async ValueTask ReleaseAsync() => await proxy.DisposeAsync();

    private protected override async Task<string> DescribeAsync() => $"problems: {Problems(await ViewAsync())}\n{LogTails()}";

    private static string Problems(JsonNode? view) => string.Join(
        '\n',
        from member in view?["members"]?.AsArray() ?? []
        from problem in member!["problems"]?.AsArray() ?? []
        where (string?)problem!["code"] is "backups" or "backup-gap"
        select (string?)problem!["text"]);

    /// <summary>Returns null if the node did not answer in time.</summary>
    private async Task<JsonNode?> ViewAsync()
    {
        try
        {
            return JsonObject.Create(await Living.ViewAsync());
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return null;
        }
    }

    private async Task<Moment> WriteSomeAsync()
    {
        Moment moment;
        do
        {
            _rows++;
            await DoAsync(DependentWrites.Of(_rows, every: 4));
            moment = new Moment(DateTimeOffset.UtcNow, _rows);
            await Task.Delay(Pace);
        }
        while (_rows % 4 != 0);

        return moment;
    }

    /// <summary>Repeats a statement until it is acknowledged, because a leader may be replaced meanwhile.</summary>
    private Task DoAsync(string sql) => UntilAsync($"{sql} is acknowledged", () => TryOnceAsync(sql), seconds: 120, Pace);

    private async Task<bool> TryOnceAsync(string sql)
    {
        try
        {
            _connection ??= await Living.ConnectAsync(ClusterNode.LeaderPort, within: 10);
            _ = await SqlClient.DoAsync(_connection, sql, within: 30);
            return true;
        }
        catch
        {
            Disconnect();
            throw;
        }
    }

    private void Disconnect()
    {
        if (_connection is not null)
        {
            SqlClient.Abandon(_connection);
            _connection = null;
        }
    }

    /// <summary>The number of rows acknowledged at a time when no write was in flight.</summary>
    public sealed record Moment(DateTimeOffset At, int Rows);
}
