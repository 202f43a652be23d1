using System.Text;
using System.Text.Json;
using MySqlHa.Consensus;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>
/// Time-critical messages are sent both as a datagram and on the stream. Other messages, and those too long for a packet, use only the
/// stream.
/// </summary>
public sealed class UrgencyTests
{
    public static TheoryData<string, PeerMessage, bool> Messages => new()
    {
        { "a lease question", new LeaseRequest(3, 17), true },
        { "its answer", new LeaseResponse(3, 17), true },
        { "a question for the epochs", new ReadIndexRequest(4), true },
        { "a heartbeat", Raft(new AppendRequest(2, 9, 2, [], 9, 5)), true },
        { "one entry", Raft(new AppendRequest(2, 9, 2, [Entry(800)], 9, 5)), true },
        { "a long entry", Raft(new AppendRequest(2, 9, 2, [Entry(801)], 9, 5)), false },
        { "an acknowledgement", Raft(new AppendResponse(2, true, 9, 0, 5)), true },
        { "a vote", Raft(new VoteResponse(2, true, Pre: false)), true },
        { "an order to campaign", Raft(new TimeoutNow(2)), false },
        { "a rest that is asked for", new AgentRestartRequest(3, 5000, 1), false },
        { "an operator's request", new ForwardedRequest(1, new PauseRequest(0, Paused: true)), false },
    };

    [Theory]
    [MemberData(nameof(Messages))]
    public void Only_messages_that_are_safe_to_duplicate_are_read_from_a_datagram(string what, PeerMessage message, bool urgent)
    {
        var bytes = PeerCodec.Encode(message);
        Assert.True(PeerCodec.IsUrgent(bytes), what);
        if (urgent)
        {
            Assert.True(bytes.Length <= RingTransport.MaxDatagram, $"{what} has {bytes.Length} bytes");
            Assert.Equal(message.GetType(), PeerCodec.DecodeUrgent(bytes).GetType());
        }
        else
        {
            var refused = Assert.Throws<FormatException>(() => PeerCodec.DecodeUrgent(bytes));
            Assert.Contains("not read from a datagram", refused.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_urgent_message_is_sent_as_both_frame_and_datagram()
    {
        var key = RingKey.Create("urgent");
        await using var one = new RingPeer(key, "127.0.31.23");
        await using var two = new RingPeer(key, "127.0.31.24");
        await one.ReachAsync(two);
        var address = new NodeAddress(two.Host, two.Port);

        new FrameSender(new RecordedLog(), node => node.Short).Send(
            one.Transport, [(two.Id, address, new LeaseRequest(3, 17), true), (two.Id, address, new LeaseRequest(3, 18), false)]);

        await Eventually.HoldsAsync("both frames and the datagram arrive", () => two.Frames.Count == 2 && two.Datagrams.Count == 1);
        Assert.Contains("17", Assert.Single(two.Datagrams).Text, StringComparison.Ordinal);
        Assert.True(PeerCodec.IsUrgent(Encoding.UTF8.GetBytes(two.Datagrams.First().Text)));
    }

    private static RaftFrame Raft(RaftMessage message) => new(new string('c', 32), message);

    private static LogEntry Entry(int length)
    {
        ClusterCommand Close(int why) => new CloseEpoch(1, new string('x', why), 1);
        byte[] Bytes(ClusterCommand command) => JsonSerializer.SerializeToUtf8Bytes(command, FailoverJson.Default.ClusterCommand);
        return new(10, 2, EntryKind.Command, Bytes(Close(length - Bytes(Close(0)).Length)));
    }
}
