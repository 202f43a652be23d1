using System.Text;
using MySqlHa.Infra.Plan;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>`pulumi config set KEY &lt; FILE`, with files in common encodings and line endings.</summary>
public sealed class SavedTextTests
{
    private const string PrivateKey = "-----BEGIN OPENSSH PRIVATE KEY-----\nb3Blbn\n-----END OPENSSH PRIVATE KEY-----\n";
    private const string PublicKey = "ssh-ed25519 AAAAC3Nz me@desk";
    private const string Settings = """{"sql_mode": "ANSI_QUOTES"}""";

    public static TheoryData<string, string> Saved => new()
    {
        { "utf-8", "\n" }, { "utf-8", "\r\n" }, { "utf-8 with a mark", "\n" }, { "utf-8 with a mark", "\r\n" }, { "utf-8", "\r" },
    };

    [Theory]
    [MemberData(nameof(Saved))]
    public void Keys_and_settings_are_read_whichever_way_their_file_was_saved(string encoding, string lineEnd)
    {
        string Given(string text) => DecodeLikePulumi(text, encoding, lineEnd);
        Assert.Equal(PrivateKey, SavedText.Clean(Given(PrivateKey)));
        var settings = Good.Settings(
            ("sshPublicKey", Given(PublicKey + "\n")), ("sshPrivateKey", Given(PrivateKey)), ("mysqlSettings", Given(Settings + "\n")),
            ("group", Given("orders\n")));
        Assert.Equal((PublicKey, "ANSI_QUOTES", "orders"), (settings.SshPublicKey, settings.MysqlSettings["sql_mode"], settings.Group));
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-16 without a mark")]
    public void A_key_in_UTF_16_is_refused_with_its_cause(string encoding)
    {
        var given = DecodeLikePulumi(PrivateKey, encoding, "\r\n");
        var wrong = Assert.Throws<PlanException>(() => Good.Settings(("sshPublicKey", PublicKey), ("sshPrivateKey", given)));
        Assert.Contains("sshPrivateKey contains characters that are not UTF-8: save the text as UTF-8", wrong.Problems);

        given = DecodeLikePulumi(PublicKey, encoding, "\r\n");
        wrong = Assert.Throws<PlanException>(() => Good.Settings(("sshPublicKey", given), ("sshPrivateKey", PrivateKey)));
        Assert.Contains("sshPublicKey contains characters that are not UTF-8: save the text as UTF-8", wrong.Problems);
    }

    [Fact]
    public void Undecodable_characters_are_refused_with_a_remedy()
    {
        var given = DecodeLikePulumi("""{"sql_mode": "ä"}""", "latin1", "\n");
        var wrong = Assert.Throws<PlanException>(() => Good.Settings(("mysqlSettings", given)));
        Assert.Equal(["mysqlSettings contains characters that are not UTF-8: save the text as UTF-8"], wrong.Problems);
        Assert.Equal("orders", Good.Settings(("group", "orders"), ("mysqlSettings", """{"sql_mode": "ä"}""")).Group);
    }

    /// <summary>Pulumi reads the file's bytes as UTF-8 and replaces invalid sequences with U+FFFD.</summary>
    private static string DecodeLikePulumi(string text, string encoding, string lineEnd)
    {
        var kind = Encoding.GetEncoding(encoding.Split(' ')[0]);
        var mark = encoding is "utf-8" or "utf-16 without a mark" or "latin1" ? [] : kind.GetPreamble();
        return Encoding.UTF8.GetString([.. mark, .. kind.GetBytes(text.Replace("\n", lineEnd, StringComparison.Ordinal))]);
    }
}
