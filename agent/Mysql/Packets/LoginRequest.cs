using System.Text;

namespace MySqlHa.Packets;

/// <summary>A client's answer to the greeting, or its COM_CHANGE_USER. Names are in the client's character set.</summary>
/// <param name="Proof">What the client's authentication plugin computed; empty: it has no password.</param>
public sealed record LoginRequest(
    Capabilities Capabilities, byte Collation, byte[] User, byte[] Proof, byte[] Schema, byte[] Plugin, byte[] Attributes)
{
    /// <summary>The part before the names. Alone, it is the request for TLS.</summary>
    public const int FixedLength = 32;
    private const int Reserved = 23;

    public string UserName => Encoding.UTF8.GetString(User);

    public static bool AsksForTls(ReadOnlySpan<byte> payload) =>
        payload.Length >= FixedLength && ((Capabilities)new PacketReader(payload).Fixed(4)).HasFlag(Capabilities.Tls);

    /// <summary>Reads only the account's name, so the rest may be anything that a server accepts.</summary>
    public static string UserIn(ReadOnlySpan<byte> payload)
    {
        var reader = new PacketReader(payload);
        _ = CapabilitiesIn(ref reader);
        _ = reader.Bytes(FixedLength - 4);
        return Encoding.UTF8.GetString(reader.Terminated());
    }

    /// <summary>The same for COM_CHANGE_USER.</summary>
    public static string UserInChange(ReadOnlySpan<byte> payload)
    {
        var reader = new PacketReader(payload);
        _ = reader.Byte();
        return Encoding.UTF8.GetString(reader.Terminated());
    }

    public static LoginRequest Read(ReadOnlySpan<byte> payload)
    {
        var reader = new PacketReader(payload);
        var asked = CapabilitiesIn(ref reader);
        _ = reader.Fixed(4); // the largest packet
        var collation = reader.Byte();
        _ = reader.Bytes(Reserved);
        return new LoginRequest(
            asked,
            collation,
            reader.Terminated().ToArray(),
            (asked.HasFlag(Capabilities.LongAuthData) ? reader.Counted() : reader.Bytes(reader.Byte())).ToArray(),
            asked.HasFlag(Capabilities.WithSchema) ? reader.Terminated().ToArray() : [],
            asked.HasFlag(Capabilities.PluginAuth) ? reader.Terminated().ToArray() : [],
            asked.HasFlag(Capabilities.Attributes) && !reader.Rest.IsEmpty ? reader.Counted().ToArray() : []);
    }

    public LoginRequest ChangeUser(ReadOnlySpan<byte> payload)
    {
        var reader = new PacketReader(payload);
        _ = reader.Byte();
        return this with
        {
            User = reader.Terminated().ToArray(),
            Proof = reader.Bytes(reader.Byte()).ToArray(),
            Schema = reader.Terminated().ToArray(),
            Collation = !reader.Rest.IsEmpty && reader.Fixed(2) is <= byte.MaxValue and var collation ? (byte)collation : Collation,
            Plugin = Capabilities.HasFlag(Capabilities.PluginAuth) ? reader.Terminated().ToArray() : [],
            Attributes = Capabilities.HasFlag(Capabilities.Attributes) && !reader.Rest.IsEmpty ? reader.Counted().ToArray() : [],
        };
    }

    /// <summary>Empty: the client did not send it, or its attributes are malformed, which the server ignores too.</summary>
    public string Attribute(ReadOnlySpan<byte> name)
    {
        try
        {
            for (var reader = new PacketReader(Attributes); !reader.Rest.IsEmpty; _ = reader.Counted())
            {
                if (reader.Counted().SequenceEqual(name))
                {
                    return reader.Text();
                }
            }

            return "";
        }
        catch (InvalidDataException)
        {
            return "";
        }
    }

    /// <summary>Puts an attribute first, because the server cuts long lists off.</summary>
    public LoginRequest With(string attribute, string value)
    {
        var writer = new PacketWriter().Counted(Encoding.UTF8.GetBytes(attribute)).Counted(Encoding.UTF8.GetBytes(value));
        return this with { Attributes = writer.Bytes(Attributes).Written.ToArray() };
    }

    public void WriteTlsRequest(PacketWriter output) => Begin(output).End();

    public void Write(PacketWriter output) =>
        Begin(output).Terminated(User).Counted(Proof).Terminated(Schema).Terminated(Plugin).Counted(Attributes).End();

    public void WriteChangeUser(PacketWriter output) => output.Begin().Byte((byte)CommandCode.ChangeUser)
        .Terminated(User).Counted(Proof).Terminated(Schema).Fixed(Collation, 2).Terminated(Plugin).Counted(Attributes).End();

    private static Capabilities CapabilitiesIn(ref PacketReader reader)
    {
        var asked = (Capabilities)reader.Fixed(4) & Capabilities.Offered; // the mysql client also asks for what was not offered
        return asked.HasFlag(Capabilities.Protocol41 | Capabilities.SecureConnection)
            ? asked
            : throw new InvalidDataException($"the client's protocol is older than 4.1: its capabilities are 0x{(uint)asked:x8}");
    }

    private PacketWriter Begin(PacketWriter output) =>
        output.Begin().Fixed((uint)Capabilities, 4).Fixed(1 << 30, 4).Byte(Collation).Fixed(0, Reserved);
}
