using MySqlHa.Model;
using MySqlHa.Runtime;
using Xunit;

namespace MySqlHa.Tests.Unit.Runtime;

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
    public void A_message_is_handled_as_often_as_it_arrived_on_the_better_way(string arrivals)
    {
        var handled = arrivals.ToUpperInvariant().Select(way =>
            _copies.IsOne(Instant.Zero, One, way == 'D', "heartbeat"u8) ? char.ToLowerInvariant(way) : way);

        Assert.Equal(arrivals, string.Concat(handled));
    }

    [Fact]
    public void A_second_copy_is_known_before_it_is_decoded_and_other_messages_are_not_noted()
    {
        Assert.False(_copies.IsExpected(Instant.Zero, One, asDatagram: false, "a"u8));
        Assert.False(_copies.IsOne(Instant.Zero, One, asDatagram: true, "a"u8));

        Assert.True(_copies.IsExpected(Instant.Zero, One, asDatagram: false, "a"u8));
        Assert.False(_copies.IsExpected(Instant.Zero, One, asDatagram: false, "a"u8));
    }

    [Fact]
    public void Other_bytes_another_sender_and_a_late_copy_are_handled()
    {
        Assert.False(_copies.IsOne(Instant.Zero, One, asDatagram: true, "a"u8));

        Assert.False(_copies.IsOne(Instant.Zero, One, asDatagram: false, "b"u8));
        Assert.False(_copies.IsOne(Instant.Zero, Two, asDatagram: false, "a"u8));
        Assert.False(_copies.IsOne(Instant.Zero + (SecondCopies.Within * 2), One, asDatagram: false, "a"u8));
    }
}
