using System.Data.Common;
using Microsoft.Extensions.Logging.Abstractions;
using MySqlHa.Connections;
using MySqlHa.Forwarding;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Forwarding;

/// <summary>The proxy closes the readers of a server that is too far behind, and goes by that server's own list of open reads.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class StaleReaderTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task Running_statements_and_snapshots_end_first_and_nothing_else_is_answered()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(0);
        await node.ClientDoesAsync("CREATE DATABASE s", "CREATE TABLE s.t (id INT PRIMARY KEY)", "INSERT s.t VALUES (1), (2)");
        using var proxy = ClientProxy.Start(new ProxyOptions("127.0.0.1", 0, 0), NullLogger.Instance);
        var id = NodeId.Parse(new string('a', 32));
        var routes = new ClientRoutes(1, null, [new RouteTarget(id, "follower", node.Options.Host, node.Options.Port)], [id]);
        proxy.Follow(routes);
        await using var idle = await ReaderAsync("DO 0");
        await using var asking = await ReaderAsync("DO 0");
        await using var begun = await ReaderAsync("BEGIN");
        await using var committed = await ReaderAsync("SET transaction_isolation = 'READ-COMMITTED'; BEGIN; SELECT * FROM s.t");
        await using var dump = await ReaderAsync("START TRANSACTION WITH CONSISTENT SNAPSHOT");
        await using var locking = await ReaderAsync("LOCK TABLES s.t READ LOCAL");
        await using var report = await ReaderAsync("DO 0");
        await using var holder = await node.ClientAsync();
        await holder.ExecuteAsync("DO GET_LOCK('pause', 0)");

        // The first row is too long for the server's buffer, so the answer pauses in its middle.
        var running = report.QueryAsync("SELECT REPEAT('x', 100000), IF(id = 2, GET_LOCK('pause', 60), 0) FROM s.t ORDER BY id");
        var reads = await Eventually.ReadAsync(
            "the statement is listed",
            async () => (await node.Server.OpenReadsAsync(TestNode.Within(40))).OrThrow(),
            listed => listed.Any(read => read.Snapshot is null));
        Assert.Equal(3, reads.Length);
        proxy.Follow(routes with { Stale = [new StaleServer(id, reads)] });

        foreach (var closed in new[] { asking, begun, committed })
        {
            _ = await Assert.ThrowsAnyAsync<DbException>(() => closed.QueryAsync("SELECT * FROM s.t"));
        }

        await Eventually.HoldsAsync("the idle connection is closed too", () => proxy.View().ClosedByServing == 4);
        await Task.Delay(TimeSpan.FromSeconds(0.5)); // the others were last used slightly later
        Assert.Equal(2, (await dump.QueryAsync("SELECT * FROM s.t")).Length);
        Assert.Equal(2, (await locking.QueryAsync("SELECT * FROM s.t")).Length);
        await holder.ExecuteAsync("DO RELEASE_LOCK('pause')");
        Assert.Equal(2, (await running).Length);
        _ = await Assert.ThrowsAnyAsync<DbException>(() => report.QueryAsync("SELECT * FROM s.t"));

        async Task<DbConnection> ReaderAsync(string sql)
        {
            var account = MysqldTemplate.Accounts.Application!;
            var reader = MysqlDriver.Remote("127.0.0.1", proxy.ReadOnlyPort, account.User, account.Password);
            await MysqlDriver.OpenAsync(reader);
            await reader.ExecuteAsync(sql);
            return reader;
        }
    }
}
