using System.Security.Cryptography;
using MySqlHa.Infra.Build;
using MySqlHa.Tests.Support;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Utilities;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

public sealed class SshKeyTests
{
    /// <summary>Runs the command as Pulumi's provider does: as the last argument of the interpreter.</summary>
    [Fact]
    public async Task A_new_key_pair_is_a_private_key_and_then_one_public_line()
    {
        const string Comment = "it's \"mine\" %PATH% $HOME";
        var (code, text) = await RunAsync([.. NewSshKey.Command, Comment]);
        Assert.True(code == 0, text);
        Assert.DoesNotContain('\r', text);
        var lines = text.TrimEnd().Split('\n');
        Assert.Equal("-----BEGIN OPENSSH PRIVATE KEY-----", lines[0]);
        Assert.Equal("-----END OPENSSH PRIVATE KEY-----", lines[^2]);

        var pem = string.Join('\n', lines[..^1]);
        var key = Assert.IsType<Ed25519PrivateKeyParameters>(
            OpenSshPrivateKeyUtilities.ParsePrivateKeyBlob(Convert.FromBase64String(pem[PemEncoding.Find(pem).Base64Data])));
        var known = Convert.ToBase64String(OpenSshPublicKeyUtilities.EncodePublicKey(key.GeneratePublicKey()));
        Assert.Equal($"ssh-ed25519 {known} {Comment}", lines[^1]);
        Assert.NotEqual(text, (await RunAsync([.. NewSshKey.Command, Comment])).Text);
    }

    /// <summary>Users log in with OpenSSH, so it must accept the key.</summary>
    [Fact(Skip = "needs Linux and ssh-keygen", SkipUnless = nameof(Has.SshKeygen), SkipType = typeof(Has))]
    public async Task OpenSSH_reads_the_key()
    {
        var file = Path.GetTempFileName();
        try
        {
            var pair = (await RunAsync([.. NewSshKey.Command, "c"])).Text.TrimEnd();
            var end = pair.LastIndexOf('\n') + 1;
            File.WriteAllText(file, pair[..end]); // its mode is 0600
            Assert.Equal((0, pair[end..].Replace(" c", "", StringComparison.Ordinal)), await RunAsync(["ssh-keygen", "-y", "-f", file]));
        }
        finally
        {
            File.Delete(file);
        }
    }

    private static async Task<(int Code, string Text)> RunAsync(string[] words)
    {
        var (exit, text, _) = await new ProgramCall(words[0], words[1..]).TryAsync();
        return (exit, text.TrimEnd('\n'));
    }
}
