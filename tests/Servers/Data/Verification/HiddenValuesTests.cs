using System.Text;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using MySqlHa.Warming;
using Xunit;

namespace MySqlHa.Tests.Servers.Verification;

/// <summary>What an exporter sees of the statements with which the agent compares, copies and warms rows.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class HiddenValuesTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string Password = "the exporter's";
    private const string Waiting = "COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE = 'Waiting for table metadata lock'";

    private static readonly string[] Views =
    [
        "SHOW FULL PROCESSLIST", "TABLE information_schema.PROCESSLIST", "TABLE performance_schema.processlist",
        "TABLE performance_schema.threads", "TABLE performance_schema.events_statements_current",
    ];

    [Fact]
    public async Task An_exporter_sees_the_values_in_a_clients_statement_but_none_in_those_of_the_agent()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(acknowledgements: 0);
        var ends = TestNode.Within(120);
        _ = (await node.Server.HandleAsync(new AddUserRequest(0, "watching", "exporter", null), TestNode.Order(Password), ends)).OrThrow();
        await node.ClientDoesAsync(
            "CREATE SCHEMA s; CREATE TABLE s.a (k VARCHAR(20) PRIMARY KEY); INSERT s.a VALUES ('secret'), ('secret too');"
            + " CREATE TABLE s.b LIKE s.a");
        var hex = Convert.ToHexString("secret"u8);
        var key = $"_utf8mb4 X'{hex}'";
        var range = new KeyRange(key, null);
        await using var source = new TableReader(TestNode.Access(node.Options), ends);
        var full = (await source.ShapeAsync(new TableName("s", "a")))!;
        var locked = full with { Name = new TableName("s", "b") };
        var sql = new TableSumStatements(locked);
        Func<TableReader, Task>[] works =
        [
            server => server.SumAsync(locked, range),
            server => server.FingerprintAsync(locked, range),
            server => server.KeyAsync(locked, sql.KeyAt(range, 1)),
            server => server.DigestsAsync(locked, sql.Among([key])),
            server => server.RunAsync($"DO 0; {sql.Lock(sql.Among([key]))}"),
            server => TableCopier.ExportAsync(server, locked, sql.In(range), full.Name, _ => Task.CompletedTask),
            server => new TableCopier(source, server, full) { To = locked.Name }.WriteAsync(KeyRange.All),
            server => server.RunAsync(new HotIndex("s", "b", null, "PRIMARY", [new("k", false)], []).Read([new HotRange([key], [], 1)])),
        ];

        await using var holder = await node.ClientAsync();
        await holder.ExecuteAsync("LOCK TABLES s.b WRITE");
        Task[] running = [node.ClientDoesAsync("SELECT * FROM s.b WHERE k = 'of a client'"), .. works.Select(RunAsync)];
        await Eventually.HoldsAsync("all statements wait", async () => await node.ClientReadsAsync(Waiting) == $"{running.Length}");
        await using var exporter = MysqlDriver.Remote(node.Options.Host, node.Options.Port, "watching", Password);
        await MysqlDriver.OpenAsync(exporter);
        foreach (var view in Views)
        {
            await using var command = exporter.CreateCommand();
            command.CommandText = view;
            await using var rows = await command.ExecuteReaderAsync(ends);
            var shown = new StringBuilder();
            while (await rows.ReadAsync(ends))
            {
                _ = shown.AppendJoin(' ', Enumerable.Range(0, rows.FieldCount).Select(rows.GetValue));
            }

            Assert.Contains("of a client", $"{shown}", StringComparison.Ordinal);
            Assert.DoesNotMatch($"secret|{hex}", $"{shown}");
        }

        await holder.ExecuteAsync("UNLOCK TABLES");
        await Task.WhenAll(running);
        Assert.Equal("2", await node.ClientReadsAsync("COUNT(*) FROM s.b"));

        // A session keeps the variables through which a long value has passed.
        await node.ClientDoesAsync(
            "CREATE TABLE s.long (k INT PRIMARY KEY, v LONGTEXT); INSERT s.long VALUES (1, REPEAT('secret', 400000));"
            + " CREATE TABLE s.copy LIKE s.long");
        await using var copying = source.OtherSession();
        var wide = (await source.ShapeAsync(new TableName("s", "long")))!;
        _ = await new TableCopier(source, copying, wide) { To = new TableName("s", "copy") }.WriteAsync(KeyRange.All);
        Assert.Equal("1", await node.ClientReadsAsync("COUNT(*) FROM s.copy JOIN s.long USING (k, v)"));
        var variables = await exporter.RowAsync(
            "SELECT SUM(LENGTH(VARIABLE_VALUE)) AS size, SUM(INSTR(VARIABLE_VALUE, 'secret')) AS shown"
            + " FROM performance_schema.user_variables_by_thread");
        Assert.True(variables.Number("size") >= 2_400_000);
        Assert.Equal(0, variables.Number("shown"));

        async Task RunAsync(Func<TableReader, Task> work)
        {
            await using var server = source.OtherSession();
            await work(server);
        }
    }
}
