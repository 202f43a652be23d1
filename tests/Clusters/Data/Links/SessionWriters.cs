using MySqlHa.Packets;
using MySqlHa.Tests.Clusters.Sessions;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Links;

/// <summary>Clients of port 6450 of each node, with state and a prepared statement. They never retry, and stop at any error.</summary>
internal sealed class SessionWriters : IDisposable
{
    public const string Table = "CREATE TABLE d.written (id SERIAL PRIMARY KEY, node INT, n INT, at DATETIME)";
    public static readonly SandboxStatus.Account Shop = new("shop", "shop");
    private readonly Task<int[]> _writing;
    private volatile bool _ends;

    public SessionWriters(TimeSpan pause) => _writing = Task.WhenAll(SandboxCluster.Numbers.Select(node => WriteAsync(node, pause)));

    /// <summary>Stops them. The old server then has each of their rows once, with the values that their state gives.</summary>
    public async Task AssertExactAsync(OldServer old)
    {
        _ends = true;
        var counts = await _writing;
        Assert.DoesNotContain(0, counts);
        const string Rows = "SELECT CONCAT_WS(' ', COUNT(*), COUNT(DISTINCT node, n), SUM(HOUR(at) = 5)) FROM d.written";
        var expected = $"{counts.Sum()} {counts.Sum()} {counts.Sum()}";
        await Eventually.HoldsAsync($"the old server has {expected} rows", async () => await old.AskAsync(Rows) == expected);
    }

    public void Dispose() => _ends = true;

    private async Task<int> WriteAsync(int node, TimeSpan pause)
    {
        using var client = await RawClient.OpenAsync(SandboxCluster.AddressOf(node), Shop, "d");
        await client.DoAsync($"SET @node = {node}, time_zone = '+05:00'");
        var insert = await client.PrepareAsync("INSERT written (node, n, at) VALUES (@node, ?, FROM_UNIXTIME(60))");
        var count = 0;
        while (!_ends)
        {
            count++;
            await client.DoAsync("BEGIN");
            Assert.Equal(Packet.Ok, (await client.ExchangeAsync(RawClient.Execute(insert, $"{count}")))[0].Payload[0]);
            await client.DoAsync("COMMIT");
            await Task.Delay(pause);
            Assert.Equal($"{node} {count}", await client.AskAsync("SELECT node, n FROM written WHERE id = LAST_INSERT_ID()"));
        }

        return count;
    }
}
