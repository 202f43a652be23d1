using System.Net.Security;
using System.Security.Cryptography;

namespace MySqlHa.Sessions;

/// <summary>
/// The server's side of a login. It always asks for the password itself, because the hash that clients send first is of no use at a server
/// that has not cached the account.
/// </summary>
internal sealed class ClientLogin(Wire client)
{
    public const byte FullAuthentication = 4;

    /// <summary>MySQL allows 64 KiB of connection attributes.</summary>
    private const int LongestRequest = 66 * 1024;
    private const int LongestPassword = 1024;
    private const byte AsksForKey = 2;
    private static readonly RSA Key = RSA.Create(2048);
    private static readonly Lazy<Task<string>> PublicKey = new(() => Task.Run(Key.ExportSubjectPublicKeyInfoPem));

    // Printable, because some clients read it as text.
    private readonly byte[] _nonce = [.. RandomNumberGenerator.GetBytes(Greeting.NonceLength).Select(b => (byte)('0' + (b % 64)))];

    /// <summary>The first call generates the key, which can take seconds on a busy machine.</summary>
    public static Task<string> PublicKeyAsync() => PublicKey.Value;

    /// <summary>Null: the client asks for TLS first.</summary>
    public async Task<LoginRequest?> GreetAsync(Greeting greeting)
    {
        (greeting with { Nonce = _nonce }).Write(client.Output);
        await client.FlushAsync();
        var request = await client.ReadAsync(LongestRequest);
        return LoginRequest.AsksForTls(request) ? null : LoginRequest.Read(request);
    }

    public async Task<LoginRequest> StartTlsAsync(SslStreamCertificateContext certificate)
    {
        var options = new SslServerAuthenticationOptions { ServerCertificateContext = certificate, AllowTlsResume = true };
        await client.StartTlsAsync(tls => tls.AuthenticateAsServerAsync(options));
        return LoginRequest.Read(await client.ReadAsync(LongestRequest));
    }

    /// <param name="changesUser">Clients expect the server to name its plugin again after COM_CHANGE_USER.</param>
    public async Task<byte[]> ReadPasswordAsync(LoginRequest request, bool changesUser)
    {
        var proof = changesUser || !Greeting.Plugin.SequenceEqual(request.Plugin)
            ? await AskAsync([Packet.AuthSwitch, .. Greeting.Plugin, 0, .. _nonce, 0])
            : request.Proof;
        if (proof is [] or [0])
        {
            return [];
        }

        var password = await AskAsync([Packet.MoreAuthData, FullAuthentication]);
        if (password is [AsksForKey])
        {
            var key = await PublicKeyAsync();
            password = Decrypt(await AskAsync([Packet.MoreAuthData, .. key.Select(c => (byte)c), (byte)'\n']));
        }
        else if (!client.IsSecure)
        {
            throw new InvalidDataException("the client did not ask for the proxy's public key");
        }

        return new PacketReader(password).Terminated().ToArray();
    }

    private async Task<byte[]> AskAsync(byte[] question)
    {
        await client.SendAsync(question);
        return await client.ReadAsync(LongestPassword);
    }

    private byte[] Decrypt(byte[] encrypted)
    {
        try
        {
            return [.. Key.Decrypt(encrypted, RSAEncryptionPadding.OaepSHA1).Select((b, i) => (byte)(b ^ _nonce[i % _nonce.Length]))];
        }
        catch (CryptographicException e)
        {
            throw new InvalidDataException("the password cannot be decrypted", e);
        }
    }
}
