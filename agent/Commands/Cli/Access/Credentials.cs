using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Transport;

namespace MySqlHa.Cli;

/// <summary>Finds the token, the ring key and the certificate authorities of a command.</summary>
internal static class Credentials
{
    public const string Variable = "MYSQLHA_TOKEN";
    internal const string UsualKey = "/etc/mysqlha/ring.key";
    private const int LongestToken = 256;

    /// <summary>Throws <see cref="ClientException"/> if a given file cannot be used.</summary>
    public static ClientAccess Find(
        string? tokenFile,
        string? authorityFile,
        string? keyFile,
        bool plain,
        IReadOnlyList<PeerAddress> addresses,
        bool useVariable = true)
    {
        var usualToken = useVariable ? Environment.GetEnvironmentVariable(Variable) : null;
        var token = tokenFile is null ? usualToken : FirstLine(tokenFile);
        if (token is not null && !IsToken(token))
        {
            var where = tokenFile is null ? Variable : $"--token-file {tokenFile}";
            throw new ClientException(
                ExitCodes.Usage,
                $"{where} holds no token: use the line printed by 'mysqlha token new'");
        }

        var key = KeyOf(keyFile, addresses);
        var authorities = authorityFile is null ? null : Authorities(authorityFile);
        return new ClientAccess(key, token, authorities, plain);
    }

    /// <summary>
    /// The first key that this user may read: that of the configuration file, or of the sandbox to which an address belongs. A machine
    /// that is being installed has its key in the usual place before it has a configuration, and already asks the other nodes.
    /// </summary>
    internal static string? KeyPath(
        string? configuration, IReadOnlyList<PeerAddress> addresses, string usual)
    {
        var home = SandboxPlace.DefaultHome();
        var ofSandboxes = addresses.Select(address => SandboxPlace.KeyAt(address.Host, home));
        var paths = configuration is null
            ? ofSandboxes.Append(usual)
            : ofSandboxes.Prepend(KnownNodes.RingKeyOf(configuration));
        return paths.OfType<string>().FirstOrDefault(CanRead);
    }

    private static bool IsToken(string text) =>
        text.Length is > 0 and <= LongestToken && text.All(c => c is > ' ' and <= '~');

    private static RingKeys? KeyOf(string? named, IReadOnlyList<PeerAddress> addresses)
    {
        try
        {
            if (named is not null)
            {
                return RingKeys.Load(named);
            }
        }
        catch (RingKeyException e)
        {
            throw new ClientException(ExitCodes.Usage, $"--ring-key: {e.Message}");
        }

        var path = KeyPath(NodeAddresses.File, addresses, UsualKey);
        try
        {
            return path is null ? null : RingKeys.Load(path);
        }
        catch (RingKeyException)
        {
            return null;
        }
    }

    private static bool CanRead(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static string FirstLine(string path)
    {
        if (SecretText.IsSecret(path))
        {
            throw new ClientException(
                ExitCodes.Usage,
                "--token-file: this is a token, not a path; "
                + $"allowed: a file with a token in its first line, or {Variable}");
        }

        try
        {
            return (File.ReadLines(path).FirstOrDefault() ?? "").Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ClientException(
                ExitCodes.Usage, $"--token-file: '{path}' cannot be read: {FileTrouble.Of(e)}");
        }
    }

    private static X509Certificate2Collection Authorities(string path)
    {
        try
        {
            var all = new X509Certificate2Collection();
            all.ImportFromPemFile(path);
            if (all.Count == 0)
            {
                throw new CryptographicException("it holds no certificate");
            }

            return all;
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new ClientException(
                ExitCodes.Usage, $"--ca: '{path}' cannot be used: {e.Message}");
        }
    }
}
