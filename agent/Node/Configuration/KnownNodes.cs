using System.Diagnostics.CodeAnalysis;
using MySqlHa.Backups;

namespace MySqlHa.Configuration;

/// <summary>
/// Reads the API addresses of the nodes in an agent's configuration, for commands on the same machine. It ignores errors, because a file
/// that an agent would refuse may still name nodes.
/// </summary>
public static class KnownNodes
{
    /// <summary>
    /// This node first, then its peers, all with the HTTP port of the file; empty: the file cannot be read, or names no node.
    /// </summary>
    public static IReadOnlyList<PeerAddress> In(string path)
    {
        if (ReaderOf(path) is not { } read)
        {
            return [];
        }

        var http = read.Map("ports", known: null, "")?.Optional("http", ValueText.TryPort, "", 9631) ?? 9631;
        bool TryHost(string given, [MaybeNullWhen(false)] out PeerAddress value) => PeerAddress.TryParse(given, http, out value);
        var own = read.Optional("listen", ValueText.TryAddress, "", "");
        var hosts = read.List<PeerAddress>("peers", TryHost, "").Select(p => p.Host);
        return [.. hosts.Prepend(own).Where(h => h.Length > 0).Distinct().Select(h => new PeerAddress(h, http))];
    }

    /// <summary>Absolute path of the ring key; null: the file cannot be read, or does not name it.</summary>
    public static string? RingKeyOf(string path) => ReaderOf(path)?.Path("ring-key", "");

    /// <summary>The data directory; null: the file cannot be read, or does not name it.</summary>
    public static string? DataOf(string path) => ReaderOf(path)?.Path("data", "");

    /// <summary>Null: the file cannot be read, or names no backups.</summary>
    public static BackupSettings? BackupOf(string path) => ReaderOf(path) is { } read ? BackupSection.Read(read) : null;

    private static OptionsReader? ReaderOf(string path)
    {
        string text;
        try
        {
            text = YamlText.Load(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }

        var ignored = new List<ConfigurationProblem>();
        return YamlText.Read(text, path, ignored) is { } map
            ? new OptionsReader(OptionsReader.Checked(map, known: null, ignored), ignored)
            : null;
    }
}
