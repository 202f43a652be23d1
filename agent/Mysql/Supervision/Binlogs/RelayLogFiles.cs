namespace MySqlHa.Supervision;

/// <summary>
/// Checks the files of the relay log. Recently received data may be only in the page cache, so after a power loss the last file may be
/// empty, full of zeros or missing. mysqld starts all the same, and its applier then ends with an error, or reads the same file again and
/// again.
/// </summary>
public static class RelayLogFiles
{
    /// <summary>How many of the newest files are checked. A host loses only recent data; older files are already synced.</summary>
    private const int Newest = 16;

    /// <summary>Describes what is wrong; null: every file in the index exists and begins like a log.</summary>
    public static string? Problem(string dataDirectory)
    {
        try
        {
            var names = NamesIn(dataDirectory);
            // If a file is missing, mysqld creates a new one with the same name, and adds the name once more.
            return names.GroupBy(n => n).FirstOrDefault(n => n.Count() > 1) is { } twice ? $"{Path.GetFileName(twice.Key)} was missing"
                : names.TakeLast(Newest).Select(n => ProblemOf(dataDirectory, n)).FirstOrDefault(p => p is not null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null; // mysqld is rewriting the index, or has none yet
        }
    }

    private static string[] NamesIn(string dataDirectory) =>
        [.. File.ReadLines(Path.Combine(dataDirectory, "relay.index")).Where(n => n.Length > 0)];

    private static string? ProblemOf(string dataDirectory, string listed)
    {
        var path = Path.Combine(dataDirectory, listed);
        var name = Path.GetFileName(listed);
        if (!File.Exists(path))
        {
            // mysqld removes an applied file from the index, and then deletes it. So it is missing only if the index still names it.
            return NamesIn(dataDirectory).Contains(listed) ? $"{name} is missing" : null;
        }

        using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        Span<byte> magic = stackalloc byte[4];
        return RandomAccess.Read(file, magic, 0) < magic.Length ? $"{name} is empty"
            : magic is [0xfe or 0xfd, (byte)'b', (byte)'i', (byte)'n'] ? null // the latter: encrypted
            : $"{name} does not begin like a relay log";
    }
}
