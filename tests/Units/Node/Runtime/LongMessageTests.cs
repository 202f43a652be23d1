using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using MySqlHa.Consensus;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>Messages fit into a frame whatever the cluster's history, and an oversized message crashes no agent.</summary>
public sealed class LongMessageTests(ITestOutputHelper output)
{
    /// <summary>120,000 gaps, with numbers as large as a busy server reaches after years.</summary>
    private static readonly GtidSet Long = WithGaps(120_000);

    [Fact]
    public void A_report_with_long_sets_fits_into_a_frame()
    {
        var report = ThreeNodes.Report(ThreeNodes.A, Long) with
        {
            Promise = new Promise(7, Long, "boot", AckHistory.Complete),
            Final = new FinalGtidSet(7, Long),
            FirstSet = Long,
            Status = new MysqldStatus { ServerUuid = "x", Executed = Long, Received = Long, Purged = Long },
        };
        AssertFits(new ReportFrame(report));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public void A_snapshot_fits_into_a_frame_after_five_thousand_leader_changes()
    {
        NodeId[] nodes = [ThreeNodes.A, ThreeNodes.B, ThreeNodes.C];
        var state = ThreeNodes.Founded;
        for (var number = 1; number <= 5000; number++)
        {
            var leader = nodes[number % 3];
            var own = GtidSet.Of("00000002-0000-0000-0000-000000000001", 1, number);
            // Earlier epochs are pruned by the end, so they use small sets to keep the test fast.
            var first = number > 5000 - (2 * ClusterState.HistoryLimit) ? Long.Union(own) : own;
            state = state.Apply(new OpenEpoch(ThreeNodes.Epoch(number, leader) with { FirstSet = first }));
            Assert.Equal(number, state.Current!.Number);
            // Now and then the leader is lost before anything was acknowledged to it.
            state = number % 7 < 3 ? state : state.Apply(new EstablishEpoch(number));
            state = state.Apply(new CloseEpoch(number, "lost", 1));
        }

        Assert.Equal(ClusterState.HistoryLimit, state.Epochs.Length);
        AssertFits(Snapshot(state));
    }

    [Fact]
    public void Epochs_that_were_never_established_do_not_accumulate()
    {
        NodeId[] nodes = [ThreeNodes.A, ThreeNodes.B, ThreeNodes.C];
        var state = ThreeNodes.Founded;
        for (var number = 1; number <= 5000; number++)
        {
            state = state.Apply(new OpenEpoch(ThreeNodes.Epoch(number, nodes[number % 3]))).Apply(new CloseEpoch(number, "lost", 1));
        }

        Assert.Equal(ClusterState.HistoryLimit, state.Epochs.Length);
        Assert.Equal(1, state.Epochs[0].Number);
        AssertFits(Snapshot(state));
    }

    [Fact]
    public async Task An_oversized_message_is_dropped_and_later_messages_are_sent()
    {
        var key = RingKey.Create("long");
        await using var one = new RingPeer(key, "127.0.31.21");
        await using var two = new RingPeer(key, "127.0.31.22");
        await one.ReachAsync(two);
        var log = new RecordedLog();
        var sender = new FrameSender(log, node => node.Short);
        var address = new NodeAddress(two.Host, two.Port);
        // Random bytes cannot be compressed.
        var tooLong = new JoinAccepted(Convert.ToBase64String(RandomNumberGenerator.GetBytes(PeerCodec.MaxBytes * 2)), "");

        sender.Send(one.Transport, [(two.Id, address, tooLong, false), (two.Id, address, new FoundingPledged("c"), false)]);

        await Eventually.HoldsAsync("the next message arrives", () => !two.Frames.IsEmpty);
        Assert.Contains("found-pledged", Assert.Single(two.Frames).Text, StringComparison.Ordinal);
        Assert.Contains("JoinAccepted: a frame of ", Assert.Single(log.Lines).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_compressed_message_is_refused()
    {
        byte[] nested = PeerCodec.Pack(PeerCodec.Pack(PeerCodec.Encode(new FoundingPledged("c"))));
        byte[] half = PeerCodec.Pack(PeerCodec.Encode(new FoundingPledged(new string('c', 1000))))[..10];
        byte[] bomb = PeerCodec.Pack(new byte[PeerCodec.MaxUnpacked + 1]);
        foreach (var bytes in new[] { nested, half, bomb, [4], [4, 1, 2, 3] })
        {
            _ = Assert.Throws<FormatException>(() => PeerCodec.Decode(bytes));
        }
    }

    private static GtidSet WithGaps(int count)
    {
        var (random, next, intervals) = (new Random(1), 98_000_000_000, new List<GtidInterval>());
        for (var i = 0; i < count; i++)
        {
            var first = next + random.Next(2, 100);
            next = first + random.Next(100);
            intervals.Add(new GtidInterval(first, next));
        }

        return GtidSet.Of("00000001-0000-0000-0000-000000000001", intervals);
    }

    private static RaftFrame Snapshot(ClusterState state)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(state, FailoverJson.Default.ClusterState);
        var members = new RaftConfiguration([.. state.Members.Keys], []);
        return new RaftFrame("c", new SnapshotRequest(9, new RaftSnapshot(9000, 9, members, bytes), 1));
    }

    private void AssertFits(PeerMessage message)
    {
        var plain = PeerCodec.Encode(message);
        var packed = PeerCodec.Pack(plain);
        output.WriteLine($"{plain.Length:N0} bytes, packed {packed.Length:N0}");
        Assert.True(plain.Length <= PeerCodec.MaxUnpacked, $"{plain.Length} bytes");
        Assert.True(packed.Length <= PeerCodec.MaxBytes, $"{packed.Length} bytes packed");
        Assert.Equal(plain, PeerCodec.Encode(PeerCodec.Decode(packed)));
    }
}
