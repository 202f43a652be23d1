using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Nerdbank.Streams;

namespace MySqlHa.Api;

/// <summary>
/// Serves TLS and plain HTTP on one port: if the first byte starts a TLS record, the connection uses TLS. So load balancers' health checks
/// and <c>curl</c> need no certificate. Each handshake uses the certificate that is current at that time.
/// </summary>
internal sealed class TlsOrPlain(ServerCertificate certificate)
{
    private const byte HandshakeRecord = 0x16;

    /// <summary>Kestrel's limit for idle connections.</summary>
    private static readonly TimeSpan FirstByte = TimeSpan.FromSeconds(130);
    private static readonly TimeSpan Handshake = TimeSpan.FromSeconds(10);

    public async Task DispatchAsync(ConnectionContext connection, Func<Task> next)
    {
        var beginsTls = await BeginsTlsAsync(connection);
        if (beginsTls is not { } tls)
        {
            return;
        }

        if (tls)
        {
            await OverTlsAsync(connection, next);
        }
        else
        {
            await next();
        }
    }

    /// <summary>Looks at the first byte without consuming it. Null: the connection ended, or sent nothing in time.</summary>
    private static async Task<bool?> BeginsTlsAsync(ConnectionContext connection)
    {
        var input = connection.Transport.Input;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed);
        timeout.CancelAfter(FirstByte);
        try
        {
            var read = await input.ReadAsync(timeout.Token);
            var first = read.Buffer.IsEmpty ? (byte?)null : read.Buffer.FirstSpan[0];
            input.AdvanceTo(read.Buffer.Start);
            return first is { } known ? known == HandshakeRecord : null;
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return null;
        }
    }

    private async Task OverTlsAsync(ConnectionContext connection, Func<Task> next)
    {
        var raw = connection.Transport;
        var rawInput = raw.Input.AsStream(leaveOpen: true);
        var rawOutput = raw.Output.AsStream(leaveOpen: true);
        var duplex = FullDuplexStream.Splice(rawInput, rawOutput);
        await using var stream = new SslStream(duplex, leaveInnerStreamOpen: false);
        var isSecured = await ShakeHandsAsync(stream, connection.ConnectionClosed);
        if (!isSecured)
        {
            return;
        }

        connection.Features.Set<ITlsConnectionFeature>(new Secured());
        var input = PipeReader.Create(stream, new StreamPipeReaderOptions(leaveOpen: true));
        var output = PipeWriter.Create(stream, new StreamPipeWriterOptions(leaveOpen: true));
        try
        {
            connection.Transport = new Ends(input, output);
            await next();
        }
        finally
        {
            await input.CompleteAsync();
            await output.CompleteAsync();
            connection.Transport = raw;
        }
    }

    private async Task<bool> ShakeHandsAsync(SslStream stream, CancellationToken closed)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(closed);
        timeout.CancelAfter(Handshake);
        try
        {
            await stream.AuthenticateAsServerAsync(
                (_, hello, _, _) => ValueTask.FromResult(OptionsFor(hello.ServerName)),
                state: null,
                timeout.Token);
            return true;
        }
        catch (Exception)
        {
            // Clients choose the bytes, and for some of them SslStream throws exceptions that it does not document.
            return false;
        }
    }

    /// <summary>If there is no certificate, the handshake fails.</summary>
    private SslServerAuthenticationOptions OptionsFor(string name) => new()
    {
        ServerCertificateContext = certificate.For(name),
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        ApplicationProtocols = [SslApplicationProtocol.Http11],
        AllowRenegotiation = false,
    };

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    /// <summary>Marks the connection as TLS; clients send no certificate.</summary>
    private sealed class Secured : ITlsConnectionFeature
    {
        public X509Certificate2? ClientCertificate { get; set; }

        public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) =>
            Task.FromResult(ClientCertificate);
    }
}
