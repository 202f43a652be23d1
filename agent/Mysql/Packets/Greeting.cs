namespace MySqlHa.Packets;

/// <summary>The first packet of a connection.</summary>
public sealed record Greeting(byte[] Version, uint Connection, byte[] Nonce, byte Collation, ServerStatus Status)
{
    public const int NonceLength = 20;
    private const byte Protocol = 10;

    public static ReadOnlySpan<byte> Plugin => "caching_sha2_password"u8;

    public static Greeting Read(ReadOnlySpan<byte> payload)
    {
        var reader = new PacketReader(payload);
        var protocol = reader.Byte();
        if (protocol != Protocol)
        {
            throw new InvalidDataException($"the greeting is of protocol {protocol}, not of MySQL's protocol {Protocol}");
        }

        var version = reader.Terminated().ToArray();
        var connection = (uint)reader.Fixed(4);
        var nonce = reader.Bytes(8);
        _ = reader.Bytes(1 + 2); // filler, capabilities
        var collation = reader.Byte();
        var status = (ServerStatus)reader.Fixed(2);
        _ = reader.Bytes(2 + 1 + 10); // capabilities, length of the nonce, reserved
        return new Greeting(version, connection, [.. nonce, .. reader.Bytes(NonceLength - 8)], collation, status);
    }

    public void Write(PacketWriter output) => output.Begin()
        .Byte(Protocol).Terminated(Version).Fixed(Connection, 4).Terminated(Nonce.AsSpan(0, 8))
        .Fixed((uint)Capabilities.Offered, 2).Byte(Collation).Fixed((ushort)Status, 2).Fixed((uint)Capabilities.Offered >> 16, 2)
        .Byte(NonceLength + 1).Fixed(0, 10).Terminated(Nonce.AsSpan(8)).Terminated(Plugin).End();
}
