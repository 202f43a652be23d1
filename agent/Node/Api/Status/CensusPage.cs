using System.Security.Cryptography;
using System.Text;

namespace MySqlHa.Api;

/// <summary>
/// The web page: one self-contained document, built at startup from the files in Page/. It sends requests only to its own node:
/// <c>/view</c>, <c>/v1</c>, and without a token <c>/census</c>.
/// </summary>
internal static class CensusPage
{
    /// <summary>The order matters: each file builds on the ones before it.</summary>
    public static readonly string[] Styles = ["base.css", "picture.css", "tables.css"];

    /// <summary>The order matters: the last file starts the page.</summary>
    public static readonly string[] Scripts =
    [
        "base.js", "words.js", "asking.js", "verdict.js", "standby.js", "topology.js", "history.js",
        "trends.js", "members.js", "census.js", "load.js", "past.js", "events.js", "actions.js", "work.js",
        "backups.js", "dialog.js", "main.js",
    ];

    private static readonly string Style = string.Concat(Styles.Select(Part));
    private static readonly string Script = string.Concat(Scripts.Select(Part));

    public static byte[] Html { get; } = Encoding.UTF8.GetBytes(
        Part("page.html")
            .Replace("/*style*/", Style, StringComparison.Ordinal)
            .Replace("/*script*/", Script, StringComparison.Ordinal));

    /// <summary>
    /// Allows exactly this style and this script, and requests to the node itself. So text from the cluster can never run as a script.
    /// </summary>
    public static string ContentSecurityPolicy { get; } =
        $"default-src 'none'; style-src '{Hash(Style)}'; script-src '{Hash(Script)}'; "
        + "connect-src 'self'; img-src data:; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static string Hash(string text)
    {
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes(text));
        return $"sha256-{Convert.ToBase64String(digest)}";
    }

    private static string Part(string name)
    {
        var resource = $"MySqlHa.Api.Page.{name}";
        using var stream = typeof(CensusPage).Assembly.GetManifestResourceStream(resource)
            ?? throw new InvalidOperationException($"the page's part {name} is not in this build");
        using var reader = new StreamReader(stream, Encoding.UTF8);
        return reader.ReadToEnd();
    }
}
