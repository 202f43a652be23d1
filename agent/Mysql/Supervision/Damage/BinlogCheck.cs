using MySqlHa.Binlogs;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>Checks whether a leader's binary logs can be sent to a follower.</summary>
public static class BinlogCheck
{
    /// <summary>What is wrong with the logs that a follower reads next; null: nothing.</summary>
    /// <param name="had">The follower's transactions.</param>
    public static string? Problem(string dataDirectory, GtidSet had, CancellationToken cancellation)
    {
        // A purge changes the index first, so a file that is still listed afterwards was not purged.
        string[] Listed() => [.. File.ReadLines(Path.Combine(dataDirectory, "binlog.index")).Select(line => Path.GetFileName(line))];
        if (Listed().FirstOrDefault(name => !File.Exists(Path.Combine(dataDirectory, name))) is { Length: > 0 } gone
            && Listed().Contains(gone))
        {
            return $"the binary log {gone} is missing";
        }

        var logs = BinlogSizes.Read(dataDirectory);
        var first = logs.FirstToKeep(had);
        return logs.Logs.Select(l => l.Path).SkipWhile(path => first is not null && path != first).Take(2)
            .Select(path => DamageAt(path, cancellation) is { } at ? $"the binary log {Path.GetFileName(path)} is damaged at byte {at}"
                : null)
            .FirstOrDefault(problem => problem is not null);
    }

    private static long? DamageAt(string path, CancellationToken cancellation)
    {
        using var log = BinlogReader.Open(path);
        var hasChecksums = false;
        while (log?.Next() == true)
        {
            cancellation.ThrowIfCancellationRequested();
            hasChecksums |= log.Type == BinlogEvent.FormatDescription && log.HasChecksums();
            if (hasChecksums && !log.IsIntact())
            {
                return log.Start;
            }
        }

        return log is { Torn: true } && !log.EndedWhileWritten() ? log.Start : null;
    }
}
