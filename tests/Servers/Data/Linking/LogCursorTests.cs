using MySqlHa.Connections;
using MySqlHa.Linking;
using MySqlHa.Model;
using MySqlHa.Tables;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Linking;

[Trait(Tier.Name, Tier.Full)]
public sealed class LogCursorTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const int EventsPerAttempt = 7;

    [Fact]
    public async Task Attempts_that_are_all_interrupted_list_a_whole_backlog_up_to_its_last_compressed_transaction()
    {
        await using var source = await TestNode.StartAsync(template, 1);
        await source.LeadAsync(acknowledgements: 0);
        var start = await EndAsync(source);
        await source.ClientDoesAsync("CREATE DATABASE t", "CREATE TABLE t.t (id INT PRIMARY KEY)", "INSERT t.t VALUES (1)");
        await source.AgentDoesAsync("FLUSH BINARY LOGS");
        await source.AgentDoesAsync("SET GLOBAL binlog_transaction_compression = ON");
        await source.ClientDoesAsync([.. Enumerable.Range(2, 5).Select(id => $"INSERT t.t VALUES ({id})")]);
        var end = await EndAsync(source);
        var all = await ListAsync(source, new LogCursor(start), end, int.MaxValue);
        Assert.True(all.Count > EventsPerAttempt * 4, $"the log has only {all.Count} events");
        Assert.Equal(6, all.Count(found => found.Contains("Table_map", StringComparison.Ordinal)));

        var cursor = new LogCursor(start);
        var listed = new List<string>();
        for (var attempt = 0; attempt < all.Count; attempt++)
        {
            listed.AddRange(await ListAsync(source, cursor, end, EventsPerAttempt));
        }

        Assert.Equal(all, listed.Distinct());
        Assert.Empty(await ListAsync(source, cursor, end, EventsPerAttempt));
    }

    private static TableReader ReaderOf(TestNode source) => new(TestNode.Access(source.Options), TestNode.Within(120));

    private static async Task<LinkPosition> EndAsync(TestNode source)
    {
        await using var reader = ReaderOf(source);
        return await SourceLog.EndAsync(reader);
    }

    /// <summary>One attempt, which is interrupted after this many events.</summary>
    private static async Task<List<string>> ListAsync(TestNode source, LogCursor cursor, LinkPosition end, int most)
    {
        var listed = new List<string>();
        await using var reader = ReaderOf(source);
        var failure = await Record.ExceptionAsync(() => cursor.AdvanceAsync(reader, end, See));
        Assert.True(failure is null or TimeoutException, $"{failure}");
        return listed;

        void See(Row found)
        {
            if (listed.Count == most)
            {
                throw new TimeoutException();
            }

            listed.Add($"{found.Text("Log_name")} {found.Number("Pos")} {found.Text("Event_type")} {found.Text("Info")}");
        }
    }
}
