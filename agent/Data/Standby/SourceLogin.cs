using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Packets;

namespace MySqlHa.Standby;

/// <summary>What a replica's receiver and its source say before the events begin.</summary>
/// <param name="version">The version of MySQL to claim.</param>
internal sealed class SourceLogin(Wire wire, string version)
{
    private const int LongestPacket = 1 << 16;

    /// <summary>The request for the log may list all GTIDs that the replica has.</summary>
    private const int LongestCommand = 1 << 23;
    private const byte BinlogDump = 0x12;
    private const byte BinlogDumpGtid = 0x1e;
    private const byte Utf8 = 255;
    private const byte TextColumn = 0xfd;
    private const int UnknownVariable = 1193;
    private Capabilities _client;

    /// <summary>Returns when the replica has asked for the log. Throws <see cref="InvalidDataException"/> for any other client.</summary>
    public async Task RunAsync(SslStreamCertificateContext certificate, string password)
    {
        await AuthenticateAsync(certificate, password);
        while (true)
        {
            var command = await wire.ReadAsync(LongestCommand);
            if (command is [BinlogDump or BinlogDumpGtid, ..])
            {
                return;
            }

            var statement = command is [(byte)CommandCode.Query, .. var text]
                ? Encoding.ASCII.GetString(text)
                : "";
            if (!statement.StartsWith("SELECT ", StringComparison.OrdinalIgnoreCase))
            {
                default(OkPacket).Write(wire.Output, _client);
            }
            else if (ValueOf(statement["SELECT ".Length..]) is { } value)
            {
                WriteRow(value);
            }
            else
            {
                wire.Output.Whole(SqlError.Of(UnknownVariable, "HY000", "Unknown system variable").Payload);
            }

            await wire.FlushAsync();
        }
    }

    private static string? ValueOf(string expression) => expression.ToUpperInvariant() switch
    {
        "UNIX_TIMESTAMP()" => DateTimeOffset.UtcNow.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture),
        "@@GLOBAL.SERVER_ID" => "1",
        "@SOURCE_BINLOG_CHECKSUM" => "CRC32",
        "@@GLOBAL.GTID_MODE" => "ON",
        "@@GLOBAL.SERVER_UUID" => "00000000-0000-0000-0000-000000000001",
        _ => null,
    };

    private async Task AuthenticateAsync(SslStreamCertificateContext certificate, string password)
    {
        var nonce = Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(Greeting.NonceLength));
        new Greeting(Encoding.ASCII.GetBytes(version), 1, nonce, Utf8, ServerStatus.Autocommit).Write(wire.Output);
        await wire.FlushAsync();
        if (!LoginRequest.AsksForTls(await wire.ReadAsync(LongestPacket)))
        {
            throw new InvalidDataException("the client uses no TLS");
        }

        var options = new SslServerAuthenticationOptions { ServerCertificateContext = certificate };
        await wire.StartTlsAsync(tls => tls.AuthenticateAsServerAsync(options));
        var login = LoginRequest.Read(await wire.ReadAsync(LongestPacket));
        var expected = PasswordProof.Of(Greeting.Plugin, nonce, Encoding.ASCII.GetBytes(password));
        if (!CryptographicOperations.FixedTimeEquals(login.Proof, expected))
        {
            throw new InvalidDataException("the client's password is wrong");
        }

        _client = login.Capabilities;
        wire.Output.Whole([Packet.MoreAuthData, Packet.FastAuthentication]);
        default(OkPacket).Write(wire.Output, _client);
        await wire.FlushAsync();
    }

    /// <summary>A result with one column and one row.</summary>
    private void WriteRow(string value)
    {
        var output = wire.Output;
        output.Whole([1]);

        // catalog; schema and two names each of table and column; then the length of collation, size, type, flags, decimals and filler
        output.Begin().Counted("def"u8).Fixed(0, 5).Byte(12).Fixed(Utf8, 2).Fixed(255, 4).Byte(TextColumn).Fixed(0, 5).End();
        if (!_client.HasFlag(Capabilities.DeprecateEof))
        {
            OkPacket.WriteEof(output, 0, ServerStatus.None);
        }

        output.Begin().Counted(Encoding.ASCII.GetBytes(value)).End();
        OkPacket.Read([Packet.End, 0, 0, 0, 0, 0, 0]).Write(output, _client);
    }
}
