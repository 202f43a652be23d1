using System.Buffers.Binary;

namespace MySqlHa.Forwarding;

/// <summary>The first packet of a MySQL server.</summary>
internal static class Greeting
{
    private const int Header = 4;
    private const byte Protocol = 10;
    private const int IdBytes = 4;

    /// <summary>
    /// Returns the greeting with 0 as connection id. A client cancels a query through a second connection, with KILL and this id. If the
    /// proxy connects that one to another server, the id may belong to somebody else's connection there. No connection has the id 0.
    /// </summary>
    public static ReadOnlySpan<byte> WithoutId(ReadOnlySpan<byte> packet)
    {
        if (PlaceOfId(packet) is not { } id)
        {
            return packet;
        }

        var changed = packet.ToArray();
        changed.AsSpan(id, IdBytes).Clear();
        return changed;
    }

    /// <summary>0: the packet has none.</summary>
    public static uint IdIn(ReadOnlySpan<byte> packet) =>
        PlaceOfId(packet) is { } id ? BinaryPrimitives.ReadUInt32LittleEndian(packet[id..]) : 0;

    private static int? PlaceOfId(ReadOnlySpan<byte> packet)
    {
        // After the header and the protocol's version: the server's version, which ends with a zero, and the id.
        var version = packet.Length > Header + 1 && packet[Header] == Protocol ? packet[(Header + 1)..].IndexOf((byte)0) : -1;
        var id = Header + 1 + version + 1;
        return version < 0 || packet.Length < id + IdBytes ? null : id;
    }
}
