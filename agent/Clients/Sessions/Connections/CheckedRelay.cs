using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>What a <see cref="CheckedRelay"/> needs to know of its node and its server.</summary>
public interface IRelayedLogin
{
    /// <summary>The address that the server would see without the proxy.</summary>
    IPAddress Client { get; }

    /// <summary>The proxy has closed the connection to the server.</summary>
    bool IsOver { get; }

    /// <summary>Null: the server does not say.</summary>
    Task<Admission?> AdmitAsync(string user);

    /// <summary>Its chain policy verifies the certificates of clients.</summary>
    SslServerAuthenticationOptions TlsForClient();

    /// <param name="client">The client's certificate, if it has shown a valid one.</param>
    SslClientAuthenticationOptions TlsForServer(X509Certificate2? client);
}

/// <summary>
/// Passes packets between a client of a forwarding port and its server, and lets only those logins through that the client could make
/// directly. It ends TLS to read the account's name, also in COM_CHANGE_USER. The server's nonce and the client's proof pass unchanged, so
/// every way to authenticate works, and every command.
/// </summary>
public sealed class CheckedRelay
{
    /// <summary>zlib and Zstandard. They would hide a change of user.</summary>
    private const uint Compression = (1 << 5) | (1 << 26);

    /// <summary>A client has this long to name its account, and to take its last bytes after the server's end.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Wire _client;
    private readonly Wire _server;
    private readonly Socket _toServer;
    private readonly IRelayedLogin _login;
    private volatile bool _hasLogin;

    private CheckedRelay(Wire client, Wire server, Socket toServer, IRelayedLogin login)
    {
        _client = client;
        _server = server;
        _toServer = toServer;
        _login = login;
    }

    /// <summary>Returns when the connection has ended, and closes both sockets.</summary>
    public static async Task RunAsync(Socket client, Socket server, IRelayedLogin login)
    {
        using (client)
        using (server)
        {
            try
            {
                using Wire clientWire = new(client), serverWire = new(server);
                await new CheckedRelay(clientWire, serverWire, server, login).RunAsync();
            }
            catch (Exception e) when (e is IOException or SocketException or InvalidDataException or AuthenticationException
                or CryptographicException)
            {
                // One side has gone, or does not speak the protocol. A server would close the connection too.
            }
        }
    }

    /// <summary>Returns the greeting without the offer of compression. An error in its place stays as it is.</summary>
    internal static byte[] WithoutCompression(byte[] greeting)
    {
        if (greeting is [Packet.Error, ..])
        {
            return greeting;
        }

        // The version is followed by the id 4, the nonce 8, a filler, capabilities 2, the collation, the status 2, and capabilities 2.
        var lower = 1 + Greeting.Read(greeting).Version.Length + 1 + 4 + 8 + 1;
        var upper = lower + 2 + 1 + 2;
        byte[] changed = [.. greeting];
        changed[lower] &= unchecked((byte)~Compression);
        changed[upper + 1] &= unchecked((byte)~(Compression >> 24));
        return changed;
    }

    private async Task RunAsync()
    {
        await using var watch = new Timer(_ => EndIfLate(), null, Patience, Patience);
        await _client.SendAsync(WithoutCompression(await _server.ReadAsync(ClientLogin.LongestRequest)));
        var refusal = await LogInAsync() ?? await CarryAsync();
        if (refusal is not null)
        {
            await _client.SendAsync(refusal.Payload.ToArray());
        }
    }

    private void EndIfLate()
    {
        if (!_hasLogin || _login.IsOver)
        {
            _client.Abort();
            _server.Abort();
        }
    }

