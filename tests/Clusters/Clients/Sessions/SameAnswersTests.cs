using System.Security.Cryptography;
using System.Text;
using MySqlHa.Packets;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Sessions.RawClient;

namespace MySqlHa.Tests.Clusters.Sessions;

/// <summary>Sends seeded commands to the leader and then through a proxy, and compares all packets and their numbers.</summary>
[Collection(ClusterCollection.Name)]
public sealed class SameAnswersTests(SandboxCluster cluster) : SessionStory(cluster)
{
    private const Capabilities Old = Modern & ~(Capabilities.DeprecateEof | Capabilities.SessionTrack);

    private static readonly string[] Queries =
    [
        "SELECT * FROM t ORDER BY id", "SELECT * FROM t WHERE id < 0", "INSERT t (v) VALUES ('Grüße 🐬 #'), (NULL), ('')",
        "UPDATE t SET v = '#' WHERE id % 3 = # % 3", "DELETE FROM t WHERE id = # % 20", "INSERT t VALUES (1, 'twice'), (1, 'twice')",
        "BEGIN", "COMMIT", "ROLLBACK", "SET autocommit = # % 2", "SELECT $$", "", "SELECT 1 / 0, CAST('x#' AS SIGNED)", "SHOW WARNINGS",
        "SELECT 1; SELECT * FROM t; DO 2", "SELECT 1; SELECT * FROM missing; SELECT 2", "CALL two('#')", "SELECT LAST_INSERT_ID(), @a",
        "SET @a = #", "SET time_zone = '+02:00'", "SET sql_mode = 'ANSI'", $"USE {Schema}", "SELECT REPEAT('ab', #00)", "KILL 999999#",
        "SELECT (SELECT 1 UNION SELECT n) FROM (SELECT 1 AS n UNION SELECT 2) AS fails_in_second_row", "SELECT '', NULL, 1e300, X'FEFF00'",
        "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 700) SELECT i, MD5(i), SHA1(i) FROM n",
    ];

    private readonly List<string> _transcript = [];

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public Task The_proxy_answers_as_the_server_does() => CompareAsync(1, 2);

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task The_proxy_answers_as_the_server_does_for_more_seeds() =>
        CompareAsync(Scale.Seed * 100, (Scale.Seed * 100) + Scale.Of(nightly: 4, soak: 28) - 1);

    private async Task CompareAsync(int first, int last)
    {
        _ = await MysqlhaAsync("config", "set", "local_infile=ON");
        await UntilAsync("SELECT @@local_infile", "1");
        using (var direct = await RawClient.OpenAsync(Leader, App, Schema, port: 3306))
        {
            await direct.DoAsync(
                "CREATE PROCEDURE two(a TEXT) BEGIN SELECT a; INSERT t (v) VALUES (a); SELECT COUNT(*) FROM t; END",
                "CREATE PROCEDURE gives(INOUT a TEXT) BEGIN SET a = CONCAT(a, '!'); DO 0; END");
        }

        var differences = new List<string>();
        for (var seed = first; seed <= last; seed++)
        {
            var (expected, actual) = (await PlayAsync(seed, 3306), await PlayAsync(seed, Port));
            differences.AddRange(expected.Zip(actual).Index().Where(line => line.Item.First != line.Item.Second).Take(10).Select(line =>
                $"seed {seed} {expected.Take(line.Index).Last(l => l[0] == '>')}: server {line.Item.First}, proxy {line.Item.Second}"));
            if (expected.Count != actual.Count)
            {
                differences.Add($"seed {seed}: the server's transcript has {expected.Count} lines, the proxy's {actual.Count}");
            }
        }

        _ = await MysqlhaAsync("config", "unset", "local_infile");
        Repository.None(differences);
    }

    private async Task<List<string>> PlayAsync(int seed, int port)
    {
        _transcript.Clear();
        await Admin.DoAsync("TRUNCATE t");
        var random = new Random(seed);
        using var client = await RawClient.OpenAsync(Leader, App, Schema, port, seed % 2 == 0 ? Old : Modern);
        for (var step = 0; step < 200; step++)
        {
            var number = $"{random.Next(1000)}";
            await (random.Next(20) switch
            {
                0 or 1 or 2 => StatementAsync(client, random),
                3 => LoadAsync(client, random),
                4 when step % 3 == 0 => ChangeUserAsync(client),
                5 or 6 => NoteAsync(client, random.GetItems<byte[]>(
                [
                    [(byte)CommandCode.Ping], [(byte)CommandCode.ResetConnection], [(byte)CommandCode.InitDb, .. Bytes(Schema)],
                    [(byte)CommandCode.InitDb, .. "missing"u8], [(byte)CommandCode.FieldList, .. "t\0"u8],
                    [(byte)CommandCode.SetOption, (byte)(step % 2), 0], Prepare("SELECT nonsense"),
                ], 1)[0]),
                _ => NoteAsync(client, Query(random.GetItems(Queries, 1)[0].Replace("#", number, StringComparison.Ordinal))),
            });
        }

        // A command and a row that fill a packet exactly, or nearly, or need a second one.
        var beyond = (seed % 3) - 1;
        await NoteAsync(client, Query($"SELECT MD5('{new string('x', Packet.Longest - 17 + beyond)}') m"));
        await NoteAsync(client, Query($"SELECT REPEAT('x', {Packet.Longest - 4 + (beyond * 10)}) AS long_row"));
        await client.SendAsync(Query($"KILL {client.Id}"));
        Note(0, await client.ReadAsync());
        _transcript.Add(await client.AskAsync("DO 1"));
        return [.. _transcript];
    }

