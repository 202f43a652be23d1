using MySqlHa.Api;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Notifications;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Units.Configuration;

/// <summary>A file that an editor saved with other line ends than LF means the same, or the error names its line ends.</summary>
public sealed class LineEndTests
{
    public static TheoryData<string> Ends => ["\r", "\r\n"];

    [Theory]
    [MemberData(nameof(Ends))]
    public void A_comment_hides_no_token_and_no_name(string end)
    {
        var digest = new string('a', 64);
        var tokens = TokenFile.Parse($"# tokens{end}anna admin sha256:{digest}{end}");
        Assert.Equal("anna", Assert.Single(tokens).Name);
        Assert.Equal(["db.example.com", "192.0.2.7"], ClientNames.Parse($"# names{end}db.example.com{end}192.0.2.7{end}"));
    }

    [Fact]
    public void A_byte_order_mark_hides_no_token()
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder.File("tokens"), $"\uFEFF{TokenText.Line("anna", "read", "hers")}\r\n");
        Assert.Equal("anna", new TokenStore(new AccessOptions { TokensPath = folder.File("tokens") }).Find("hers")?.Name);
    }

    [Theory]
    [MemberData(nameof(Ends))]
    public void Ring_keys_are_read(string end)
    {
        var text = RingKeys.Of([RingKey.Create("one"), RingKey.Create("two")]).ToFileText();
        Assert.Equal(text, RingKeys.Parse(text.ReplaceLineEndings(end)).ToFileText());

        var single = RingKey.Create("one").ToFileText();
        Assert.Equal(single, RingKey.Parse(single.ReplaceLineEndings(end)).ToFileText());
    }

    [Theory]
    [MemberData(nameof(Ends))]
    public void Yaml_is_read(string end)
    {
        var settings = SettingsFile.Read($"# settings{end}set:{end}  max_connections: 500{end}", "settings.yaml");
        Assert.Equal("500", settings.Set["max_connections"]);
    }

    [Theory]
    [MemberData(nameof(Ends))]
    public async Task A_hook_that_cannot_start_names_its_line_ends(string end)
    {
        using var folder = new TemporaryDirectory();
        var hook = folder.File("event");
        await File.WriteAllTextAsync(hook, $"#!/bin/sh{end}true{end}");
        File.SetUnixFileMode(hook, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var outcome = await HookProcess.RunAsync(
            hook, new Dictionary<string, string>(), TimeSpan.FromMinutes(1), TimeProvider.System, default);
        Assert.Contains("ends with LF, not CRLF", $"{outcome}", StringComparison.Ordinal);
    }
}
