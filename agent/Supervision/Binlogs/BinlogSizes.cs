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

    /// <summary>Returns the newest log whose preceding transactions are all in <paramref name="had"/>. Null: keep all logs.</summary>
    public string? FirstToKeep(GtidSet had) =>
        Logs.Skip(1).Where(l => l.Before is { } before && had.Contains(before)).Select(l => l.Path).LastOrDefault();
}
