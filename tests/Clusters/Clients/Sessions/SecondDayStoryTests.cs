using MySqlConnector;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Sessions;

[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class SecondDayStoryTests(SandboxCluster cluster) : SessionStory(cluster)
{
    private static readonly int[] Ports = [3306, 6446, 6447, RawClient.Port];

    [Fact]
    public async Task A_rotation_fails_no_login_and_the_old_password_stays_dead_on_every_node()
    {
        var (old, oldSession) = (App.Password, await OpenAsync());
        await LogInDuringAsync(MysqlhaAsync("user", "rotate"), () => [old, PasswordOf(Status.LeaderNumber)]);
        var fresh = Assert.Single(SandboxCluster.Numbers.Select(PasswordOf).Distinct());
        Assert.Contains("user rotate --finish", await MysqlhaAsync("status"), StringComparison.Ordinal);
        await SwitchOverAsync();
        Assert.Equal("1", await oldSession.AskAsync("SELECT 1"));

        var newSession = await OpenAsync();
        await LogInDuringAsync(MysqlhaAsync("user", "rotate", "--finish"), () => [fresh]);
        await OnlyTheNewOneWorksAsync();
        Assert.Equal("1", await oldSession.AskAsync("SELECT 1"));
        await CrashAsync();
        Assert.Equal("1", await newSession.AskAsync("SELECT 1"));
        Assert.NotEqual("1", await oldSession.AskAsync("SELECT 1"));

        var replaced = $"{(Status.LeaderNumber % 3) + 1}";
        _ = await SandboxProgram.RunAsync("replace", replaced, "--no-wait");
        await HealthyAsync();
        await Eventually.HoldsAsync("the new node leads", async () =>
            (await MysqlhaProgram.RunAsync("switchover", "--to", $"node{replaced}")).Exit == 0, seconds: 120);
        await HealthyAsync();
        _ = await MysqlhaAsync("user", "repair", "--yes");
        await OnlyTheNewOneWorksAsync();

        async Task OnlyTheNewOneWorksAsync()
        {
            foreach (var (node, port) in SandboxCluster.Numbers.SelectMany(n => Ports.Select(p => (n, p))))
            {
                Assert.Equal((1045, 0), (await ErrorAsync(node, port, old), await ErrorAsync(node, port, PasswordOf(node))));
            }
        }
    }

    [Fact]
    public async Task Logins_without_TLS_are_counted_on_every_port_and_settings_that_hold_are_accepted()
    {
        async Task<long> CountAsync() => (await Cluster[1].ViewAsync()).GetProperty("members").EnumerateArray()
            .Sum(m => m.TryGetProperty("tlsRefusals", out var refusals) ? refusals.GetProperty("count").GetInt64() : 0);
        var expected = await CountAsync() + Ports.Length;
        foreach (var port in Ports)
        {
            Assert.Equal(3159, await ErrorAsync(1, port, App.Password, "SslMode=None"));
        }

        await Eventually.HoldsAsync("status counts them", async () =>
            (await MysqlhaAsync("status")).Contains($"logins: {expected} refused", StringComparison.Ordinal));

        string[] group = ["config", "set", "binlog_format=ROW", "event_scheduler=ON", "performance_schema=1", "long_query_time=3"];
        _ = await MysqlhaAsync(group);
        await UntilAsync("SELECT @@global.long_query_time = 3", "1");
        _ = await MysqlhaAsync(group);
        _ = await MysqlhaAsync("config", "unset", "long_query_time");
        Assert.Equal(4, (await MysqlhaProgram.RunAsync("config", "set", "binlog_format=MIXED")).Exit);
    }

    [Fact]
    public async Task The_slow_log_shows_a_statement_with_its_values()
    {
        _ = await MysqlhaAsync("config", "set", "slow_query_log=ON", "long_query_time=1");
        await UntilAsync("SELECT @@global.slow_query_log AND @@global.long_query_time = 1", "1");
        _ = await AfterAsync("DO SLEEP(1.234)", "DO 1");
        Assert.Contains("DO SLEEP(1.234)", await MysqlhaAsync("queries", "--slow", "--top", "20"), StringComparison.Ordinal);
        Assert.StartsWith("node2 ", await MysqlhaAsync("queries", "2", "--slow"), StringComparison.Ordinal);
        _ = await MysqlhaAsync("config", "unset", "slow_query_log", "long_query_time");
    }

    private static string PasswordOf(int node) => ClientAccount.Parse(File.ReadLines(Path.Combine(DataOf(node), "client.cnf")))!.Password;

    private async Task LogInDuringAsync(Task command, Func<string[]> passwords)
    {
        await Task.WhenAll(Ports.Select(async port =>
        {
            while (!command.IsCompleted)
            {
                foreach (var password in passwords())
                {
                    Assert.Equal((port, 0), (port, await ErrorAsync(1, port, password)));
                }
            }
        }));
        await command;
    }

    private async Task<int> ErrorAsync(int node, int port, string password, string settings = "")
    {
        await using var connection = new MySqlConnection($"Server={SandboxCluster.AddressOf(node)};Port={port};User={App.User};"
            + $"Password={password};Pooling=false;AllowPublicKeyRetrieval=true;{settings}");
        return await Record.ExceptionAsync(() => connection.OpenAsync()) is { } error ? Assert.IsType<MySqlException>(error).Number : 0;
    }
}
