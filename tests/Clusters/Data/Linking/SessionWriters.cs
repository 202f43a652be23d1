using MySqlHa.Packets;
using MySqlHa.Tests.Clusters.Sessions;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Linking;

/// <summary>Clients of port 6450 of each node, with state and a prepared statement. They never retry, and stop at any error.</summary>
internal sealed class SessionWriters : WriterGroup, IDisposable
{
    public const string Table = "CREATE TABLE d.written (id SERIAL PRIMARY KEY, node INT, n INT, at DATETIME)";
    public static readonly SandboxStatus.Account Shop = new("shop", "shop");

    public SessionWriters(TimeSpan pause) => StartWriters(SandboxCluster.Numbers.Count, writer => WriterOf(node: writer + 1, pause));

    /// <summary>Stops them. The old server then has each of their rows once, with the values that their state gives.</summary>
    public async Task AssertExactAsync(OldServer old)
    {
        await StopAsync();
        Assert.Equal(SandboxCluster.Numbers, Acknowledged.Select(write => write.Writer).Distinct().Order());
        const string Rows = "SELECT CONCAT_WS(' ', COUNT(*), COUNT(DISTINCT node, n), SUM(HOUR(at) = 5)) FROM d.written";
        var expected = $"{Count} {Count} {Count}";
        await Eventually.HoldsAsync($"the old server has {expected} rows", async () => await old.AskAsync(Rows) == expected);
    }

    public void Dispose() => Stop();

    private Writer<RawClient> WriterOf(int node, TimeSpan pause)
    {
        var insert = 0u;
        var count = 0;
        return new() { Connect = ConnectAsync, Write = WriteAndReadAsync };

        async Task<RawClient> ConnectAsync()
        {
            var client = await RawClient.OpenAsync(SandboxCluster.AddressOf(node), Shop, "d");
            await client.DoAsync($"SET @node = {node}, time_zone = '+05:00'");
            insert = await client.PrepareAsync("INSERT written (node, n, at) VALUES (@node, ?, FROM_UNIXTIME(60))");
            return client;
        }

        // The pause is between the commit and the read, so that the session may move there.
        async Task WriteAndReadAsync(RawClient client)
        {
            count++;
            await AttemptAsync(NewWrite(node), () => CommitAsync(client));
            await Task.Delay(pause);
            Assert.Equal($"{node} {count}", await client.AskAsync("SELECT node, n FROM written WHERE id = LAST_INSERT_ID()"));
        }

        async Task CommitAsync(RawClient client)
        {
            await client.DoAsync("BEGIN");
            Assert.Equal(Packet.Ok, (await client.ExchangeAsync(RawClient.Execute(insert, $"{count}")))[0].Payload[0]);
            await client.DoAsync("COMMIT");
        }
    }
}
