using System.Text;

namespace MySqlHa.Packets;

/// <summary>An error packet, from the server or of the proxy's own.</summary>
public sealed class SqlError(byte[] payload)
{
    public const int TooManyConnections = 1040;
    public const int AccessDenied = 1045;
    public const int UnknownSchema = 1049;
    public const int Shutdown = 1053;
    public const int Interrupted = 1317;
    public const int PasswordExpired = 1820;
    public const int Offline = 3032;
    public const int AccountLocked = 3118;
    public const int SessionKilled = 3169;
    public const int IdleTooLong = 4031;

    public static readonly SqlError RolledBack = Of(
        1213, "40001", "The leader changed and the transaction was rolled back; try restarting transaction");

    public static readonly SqlError WasCommitted = Of(
        1180, "HY000", "The statement was committed, but the leader failed before it answered; do not repeat it");

    /// <summary>Not 1213, after which a library would repeat the work on a new connection, without the lock.</summary>
    public static readonly SqlError LockLost = Of(
        1815, "HY000", "The statement and its transaction were rolled back, and the connection is closed, because its job has lost a "
            + "lock of GET_LOCK; take the lock again before you repeat it");

    public static readonly SqlError ValueLost = Of(
        1105, "HY000", "A change of leader has lost the last statement's warnings, row count or insert id; query the rows instead");

    public static readonly SqlError UnsupportedLogin = Of(
        1251, "08004", "The session proxy does not support this client's or account's authentication; use the read-write port (6446)");

    public static readonly SqlError UnknownCommand = Of(
        1047, "08S01", "Unknown command; for replication and cloning, connect to the read-write port or to a server");

    public static readonly SqlError TooLarge = Of(1153, "08S01", "Got a packet bigger than 'max_allowed_packet' bytes");

    public static readonly SqlError NeedsTls = Of(
        3159, "HY000", "Connections using insecure transport are prohibited by the server or the account; connect with TLS");

    public ReadOnlySpan<byte> Payload => payload;

    public int Number { get; } = (int)(new PacketReader(payload).Fixed(3) >> 8);

    public bool SaysReadOnly => Number == 1290 && Payload.IndexOf("read-only"u8) >= 0;

    /// <summary>No driver repeats a statement or a transaction after this number and state.</summary>
    public static SqlError NotSentAgain(string why) => Of(
        1815, "HY000", $"The statement and its transaction were rolled back, and it was not sent again because {why}; "
            + "it may be the cause, so check it before you repeat it");

    /// <param name="state">Null in place of a greeting, when the client's capabilities are unknown.</param>
    public static SqlError Of(int number, string? state, string text) =>
        new([Packet.Error, (byte)number, (byte)(number >> 8), .. Encoding.UTF8.GetBytes(state is null ? text : $"#{state}{text}")]);

    public SqlError WithState() => payload is [_, _, _, (byte)'#', ..] ? this : new([.. Payload[..3], .. "#HY000"u8, .. Payload[3..]]);
}

/// <summary>The server has refused a login, or a command of the proxy's own.</summary>
public sealed class RefusedException(SqlError error) : Exception($"the server answered with error {error.Number}")
{
    public SqlError Error => error;
}
