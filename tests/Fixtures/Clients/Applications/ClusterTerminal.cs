using System.Text.Json;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Applications;

/// <summary>A user's terminal for the test cluster.</summary>
internal static class ClusterTerminal
{
    public const int ToTheLeader = 6446;
    public const int ToAFollower = 6447;
    public const int ToTheBinlog = 6451;

    /// <summary>The address that users connect to. That node's proxy routes the connection.</summary>
    public static readonly string Host = SandboxCluster.AddressOf(1);

    /// <summary>Makes <c>app.cnf</c>, the option file of the application's account.</summary>
    public static Terminal Of(SandboxCluster cluster)
    {
        var (terminal, client) = (new Terminal(), cluster.Client!);
        terminal.Options("app.cnf", client.User, client.Password, Host, ToTheLeader);
        foreach (var (node, address) in SandboxCluster.Numbers.Select(n => (n, SandboxCluster.AddressOf(n))))
        {
            terminal.Options($"node{node}.cnf", client.User, client.Password, address, 3306);
        }

        return terminal;
    }

    /// <summary>Makes an account for a tool, and its option file; removed again by <see cref="RemoveAsync"/>.</summary>
    /// <returns>Its password.</returns>
    public static async Task<string> AccountAsync(this Terminal terminal, string kind, string host, int port, params string[] more)
    {
        var answer = await SandboxProgram.RunAsync("user", "add", Named(kind), "--for", kind, "--json");
        var password = JsonSerializer.Deserialize<JsonElement>(answer).GetProperty("password").GetString()!;
        terminal.Options($"{kind}.cnf", Named(kind), password, host, port, more);
        return password;
    }

    public static Task RemoveAsync(string kind) => SandboxProgram.RunAsync("user", "remove", Named(kind), "--yes");

    /// <summary>A switchover, then a kill of the new leader, which is never <see cref="Host"/>. Each ends with a healthy cluster.</summary>
    public static Func<Task>[] ChangesOfLeader(SandboxCluster cluster)
    {
        var next = 0;
        return
        [
            async () =>
            {
                var leader = (await cluster.HealthyAsync(within: 60)).LeaderNumber;
                next = SandboxCluster.Numbers.Last(n => n != leader);
                await SandboxProgram.RunAsync("switchover", SandboxCluster.AddressOf(next));
                _ = await cluster.HealthyAsync(within: 60);
            },
            async () =>
            {
                await SandboxProgram.RunAsync("kill-node", SandboxCluster.AddressOf(next));
                _ = await cluster.OtherLeaderAsync(than: next, within: 60);
                _ = await cluster.ReadyAsync(within: 120);
            },
        ];
    }

    /// <summary>The account for a kind of tool.</summary>
    public static string Named(string kind) => $"tests-{kind}";

    public static Task<string> SqlAsync(this Terminal terminal, string options, string sql) =>
        terminal.RunAsync($"mysql --defaults-file={options} --default-character-set=utf8mb4 --batch <<'SQL'\n{sql}\nSQL");

    /// <summary>Asserts a query's result on every node, after the node has applied all that the leader has committed so far.</summary>
    public static async Task ExpectAsync(this Terminal terminal, string query, string expected)
    {
        var all = (await terminal.SqlAsync("app.cnf", "SELECT REPLACE(@@gtid_executed, '\\n', '')")).Split('\n')[1];
        foreach (var node in SandboxCluster.Numbers)
        {
            var waited = await terminal.SqlAsync($"node{node}.cnf", $"SELECT WAIT_FOR_EXECUTED_GTID_SET('{all}', 60)");
            Assert.EndsWith("\n0\n", waited, StringComparison.Ordinal);
            Assert.Equal(expected, await terminal.SqlAsync($"node{node}.cnf", query));
        }
    }
}
