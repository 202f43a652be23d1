using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Transport;

/// <summary>
/// Performs the mutual TLS 1.3 handshake between two members, on both sides. The ALPN name is the protocol's version. The client's server
/// name (SNI) says which ring and which node it wants. That is only a hint for the log, with which the server can recognize another ring;
/// the certificates decide. After the TLS handshake the server sends one byte to tell the client that it was accepted, because in TLS 1.3
/// the client's handshake ends before the server has verified the client's certificate. The accepted keys may change between two
/// handshakes, but never within one.
/// </summary>
internal sealed class RingHandshake(RingIdentity identity)
{
    private RingIdentity _identity = identity;

    private const byte TlsHandshakeRecord = 0x16;
    private const byte Welcome = 1;
    private const string OtherVersion = "it speaks TLS, but not this version of the ring's protocol";
    private const string NameSuffix = ".mysqlha-ring";

    private static readonly SslApplicationProtocol Protocol = new("mysqlha-ring/1");

    private static readonly string[] HttpMethods =
        ["GET ", "HEAD ", "POST ", "PUT ", "DELETE ", "OPTIONS ", "PATCH ", "CONNECT ", "TRACE "];

    internal RingIdentity Identity => Volatile.Read(ref _identity);

    /// <summary>Uses another identity, with other keys, for all later handshakes.</summary>
    internal void Use(RingIdentity identity) => Volatile.Write(ref _identity, identity);

    /// <summary>
    /// Performs the server's side. Closes the socket unless the outcome is <see cref="HandshakeOutcome.Proven"/>. Blocks the thread, until
    /// the deadline at the latest.
    /// </summary>
    internal async Task<HandshakeOutcome> AsServerAsync(Socket socket, CancellationToken deadline)
    {
        var connection = new BlockingStream(socket);
        if (RefusalOfFirstBytes(connection, deadline) is { } refusal)
        {
            await connection.DisposeAsync();
            return refusal;
        }

        var seen = new HandshakeState(Identity) { IsServer = true };
        return await ShakeAsync(connection, seen, async stream =>
        {
            await stream.AuthenticateAsServerAsync((_, hello, _, _) =>
            {
                seen.ServerName = hello.ServerName;
                return ValueTask.FromResult(ServerOptions(seen));
            }, null, deadline);
            if (stream.NegotiatedApplicationProtocol != Protocol)
            {
                return Refusal(RingRefusal.HandshakeVersion, OtherVersion);
            }

            if (!seen.NamesThisNode)
            {
                return Refusal(RingRefusal.OtherNode, $"node {seen.Peer} expects a different node here; this is {seen.Identity.Self}");
            }

            await stream.WriteAsync(new[] { Welcome }, deadline);
            return new HandshakeOutcome.Proven(seen.Peer, stream, seen.Keys);
        });
    }

    /// <summary>Performs the client's side, like <see cref="AsServerAsync"/>. The socket is connected to the wanted node.</summary>
    internal Task<HandshakeOutcome> AsClientAsync(Socket socket, NodeId wanted, CancellationToken deadline)
    {
        var identity = Identity;
        var seen = new HandshakeState(identity) { ServerName = $"{wanted.Hex}.{identity.Fingerprint}{NameSuffix}" };
        return ShakeAsync(new NetworkStream(socket, ownsSocket: true), seen, async stream =>
        {
            await stream.AuthenticateAsClientAsync(ClientOptions(seen, wanted), deadline);
            if (stream.NegotiatedApplicationProtocol != Protocol)
            {
                return Refusal(RingRefusal.HandshakeVersion, OtherVersion);
            }

            var welcome = new byte[1];
            var read = await stream.ReadAsync(welcome, deadline);
            return read == 1 && welcome[0] == Welcome
                ? new HandshakeOutcome.Proven(seen.Peer, stream, seen.Keys)
                : NotAccepted();
        });
    }

    /// <summary>
    /// Performs a handshake on the socket. If the peer is authenticated, the caller owns the stream; otherwise the stream is closed.
    /// </summary>
    private async Task<HandshakeOutcome> ShakeAsync(Stream connection, HandshakeState seen, Func<SslStream, Task<HandshakeOutcome>> shake)
    {
        var stream = new SslStream(connection);
        HandshakeOutcome outcome;
        try
        {
            outcome = await shake(stream);
        }
        catch (Exception e)
        {
            // Every exception is caught, because strangers choose the bytes, and SslStream throws more than it documents for some of them.
            outcome = Explain(seen, e);
        }

        if (outcome is not HandshakeOutcome.Proven)
        {
            await stream.DisposeAsync();
        }

        return outcome;
    }

    /// <summary>Detects HTTP and other data that is not TLS, before TLS reads any of it. The bytes stay in the socket.</summary>
    private static HandshakeOutcome? RefusalOfFirstBytes(BlockingStream connection, CancellationToken deadline)
    {
        var first = new byte[8];
        int count;
        try
        {
            count = connection.Peek(first, deadline);
        }
        catch (OperationCanceledException)
        {
            return Refusal(RingRefusal.HandshakeTooSlow, "it connected and sent nothing");
        }
        catch (SocketException e)
        {
            return new HandshakeOutcome.Ended(e.Message);
        }

        if (count == 0)
        {
            return new HandshakeOutcome.Ended("it hung up without sending anything");
        }

        var text = Encoding.ASCII.GetString(first, 0, count);
        if (HttpMethods.Any(method => text.StartsWith(method[..Math.Min(method.Length, count)], StringComparison.Ordinal)))
        {
            return Refusal(
                RingRefusal.PlainHttp, "it sent a plain HTTP request; this port is for the ring, the HTTP API has a port of its own");
        }

        return first[0] == TlsHandshakeRecord ? null : Refusal(RingRefusal.NotTls, "it sent something that is not TLS");
    }

