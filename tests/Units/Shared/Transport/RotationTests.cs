using System.Net;
using System.Net.Sockets;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Transport;

/// <summary>Rotates the key of a running ring in three passes. Each pass visits the nodes in any order.</summary>
public sealed class RotationTests(ITestOutputHelper output)
{
    private static readonly RingKey Old = RingKey.Create("old");
    private static readonly RingKey New = RingKey.Create("new");

    /// <summary>A node's keys before the rotation, and after each of its steps.</summary>
    private static readonly RingKeys[] States = [RingKeys.Of(Old), RingKeys.Of(Old, New), RingKeys.Of(New, Old), RingKeys.Of(New)];

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task No_message_is_lost_and_no_frame_is_reordered_during_a_rotation(int nodes)
    {
        var peers = Enumerable.Range(1, nodes).Select(n => new RingPeer(States[0], $"127.0.31.{n}")).ToList();
        var pairs = (from a in peers from b in peers where a != b select (From: a, To: b)).ToList();
        try
        {
            foreach (var (from, to) in pairs)
            {
                await from.ReachAsync(to);
            }

            using var over = new CancellationTokenSource();
            var sent = 0;
            var sending = Task.Run(async () =>
            {
                for (; !over.IsCancellationRequested; sent++)
                {
                    pairs.ForEach(p => p.From.Send(p.To, $"{sent}"));
                    pairs.ForEach(p => p.From.SendDatagram(p.To, $"{sent}"));
                    await Task.Delay(1);
                }
            });
            foreach (var state in States[1..])
            {
                foreach (var peer in peers.OrderBy(_ => Random.Shared.Next()).ToList())
                {
                    peer.Transport.Use(state);
                    await peer.Transport.Renewing;
                    foreach (var (from, to) in pairs)
                    {
                        await from.ReachAsync(to);
                    }
                }
            }

            await over.CancelAsync();
            await sending;
            var expected = Enumerable.Range(0, sent).Select(i => $"{i}").ToList();
            await Eventually.HoldsAsync("all arrives", () => peers.All(
                p => p.Frames.Count >= sent * (nodes - 1) && p.Datagrams.Count >= sent * (nodes - 1)));
            foreach (var (from, to) in pairs)
            {
                Assert.Equal(expected, to.Frames.Where(f => f.From == from.Id).Select(f => f.Text));
                Assert.Equal(expected.Count, to.Datagrams.Where(d => d.Host == from.Host).Select(d => d.Text).Distinct().Count());
            }

            // A frame that waits for two seconds is dropped.
            Assert.All(peers, p => Assert.Equal(
                (0, 0, 0), (p.Counters.FramesDropped, p.Counters.ConnectionsRefused, p.Counters.DatagramsRefused)));
            // "Accept" closes nothing. "Use" reconnects a node's outgoing links, and "finish" those whose peer used the old key.
            Assert.All(peers, p => Assert.InRange(p.Counters.Connects, (nodes - 1) + 1, (nodes - 1) * 3));
            var longest = pairs.Select(p => p.To.LongestSilence(p.From)).Max();
            output.WriteLine($"{nodes} nodes, {sent} frames each way, longest silence of a link {longest.TotalMilliseconds:0} ms");
        }
        finally
        {
            foreach (var peer in peers)
            {
                await peer.DisposeAsync();
            }
        }
    }

