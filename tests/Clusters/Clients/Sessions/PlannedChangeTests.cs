using MySqlHa.Packets;
using MySqlHa.Sessions;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Sessions.RawClient;

namespace MySqlHa.Tests.Clusters.Sessions;

/// <summary>Changes of leader with the options and server settings that concern sessions.</summary>
[Collection(ClusterCollection.Name)]
public sealed class PlannedChangeTests(SandboxCluster cluster) : SessionStory(cluster)
{
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_switchover_with_wait_waits_for_each_session_that_its_dry_run_names()
    {
        var (reading, table) = (await AfterAsync("BEGIN", "SELECT NOW(6)"), await AfterAsync("CREATE TEMPORARY TABLE x (n INT)"));
        var (moving, idle, elsewhere) = (await AfterAsync("SET @a = 1", "DO GET_LOCK('moves', 0)"), await OpenAsync(), await OpenAsync(2));
        string[] ids = [await table.AskAsync("SELECT CONNECTION_ID()"), await reading.AskAsync("SELECT CONNECTION_ID()")];
        var named = $"cannot move: session {ids[0]} of ‹app@127.0.0.1› (temporary-table)."
            + $" These transactions may get error 1213: session {ids[1]} of ‹app@127.0.0.1›. Use --grace";
        await Eventually.HoldsAsync($"the dry run says '{named}'", async () =>
            (await MysqlhaAsync("switchover", "--dry-run")).Contains(named, StringComparison.Ordinal));

        var epoch = await Cluster[1].EpochAsync();
        var switchover = SwitchOverWithAsync("--grace", "5m");
        await Task.Delay(3000);
        await table.DoAsync("DROP TABLE x");
        await Task.Delay(2000);
        Assert.Equal(epoch, await Cluster[1].EpochAsync());
        await reading.DoAsync("SELECT 1", "COMMIT");
        await switchover;

        Assert.Equal(("1", "1 1"), (await table.AskAsync("SELECT 1"), await moving.AskAsync("SELECT @a, RELEASE_LOCK('moves')")));
        await Admin.DoAsync($"KILL {idle.Id}", $"KILL {elsewhere.Id}");
        Assert.Equal((Closed, Closed), (await idle.AskAsync("DO 1"), await elsewhere.AskAsync("DO 1")));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_switchover_for_writers_only_waits_for_no_reader_and_no_pinned_session()
    {
        var reading = await AfterAsync("BEGIN", "SELECT NOW(6)");
        var pinned = await AfterAsync("CREATE TEMPORARY TABLE x (n INT)");

        var switchover = SwitchOverWithAsync("--grace", "5m", "--writers-only");
        await switchover.WaitAsync(TimeSpan.FromMinutes(2), TestContext.Current.CancellationToken);

        Assert.Equal(Closed, await pinned.AskAsync("DO 1"));
        await reading.DoAsync("ROLLBACK");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Idle_sessions_keep_their_place_on_a_full_server()
    {
        var idle = new List<RawClient>();
        while (idle.Count < 12)
        {
            idle.Add(await OpenAsync(1 + (idle.Count % 3)));
        }

        _ = await MysqlhaAsync("config", "set", "max_connections=40");
        await Task.Delay(3 * SessionDrain.Patience);
        await SwitchOverAsync();
        var others = new List<RawClient>();
        var refusal = await Assert.ThrowsAsync<RefusedException>(async () =>
        {
            while (others.Count < 50)
            {
                others.Add(await RawClient.OpenAsync(Leader, App));
            }
        });
        var answers = await Task.WhenAll(idle.Select(client => client.AskAsync("SELECT 1")));
        others.ForEach(other => other.Dispose());
        _ = await MysqlhaAsync("config", "unset", "max_connections");

        Assert.Equal(SqlError.TooManyConnections, refusal.Error.Number);
        Assert.All(answers, answer => Assert.Equal("1", answer));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Without_performance_schema_only_sessions_with_hidden_state_are_closed()
    {
        const string Off = "\nsettings:\n  performance_schema: 'OFF'\n";
        await ConfigureAsync(text => text + Off);
        using (var direct = await RawClient.OpenAsync(Leader, App, Schema, port: 3306))
        {
            await direct.DoAsync(
                "CREATE FUNCTION takes_lock() RETURNS INT RETURN GET_LOCK('in', 0)", "CREATE PROCEDURE hides() SELECT 8 INTO @hidden",
                "CREATE PROCEDURE plain() INSERT t (v) VALUES ('plain')");
        }

        foreach (var change in new Func<Task>[] { SwitchOverAsync, () => CrashAsync() })
        {
            RawClient[] clients =
                [await AfterAsync("CALL plain()", "TABLE t"), await AfterAsync("CALL hides()"), await OpenAsync(from: "127.9.0.1")];
            await clients[^1].DoAsync("SELECT takes_lock()");
            await change();
            Assert.Equal(["0", Closed, Closed], await Task.WhenAll(clients.Select(c => c.AskAsync("SELECT @@performance_schema"))));
        }

        await ConfigureAsync(text => text.Replace(Off, "", StringComparison.Ordinal));
    }

    private async Task ConfigureAsync(Func<string, string> change)
    {
        foreach (var node in SandboxCluster.Numbers)
        {
            var file = Path.Combine(DataOf(node), "..", "agent.yaml");
            await File.WriteAllTextAsync(file, change(await File.ReadAllTextAsync(file)));
            await Cluster.RestartAsync(node);
            await HealthyAsync();
        }

        _ = await MysqlhaAsync("restart-mysqld", "--rolling", "--all");
        await HealthyAsync();
    }
}
