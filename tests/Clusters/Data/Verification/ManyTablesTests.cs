using System.Data.Common;
using System.Text.Json;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Verification.RepairCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxCluster;

namespace MySqlHa.Tests.Clusters.Verification;

/// <summary>
/// The catalog of so many tables takes longer to read than an agent leaves a stopped applier alone. They would slow down any other story.
/// </summary>
[CollectionDefinition(nameof(ManyTablesTests), DisableParallelization = true)]
[Collection(nameof(ManyTablesTests))]
[Trait(Tier.Name, Tier.Full)]
public sealed class ManyTablesTests : IAsyncLifetime
{
    private const int Tables = 2000, TablesInSchema = 50;
    private const string CountTables = "SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA LIKE 'customer%'";

    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(10);
    private static readonly string Columns = string.Concat(Enumerable.Range(1, 9).Select(n => $", c{n} VARCHAR(50)"));

    private readonly RepairCluster _cluster = new();
    private readonly string _home = Directory.CreateTempSubdirectory("ha-tables").FullName;

    public async ValueTask InitializeAsync() => await _cluster.RecreateAsync("--backup", Path.Combine(_home, "backups"));

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        Directory.Delete(_home, recursive: true);
    }

    [Fact]
    public async Task A_proof_that_cannot_be_made_shows_its_reason_and_the_next_one_compares_2000_tables_under_writes_and_ddl()
    {
        var (leader, f, g) = await _cluster.RolesAsync();
        var proving = Math.Min(f, g); // the other follower makes the daily proofs
        await _cluster.SqlAsync(leader, "CREATE SCHEMA busy; CREATE TABLE busy.log (id SERIAL)");
        _ = await CommandAsync("backup", "now", "--queue");
        await AssertReasonIsShownAsync(proving);

        await Task.WhenAll(Enumerable.Range(0, Tables / TablesInSchema).Chunk(10).Select(async schemas =>
            await _cluster.SqlAsync(leader, string.Concat(schemas.Select(SchemaSql)))));
        await _cluster.UntilAsync("the follower has the tables", async () => await _cluster.ReadAsync(proving, CountTables) is [Tables]);
        var verifying = MysqlhaProgram.RunAsync(Longest, "backup", "verify", "--wait", "--queue", "--json", "--node", $"{proving}");
        await WriteUntilAsync(leader, verifying);

        var (exit, output, errors) = await verifying;
        await _cluster.AssertAsync(exit == 0, $"{output}{errors}");
        var proof = JsonElement.Parse(output).GetProperty("backups").GetProperty("proof");
        Assert.True(proof.GetProperty("holds").GetBoolean());
        Assert.True(proof.GetProperty("compared").GetInt32() > Tables, output);
        Assert.DoesNotContain($"NO PROOF could be made on node{proving}", await CommandAsync("backup", "list"), StringComparison.Ordinal);

        // More tables than a report lists.
        var migrated = Enumerable.Range(0, 80).Select(n => $"customer{n / 2}.t{n % 2}");
        await Migration.AssertOnlyRebuiltTablesAreComparedAsync(_cluster, [.. migrated]);
    }

    private static string SchemaSql(int schema) => $"CREATE SCHEMA customer{schema};" + string.Concat(
        Enumerable.Range(0, TablesInSchema).Select(table => $"CREATE TABLE customer{schema}.t{table} (id INT PRIMARY KEY{Columns});"));

    private async Task AssertReasonIsShownAsync(int node)
    {
        const string reason = "belongs to no proof; move it away";
        var scratch = Directory.CreateDirectory(Path.Combine(Node(node).Data, "backup-proof"));
        await File.WriteAllTextAsync(Path.Combine(scratch.FullName, "notes"), "");

        var (exit, _, errors) = await MysqlhaProgram.RunAsync(Longest, "backup", "verify", "--wait", "--queue", "--node", $"{node}");

        Assert.Equal(4, exit);
        Assert.Contains(reason, errors, StringComparison.Ordinal);
        await _cluster.UntilAsync("the leader lists the reason", async () => (await CommandAsync("backup", "list")).Split('\n').Any(line =>
            line.StartsWith($"NO PROOF could be made on node{node}", StringComparison.Ordinal)
            && line.EndsWith(reason, StringComparison.Ordinal)));
        scratch.Delete(recursive: true);
    }

    /// <summary>Definitions that change while the catalog is read must not show as differences.</summary>
    private Task WriteUntilAsync(int leader, Task done)
    {
        var round = 0;
        return new Writer<DbConnection>
        {
            Connect = () => _cluster.ConnectAsync(leader, Patience),
            Write = connection => SqlClient.DoAsync(connection, $"INSERT busy.log VALUES (){Definition(round++)}", Patience),
            Pause = () => Task.Delay(50),
        }.RunAsync(() => done.IsCompleted);

        static string Definition(int round) => round % 5 == 0 ? $"; CREATE OR REPLACE VIEW busy.newest AS SELECT {round} AS round" : "";
    }
}