    private async Task StatementAsync(RawClient client, Random random)
    {
        string[] texts = ["SELECT id, v, ? FROM t ORDER BY id", "INSERT t (v) VALUES (MD5(?))", "CALL two(MD5(?))", "CALL gives(?)"];
        var text = random.GetItems(texts, 1)[0];
        var prepared = await client.ExchangeAsync(Prepare(text));
        var id = BitConverter.ToUInt32(prepared[0].Payload, 1);
        prepared[0].Payload.AsSpan(1, 4).Clear(); // ids are arbitrary
        _transcript.Add($"> prepare {text}");
        prepared.ForEach(message => Note(message.Next, message.Payload));
        await NoteAsync(client, Execute(id, "first"));
        await NoteAsync(client, Execute(id, $"{random.Next()}", withTypes: false));
        await NoteAsync(client, OnStatement(CommandCode.LongData, id, [0, 0, .. Bytes(new string('l', random.Next(50_000)))]));
        await NoteAsync(client, Execute(id, null));
        if (text == texts[0])
        {
            await NoteAsync(client, Execute(id, "cursor", cursor: true));
            await NoteAsync(client, OnStatement(CommandCode.Fetch, id, (byte)random.Next(1, 30), 0, 0, 0));
            await NoteAsync(client, OnStatement(CommandCode.ResetStatement, id));
        }

        await NoteAsync(client, OnStatement(CommandCode.CloseStatement, id));
    }

    private async Task LoadAsync(RawClient client, Random random)
    {
        _transcript.Add("> load");
        await client.SendAsync(Query("LOAD DATA LOCAL INFILE 'rows' INTO TABLE t (@line) SET v = MD5(@line)"));
        var request = await client.ReadAsync();
        Assert.Equal([Packet.LocalFile, .. "rows"u8], request);
        for (var parts = random.Next(3); parts > 0; parts--)
        {
            await client.Wire.SendAsync(Bytes($"{new string('f', random.Next(100_000))}\n"));
        }

        await client.Wire.SendAsync(Array.Empty<byte>());
        (await client.RestAsync()).ForEach(message => Note(message.Next, message.Payload));
    }

    /// <summary>The packets of the authentication may differ; the session afterwards may not.</summary>
    private async Task ChangeUserAsync(RawClient client)
    {
        await client.SendAsync([(byte)CommandCode.ChangeUser, .. Bytes($"{App.User}\0\u0001x{Schema}\0-\0caching_sha2_password\0\0")]);
        for (var message = await client.ReadAsync(); message[0] != Packet.Ok; message = await client.ReadAsync())
        {
            Assert.NotEqual(Packet.Error, message[0]);
            await client.Wire.SendAsync(message[0] == Packet.AuthSwitch ? Bytes(new string('x', 32)) : Bytes($"{App.Password}\0"));
        }

        await NoteAsync(client, Query("SELECT CURRENT_USER(), DATABASE(), @a, @@collation_connection, @@autocommit"));
    }

    private async Task NoteAsync(RawClient client, byte[] command)
    {
        var code = (CommandCode)command[0];
        _transcript.Add(
            $"> {code} {(code == CommandCode.Query ? Encoding.UTF8.GetString(command, 1, Math.Min(command.Length - 1, 80)) : "")}");
        var answer = await client.ExchangeAsync(command);
        foreach (var (index, (next, payload)) in answer.Index())
        {
            // The server's EOF after the columns has provisional warnings and flags. Clients use only whether OUT parameters follow.
            var endsColumns =
                payload is [Packet.End, _, _, _, _] && index < answer.Count - 1 && answer[index - 1].Payload is [3, (byte)'d', ..];
            Note(next, endsColumns ? [Packet.End, (byte)(payload[4] & 0x10)] : payload);
        }
    }

    private void Note(int next, byte[] payload)
    {
        // MySQL reports some states of a transaction although that tracker is off. The proxy does not.
        if (payload is [Packet.Ok or Packet.End, .., (byte)Tracker.TransactionState, 9, 8, _, _, _, _, _, _, _, _]
            or [Packet.Ok or Packet.End, _, _, _, 0x40, _, _, 0, 0])
        {
            var without = new PacketWriter();
            OkPacket.Read(payload).Write(without, Modern);
            payload = without.Written[Packet.Header..].ToArray();
        }

        _transcript.Add($"{next}: {payload.Length} bytes {Convert.ToHexString(payload.Length > 100 ? SHA256.HashData(payload) : payload)}");
    }
}
