using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Packets;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;

namespace MySqlHa.Tests.Fixtures.ServerHarness;

/// <summary>Greets like MySQL, with a member's certificate of another ring, and counts the logins that it gets.</summary>
internal sealed class FalseMember : IAsyncDisposable
{
    public const string Host = "127.0.0.1";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly SslStreamCertificateContext _certificate;
    private readonly Task _serving;
    private int _logins;
    private int _refusals;

    /// <param name="named">The host in its certificate.</param>
    public FalseMember(string named = Host)
    {
        Pem = MysqldCertificate.Mint(Key, [named], DateTimeOffset.UtcNow).Pem;
        _certificate = SslStreamCertificateContext.Create(X509Certificate2.CreateFromPem(Pem, Pem), null, offline: true);
        _listener.Start();
        _serving = ServeAsync();
    }

    /// <summary>The key of its ring. Whoever trusts that does log in.</summary>
    public RingKey Key { get; } = RingKey.Create("foreign");

    public string Pem { get; }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public int Logins => Volatile.Read(ref _logins);

    /// <summary>Clients that asked for TLS, and left without a login.</summary>
    public int Refusals => Volatile.Read(ref _refusals);

    /// <summary>Waits until a client has decided. True: it has sent its login.</summary>
    public async Task<bool> GetsLoginAsync(Func<Task> connect)
    {
        var (logins, refusals) = (Logins, Refusals);
        await connect();
        await Eventually.HoldsAsync("a client has seen the certificate", () => Logins > logins || Refusals > refusals);
        return Logins > logins;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task ServeAsync()
    {
        while (true)
        {
            using var wire = new Wire(await _listener.AcceptSocketAsync(_stop.Token));
            await using var abort = _stop.Token.Register(wire.Abort);
            var asksForTls = false;
            try
            {
                var nonce = Enumerable.Repeat((byte)'n', Greeting.NonceLength).ToArray();
                new Greeting("8.4.2"u8.ToArray(), 1, nonce, 255, ServerStatus.Autocommit).Write(wire.Output);
                await wire.FlushAsync();
                asksForTls = LoginRequest.AsksForTls(await wire.ReadAsync(1 << 16));
                if (asksForTls)
                {
                    var options = new SslServerAuthenticationOptions { ServerCertificateContext = _certificate };
                    await wire.StartTlsAsync(tls => tls.AuthenticateAsServerAsync(options));
                    _ = await wire.ReadAsync(1 << 16);
                }

                asksForTls = false;
                _ = Interlocked.Increment(ref _logins);
                wire.Output.Whole(SqlError.Of(1045, "28000", "Access denied").Payload);
                await wire.FlushAsync();
            }
            catch (Exception e) when (e is IOException or InvalidDataException or AuthenticationException or SocketException)
            {
                _ = Interlocked.Add(ref _refusals, asksForTls ? 1 : 0);
            }
        }
    }
}
