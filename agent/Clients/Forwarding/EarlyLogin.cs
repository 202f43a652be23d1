using System.Buffers.Binary;

namespace MySqlHa.Forwarding;

/// <summary>
/// Lets a client begin its login to a leader that is not writable yet, because TLS and authentication take milliseconds. A client that is
/// logged in would send a statement at once, and the server would refuse it. So the server's final OK of the login is held back until the
/// server is writable. That OK cannot come before the client has named its account: in its first message, or with TLS in the first one
/// after the handshake. Packets that cannot be the final OK are passed on, because a server that has not cached an account's password asks
/// for it, and needs milliseconds to check it. In a switchover, where the next leader needs nothing else, the OK is passed on too, and the
/// client's first statement is held back instead.
/// </summary>
/// <param name="announced">The login is to the next leader of a switchover.</param>
internal sealed class EarlyLogin(bool announced)
{
    /// <summary>In bytes. No MySQL server sends more before a client is logged in.</summary>
    private const int MostKept = 16 * 1024;

    // https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_connection_phase_packets_protocol_ssl_request.html
    private const int RequestLength = 32;
    private const uint ClientSsl = 0x800;
    private const int PacketHead = 4;
    private const byte Ok = 0;

    // RFC 8446, 5.1: other record types are not TLS. Of encrypted records only the length says something about the content.
    private const int RecordHead = 5;
    private const byte FirstRecordType = 20;
    private const byte LastRecordType = 24;
    private const byte ChangeCipher = 20;
    private const byte Handshake = 22;
    private const byte ApplicationData = 23;

    // The longest encrypted packet that does not end a login: two bytes after its header ("send the password", "the password is cached"),
    // the content type, and the tag of any cipher that MySQL accepts (tls_ciphersuites). The shortest packet that ends a login is five
    // bytes longer.
    private const int LongestIntermediate = PacketHead + 2 + 1 + 16;

    // "Finished" of TLS 1.3, with the hash of any cipher that MySQL accepts: header, hash, and the rest as above. A message that names an
    // account is longer.
    private const int ShortFinished = 4 + 32 + 1 + 16;
    private const int LongFinished = 4 + 48 + 1 + 16;

    private byte[] _kept = [];
    private byte[] _begun = []; // the start of the client's first message
    private bool _clientSpoke;
    private bool _tls;
    private int _rest; // bytes still missing from the client's current TLS record
    private byte _before; // the type of the client's previous record
    private TlsStage _stage;

    /// <summary>The server's next packet may be the final OK.</summary>
    public bool MayCompleteLogin { get; private set; }

    /// <summary>Whether to read what the server sends.</summary>
    public bool Listens => _kept.Length < MostKept;

    /// <summary>How far a client's TLS handshake is.</summary>
    private enum TlsStage
    {
        Nothing,

        /// <summary>Something encrypted that is not the known end of a handshake, such as a client certificate.</summary>
        Sealed,
        Finished,
        AccountSent,
    }

    /// <summary>
    /// The client may be logged in, so its next message may be a statement and has to wait. What a server sends after the TLS 1.3 handshake
    /// (session tickets) arrives before the client has named its account. If the end of the handshake cannot be recognised, the login has
    /// to wait too.
    /// </summary>
    public bool HoldsClient => announced && _kept.Length > 0 && (!_tls || _stage is TlsStage.Sealed or TlsStage.AccountSent);

    /// <param name="bytes">The first part of the message.</param>
    public void OnClientData(ReadOnlySpan<byte> bytes)
    {
        if (!_clientSpoke)
        {
            _begun = [.. _begun, .. bytes];
            bytes = _begun;
            if (IsCut(bytes))
            {
                return;
            }

            _clientSpoke = true;
            _tls = AsksForTls(bytes);
            bytes = _tls ? bytes[(PacketHead + RequestLength)..] : bytes;
        }

        MayCompleteLogin |= !_tls || HasData(bytes);
    }

    /// <summary>Handles a packet of the server that may end the login.</summary>
    /// <returns>What can be passed on to the client now, of this packet and of those held back.</returns>
    public ReadOnlyMemory<byte> OnServerData(ReadOnlySpan<byte> bytes)
    {
        byte[] all = [.. _kept, .. bytes];
        var passes = _tls ? Records(all) : Packets(all);
        _kept = all[passes..];
        return announced ? all.AsMemory(all.Length - bytes.Length) : all.AsMemory(0, passes);
    }

