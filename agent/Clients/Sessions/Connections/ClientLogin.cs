using System.Net.Security;
using System.Security.Cryptography;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// The server's side of a login. It needs the password itself, because the proof that clients send first is of no use at a server that has
/// not cached the account.
/// </summary>
internal sealed class ClientLogin(SessionProxy proxy, Wire client)
{
    /// <summary>MySQL allows 64 KiB of connection attributes.</summary>
    public const int LongestRequest = 66 * 1024;

    /// <summary>
    /// Bounds what a client may send before it is known. A password that is encrypted with <see cref="Key"/> has 256 bytes.
    /// </summary>
    private const int LongestPassword = 1024;

    /// <summary>In caching_sha2_password, a client without TLS sends this in place of its password.</summary>
    private const byte AsksForKey = 2;

    private static readonly RSA Key = RSA.Create(2048);
    private static readonly Lazy<Task<string>> PublicKey =
        new(() => Task.Run(Key.ExportSubjectPublicKeyInfoPem));

    private readonly byte[] _nonce = NewNonce();

    private bool _skippedPassword;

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
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = certificate,
            AllowTlsResume = true,
        };
        await client.StartTlsAsync(tls => tls.AuthenticateAsServerAsync(options));
        return LoginRequest.Read(await client.ReadAsync(LongestRequest));
    }

    /// <param name="changesUser">Clients expect the server to name its plugin again after COM_CHANGE_USER.</param>
    public async Task<Credential> ReadCredentialAsync(LoginRequest request, bool changesUser)
    {
        _skippedPassword = false;
        var knowsPlugins = request.Capabilities.HasFlag(Capabilities.PluginAuth);
        var mayWithholdPassword = !knowsPlugins
            || !client.IsSecure
            || PasswordProof.NativePlugin.SequenceEqual(request.Plugin);
        var isNative = false;
        if (mayWithholdPassword)
        {
            var facts = await proxy.Agents.AccountAsync(request.UserName);
            isNative = facts.AreNative;
        }

        byte[] plugin = [.. isNative ? PasswordProof.NativePlugin : Greeting.Plugin];
        var proof = request.Proof;
        var mustNamePlugin = changesUser || !plugin.SequenceEqual(request.Plugin);
        if (knowsPlugins && mustNamePlugin)
        {
            proof = await AskAsync([Packet.AuthSwitch, .. plugin, 0, .. _nonce, 0]);
        }

        if (proof is [] or [0])
        {
            return new Credential([]);
        }

        if (isNative)
        {
            var question = new AccountQuestion(request.UserName, _nonce, proof);
            var account = await proxy.Agents.VerifyAsync(question)
                ?? throw new RefusedException(SqlError.UnsupportedLogin);

            // A wrong proof goes to the server too, which refuses it and counts the failure.
            var secret = account.NativeSecret ?? RandomNumberGenerator.GetBytes(proof.Length);
            return new Credential(secret, IsNativeSecret: true);
        }

        if (!knowsPlugins)
        {
            throw new RefusedException(SqlError.UnsupportedLogin);
        }

        var recent = proxy.Passwords.Find((request.UserName, client.Remote));
        if (recent is not null && Proves(proof, plugin, recent))
        {
            _skippedPassword = true;
            return new Credential(recent);
        }

        return new Credential(await ReadPasswordAsync());
    }

    /// <summary>The server has accepted the login. Like a server, the proxy then takes the first proof of the client's next one.</summary>
    public void Accepted(LoginRequest request, Credential credential)
    {
        if (!credential.IsNativeSecret)
        {
            proxy.Passwords.Keep((request.UserName, client.Remote), credential.Password);
        }

        if (_skippedPassword)
        {
            client.Output.Whole([Packet.MoreAuthData, Packet.FastAuthentication]);
        }
    }

    /// <summary>It is printable, because some clients read it as text.</summary>
    private static byte[] NewNonce()
    {
        var random = RandomNumberGenerator.GetBytes(Greeting.NonceLength);
        return [.. random.Select(b => (byte)('0' + (b % 64)))];
    }

    private bool Proves(byte[] proof, byte[] plugin, byte[] password) =>
        CryptographicOperations.FixedTimeEquals(proof, PasswordProof.Of(plugin, _nonce, password));

    private async Task<byte[]> ReadPasswordAsync()
    {
        var password = await AskAsync([Packet.MoreAuthData, Packet.FullAuthentication]);
        if (password is [AsksForKey])
        {
            var key = await PublicKeyAsync();
            byte[] keyPacket = [Packet.MoreAuthData, .. key.Select(c => (byte)c), (byte)'\n'];
            var encrypted = await AskAsync(keyPacket);
            password = Decrypt(encrypted);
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
            var masked = Key.Decrypt(encrypted, RSAEncryptionPadding.OaepSHA1);
            return [.. masked.Select((b, i) => (byte)(b ^ _nonce[i % _nonce.Length]))];
        }
        catch (CryptographicException e)
        {
            throw new InvalidDataException("the password cannot be decrypted", e);
        }
    }
}
