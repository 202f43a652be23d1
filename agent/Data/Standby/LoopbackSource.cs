using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Packets;
using MySqlHa.Replication;

namespace MySqlHa.Standby;

/// <summary>
/// Plays a MySQL source for one connection of this node's server. Other users of the machine can reach its port, or take it after the
/// agent has ended. So it has a password and a certificate of its own.
/// </summary>
internal sealed class LoopbackSource : IDisposable
{
    /// <summary>A heartbeat has 32 bits for the position, so the next log begins after this many bytes.</summary>
    private const long LongestLog = 1 << 30;

    private static readonly TimeSpan LoginTimeout = TimeSpan.FromSeconds(20);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly SslStreamCertificateContext _certificate = SslStreamCertificateContext.Create(NewCertificate(), null, offline: true);
    private Wire? _wire;
    private int _log = 1;
    private long _position;

    public string Password { get; } = RandomNumberGenerator.GetHexString(32);

    private string Log => FormattableString.Invariant($"archive.{_log:D6}");

    /// <summary>
    /// Returns the statements that start the channel. Each cluster writes markers of its own, so those of the primary are left out.
    /// </summary>
    /// <param name="folder">A folder that mysqld can read.</param>
    public string Listen(string folder)
    {
        var authority = Path.Combine(folder, "standby-ca.pem");
        File.WriteAllText(authority, _certificate.TargetCertificate.ExportCertificatePem());
        var port = Listen();
        return FormattableString.Invariant(
            $"""
            CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = {port},
              SOURCE_SSL = 1,
              SOURCE_SSL_CA = {Sql.Quoted(authority)},
              SOURCE_LOG_FILE = '{Log}',
              SOURCE_LOG_POS = 4,
              SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = 1 {LinkChannel.For};
            CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = (mysqlha.marker) {LinkChannel.For};
            START REPLICA USER = 'standby' PASSWORD = '{Password}' {LinkChannel.For}
            """);
    }

    /// <summary>Returns the port.</summary>
    public int Listen()
    {
        _listener.Start();
        return ((IPEndPoint)_listener.LocalEndpoint).Port;
    }

    /// <param name="version">That of the server.</param>
    public async Task AcceptAsync(string version, CancellationToken cancellation)
    {
        while (_wire is null)
        {
            var wire = new Wire(await _listener.AcceptSocketAsync(cancellation));
            try
            {
                await using var limit = ServerCalls.Within(LoginTimeout, cancellation).Register(wire.Abort);
                await new SourceLogin(wire, version).RunAsync(_certificate, Password);
                _wire = wire;
            }
            catch (Exception e) when (e is IOException or InvalidDataException or AuthenticationException)
            {
                wire.Dispose();
            }
        }

        _listener.Stop();
        await BeginLogAsync();
    }

    /// <summary>Sends the events of a relay log, of which it holds one in memory at a time.</summary>
    public async Task SendAsync(string path)
    {
        using var log = BinlogReader.Open(path)!;
        await SendAsync(log);
    }

    public async Task SendAsync(BinlogReader log)
    {
        using var message = new MemoryStream();
        while (log.Next())
        {
            if (log.Type != BinlogEvent.PreviousGtids)
            {
                message.SetLength(0);
                message.WriteByte(Packet.Ok);
                log.CopyTo(message, 0, long.MaxValue);
                _position += log.End - log.Start;
                await WriteAsync(message.GetBuffer().AsMemory(0, (int)message.Length));
            }
        }

        await _wire!.FlushAsync();
    }

    /// <summary>Keeps the receiver from timing out.</summary>
    public async Task SendHeartbeatAsync()
    {
        if (_position > LongestLog)
        {
            _log++;
            await BeginLogAsync();
        }

        await SendOwnAsync(SourceEvents.Heartbeat(Log, (uint)_position));
    }

    /// <summary>Ends a write that waits for the receiver.</summary>
    public void Abort() => _wire?.Abort();

    public void Dispose()
    {
        _listener.Dispose();
        _wire?.Dispose();
        _certificate.TargetCertificate.Dispose();
    }

    private static X509Certificate2 NewCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        var request = new CertificateRequest("CN=mysqlha standby", key, HashAlgorithmName.SHA256);
        return request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
    }

    private ValueTask BeginLogAsync()
    {
        _position = BinlogReader.Magic.Length;
        return SendOwnAsync(SourceEvents.Rotate(Log));
    }

    private ValueTask SendOwnAsync(byte[] one) => _wire!.SendAsync((byte[])[Packet.Ok, .. one]);

    /// <summary>Small events are collected, because each write is a system call.</summary>
    private ValueTask WriteAsync(ReadOnlyMemory<byte> message)
    {
        if (_wire!.Output.Count + message.Length > Wire.Piece)
        {
            return _wire.SendAsync(message);
        }

        _wire.Output.Whole(message.Span);
        return ValueTask.CompletedTask;
    }
}