    [Fact]
    public async Task A_slow_peer_reads_all_pending_frames_before_the_reconnect()
    {
        const int Many = 200;
        await using var node = new RingPeer(States[1], "127.0.31.1");
        await using var slow = new RingPeer(States[1], "127.0.31.2");
        await node.ReachAsync(slow);
        using var resume = new ManualResetEventSlim();
        slow.BeforeFrame = () =>
        {
            Assert.True(resume.Wait(TimeSpan.FromSeconds(15)));
            Thread.SpinWait(5_000); // reads slowly, so that an early close would lose frames
        };
        await node.WaitCountedAsync();
        var (dropped, connects) = (node.Counters.FramesDropped, node.Counters.Connects);
        for (var i = 0; i < Many; i++)
        {
            node.Send(slow, $"{i}");
        }

        await node.WaitCountedAsync();
        Assert.Equal(dropped, node.Counters.FramesDropped);
        node.Transport.Use(States[2]);
        // Leave most of the drain time for the peer to read, even on a busy machine.
        var early = SpinWait.SpinUntil(() => node.Counters.Connects > connects, LinkLimits.Drain / 10);
        resume.Set();

        Assert.False(early, "the node reconnected before the old connection was drained");
        await Eventually.HoldsAsync("all arrives", () => slow.Frames.Count == Many);
        Assert.Equal(Enumerable.Range(0, Many).Select(i => $"{i}"), slow.Frames.Select(f => f.Text));
        await node.Transport.Renewing;
        Assert.Equal(connects + 1, node.Counters.Connects);
    }

