using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Sessions;

/// <summary>A test of the session proxies on the shared cluster, with an empty schema. Its clients are closed afterwards.</summary>
public abstract class SessionStory(SandboxCluster cluster) : IAsyncLifetime
{
    private protected const string Schema = "sessions";
    private readonly List<RawClient> _clients = [];

    private protected SandboxCluster Cluster => cluster;

    private protected SandboxStatus Status { get; private set; } = null!;

    private protected SandboxStatus.Account App => Status.Client!;

    private protected string Leader => SandboxCluster.AddressOf(Status.LeaderNumber);

    /// <summary>Sleeps on the present leader, and ends at once on the next.</summary>
    private protected string SleepsHere => $"SLEEP(IF(@@bind_address = '{Leader}', 100, 0))";

    /// <summary>A session for preparations and checks.</summary>
    private protected RawClient Admin { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Status = await cluster.ReadyAsync(within: 120);
        foreach (var node in SandboxCluster.Numbers)
        {
            await Eventually.HoldsAsync("each node has a session proxy", async () =>
                (await cluster[node].ViewAsync()).GetProperty("proxy").GetProperty("sessions")
                    .ValueKind == System.Text.Json.JsonValueKind.Object);
        }

        Admin = await OpenAsync(schema: "");
        await Admin.DoAsync(
            $"DROP DATABASE IF EXISTS {Schema}", $"CREATE DATABASE {Schema} CHARSET utf8mb4", $"USE {Schema}",
            "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, v VARCHAR(40))");
    }

    public virtual ValueTask DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        return ValueTask.CompletedTask;
    }

    private protected static string DataOf(int node) => SandboxCluster.Node(node).Data;

    private protected static List<LiveProcess> ProxiesOf(int node) => [.. LiveProcess.All().Where(p => p.IsProxyOf(DataOf(node)))];

    private protected static async Task<string> MysqlhaAsync(params string[] words)
    {
        var (exit, output, errors) = await MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(10), words);
        Assert.True(exit == 0, output + errors);
        return output;
    }

    private protected async Task<RawClient> OpenAsync(
        int node = 1, string schema = Schema, SandboxStatus.Account? account = null, string from = "127.0.0.1")
    {
        _clients.Add(await RawClient.OpenAsync(SandboxCluster.AddressOf(node), account ?? App, schema, from: from));
        return _clients[^1];
    }

    private protected async Task<RawClient> AfterAsync(params string[] statements)
    {
        var client = await OpenAsync();
        await client.DoAsync(statements);
        return client;
    }

    private protected Task SwitchOverAsync() => SwitchOverWithAsync();

    private protected async Task SwitchOverWithAsync(params string[] options)
    {
        const int Refused = 4;
        await Eventually.HoldsAsync("a switchover is accepted", async () =>
            (await MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(6), ["switchover", .. options])).Exit != Refused);
        var before = Status.LeaderNumber;
        Status = await cluster.ExpectAsync("another node leads a whole cluster", 120, s => s.Whole && s.LeaderNumber != before);
    }

    private protected async Task HealthyAsync() => Status = await cluster.HealthyAsync(within: 180);

    /// <summary>Kills the leader's mysqld, and waits for the next epoch.</summary>
    /// <param name="unanswered">Begins commits that reach the followers, but are never answered.</param>
    private protected async Task CrashAsync(Func<Task>? unanswered = null)
    {
        var epoch = await cluster[1].EpochAsync();
        var servers = Status.Nodes.Select(n => LiveProcess.Read(n.MysqldPid)!).ToList();
        var leader = servers[Status.LeaderNumber - 1];
        if (unanswered is not null)
        {
            _ = servers.Remove(leader);
            await Task.WhenAll(servers.Select(FreezeAsync));
            await unanswered();
            await Task.Delay(300); // the leader sends them
            await FreezeAsync(leader);
            servers.ForEach(follower => Signal.Send(follower, Signal.Continue));
            await Task.Delay(300);
        }

        _ = Signal.Send(leader, Signal.Kill);
        await UntilAfterAsync(epoch);
    }

    /// <summary>The same, but for a moment no majority can close the epoch, so the dead server is still the proxies' leader.</summary>
    /// <param name="meanwhile">Begins commands in that moment.</param>
    private protected async Task CrashUnnoticedAsync(Action meanwhile)
    {
        long epoch;
        var leading = Status.Nodes[Status.LeaderNumber - 1];
        var leader = LiveProcess.Read(leading.MysqldPid)!;
        var others = Status.Nodes.Except([leading]).Select(node => LiveProcess.Read(node.AgentPid)!).ToList();
        others.ForEach(agent => Signal.Send(agent, Signal.Stop));
        try
        {
            _ = Signal.Send(leader, Signal.Kill);
            await Eventually.HoldsAsync("mysqld is gone", () => !leader.Alive);
            meanwhile();
            epoch = await cluster[Status.LeaderNumber].EpochAsync();
            await Task.Delay(1000); // the proxies ask the leader's agent
        }
        finally
        {
            others.ForEach(agent => Signal.Send(agent, Signal.Continue));
        }

        await UntilAfterAsync(epoch);
    }

    private protected Task UntilAsync(string query, string expected) =>
        Eventually.HoldsAsync($"{query} gives {expected}", async () => await Admin.AskAsync(query) == expected);

    private protected Task UntilInStateAsync(string state, int sessions = 1) =>
        UntilAsync($"SELECT COUNT(*) FROM performance_schema.processlist WHERE DB = '{Schema}' AND STATE LIKE '{state}'", $"{sessions}");

    private protected async Task UntilAfterAsync(long epoch)
    {
        await Eventually.HoldsAsync("a new epoch begins", async () => await cluster[1].EpochAsync() > epoch);
        await HealthyAsync();
    }

    /// <summary>On a busy machine, a process runs on for a moment after the signal was sent.</summary>
    private static Task FreezeAsync(LiveProcess server)
    {
        _ = Signal.Send(server, Signal.Stop);
        return Eventually.HoldsAsync("mysqld is frozen", () => LiveProcess.Read(server.Pid) is { Stopped: true });
    }
}
