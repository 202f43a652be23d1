using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Failover;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Verification;

/// <summary>The sandbox, with access to the files and the agents' account, so that tests can damage data.</summary>
public sealed class RepairCluster : SandboxCluster
{
    /// <summary>In seconds, for everything that has to happen eventually.</summary>
    internal const int Patience = UsualSeconds;

    private protected override TimeSpan PollPause => TimeSpan.FromMilliseconds(300);

    internal static string DataFile(int node, string name) => Path.Combine(Node(node).MysqlDirectory, name);

    internal static void Overwrite(string path, long at, byte[] bytes)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, bytes, at);
        RandomAccess.FlushToDisk(file);
    }

    /// <summary>Runs a command of <c>mysqlha</c> that has to succeed.</summary>
    internal static async Task<string> CommandAsync(params string[] words)
    {
        var (exit, output, errors) = await MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(10), words);
        Assert.True(exit == 0, $"mysqlha {string.Join(' ', words)} ended with {exit}: {output}{errors}");
        return output;
    }

    internal static async Task AsAgentAsync(int node, string sql)
    {
        await using var connection = (await RewindStoryTests.ConnectAsAgentAsync(Node(node).MysqlDirectory)).Item1;
        await connection.ExecuteAsync(sql);
    }

    /// <summary>The agent is frozen meanwhile, because it kills a follower that it finds writable.</summary>
    internal static async Task PlantAsync(int node, IEnumerable<PlantedDifference> differences)
    {
        var agent = Node(node).Processes.Agents.Single();
        _ = Signal.Send(agent, Signal.Stop);
        await AsAgentAsync(node, string.Join("; ", differences.Select(d => d.PlantOnFollower)));
        _ = Signal.Send(agent, Signal.Continue);
    }

    /// <summary>Waits for a healthy cluster that could fail over.</summary>
    internal async Task<(int L, int F, int G)> RolesAsync()
    {
        var leader = (await ReadyAsync(Patience)).LeaderNumber;
        await UntilAsync("a failover is possible", leader, view => view.Explanation?.FailoverPossible == true);
        return (leader, (leader % 3) + 1, ((leader + 1) % 3) + 1);
    }

    internal Task SqlAsync(int node, string sql) => DoAsync(node, sql, Patience);

    internal Task UntilAsync(string what, int node, Func<ClusterView, bool> condition) =>
        UntilAsync(what, async () => condition(await Node(node).ClusterViewAsync()));

    internal Task UntilEventAsync(int node, string code, string words) => UntilAsync(
        $"node {node} reports {code}: {words}", async () =>
            (await Node(node).EventsAsync(code)).Any(e => e.Contains(words, StringComparison.Ordinal)));

    internal async Task<List<string>> ContentsAsync(int node, params IEnumerable<string> schemas)
    {
        await using var connection = await ConnectAsync(node, within: 20);
        var lines = new List<string>();
        foreach (var schema in schemas)
        {
            lines.AddRange(await SchemaContents.ReadAsync(connection, schema));
        }

        return lines;
    }

    /// <summary>Waits until each node is healthy and has exactly these contents.</summary>
    internal Task AllHaveAsync(List<string> contents, params IEnumerable<string> schemas) =>
        UntilAsync("all nodes have the rows", async () =>
        (await Node(1).ClusterViewAsync()).Members.All(m => m.Health == MemberHealth.Ok)
        && (await Task.WhenAll(Numbers.Select(n => ContentsAsync(n, schemas)))).All(contents.SequenceEqual));

    /// <summary>Creates the table t with 2 MB, and returns its contents when they are in the files of all nodes.</summary>
    internal async Task<List<string>> FillAsync(int leader, string schema)
    {
        await SqlAsync(leader, $"CREATE SCHEMA {schema}; USE {schema}; CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(999));"
            + $" INSERT t SELECT n, REPEAT(SHA2(n, 256), 15) FROM {PlantedDifference.Numbers(2000)}");
        var contents = await ContentsAsync(leader, schema);
        await AllHaveAsync(contents, schema);

        // Otherwise a crash recovery would restore the pages from the redo log or from the doublewrite buffer.
        await Task.WhenAll(Numbers.Select(async node =>
        {
            async Task<long> LsnAsync(string name) => (await ReadAsync(
                node, $"SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME ="
                    + $" 'Innodb_redo_log_{name}_lsn'"))[0];
            var written = await LsnAsync("current");
            await UntilAsync("the pages are flushed", async () => await LsnAsync("checkpoint") >= written);
        }));
        return contents;
    }

    /// <summary>Kills a node, changes its files, and starts it.</summary>
    internal async Task WhileDownAsync(int node, Action damage)
    {
        _ = await SandboxProgram.RunAsync("kill-node", $"{node}", "--machine");
        Array.ForEach(Directory.GetFiles(DataFile(node, ""), "*.dblwr"), File.Delete);
        damage();
        await StartAsync(node);
    }

    /// <summary>Conditions here also run commands, which fail while a node is repaired.</summary>
    private protected override bool IsNotYet(Exception e) => true;
}

[CollectionDefinition(Name, DisableParallelization = true)]
[RecordsFailures]
[Trait(Lane.SharedCluster, "repairs")]
[Trait(Lane.OnDisk, "yes")]
public sealed class RepairCollection : ICollectionFixture<RepairCluster>
{
    public const string Name = "repairs";
}