    /// <summary>Returns everything that was held back, to be passed on now.</summary>
    public ReadOnlyMemory<byte> TakeKept()
    {
        var kept = announced ? [] : _kept;
        _kept = [];
        return kept;
    }

    /// <summary>
    /// The server closed the connection: returns the part of the held packets that may be an error message. An OK is no longer valid.
    /// </summary>
    /// <param name="lately">
    /// The connection ended together with the newest packet. For encrypted packets this is the only sign that it was a refusal.
    /// </param>
    public ReadOnlyMemory<byte> TakeRefusal(bool lately)
    {
        var kept = TakeKept();
        return (_tls ? lately : kept.Length > PacketHead && kept.Span[PacketHead] != Ok) ? kept : default;
    }

    /// <summary>
    /// The length of records that cannot end the login. A record that is followed by another one is not the last, because no client sends a
    /// statement before the OK; nor is one that is too short.
    /// </summary>
    private static int Records(ReadOnlySpan<byte> bytes)
    {
        var passes = 0;
        while (bytes.Length - passes >= RecordHead && bytes[passes] is >= FirstRecordType and <= LastRecordType)
        {
            var length = BinaryPrimitives.ReadUInt16BigEndian(bytes[(passes + 3)..]);
            var end = passes + RecordHead + length;
            if (end > bytes.Length || (bytes[passes] == ApplicationData && length > LongestIntermediate && end == bytes.Length))
            {
                break;
            }

            passes = end;
        }

        return passes;
    }

    /// <summary>
    /// Whether the client has sent anything after the TLS handshake. (TLS 1.3 encrypts the last part of the handshake too.)
    /// </summary>
    private bool HasData(ReadOnlySpan<byte> bytes)
    {
        var data = false;
        var at = Math.Min(_rest, bytes.Length);
        _rest -= at;
        while (at < bytes.Length)
        {
            if (bytes.Length - at < RecordHead || bytes[at] is < FirstRecordType or > LastRecordType)
            {
                _stage = TlsStage.AccountSent;
                return true;
            }

            var length = BinaryPrimitives.ReadUInt16BigEndian(bytes[(at + 3)..]);
            data |= bytes[at] == ApplicationData;
            _stage = bytes[at] switch
            {
                ApplicationData when _stage == TlsStage.Finished => TlsStage.AccountSent,
                ApplicationData when _stage < TlsStage.Finished => length is ShortFinished or LongFinished ? TlsStage.Finished
                    : TlsStage.Sealed,

                // TLS 1.2 does not mark the encrypted end of its handshake as data, and in TLS 1.3 a second ClientHello may follow there.
                Handshake when _before == ChangeCipher && !IsHello(bytes[(at + RecordHead)..], length) => TlsStage.Finished,
                _ => _stage,
            };
            _before = bytes[at];
            var end = at + RecordHead + length;
            at = Math.Min(end, bytes.Length);
            _rest = Math.Max(end - bytes.Length, 0);
        }

        return data;
    }

    /// <summary>Whether this is an unencrypted ClientHello, by its type and length (RFC 8446, 4).</summary>
    private static bool IsHello(ReadOnlySpan<byte> content, int length) =>
        content.Length >= 4 && (BinaryPrimitives.ReadUInt32BigEndian(content) ^ (1U << 24)) == length - 4;

    private static int Packets(ReadOnlySpan<byte> bytes)
    {
        var passes = 0;
        while (bytes.Length - passes > PacketHead)
        {
            var length = bytes[passes] | (bytes[passes + 1] << 8) | (bytes[passes + 2] << 16);
            var end = passes + PacketHead + length;
            if (length == 0 || end > bytes.Length || bytes[passes + PacketHead] == Ok)
            {
                break;
            }

            passes = end;
        }

        return passes;
    }

    /// <summary>Whether the message may be a request for TLS whose rest has not arrived yet.</summary>
    private static bool IsCut(ReadOnlySpan<byte> bytes) =>
        bytes.Length < PacketHead || (bytes.Length < PacketHead + RequestLength && bytes[..PacketHead].SequenceEqual("\x20\0\0\x01"u8));

    private static bool AsksForTls(ReadOnlySpan<byte> bytes) => bytes.Length >= PacketHead + RequestLength
        && bytes[0] == RequestLength && bytes[1] == 0 && bytes[2] == 0 && bytes[3] == 1
        && (BinaryPrimitives.ReadUInt32LittleEndian(bytes[PacketHead..]) & ClientSsl) != 0;
}
