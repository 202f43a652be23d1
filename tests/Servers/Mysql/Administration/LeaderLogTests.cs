using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>Foreign readers of the binary log of one server, whose role changes.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class LeaderLogTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const int Refused = 1227;
    private const string Password = "reader's";
    private const string Stored = "GROUP_CONCAT(Repl_slave_priv SEPARATOR '') FROM mysql.user WHERE User IN ('tool', 'it''s', 'reading')";
    private static readonly string[] Foreign = ["tool", "it's", "by_role"];

    [Fact]
    public async Task Only_a_leader_whose_commits_wait_refuses_readers_and_its_data_keeps_their_right()
    {
        await using var node = await TestNode.StartAsync(template, 1, o => o with { StartStatements = [.. LeaderLog.AtStart] });
        await node.LeadAsync(acknowledgements: 0);
        var request = new AddUserRequest(0, "tool", "cdc", null);
        var added = await node.Server.HandleAsync(request, TestNode.Order(Password), TestNode.Within(40));
        Assert.Equal(OperatorOutcome.Done, added.OrThrow().Outcome);
        var identified = $"IDENTIFIED BY {Sql.Quoted(Password)}";
        await node.AgentDoesAsync(
            $"CREATE ROLE reading; CREATE USER 'it''s'@'127.%' {identified}, '{LeaderLog.WayBackUser}' {identified};"
            + $" CREATE USER by_role {identified} DEFAULT ROLE reading;"
            + $" GRANT REPLICATION SLAVE ON *.* TO 'it''s'@'127.%', reading, '{LeaderLog.WayBackUser}'");
        await ExpectAsync(0);
        var executed = (await node.StatusAsync()).Executed;

        // A promotion ends a reader from before it, and a tool's session. Another one that has not begun to read still has its right.
        using var idle = await LogInAsync("tool");
        using var earlier = await LogInAsync("tool");
        using var waiting = await LogInAsync("it's");
        Assert.Equal(0, await earlier.BeginAsync());
        await node.AgentDoesAsync("SET GLOBAL super_read_only = ON");
        await node.LeadAsync(acknowledgements: 1);
        await ExpectAtOnceAsync(Refused);
        _ = await Assert.ThrowsAsync<WireEndedException>(idle.BeginAsync);
        _ = await earlier.ReadToEndAsync().WaitAsync(TestNode.Within(40));
        await ExpectAsync(Refused);
        _ = await waiting.BeginAsync();
        await ExpectAsync(Refused);
        _ = await waiting.ReadToEndAsync().WaitAsync(TestNode.Within(40));
        Assert.Equal(0, await LogReader.TryAsync(node.Options.Host, node.Options.Port, LeaderLog.WayBackUser, Password));

        await node.AgentDoesAsync("FLUSH LOCAL PRIVILEGES");
        _ = await ListAsync();
        await ExpectAsync(Refused);
        Assert.Equal(Foreign.Order(StringComparer.Ordinal), (await ListAsync()).Select(name => name.Split('@')[0]).Distinct());
        Assert.Equal(("YYY", executed), (await node.ClientReadsAsync(Stored), (await node.StatusAsync()).Executed));

        _ = (await node.Server.SetAcknowledgementsAsync(0, TestNode.Within(40))).OrThrow();
        await ExpectAsync(0);

        // This is the data of a crash, clone or backup in the moment after the REVOKE.
        await node.AgentDoesAsync(
            "SET sql_log_bin = 0; INSERT mysqlha.withheld VALUES ('tool', '%'); REVOKE REPLICATION SLAVE ON *.* FROM tool");
        await node.KillAsync();
        await node.StartAgainAsync();
        await node.AgentDoesAsync("SET GLOBAL offline_mode = OFF");
        Assert.Equal(0, await LogReader.TryAsync(node.Options.Host, node.Options.Port, "tool", Password));
        Assert.Equal(("YYY", executed), (await node.ClientReadsAsync(Stored), (await node.StatusAsync()).Executed));

        Task<LogReader> LogInAsync(string user) => LogReader.LogInAsync(node.Options.Host, node.Options.Port, user, Password);

        async Task<IEnumerable<string>> ListAsync() =>
            (await node.Server.InspectAsync(node.Server.RefusedReaders.ListAsync, TestNode.Within(40))).OrThrow();

        async Task ExpectAsync(int error)
        {
            _ = (await node.Server.KeepReadersOutAsync(TestNode.Within(40))).OrThrow();
            await ExpectAtOnceAsync(error);
        }

        async Task ExpectAtOnceAsync(int error)
        {
            foreach (var user in Foreign)
            {
                Assert.Equal((user, error), (user, await LogReader.TryAsync(node.Options.Host, node.Options.Port, user, Password)));
            }
        }
    }

    [Fact]
    public async Task A_reader_that_keeps_old_logs_is_named_and_ended_on_request_and_a_backup_lock_is_no_failure()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(acknowledgements: 0);
        foreach (var user in (string[])["slow", "current"])
        {
            var request = new AddUserRequest(0, user, "cdc", null);
            _ = (await node.Server.HandleAsync(request, TestNode.Order(Password), TestNode.Within(40))).OrThrow();
        }

        // This is more than the sockets buffer.
        await node.ClientDoesAsync(
            ["CREATE DATABASE s", "CREATE TABLE s.t (v LONGBLOB)", .. Enumerable.Repeat("INSERT s.t VALUES (REPEAT('x', 4000000))", 5)]);
        _ = (await node.Server.RotateLogsAsync(TestNode.Within(40))).OrThrow();
        using var slow = await LogReader.LogInAsync(node.Options.Host, node.Options.Port, "slow", Password);
        using var current = await LogReader.LogInAsync(node.Options.Host, node.Options.Port, "current", Password);
        Assert.Equal((0, 0), (await slow.BeginAsync(), await current.BeginAsync()));
        var reading = current.ReadToEndAsync();
        const string CaughtUp = "COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'current' AND STATE LIKE '%has sent all%'";
        await Eventually.HoldsAsync("one reader has everything", async () => await node.ClientReadsAsync(CaughtUp) == "1");
        var newest = Path.GetFileName(Logs()[^1]);

        var cloning = MysqldTemplate.Accounts.Cloning;
        await using (var backup = MysqlDriver.Remote(node.Options.Host, node.Options.Port, cloning.User, cloning.Password))
        {
            await MysqlDriver.OpenAsync(backup);
            await backup.ExecuteAsync("LOCK INSTANCE FOR BACKUP");
            Assert.Empty(await PurgeAsync(endsReaders: true));
            await backup.ExecuteAsync("UNLOCK INSTANCE");
        }

        Assert.Equal(["slow"], await PurgeAsync(endsReaders: false));
        Assert.Equal(2, Logs().Count);
        Assert.Equal(["slow"], await PurgeAsync(endsReaders: true));
        _ = Assert.Single(Logs());
        Assert.Equal("1", await node.ClientReadsAsync(CaughtUp));
        Assert.False(reading.IsCompleted);

        List<string> Logs() => [.. BinlogSizes.Read(node.Options.DataDirectory).Logs.Select(log => log.Path)];

        async Task<IEnumerable<string>> PurgeAsync(bool endsReaders) =>
            (await node.Server.PurgeLogsAsync(newest, endsReaders, TestNode.Within(40))).OrThrow().Select(name => name.Split('@')[0]);
    }
}
