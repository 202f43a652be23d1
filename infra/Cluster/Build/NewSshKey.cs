using System.Reflection;
using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Utilities;
using Org.BouncyCastle.Security;

namespace MySqlHa.Infra.Build;

/// <summary>Generates an ed25519 key pair by running this assembly as a program, without a shell or ssh-keygen.</summary>
internal static class NewSshKey
{
    /// <summary>The program's first argument; the second one is the key's comment.</summary>
    public const string Word = "new-ssh-key";

    private const string Runtime = ".runtimeconfig.json";

    /// <summary>The command line, without the key's comment.</summary>
    public static IReadOnlyList<string> Command { get; } = CommandOf(typeof(NewSshKey).Assembly.Location);

    /// <summary>
    /// A local build has a runtimeconfig.json next to this assembly. A program that uses the package has only its own, so that is used
    /// instead.
    /// </summary>
    private static string[] CommandOf(string program)
    {
        var entry = Assembly.GetEntryAssembly()?.Location;
        return File.Exists(Path.ChangeExtension(program, Runtime)) || string.IsNullOrEmpty(entry)
            ? ["dotnet", program, Word]
            : ["dotnet", "exec", "--runtimeconfig", Path.ChangeExtension(entry, Runtime), program, Word];
    }

    /// <summary>Prints the private key's lines in OpenSSH's format, then the public line.</summary>
    public static void Print(string comment, TextWriter output)
    {
        var key = new Ed25519PrivateKeyParameters(new SecureRandom());
        var lines = PemEncoding.WriteString("OPENSSH PRIVATE KEY", OpenSshPrivateKeyUtilities.EncodePrivateKey(key));
        var line = Convert.ToBase64String(OpenSshPublicKeyUtilities.EncodePublicKey(key.GeneratePublicKey()));
        output.Write($"{lines}\nssh-ed25519 {line} {comment}\n");
    }
}