    /// <summary>The arguments are the rotation steps that the two nodes have reached.</summary>
    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 1)]
    [InlineData(0, 2)]
    [InlineData(0, 3)]
    [InlineData(1, 1)]
    [InlineData(1, 2)]
    [InlineData(1, 3)]
    [InlineData(2, 2)]
    [InlineData(2, 3)]
    [InlineData(3, 3)]
    public async Task Nodes_communicate_only_if_they_are_at_most_one_step_apart(int one, int other)
    {
        await using var a = new RingPeer(States[one], "127.0.31.1");
        await using var b = new RingPeer(States[other], "127.0.31.2");
        if (other - one <= 1)
        {
            await a.ReachAsync(b);
            await b.ReachAsync(a);
            a.SendDatagram(b, "ping");
            b.SendDatagram(a, "pong");
            await Eventually.HoldsAsync("the datagrams arrive", () => a.Datagrams.Count == 1 && b.Datagrams.Count == 1);
            return;
        }

        // The node that accepts fewer keys refuses, whichever side connects. The other node also logs the hint.
        var (refuses, refused) = one == 0 ? (a, b) : (b, a);
        await Eventually.HoldsAsync("it is refused", () =>
        {
            a.Send(b, "let me in");
            b.Send(a, "let me in");
            return refuses.Counters.Refused(RingRefusal.OtherKey) > 1
                && refused.Log.Lines.Any(l => HasHint(l.Text)) && refuses.Log.Lines.Any(l => HasHint(l.Text));
        });
        Assert.Empty(a.Frames);
        Assert.Empty(b.Frames);
        Assert.Equal(0, refused.Counters.Refused(RingRefusal.HandshakeFailed));
        Assert.Contains(refuses.Log.Lines, l => HasHint(l.Text)
            && l.Text.Contains($"this node uses {States[one == 0 ? one : other]}", StringComparison.Ordinal));

        static bool HasHint(string text) =>
            text.Contains("one of the two missed a step of a key rotation: compare 'mysqlha ring show' on both", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dropped_key_is_refused_at_once_even_on_an_open_connection()
    {
        await using var node = new RingPeer(States[2], "127.0.31.1");
        await using var behind = new RingPeer(States[1], "127.0.31.2");
        await behind.ReachAsync(node);
        await node.ReachAsync(behind);
        behind.SendDatagram(node, "ping");
        await Eventually.HoldsAsync("the datagram arrives", () => !node.Datagrams.IsEmpty);

        node.Transport.Use(States[3]);
        await node.Transport.Renewing;
        var (frames, datagrams) = (node.Counters.FramesReceived, node.Counters.DatagramsReceived);
        await Eventually.HoldsAsync("it is refused", () =>
        {
            behind.Send(node, "still here?");
            behind.SendDatagram(node, "still here?");
            return node.Counters.Refused(RingRefusal.OtherKey) > 0 && node.Counters.Refused(RingRefusal.DatagramOtherKey) > 0
                && node.Log.Lines.Any(l => l.Text.Contains("missed a step of a key rotation", StringComparison.Ordinal));
        });
        Assert.Equal((frames, datagrams), (node.Counters.FramesReceived, node.Counters.DatagramsReceived));

        behind.Transport.Use(States[2]);
        await behind.ReachAsync(node);
        await node.ReachAsync(behind);
    }

    [Fact]
    public async Task A_stranger_stays_refused_in_every_state()
    {
        await using var node = new RingPeer(States[0], "127.0.31.1");
        await using var stranger = new RingPeer(RingKey.Create("old"), "127.0.31.99");
        foreach (var state in States)
        {
            node.Transport.Use(state);
            var (tcp, udp) = (node.Counters.Refused(RingRefusal.OtherKey), node.Counters.Refused(RingRefusal.DatagramOtherKey));
            await Eventually.HoldsAsync("it is refused", () =>
            {
                stranger.Send(node, "let me in");
                stranger.SendDatagram(node, "let me in");
                return node.Counters.Refused(RingRefusal.OtherKey) > tcp && node.Counters.Refused(RingRefusal.DatagramOtherKey) > udp;
            });
        }

        Assert.Equal((0, 0, 0), (node.Counters.Accepts, node.Counters.FramesReceived, node.Counters.DatagramsReceived));
    }

    [Fact]
    public async Task A_nonce_never_repeats_and_each_key_change_gets_a_new_salt()
    {
        await using var node = new RingPeer(States[0], "127.0.31.1");
        using var tap = new UdpClient(new IPEndPoint(IPAddress.Parse("127.0.31.2"), 0));
        var heard = new List<(string Key, string Salt, string Counter)>();
        foreach (var state in (RingKeys[])[.. States, .. States.Reverse()])
        {
            node.Transport.Use(state);
            for (var i = 0; i < 3; i++)
            {
                node.Transport.SendDatagram("127.0.31.2", ((IPEndPoint)tap.Client.LocalEndPoint!).Port, "x"u8);
                using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(15));
                var bytes = (await tap.ReceiveAsync(deadline.Token)).Buffer;
                heard.Add((
                    Convert.ToHexString(bytes[DatagramFormat.KeyIdAt..DatagramFormat.SaltAt]),
                    Convert.ToHexString(bytes[DatagramFormat.SaltAt..DatagramFormat.CounterAt]),
                    Convert.ToHexString(bytes[DatagramFormat.CounterAt..DatagramFormat.HeaderBytes])));
            }
        }

        Assert.Equal(heard.Count, heard.Distinct().Count());
        // Three salts: for the old key, the new key, and the return to the old key.
        Assert.Equal(3, heard.Select(h => h.Salt).Distinct().Count());
        Assert.All(heard.GroupBy(h => h.Salt), g => Assert.Single(g.Select(h => h.Key).Distinct()));
    }

    [Fact]
    public void Replay_protection_persists_while_a_key_is_accepted()
    {
        using var old = new DatagramSealer(Old, RingPeer.NewId());
        using var next = new DatagramSealer(New, RingPeer.NewId());
        using var opener = new DatagramOpener(States[0], RingPeer.NewId());
        var (first, second) = (old.Seal("1"u8), next.Seal("2"u8));
        Assert.Null(opener.Open(first, out _));
        Assert.Equal(RingRefusal.DatagramOtherKey, opener.Open(second, out _));
        foreach (var state in States[1..3])
        {
            opener.Use(state);
            Assert.Equal(RingRefusal.DatagramReplayed, opener.Open(first, out _));
            Assert.Null(opener.Open(old.Seal("3"u8), out _));
            Assert.Null(opener.Open(next.Seal("4"u8), out _));
        }

        // Sealed with one key, but labelled with the other key's id.
        var mixed = next.Seal("5"u8);
        DatagramFormat.KeyId(Old).CopyTo(mixed, DatagramFormat.KeyIdAt);
        Assert.Equal(RingRefusal.DatagramForged, opener.Open(mixed, out _));

        opener.Use(States[3]);
        Assert.Equal(RingRefusal.DatagramOtherKey, opener.Open(first, out _));
        Assert.Equal(RingRefusal.DatagramOtherKey, opener.Open(old.Seal("6"u8), out _));
        Assert.Null(opener.Open(second, out _));
    }
}
