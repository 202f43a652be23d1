using System.Text;
using System.Text.Json;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.Sessions;
using MySqlHa.SqlText;

namespace MySqlHa.Tests.Units.Fuzz;

/// <summary>What the session proxy reads from clients, servers and agents.</summary>
internal static class SessionTargets
{
    private static readonly LoginRequest Login =
        new LoginRequest(Capabilities.Offered, 255, [.. "app"u8], new byte[32], [.. "shop"u8], [.. Greeting.Plugin], []).With("a", "b");

    private static readonly byte[] Trackers = [0, 12, 8, .. "sql_mode"u8, 2, .. "ON"u8, 1, 2, 1, 100, 2, 1, 49, 3, 5, 0, 3, .. "u:7"u8];
    private static readonly byte[] Ok = [Packet.End, 0, 0, 2, 0x40, 0, 0, 0, (byte)Trackers.Length, .. Trackers];

    public static readonly IReadOnlyList<FuzzTarget> All =
    [
        new("logins", [Payload(Login.Write)],
            bytes => _ = (LoginRequest.AsksForTls(bytes), LoginRequest.Read(bytes).Attribute([])), IsInvalid),
        new("changes of user", [[.. "\u0011app\0\u0001xshop\0-\0plugin\0\0"u8]], bytes => Login.ChangeUser(bytes), IsInvalid),
        new("names in logins", [Payload(Login.Write)], bytes => LoginRequest.UserIn(bytes), IsInvalid),
        new("names in changes of user", [[.. "\u0011app\0\0"u8]], bytes => LoginRequest.UserInChange(bytes), IsInvalid),
        new("relayed greetings", [Payload(new Greeting([56], 7, new byte[20], 255, 0).Write)],
            bytes => CheckedRelay.WithoutCompression([.. bytes]), IsInvalid),
        new("greetings", [Payload(new Greeting([56], 7, new byte[20], 255, 0).Write)], bytes => Greeting.Read(bytes), IsInvalid),
        new("answers of servers",
            [
                [(byte)CommandCode.Query, 1, 1, 4, 3, .. "def"u8, 2, 1, 49, (byte)Ok.Length, .. Ok],
                [(byte)CommandCode.Prepare, 12, 0, 1, 0, 0, 0, 1, 0, 1, 0, 0, 0, 0, 1, 3, 1, 3],
                [(byte)CommandCode.Query, 2, Packet.LocalFile, 102, 4, Packet.Error, 1, 4, 33],
            ],
            ReadAnswer, IsInvalid),
        new("executions of statements", [[0x17, 1, 0, 0, 0, 0, 1, 0, 0, 0, 0, 1, 8, 0, 8, 0, 1, 2, 3]], ReadExecution, _ => false),
        new("SQL of clients",
            [
                .. new[]
                {
                    "/*!40101 SET NAMES 'gbk' COLLATE `b`, @'a' := \"\\\"é\", @@session.x=1 */; -- c\nKILL QUERY 7",
                    "CREATE TEMPORARY TABLE IF NOT EXISTS a.`b``` (n INT); DROP TABLE a.b # d", "SELECT LAST_INSERT_ID() INTO @a /* e */",
                }.Select(Encoding.UTF8.GetBytes),
            ],
            bytes => SqlFacts.Of(bytes, new SqlDialect(bytes.Length % 2 == 0, bytes.Length % 3 == 0, bytes.Length % 5 == 0 ? "sjis" : "")),
            _ => false),
        new("statements for the log", [[.. "SELECT `a`, 'b\\'', 0x1f /* c */ FROM é"u8]],
            bytes => StatementShape.Of(bytes, new SqlDialect(CharacterSet: bytes.Length % 2 == 0 ? "sjis" : "")), _ => false),
        new("stored code",
            [[.. "BEGIN INSERT INTO a.b (c, d) VALUES (NULL, f(1)); PREPARE p FROM 'DO @a := 1'; SET n = LAST_INSERT_ID(); END"u8]],
            bytes => CodeIndex.Summarize([new("a", "b", StoredKind.View, "", Encoding.UTF8.GetString(bytes))]),
            _ => false),
        new("messages of proxies",
            [
                JsonSerializer.SerializeToUtf8Bytes(
                    new ProxyMessage
                    {
                        Report = new(Guid.Empty, "", 1, new SessionCounters().View("a", 1, 1, 1), ["b"]),
                        Outcome = new(1, "u", GtidSet.Of($"{Guid.Empty}", 1, 9), 2, 3, TimeSpan.Zero),
                        Suspect = new("DO ?", "a@%", "c", "s", "w"),
                    },
                    ProxyJson.Default.ProxyMessage),
            ],
            bytes => JsonSerializer.Deserialize(bytes, ProxyJson.Default.ProxyMessage), e => e is JsonException),
    ];

    private static bool IsInvalid(Exception e) => e is InvalidDataException;

    private static byte[] Payload(Action<PacketWriter> write)
    {
        var output = new PacketWriter();
        write(output);
        return output.Written[Packet.Header..].ToArray();
    }

    /// <summary>The input is a command's code, and then counted packets.</summary>
    private static void ReadAnswer(byte[] bytes)
    {
        using var state = new SessionState();
        var packets = new PacketReader(bytes);
        var answer = new Answer((CommandCode)packets.Byte(), state, bytes.Length % 2 == 0 ? Capabilities.Offered : 0, new PacketWriter());
        while (!answer.IsDone)
        {
            var packet = packets.Counted();
            if (packet.IsEmpty || !answer.BeginsRow(packet[0], packet.Length))
            {
                answer.Take(packet);
            }
        }
    }

    private static void ReadExecution(byte[] bytes)
    {
        var statement = new PreparedStatement([], SqlFacts.None, new(SessionSettings.Unread), "", parameters: bytes.Length % 10);
        statement.NoteTypes(bytes);
        _ = statement.WithTypes(bytes.AsSpan(bytes.Length / 4));
    }
}
