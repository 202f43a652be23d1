using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxProgram;

namespace MySqlHa.Tests.Clusters.Verification;

/// <summary>The checks find nothing in a sound cluster, whatever happens in it.</summary>
[Collection(RepairCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class FalseAlarmTests(RepairCluster cluster, ITestOutputHelper output)
{
    /// <summary>One client for each. A statement may fail, because the leader changes.</summary>
    private static readonly string[][] Workloads =
    [
        ["BEGIN; UPDATE t SET v = UUID() WHERE id = 1; UPDATE t SET v = UUID() WHERE id = @r; COMMIT"],
        ["REPLACE p VALUES (@r % 20)", "INSERT c (p, j) SELECT id, JSON_OBJECT('r', RAND()) FROM p LIMIT 3",
            "DELETE FROM p WHERE id = @r % 20"],
        ["INSERT keyless VALUES (NOW(6), RAND())", "DELETE FROM keyless WHERE at < NOW() - INTERVAL 5 SECOND"],
        [
            "CREATE TABLE a (id INT PRIMARY KEY, v VARCHAR(999)) SELECT id, v FROM t WHERE id > 1500", "CREATE INDEX i ON a (v(50))",
            "ALTER TABLE a MODIFY id BIGINT, ADD at TIMESTAMP(3) DEFAULT NOW(3)", "CREATE UNIQUE INDEX fails ON a (at)", "DO SLEEP(1)",
            "CREATE TRIGGER g BEFORE UPDATE ON a FOR EACH ROW SET NEW.v = 'ü'", "UPDATE a SET id = -id", "OPTIMIZE TABLE a",
            "CREATE OR REPLACE VIEW w AS SELECT * FROM a", "ALTER TABLE a PARTITION BY KEY () PARTITIONS 2", "RENAME TABLE a TO b",
            "ALTER TABLE b TRUNCATE PARTITION p0", "DO SLEEP(1)", "TRUNCATE b", "DROP VIEW w", "DROP TABLE IF EXISTS a, b",
            "CREATE FUNCTION f () RETURNS INT RETURN 1", "DO SLEEP(1)", "DROP FUNCTION f",
        ],
    ];

    [Fact]
    public async Task Writes_DDL_and_changes_of_leader_raise_no_alarm()
    {
        var (l, _, _) = await cluster.RolesAsync();
        _ = await cluster.FillAsync(l, "mixed");
        await cluster.SqlAsync(l, "USE mixed; CREATE TABLE p (id INT PRIMARY KEY); CREATE TABLE keyless (at DATETIME(6), v DOUBLE);"
            + " CREATE TABLE c (id SERIAL, p INT, j JSON, FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE)");
        var logs = Numbers.Select(n => Node(n).LogFile).ToDictionary(log => log, log => File.ReadLines(log).Count());
        using var over = new CancellationTokenSource(Scale.Minutes(nightly: 4, soak: 10));
        var (clients, epoch, equal) = (Task.WhenAll(Workloads.Select(w => WriteAsync(w, over.Token))), await cluster[l].EpochAsync(), 0);
        for (var round = 0; !over.IsCancellationRequested; round++)
        {
            (l, var f, _) = await cluster.RolesAsync();
            var change = Task.Delay(TimeSpan.FromSeconds(25)).ContinueWith(
                _ => TryAsync(
                    (round % 3) switch
                    {
                        0 => ["switchover", $"{f}"],
                        1 => ["kill-node", $"{l}"],
                        _ => ["kill-node", $"{l}", "--machine"],
                    }),
                TaskScheduler.Default).Unwrap();
            for (; !change.IsCompleted; await Task.Delay(1000))
            {
                var (exit, found, _) = await TryAsync("compare", "mixed");
                await cluster.AssertAsync(!found.Contains("DIFFERS", StringComparison.Ordinal), found);
                equal += exit == 0 ? 1 : 0;
            }
        }

        var statements = (await clients).Sum();
        (l, _, _) = await cluster.RolesAsync();
        await cluster.SqlAsync(l, "DROP VIEW IF EXISTS mixed.w");
        await cluster.AllHaveAsync(await cluster.ContentsAsync(l, "mixed"), "mixed");
        var changes = await cluster[l].EpochAsync() - epoch;
        output.WriteLine($"{statements} statements, {changes} changes of leader, {equal} complete comparisons");
        Assert.DoesNotContain(logs.SelectMany(log => File.ReadLines(log.Key).Skip(log.Value)), line =>
            line.Contains("the defect was", StringComparison.Ordinal));
        Assert.True(statements > 1000 && changes > 3 && equal > 10, "too little happened");
    }

    private async Task<int> WriteAsync(string[] statements, CancellationToken over)
    {
        var (next, done) = (0, 0);
        var writer = new Writer<DbConnection>
        {
            Connect = async () =>
            {
                var client = await cluster.ConnectThroughAsync(Random.Shared.Next(1, 4), ClusterNode.LeaderPort, within: 10);
                await client.ExecuteAsync("USE mixed");
                return client;
            },
            Write = async client =>
            {
                await client.ExecuteAsync($"SET @r = {Random.Shared.Next(2000)}; {statements[next++ % statements.Length]}");
                done++;
            },
            Pause = () => Task.Delay(30, CancellationToken.None),
            AfterFailure = _ => Task.Delay(200, CancellationToken.None),
        };
        await writer.RunAsync(() => over.IsCancellationRequested);
        return done;
    }
}