    private static SslServerAuthenticationOptions ServerOptions(HandshakeState seen) => new()
    {
        ServerCertificateContext = seen.Identity.Certificate,
        ClientCertificateRequired = true,
        EnabledSslProtocols = SslProtocols.Tls13,
        ApplicationProtocols = [Protocol],
        AllowRenegotiation = false,
        // A resumed session would skip the verification of certificates.
        AllowTlsResume = false,
        RemoteCertificateValidationCallback = (_, certificate, _, _) => seen.Accepts(certificate, wanted: null),
    };

    private static SslClientAuthenticationOptions ClientOptions(HandshakeState seen, NodeId wanted) => new()
    {
        TargetHost = seen.ServerName,
        ClientCertificateContext = seen.Identity.Certificate,
        EnabledSslProtocols = SslProtocols.Tls13,
        ApplicationProtocols = [Protocol],
        AllowRenegotiation = false,
        AllowTlsResume = false,
        RemoteCertificateValidationCallback = (_, certificate, _, _) => seen.Accepts(certificate, wanted),
    };

    private static HandshakeOutcome Explain(HandshakeState seen, Exception error)
    {
        // The server name shows that this is another ring, even if its node closed the connection before its certificate was verified here.
        if (seen.Refusal is RingRefusal.OtherKey || IsNameOfOtherRing(seen))
        {
            return Refusal(RingRefusal.OtherKey, $"it belongs to a ring with another key; {RingLog.IfRotated(seen.Identity.Keys)}");
        }

        // A peer on .NET 11 that rejects this node's certificate sends this alert. Older ones finish the handshake, and hang up.
        var isRejected = seen.HasRingName && Innermost(error).Contains("alert handshake failure", StringComparison.Ordinal);
        if (isRejected)
        {
            return seen is { IsServer: true, NamesThisNode: false }
                ? Refusal(RingRefusal.OtherNode, $"it expects a different node here; this is {seen.Identity.Self}")
                : NotAccepted();
        }

        return (seen.Refusal, error) switch
        {
            (RingRefusal.NoCertificate, _) => Refusal(RingRefusal.NoCertificate, "it speaks TLS but shows no certificate"),
            (RingRefusal.NotANode, _) => Refusal(RingRefusal.NotANode, "its certificate belongs to this ring but names no node"),
            (RingRefusal.OtherNode, _) => Refusal(RingRefusal.OtherNode, $"node {seen.Peer} answers there, not the expected one"),
            (RingRefusal.OwnId, _) =>
                Refusal(RingRefusal.OwnId, $"it has this node's own id {seen.Identity.Self}: was a data directory copied?"),
            (_, OperationCanceledException) => Refusal(RingRefusal.HandshakeTooSlow, "its TLS handshake was not done in time"),
            // OpenSSL's message, on the side that sent the alert or on the side that received it.
            _ when Innermost(error).Contains("no application protocol", StringComparison.Ordinal) =>
                Refusal(RingRefusal.HandshakeVersion, OtherVersion),
            (_, IOException or SocketException or ObjectDisposedException) => new HandshakeOutcome.Ended(Innermost(error)),
            // SslStream throws this for a ClientHello that it cannot parse.
            (_, NotSupportedException) => Refusal(RingRefusal.HandshakeFailed, "it starts like TLS and continues with something else"),
            _ => Refusal(RingRefusal.HandshakeFailed, $"TLS failed: {Innermost(error)}"),
        };
    }

    private static bool IsNameOfOtherRing(HandshakeState seen) =>
        seen.HasRingName
        && !seen.Identity.Keys.Fingerprints.Any(f => seen.ServerName.EndsWith($".{f}{NameSuffix}", StringComparison.Ordinal));

    private static HandshakeOutcome.Refused Refusal(RingRefusal reason, string sentence) => new(reason, sentence);

    private static HandshakeOutcome.Ended NotAccepted() => new($"the peer hung up instead of accepting this node; {RingLog.IfOtherKey}");

    private static string Innermost(Exception e) => e.GetBaseException().Message;

    /// <summary>What the callbacks of one handshake found out.</summary>
    private sealed class HandshakeState(RingIdentity identity)
    {
        private string _key = "";

        internal RingIdentity Identity => identity;

        internal string ServerName { get; set; } = "";

        internal bool IsServer { get; init; }

        internal bool HasRingName => ServerName.EndsWith(NameSuffix, StringComparison.Ordinal);

        internal bool NamesThisNode => ServerName.StartsWith(identity.Self.Hex, StringComparison.Ordinal);

        internal NodeId Peer { get; private set; }

        internal RingRefusal? Refusal { get; private set; }

        internal LinkKeys Keys => new(identity.Fingerprint, _key);

        internal bool Accepts(X509Certificate? certificate, NodeId? wanted)
        {
            (Peer, Refusal) = identity.Verify(certificate, out _key);
            Refusal ??= wanted is { } node && Peer != node ? RingRefusal.OtherNode : null;
            return Refusal is null;
        }
    }
}
