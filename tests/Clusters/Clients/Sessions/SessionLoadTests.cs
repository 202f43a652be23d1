using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using MySqlHa.Cli;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Sessions;

/// <summary>Clients that never retry, through planned work and crashes. Every answer is compared with the rows.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
[Trait(Lane.Name, Lane.Alone)]
public sealed class SessionLoadTests(SandboxCluster cluster, ITestOutputHelper output) : SessionStory(cluster)
{
    private static int Rounds => Scale.Of(nightly: 6, soak: 20);

    /// <summary>At this rate the followers of a small machine fall behind, so the leader has to slow its commits.</summary>
    [Fact]
    public async Task Switchovers_succeed_at_twice_the_rate_of_a_drill()
    {
        var answers = await UnderLoadAsync(Enumerable.Repeat(SwitchOverAsync, Rounds), pauseMilliseconds: 50);
        Assert.True(answers.NoErrors, $"{answers}");
    }

    [Fact]
    public async Task Switchovers_a_rolling_restart_and_an_upgrade_cause_no_error()
    {
        var old = SandboxCluster.Numbers.SelectMany(ProxiesOf).ToList();
        var answers = await UnderLoadAsync(
        [
            .. Enumerable.Repeat(SwitchOverAsync, Rounds - 1), () => MysqlhaAsync("restart-mysqld", "--rolling", "--all"), UpgradeAsync,
            SwitchOverAsync,
        ]);
        Assert.True(answers.NoErrors, $"{answers}");

        Admin.Dispose();
        await Eventually.HoldsAsync("the old proxies have ended with their clients", () => !old.Any(proxy => proxy.Alive));
        Assert.Equal("1", await (await OpenAsync()).AskAsync("SELECT 1"));
    }

    [Fact]
    public async Task After_kills_every_answer_agrees_with_the_rows()
    {
        var answers = await UnderLoadAsync(
            Enumerable.Range(0, Rounds).Select<int,
            Func<Task>>(round => () => CrashAsync(round % 2 == 0 ? () => Task.CompletedTask : null)));
        Assert.True(answers is { Truthful: true, Closed: 0, Committed: > 0, RolledBack: > 0 }, $"{answers}");
    }

    [Fact]
    public async Task A_procedure_that_is_partly_done_closes_its_session()
    {
        await (await OpenAsync()).DoAsync("CREATE PROCEDURE two() BEGIN INSERT t (v) VALUES ('one'); INSERT t (v) VALUES ('two'); END");
        var (client, call) = (await OpenAsync(), Task.FromResult(""));
        await CrashAsync(() =>
        {
            call = client.AskAsync("CALL two()");
            return UntilInStateAsync("%semi-sync%");
        });
        Assert.Equal((RawClient.Closed, "one"), (await call, await Admin.AskAsync("SELECT v FROM t")));
    }

    [Fact]
    public async Task A_long_transaction_delays_a_switchover_and_is_then_rolled_back()
    {
        var writer = await AfterAsync("BEGIN", "INSERT t (v) VALUES ('long')");
        var reading = (await OpenAsync()).AskAsync($"SELECT SLEEP(IF(@@bind_address = '{Leader}', 100, 0))");
        await UntilInStateAsync("User sleep");
        await SwitchOverAsync();
        Assert.Equal(("error 1213", "0", ""), (await writer.AskAsync("COMMIT"), await reading, await writer.AskAsync("SELECT v FROM t")));
    }

    [Fact]
    public async Task A_thousand_clients_log_in_with_TLS_at_once()
    {
        _ = await MysqlhaAsync("config", "set", "max_connections=1200");
        await UntilAsync("SELECT @@max_connections", "1200");
        var clients = await Task.WhenAll(Enumerable.Range(0, 1000).Select(_ => RawClient.OpenAsync(Leader, App, Schema)));
        var ids = await Task.WhenAll(clients.Select(client => client.AskAsync("SELECT CONNECTION_ID()")));
        Array.ForEach(clients, client => client.Dispose());
        Assert.Equal(1000, ids.Where(id => id.All(char.IsAsciiDigit)).Distinct().Count());
        _ = await MysqlhaAsync("config", "unset", "max_connections");
    }

    [Fact]
    public async Task A_gigabyte_for_a_slow_reader_needs_constant_memory()
    {
        var (client, proxy) = (await OpenAsync(), ProxiesOf(1).MaxBy(p => p.StartTime)!);
        var (before, most, bytes) = (Resident(proxy), 0L, 0L);
        await client.SendAsync(RawClient.Query("WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000)"
            + " SELECT REPEAT(i % 10, IF(i = 500, 60000000, 1000000)) FROM n"));
        for (var message = 0; message < 1003; message++)
        {
            await Task.Delay(message % 250 == 0 ? 2000 : 1, TestContext.Current.CancellationToken);
            (bytes, most) = (bytes + (await client.ReadAsync()).Length, Math.Max(most, Resident(proxy)));
        }

        output.WriteLine($"{bytes} bytes; the proxy grew by {most - before} KiB");
        Assert.True(bytes > 1_000_000_000 && most - before < 32 * 1024, $"{most - before} KiB more for {bytes} bytes");
        Assert.Equal("1", await client.AskAsync("SELECT 1"));
    }

    private static long Resident(LiveProcess process) =>
        long.Parse(
            File.ReadAllText($"/proc/{process.Pid}/statm").Split(' ')[1], CultureInfo.InvariantCulture) * Environment.SystemPageSize / 1024;

    /// <summary>A program file with another date counts as another version. No port may refuse a connection meanwhile.</summary>
    private async Task UpgradeAsync()
    {
        File.SetLastWriteTimeUtc(ProxiesOf(1)[0].Arguments[0], DateTime.UtcNow);
        foreach (var node in SandboxCluster.Numbers)
        {
            var retired = $"proxy {ProxiesOf(node).Single().Pid}: accepting no more clients";
            var restart = Cluster.RestartAsync(node);
            await Eventually.HoldsAsync("a new proxy takes the clients", async () =>
            {
                Array.ForEach([6446, 6447, 6451, RawClient.Port], port => new TcpClient(SandboxCluster.AddressOf(node), port).Dispose());
                using var newcomer = await RawClient.OpenAsync(SandboxCluster.AddressOf(node), App, from: "127.9.8.7");
                return restart.IsCompleted
                    && File.ReadAllText(Path.Combine(DataOf(node), "proxy.log")).Contains(retired, StringComparison.Ordinal);
            });
            await restart;
            await HealthyAsync();
        }
    }

    private async Task<SessionAnswers> UnderLoadAsync(IEnumerable<Func<Task>> steps, int pauseMilliseconds = 250)
    {
        await using var clients = new SessionDrillClients(
            [.. Status.Nodes.Select(n => (n.Address, n.MysqlPort))], RawClient.Port, App.User, App.Password)
        {
            Interval = TimeSpan.FromMilliseconds(pauseMilliseconds),
        };
        await clients.PrepareAsync((Leader, 3306));
        clients.Start();
        foreach (var step in steps)
        {
            await step();
            var since = Stopwatch.GetTimestamp();
            await Eventually.HoldsAsync("the clients write", () => clients.AcknowledgedSince(since) > 3 * clients.Count);
            await HealthyAsync();
        }

        await clients.StopAsync();
        var answers = await clients.CompareAsync((Leader, 3306));
        output.WriteLine($"{answers}");
        foreach (var node in SandboxCluster.Numbers)
        {
            output.WriteLine($"{(await Cluster[node].ViewAsync()).GetProperty("proxy").GetProperty("sessions")}");
        }

        return answers;
    }
}
