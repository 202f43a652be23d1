using System.Globalization;
using System.Net.Security;
using System.Text;
using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.Standby;
using MySqlHa.Tests.Fixtures.Fuzz;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

public sealed class LoopbackSourceTests : IDisposable
{
    private const int LongestPacket = 1 << 20;
    private static readonly byte[] BinlogDump = [0x12];
    private static readonly LoginRequest Request = new(Capabilities.OfProxy, 255, [.. "standby"u8], [], [], [], []);
    private readonly TemporaryDirectory _directory = new();
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(1));
    private readonly LoopbackSource _source = new();
    private readonly string _statements;
    private readonly Task _accepted;

    public LoopbackSourceTests()
    {
        _statements = _source.Listen(_directory.Path);
        _accepted = _source.AcceptAsync("8.4.7", _limit.Token);
    }

    public void Dispose()
    {
        _source.Dispose();
        _limit.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task The_replica_gets_small_and_large_events_unchanged_and_in_order()
    {
        var server = Guid.Parse(PrimaryLog.Source);
        var log = new LogWriter().Head(server, 1).Rows(server, 2).Rows(server, 3, size: 2 * Wire.Piece).Rows(server, 4);
        var bytes = log.ToBytes();
        await File.WriteAllBytesAsync(_directory.File("relay"), bytes, _limit.Token);
        var events = log.Starts.Zip(log.Starts.Skip(1).Append(log.Length), (start, end) => bytes[start..end])
            .Where(one => one[4] != (byte)BinlogEvent.PreviousGtids).ToList();
        using var replica = await ConnectAsync();
        await AssertAttachesAsync(replica);

        var sending = _source.SendAsync(_directory.File("relay"));
        foreach (var one in events)
        {
            Assert.Equal(one, await NextEventAsync(replica));
        }

        await sending;
        await _source.SendHeartbeatAsync();
        Assert.Equal(SourceEvents.Heartbeat("archive.000001", (uint)(4 + events.Sum(one => one.Length))), await NextEventAsync(replica));
    }

    [Theory]
    [InlineData("")]
    [InlineData("wrong")]
    public async Task A_wrong_password_is_refused_and_the_replica_still_attaches(string password)
    {
        using var other = await ConnectAsync();
        _ = await Assert.ThrowsAnyAsync<IOException>(() => LoginAsync(other, password));
        Assert.False(_accepted.IsCompleted);

        using var replica = await ConnectAsync();
        await AssertAttachesAsync(replica);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Garbage_ends_only_its_own_connection(bool afterTlsRequest)
    {
        var random = new Random(1);
        for (var length = 0; length < 200; length += 10)
        {
            using var other = await ConnectAsync();
            if (afterTlsRequest)
            {
                Request.WriteTlsRequest(other.Wire.Output);
            }

            var garbage = new byte[length];
            random.NextBytes(garbage);
            await other.Wire.SendAsync(garbage);
        }

        using var replica = await ConnectAsync();
        await AssertAttachesAsync(replica);
    }

    private static async Task<byte[]> NextEventAsync(ServerConnection replica)
    {
        var packet = await replica.Wire.ReadAsync(LongestPacket);
        Assert.Equal(Packet.Ok, packet[0]);
        return packet[1..];
    }

    private string Between(string before, char after) => _statements.Split(before)[1].Split(after)[0];

    private async Task<ServerConnection> ConnectAsync()
    {
        var port = int.Parse(Between("SOURCE_PORT = ", ','), CultureInfo.InvariantCulture);
        var connection = await ServerConnection.OpenAsync(new RouteTarget(default, "source", "127.0.0.1", port), _limit.Token);
        _ = _limit.Token.Register(connection.Dispose);
        return connection;
    }

    private Task<byte[]> LoginAsync(ServerConnection connection, string password)
    {
        var authority = File.ReadAllText(Between("SOURCE_SSL_CA = '", '\'')).ReplaceLineEndings("");
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "",
            RemoteCertificateValidationCallback = (_, shown, _, _) =>
                authority.Contains(Convert.ToBase64String(shown!.GetRawCertData()), StringComparison.Ordinal),
        };
        return connection.LoginAsync(Request, new Credential(Encoding.ASCII.GetBytes(password)), options);
    }

    private async Task AssertAttachesAsync(ServerConnection replica)
    {
        _ = await LoginAsync(replica, Between("PASSWORD = '", '\''));
        var mode = await replica.QueryAsync("SELECT @@GLOBAL.GTID_MODE"u8.ToArray());
        Assert.Equal("ON", mode.Text(0));

        replica.Wire.Output.Sequence = 0;
        await replica.Wire.SendAsync(BinlogDump);
        await _accepted;
        Assert.Equal(SourceEvents.Rotate("archive.000001"), await NextEventAsync(replica));
    }
}
