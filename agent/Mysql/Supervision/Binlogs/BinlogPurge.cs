using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// Purges binary logs of a stopped server. A full disk has no room for a new index, so the files go first, oldest first, and the index
/// follows. If that is interrupted, <see cref="Complete"/> does the rest before mysqld starts. The last log always stays: crash recovery, a
/// promise and a rewind read no other one.
/// </summary>
public static class BinlogPurge
{
    /// <summary>Throws <see cref="SupervisionException"/> if a server uses the data.</summary>
    /// <param name="had">A log is deleted only if all its transactions are in this set.</param>
    /// <param name="wanted">No further log is deleted when so many bytes are freed.</param>
    /// <returns>The bytes that were freed.</returns>
    public static long Run(string directory, GtidSet had, long wanted = long.MaxValue)
    {
        DataInUse.RequireUnused(directory);
        var logs = Listed(directory);
        var gone = logs.FirstToKeep(had, wanted) is { } first ? logs.Logs.TakeWhile(l => l.Path != first).ToList() : [];
        foreach (var (path, _, _) in gone)
        {
            File.Delete(path);
            DurableDirectory.Sync(directory); // a power failure must leave no hole between the logs
        }

        Complete(directory);
        return gone.Sum(l => l.Bytes);
    }

    /// <summary>The transactions before the last log, which the server has committed. Those from a clone are missing.</summary>
    public static GtidSet Committed(string directory) =>
        Listed(directory).Logs.Select(l => l.Before).OfType<GtidSet>().LastOrDefault() ?? GtidSet.Empty;

    /// <summary>Removes the oldest logs from the index if their files are gone.</summary>
    public static void Complete(string directory)
    {
        var lines = Lines(directory);
        var left = lines.SkipWhile(l => !File.Exists(PathOf(directory, l))).ToList();
        if (left.Count == lines.Count || left.Count == 0)
        {
            return;
        }

        DataInUse.RequireUnused(directory);
        SecretFile.Replace(IndexOf(directory), string.Concat(left.Select(l => l + "\n")));
        DurableDirectory.Sync(directory);
    }

    /// <summary>The last log that mysqld will read; null: it is missing.</summary>
    internal static string? LastListed(string directory) =>
        Lines(directory).TakeLast(1).Select(line => PathOf(directory, line)).FirstOrDefault(File.Exists);

    /// <summary>A server that was killed while it began a log leaves a file that the index lacks, and that it will not read.</summary>
    private static BinlogSizes Listed(string directory)
    {
        var listed = Lines(directory).Select(l => PathOf(directory, l)).ToHashSet();
        return new BinlogSizes([.. BinlogSizes.Read(directory).Logs.Where(l => listed.Contains(l.Path))]);
    }

    private static List<string> Lines(string directory) =>
        File.Exists(IndexOf(directory)) ? [.. File.ReadLines(IndexOf(directory)).Where(l => l.Length > 0)] : [];

    private static string IndexOf(string directory) => Path.Combine(directory, "binlog.index");

    private static string PathOf(string directory, string line) => Path.Combine(directory, Path.GetFileName(line));
}
