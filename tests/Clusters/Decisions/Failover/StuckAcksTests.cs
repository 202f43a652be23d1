using System.Diagnostics;
using MySqlHa.Packets;
using MySqlHa.Tests.Clusters.Applications;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Clusters.Sessions;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>
/// If a dump thread is killed while MySQL has read only a part of a TLS record with acknowledgements, the thread that reads all
/// acknowledgements loops for ever. Followers stay connected, and no commit returns.
/// </summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class StuckAcksTests(SandboxCluster cluster, ITestOutputHelper output)
{
    private const byte BinlogDump = 0x12;
    private const byte AckMark = 0xef;
    private const int AcksInOneWrite = 2000;
    private const int Attempts = 5;

    [Fact]
    public async Task A_leader_that_reads_no_more_acknowledgements_is_replaced_and_no_row_is_lost()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        await using var probe = await WritersProbe.StartAsync(cluster, leader);
        probe.ScaleDown();
        await JamAsync(leader);
        var jammed = Stopwatch.GetTimestamp();

        await probe.ProgressAsync(jammed, within: 90, notBy: leader);

        output.WriteLine($"the longest gap in acknowledged writes was {probe.LargestGap(jammed).TotalSeconds:0.0} s");
        Assert.Contains("acknowledgements that were lost", await File.ReadAllTextAsync(cluster[leader].LogFile), StringComparison.Ordinal);
        _ = await cluster.HealthyAsync(within: 60);
        await probe.EveryRowIsEverywhereAsync(cluster);
        await WayBackAccount.DropAsync((await cluster.HealthyAsync(within: 60)).LeaderNumber);
    }

    /// <summary>Sends so many acknowledgements that nearly every moment is within a record, until the agent ends this reader.</summary>
    private static async Task FloodAsync(RawClient reader)
    {
        // The place is before every log, so it confirms no commit.
        var ack = new PacketWriter().Byte(AckMark).Fixed(4, size: 8).Text("0").Written.ToArray();
        var dump = new PacketWriter().Byte(BinlogDump).Fixed(4, size: 4).Fixed(0, size: 2).Fixed(4_000_000_000, size: 4);
        await reader.DoAsync("SET @source_binlog_checksum = @@global.binlog_checksum, @rpl_semi_sync_replica = 1");
        await reader.SendAsync(dump.Written.ToArray());
        Assert.Equal(Packet.Ok, (await reader.ReadAsync())[0]);

        var clock = Stopwatch.StartNew();
        _ = await Assert.ThrowsAnyAsync<IOException>(async () =>
        {
            while (clock.Elapsed.TotalSeconds < 60)
            {
                for (var count = 0; count < AcksInOneWrite; count++)
                {
                    reader.Wire.Output.Sequence = 0;
                    reader.Wire.Output.Whole(ack);
                }

                await reader.Wire.FlushAsync();
            }
        });
    }

    private async Task JamAsync(int leader)
    {
        var host = SandboxCluster.AddressOf(leader);
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            await WayBackAccount.CreateAsync(leader); // anew, because each attempt costs it its right
            using var reader = await RawClient.OpenAsync(host, WayBackAccount.Login, port: 3306);
            await FloodAsync(reader);
            if (!await Eventually.HoldsInTimeAsync(() => HasEndedAsync(leader, reader.Id), seconds: 4))
            {
                return;
            }
        }

        Assert.Fail($"MySQL survived {Attempts} kills. If this version has a fix, remove this test and its cause from docs/protocol.md.");
    }

    private async Task<bool> HasEndedAsync(int node, uint session) =>
        await cluster.ReadAsync(node, $"SELECT ID FROM performance_schema.processlist WHERE ID = {session}") is [];
}