    /// <summary>The server gets nothing of a refused login, so such a client can neither try passwords nor lock the account.</summary>
    private async Task<SqlError?> LogInAsync()
    {
        var request = await _client.ReadAsync(ClientLogin.LongestRequest);
        var usesTls = LoginRequest.AsksForTls(request);
        X509Certificate2? certificate = null;
        if (usesTls)
        {
            certificate = await StartTlsAsync();
            request = await _client.ReadAsync(ClientLogin.LongestRequest);
        }

        if (await RefusalAsync(LoginRequest.UserIn(request)) is { } refusal)
        {
            return refusal;
        }

        // The server takes the capabilities from the first packet, so both get the ones by which the name was read.
        var capabilities = BinaryPrimitives.ReadUInt32LittleEndian(request) & ~Compression;
        BinaryPrimitives.WriteUInt32LittleEndian(request, usesTls ? capabilities | (uint)Capabilities.Tls : capabilities);
        if (usesTls)
        {
            await _server.SendAsync(request.AsMemory(0, LoginRequest.FixedLength));
            await _server.StartTlsAsync(tls => tls.AuthenticateAsClientAsync(_login.TlsForServer(certificate)));
        }

        await _server.SendAsync(request);
        _hasLogin = true;
        return null;
    }

    /// <summary>Returns the client's certificate; null: it has none that is valid.</summary>
    private async Task<X509Certificate2?> StartTlsAsync()
    {
        X509Certificate2? valid = null;
        var options = _login.TlsForClient();
        options.ClientCertificateRequired = true;
        options.AllowTlsResume = false;
        options.RemoteCertificateValidationCallback = (_, shown, _, errors) =>
        {
            valid = errors == SslPolicyErrors.None ? shown as X509Certificate2 : null;
            return valid is not null || shown is null;
        };
        await _client.StartTlsAsync(tls => tls.AuthenticateAsServerAsync(options));
        return valid;
    }

    private async Task<SqlError?> RefusalAsync(string user) => await _login.AdmitAsync(user) switch
    {
        null => SqlError.Of(SqlError.Shutdown, "08S01", "The proxy cannot read the server's accounts now; connect again"),
        { SameAccount: false } => ClientOrigin.Denied(user, _login.Client),
        _ => null,
    };

    /// <summary>Returns when the server has finished, or with the refusal of a change of user.</summary>
    private async Task<SqlError?> CarryAsync()
    {
        var answers = CarryAnswersAsync();
        var commands = CarryCommandsAsync();
        if (await Task.WhenAny(answers, commands) == answers)
        {
            _client.Abort();
            _server.Abort();
            await commands.WithoutThrowing();
            return null;
        }

        var refusal = commands.IsCompletedSuccessfully ? await commands : null;
        if (refusal is null)
        {
            _toServer.Shutdown(SocketShutdown.Send);
        }
        else
        {
            _server.Abort();
        }

        await answers;
        return refusal;
    }

    private async Task CarryAnswersAsync()
    {
        try
        {
            while (true)
            {
                await PassAsync(_server, _client, most: Wire.Piece);
            }
        }
        catch (WireEndedException)
        {
            // One side has ended.
        }
    }

    /// <summary>Throws when a side has ended.</summary>
    private async Task<SqlError> CarryCommandsAsync()
    {
        var wraps = false;
        while (true)
        {
            await _client.NeedAsync(Packet.Header);
            var length = Packet.LengthIn(_client.Buffered);
            var sequence = _client.Buffered[3];

            // A server takes a command only with the number 0. The file of LOAD DATA LOCAL gets there too, and ends with an empty packet.
            var isCommand = sequence == 0 && length > 0 && !wraps;
            wraps = sequence == byte.MaxValue && length > 0;
            await _client.NeedAsync(Packet.Header + (isCommand ? 1 : 0));
            if (isCommand && _client.Buffered[Packet.Header] == (byte)CommandCode.ChangeUser)
            {
                var change = await _client.ReadAsync(ClientLogin.LongestRequest);
                if (await RefusalAsync(LoginRequest.UserInChange(change)) is { } refusal)
                {
                    return refusal;
                }

                _server.Output.Sequence = 0;
                await _server.SendAsync(change);
                continue;
            }

            for (var left = Packet.Header + length; left > 0;)
            {
                left -= await PassAsync(_client, _server, most: left);
            }
        }
    }

    private static async ValueTask<int> PassAsync(Wire from, Wire to, int most)
    {
        await from.NeedAsync(1);
        var count = Math.Min(most, from.Buffered.Length);
        to.Output.Bytes(from.Take(count));
        await to.FlushAsync();
        return count;
    }
}
