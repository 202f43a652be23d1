using System.Text.Json;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Verification.RepairCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxProgram;

namespace MySqlHa.Tests.Clusters.Verification;

/// <summary>Somebody changes the data of a stopped follower with a mysqld of their own, in a sandbox with backups.</summary>
[CollectionDefinition(nameof(ChangedWhileDownTests), DisableParallelization = true)]
[Collection(nameof(ChangedWhileDownTests))]
[Trait(Tier.Name, Tier.Full)]
public sealed class ChangedWhileDownTests(ITestOutputHelper output) : IAsyncLifetime
{
    private readonly RepairCluster _cluster = new();
    private readonly string _home = Directory.CreateTempSubdirectory("ha-changed").FullName;

    public async ValueTask InitializeAsync() => await _cluster.RecreateAsync("--backup", Path.Combine(_home, "backups"));

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        Directory.Delete(_home, recursive: true);
    }

    [Fact]
    public async Task The_follower_is_found_and_repaired_whichever_node_proves_the_backups()
    {
        var (l, f, g) = await _cluster.RolesAsync();
        var changed = Math.Max(f, g); // it makes the base copies
        await _cluster.SqlAsync(l, "CREATE SCHEMA shop; USE shop; CREATE TABLE a (id INT PRIMARY KEY, v INT, KEY (v));"
            + " INSERT a VALUES (1, 1), (2, 2); CREATE TABLE b LIKE a");
        var contents = await _cluster.ContentsAsync(l, "shop");
        await _cluster.AllHaveAsync(contents, "shop");
        var copied = await MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(5), "backup", "now", "--queue");
        Assert.True(copied.Exit == 0, copied.Errors);

        // The backups are right, and another node's proof says so. The changed node's own pass finds its tables.
        await ChangeAsync(changed);
        var others = await ProveAsync(Math.Min(f, g));
        Assert.True(others.GetProperty("holds").GetBoolean());
        await _cluster.AllHaveAsync(contents, "shop");

        // With much data a pass comes days later. Here it never comes.
        await File.AppendAllTextAsync(Path.Combine(Node(changed).Directory, "agent.yaml"), "\ncheck-percent: 0\n");
        await ChangeAsync(changed);

        // The other nodes may still show its report from before the kill.
        await _cluster.UntilAsync("it lets clients in", changed, view => view.Members[changed - 1].Readable);
        _ = await _cluster.HealthyAsync(Patience);
        Assert.NotEqual(contents, await _cluster.ContentsAsync(changed, "shop"));
        var own = await ProveAsync(changed);
        Assert.Equal(
            ["shop.a differs in its rows", "shop.b has another definition in the backup"],
            own.GetProperty("differences").EnumerateArray().Select(difference => difference.GetString()));
        await _cluster.AllHaveAsync(contents, "shop");
    }

    private static async Task<JsonElement> BackupsAsync()
    {
        await Task.Delay(1000); // each poll starts a process
        return JsonSerializer.Deserialize<JsonElement>(await CommandAsync("backup", "list", "--json")).GetProperty("backups");
    }

    private async Task ChangeAsync(int node)
    {
        _ = await RunAsync("kill-node", $"{node}", "--machine");
        string[] flags =
        [
            "--skip-grant-tables", "--gtid-mode=ON", "--enforce-gtid-consistency", "--relay-log=relay", "--skip-replica-start",
            "--secure-file-priv=NULL",
        ];
        await File.WriteAllTextAsync(Path.Combine(_home, "plain.err"), ""); // it is read while the server starts
        await PlainServer.ServeAsync(
            DataFile(node, ""), _home, flags, kill: true, "SET sql_log_bin = 0", "UPDATE shop.a SET v = 9", "DROP INDEX v ON shop.b");
        await _cluster.StartAsync(node);
    }

    /// <summary>The node refuses while it makes a base copy or its daily proof.</summary>
    private async Task<JsonElement> ProveAsync(int node)
    {
        var asked = DateTimeOffset.UtcNow;
        var isBegun = false;
        var proof = default(JsonElement);
        await _cluster.UntilAsync($"node{node} has made a proof", async () =>
        {
            isBegun = isBegun || (await MysqlhaProgram.RunAsync("backup", "verify", "--node", $"{node}", "--no-wait")).Exit == 0;
            proof = (await BackupsAsync()).GetProperty("proof");
            return proof.GetProperty("node").GetString() == $"node{node}" && proof.GetProperty("ended").GetDateTimeOffset() > asked;
        });
        output.WriteLine($"{proof}");
        return proof;
    }
}
