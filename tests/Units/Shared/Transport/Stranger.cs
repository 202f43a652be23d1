using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Tests.Fixtures.Transport;

namespace MySqlHa.Tests.Units.Transport;

/// <summary>A raw TCP client of a ring port.</summary>
internal sealed class Stranger : IDisposable
{
    private readonly TcpClient _client;

    internal Stranger(RingPeer to, string from)
    {
        _client = new TcpClient(new IPEndPoint(IPAddress.Parse(from), 0));
        _client.Connect(to.Host, to.Port);
    }

    internal NetworkStream Stream => _client.GetStream();

    /// <summary>True if the peer closes or resets the connection.</summary>
    internal async Task<bool> WaitForCloseAsync(Stream? stream = null)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(10));
        try
        {
            while (await (stream ?? Stream).ReadAsync(new byte[1024], deadline.Token) > 0)
            {
                // A TLS alert, or TLS 1.3 tickets.
            }

            return true;
        }
        catch (IOException)
        {
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Runs the client's TLS handshake. The stream is usable even if the server is about to refuse.</summary>
    internal async Task<SslStream> StartTlsAsync(string serverName, string? protocol, X509Certificate2? certificate)
    {
        var tls = new SslStream(Stream, leaveInnerStreamOpen: true);
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = serverName,
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = protocol is null ? null : [new SslApplicationProtocol(protocol)],
            ClientCertificateContext = certificate is null ? null : SslStreamCertificateContext.Create(certificate, null, offline: true),
#pragma warning disable CA5359 // this test client accepts any server certificate
            RemoteCertificateValidationCallback = (_, _, _, _) => true,
#pragma warning restore CA5359
        });
        return tls;
    }

    public void Dispose() => _client.Dispose();
}
