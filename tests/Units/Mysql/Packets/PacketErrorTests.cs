using MySqlHa.Packets;
using Xunit;

namespace MySqlHa.Tests.Units.Packets;

/// <summary>An error names the offending value and its place, and nothing of the packet's content.</summary>
public sealed class PacketErrorTests
{
    [Fact]
    public void A_field_that_ends_after_its_packet_is_named() => Assert.Equal(
        "a packet of 7 bytes ends within a field of 9 bytes at byte 1", ErrorOf(() => new PacketReader([9, .. "secret"u8]).Text()));

    [Fact]
    public void An_invalid_length_is_named() => Assert.Equal(
        "a packet has a length that begins with 0xff, at byte 0", ErrorOf(() => new PacketReader([0xff]).Number()));

    [Fact]
    public void The_protocol_of_a_greeting_is_named() => Assert.Equal(
        "the greeting is of protocol 9, not of MySQL's protocol 10", ErrorOf(() => Greeting.Read([9])));

    [Fact]
    public void The_capabilities_of_an_old_client_are_named() => Assert.Equal(
        "the client's protocol is older than 4.1: its capabilities are 0x00000008", ErrorOf(() => LoginRequest.Read([8, 0, 0, 0])));

    private static string ErrorOf(Func<object> read) => Assert.Throws<InvalidDataException>(read).Message;
}
