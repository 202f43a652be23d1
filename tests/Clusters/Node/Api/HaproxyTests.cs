using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Connections;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Api;

/// <summary>
/// Runs HAProxy in front of a real cluster, with the example from docs/ and only its addresses changed. Writers reach the current leader,
/// and readers reach its followers.
/// </summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed partial class HaproxyTests(SandboxCluster cluster, ITestOutputHelper output)
{
    private const int WritePort = 6446;
    private const int ReadPort = 6447;

    /// <summary>Uses a health check without a path, like old Patroni examples.</summary>
    private const int BarePort = 6448;

    private static readonly string Host = SandboxCluster.AddressOf(8);

    [Fact(Skip = "needs haproxy", SkipUnless = nameof(Has.Haproxy), SkipType = typeof(Has))]
    public async Task Writes_go_to_the_leader_and_reads_to_the_followers_whoever_leads()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var followers = SandboxCluster.Numbers.Where(n => n != leader).ToArray();
        var file = Path.GetTempFileName();
        using var haproxy = await StartAsync(file);
        try
        {
            foreach (var port in new[] { WritePort, BarePort })
            {
                await UntilAsync(
                    $"port {port} leads to node {leader}", async () => await NodeBehindAsync(port) == leader, within: 20);
            }

            await ExpectReadersOnAsync(followers, within: 20);
            await DoAsync(WritePort, "CREATE DATABASE IF NOT EXISTS h");
            await DoAsync(WritePort, "CREATE TABLE IF NOT EXISTS h.rows_kept (id INT PRIMARY KEY)");
            await DoAsync(WritePort, "INSERT INTO h.rows_kept VALUES (1)");
            // A follower refuses all writes.
            _ = await Assert.ThrowsAnyAsync<DbException>(() => DoAsync(ReadPort, "INSERT INTO h.rows_kept VALUES (2)"));

            var lost = Stopwatch.GetTimestamp();
            var held = await ConnectAsync(WritePort);
            await SandboxProgram.RunAsync("kill-node", leader.ToString(CultureInfo.InvariantCulture));
            await UntilAsync(
                "a write reaches another node",
                async () => await DoAsync(WritePort, "REPLACE INTO h.rows_kept VALUES (3)") > 0
                    && await NodeBehindAsync(WritePort) != leader,
                within: 40);
            output.WriteLine($"writes again {Stopwatch.GetElapsedTime(lost).TotalSeconds:0.0} s after the command that killed the leader");
            var next = await NodeBehindAsync(WritePort);
            Assert.Equal((await cluster.OtherLeaderAsync(leader, within: 40)).LeaderNumber, next);
            _ = await Assert.ThrowsAnyAsync<Exception>(() => SqlClient.DoAsync(held, "SELECT 1", within: 10));
            SqlClient.Abandon(held);
            await UntilAsync("the bare check too", async () => await NodeBehindAsync(BarePort) == next, within: 20);
            await ExpectReadersOnAsync([.. followers.Except([next])], within: 20);
            Assert.Equal([1, 3], await cluster.ReadAsync(next, "SELECT id FROM h.rows_kept ORDER BY id"));

            await SandboxProgram.RunAsync("start", leader.ToString(CultureInfo.InvariantCulture), "--no-wait");
            await ExpectReadersOnAsync([.. SandboxCluster.Numbers.Except([next])], within: 40);
            Assert.Equal(next, await NodeBehindAsync(WritePort));
            await DoAsync(WritePort, "DROP DATABASE h");
        }
        finally
        {
            haproxy.Kill();
            await haproxy.WaitForExitAsync();
            File.Delete(file);
        }
    }

    /// <summary>Waits until eight consecutive reader sessions reach all of these nodes and no other.</summary>
    private async Task ExpectReadersOnAsync(int[] wanted, double within)
    {
        await UntilAsync($"readers reach {string.Join(" and ", wanted)}, all of them and no other", async () =>
        {
            var seen = new List<int>();
            for (var session = 0; session < 8; session++)
            {
                seen.Add(await NodeBehindAsync(ReadPort));
            }

            return seen.Distinct().Order().SequenceEqual(wanted.Order());
        }, within);
    }

    /// <summary>Starts HAProxy with the example from docs/, this cluster's addresses and one additional port.</summary>
    private static async Task<Process> StartAsync(string file)
    {
        var text = string.Join('\n', Repository.Lines("docs/haproxy.cfg")).Replace("bind *:", $"bind {Host}:", StringComparison.Ordinal);
        text = Server().Replace(text, m => $"server node{m.Groups[1].Value} {SandboxCluster.AddressOf(m.Groups[1].Value[0] - '0')}:");
        var servers = SandboxCluster.Numbers.Select(n => $"    server node{n} {SandboxCluster.AddressOf(n)}:3306 check port 9631");
        text += $"\nlisten bare\n    bind {Host}:{BarePort}\n    option httpchk\n    http-check expect status 200\n"
            + "    default-server inter 1s fall 3 rise 2 on-marked-down shutdown-sessions\n" + string.Join('\n', servers) + '\n';
        await File.WriteAllTextAsync(file, text);
        var start = new ProcessStartInfo(Programs.Haproxy!, ["-db", "-q", "-f", file]) { RedirectStandardError = true };
        var process = Process.Start(start)!;
        _ = process.StandardError.ReadToEndAsync();
        return process;
    }

    private async Task<int> NodeBehindAsync(int port)
    {
        await using var connection = await ConnectAsync(port);
        return await SandboxCluster.NodeOfAsync(connection);
    }

    private async Task<int> DoAsync(int port, string sql)
    {
        await using var connection = await ConnectAsync(port);
        return await SqlClient.DoAsync(connection, sql, within: 5);
    }

    private async Task<DbConnection> ConnectAsync(int port)
    {
        var client = cluster.Client!;
        return await SqlClient.OpenAsync(MysqlDriver.Remote(Host, port, client.User, client.Password), within: 5);
    }

    /// <summary>A client that is refused tries again, until the deadline.</summary>
    private Task UntilAsync(string what, Func<Task<bool>> condition, double within) =>
        cluster.UntilAsync(what, condition, within, every: TimeSpan.FromMilliseconds(100));

    [GeneratedRegex(@"server node([0-9]) [0-9.]+:")]
    private static partial Regex Server();
}
