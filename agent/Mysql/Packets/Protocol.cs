namespace MySqlHa.Packets;

/// <summary>The first byte of a command.</summary>
public enum CommandCode : byte
{
    Quit = 0x01,
    InitDb = 0x02,
    Query = 0x03,
    FieldList = 0x04,
    Statistics = 0x09,
    ProcessKill = 0x0c,
    Debug = 0x0d,
    Ping = 0x0e,
    ChangeUser = 0x11,
    Prepare = 0x16,
    Execute = 0x17,
    LongData = 0x18,
    CloseStatement = 0x19,
    ResetStatement = 0x1a,
    SetOption = 0x1b,
    Fetch = 0x1c,
    ResetConnection = 0x1f,
}

[Flags]
public enum Capabilities : uint
{
    None = 0,
    LongPassword = 1,
    FoundRows = 1 << 1,
    LongFlag = 1 << 2,
    WithSchema = 1 << 3,
    NoSchema = 1 << 4,
    Odbc = 1 << 6,
    LocalFiles = 1 << 7,
    IgnoreSpace = 1 << 8,
    Protocol41 = 1 << 9,
    Interactive = 1 << 10,
    Tls = 1 << 11,
    Transactions = 1 << 13,
    SecureConnection = 1 << 15,
    MultiStatements = 1 << 16,
    MultiResults = 1 << 17,
    PreparedMultiResults = 1 << 18,
    PluginAuth = 1 << 19,
    Attributes = 1 << 20,
    LongAuthData = 1 << 21,
    ExpiredPasswords = 1 << 22,
    SessionTrack = 1 << 23,
    DeprecateEof = 1 << 24,

    /// <summary>With these, a new session has other settings.</summary>
    ChangeDefaults = Interactive | IgnoreSpace,

    /// <summary>The client's choice is passed on to the server.</summary>
    OfClient = FoundRows | NoSchema | Odbc | LocalFiles | IgnoreSpace | Interactive | MultiStatements | MultiResults
        | PreparedMultiResults | ExpiredPasswords,

    /// <summary>Always used with the server. Old EOF packets would carry no tracker data.</summary>
    OfProxy = LongPassword | LongFlag | WithSchema | Protocol41 | Tls | Transactions | SecureConnection | PluginAuth | Attributes
        | LongAuthData | SessionTrack | DeprecateEof,
    Offered = OfClient | OfProxy,
}

[Flags]
public enum ServerStatus : ushort
{
    None = 0,
    InTransaction = 1,
    Autocommit = 1 << 1,
    MoreResults = 1 << 3,
    CursorExists = 1 << 6,
    NoBackslashEscapes = 1 << 9,
    OutParameters = 1 << 12,
    InReadOnlyTransaction = 1 << 13,
    StateChanged = 1 << 14,

    /// <summary>The flags that describe the session, and not one result.</summary>
    OfSession = InTransaction | Autocommit | NoBackslashEscapes | InReadOnlyTransaction,
}

/// <summary>The kinds of entries in the tracker data of an OK packet.</summary>
public enum Tracker : byte
{
    Variable,
    Schema,
    StateChange,
    Gtids,
    Characteristics,
    TransactionState,
}

/// <summary>Sizes and first bytes of packets.</summary>
public static class Packet
{
    public const int Header = 4;

    /// <summary>A packet of this length is continued by the next one.</summary>
    public const int Longest = 0xffffff;

    public const byte Ok = 0x00;
    public const byte MoreAuthData = 0x01;
    public const byte FastAuthentication = 3;
    public const byte FullAuthentication = 4;
    public const byte Null = 0xfb;
    public const byte LocalFile = 0xfb;
    public const byte End = 0xfe;
    public const byte AuthSwitch = 0xfe;
    public const byte Error = 0xff;

    public static int LengthIn(ReadOnlySpan<byte> header) => header[0] | (header[1] << 8) | (header[2] << 16);
}
