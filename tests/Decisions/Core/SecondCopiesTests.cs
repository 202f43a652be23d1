using MySqlHa.Core;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Core;

public sealed class SecondCopiesTests
{
    private static readonly NodeId One = NodeId.Parse(new string('1', 32));
    private static readonly NodeId Two = NodeId.Parse(new string('2', 32));
    private readonly SecondCopies _copies = new();

    /// <summary>D: a datagram arrives, S: the same bytes on the stream. Capital letters are handled.</summary>
    [Theory]
    [InlineData("Ds")]
    [InlineData("Sd")]
    [InlineData("DsDsSd")]
    [InlineData("DDss")]
    [InlineData("SSS")]
    [InlineData("DsS")]
    public void A_message_is_handled_as_often_as_it_arrived_on_the_more_reliable_channel(string arrivals)
    {
        var handled = arrivals.ToUpperInvariant().Select(way =>
            _copies.IsDuplicate(Instant.Zero, One, way == 'D', "heartbeat"u8) ? char.ToLowerInvariant(way) : way);

        Assert.Equal(arrivals, string.Concat(handled));
    }

    [Fact]
    public void A_duplicate_is_recognised_before_decoding_and_other_messages_are_not_recorded()
    {
        Assert.False(_copies.IsExpected(Instant.Zero, One, asDatagram: false, "a"u8));
        Assert.False(_copies.IsDuplicate(Instant.Zero, One, asDatagram: true, "a"u8));

        Assert.True(_copies.IsExpected(Instant.Zero, One, asDatagram: false, "a"u8));
        Assert.False(_copies.IsExpected(Instant.Zero, One, asDatagram: false, "a"u8));
    }

    [Fact]
    public void Other_bytes_another_sender_and_a_late_copy_are_handled()
    {
        Assert.False(_copies.IsDuplicate(Instant.Zero, One, asDatagram: true, "a"u8));

        Assert.False(_copies.IsDuplicate(Instant.Zero, One, asDatagram: false, "b"u8));
        Assert.False(_copies.IsDuplicate(Instant.Zero, Two, asDatagram: false, "a"u8));
        Assert.False(_copies.IsDuplicate(Instant.Zero + (SecondCopies.Within * 2), One, asDatagram: false, "a"u8));
    }
}
