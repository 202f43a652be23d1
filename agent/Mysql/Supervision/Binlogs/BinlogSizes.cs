using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>The binary logs of a data directory and their sizes, oldest first. Only their headers are read.</summary>
public sealed record BinlogSizes(IReadOnlyList<(string Path, long Bytes, GtidSet? Before)> Logs)
{
    public long Bytes => Logs.Sum(l => l.Bytes);

    public long LastBytes => Logs is [.., var last] ? last.Bytes : 0;

    public static BinlogSizes Read(string directory) =>
        new([.. BinlogArchive.LogFiles(directory, "binlog")
            .Select(path => (path, new FileInfo(path).Length, BinlogFile.ReadBefore(path)))]);

    /// <summary>The same as <see cref="LastBytes"/>, without reading any log.</summary>
    public static long LastBytesIn(string directory) =>
        BinlogArchive.LogFiles(directory, "binlog").LastOrDefault() is { } last ? new FileInfo(last).Length : 0;

    /// <summary>
    /// Returns the log before which the wanted bytes are freed, or as many as possible. All transactions before it are in
    /// <paramref name="had"/>. Null: keep all logs.
    /// </summary>
    public string? FirstToKeep(GtidSet had, long wanted = long.MaxValue)
    {
        string? first = null;
        var older = 0L;
        var freed = 0L;
        for (var i = 1; i < Logs.Count && freed < wanted; i++)
        {
            older += Logs[i - 1].Bytes;
            if (Logs[i].Before is { } before && had.Contains(before))
            {
                first = Logs[i].Path;
                freed = older;
            }
        }

        return first;
    }

    /// <summary>The bytes of the logs before this one; null: none.</summary>
    public long BytesBefore(string? first) => first is null ? 0 : Logs.TakeWhile(l => l.Path != first).Sum(l => l.Bytes);
}
