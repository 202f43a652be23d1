using MySqlHa.Binlogs;

namespace MySqlHa.Supervision;

/// <summary>The position in a running server's binary logs at which reading resumes.</summary>
public sealed class BinlogPosition(string dataDirectory)
{
    private string _path = "";
    private long _at;

    /// <summary>False: reading begins with the first log that is left.</summary>
    public bool IsSet => _path.Length > 0;

    public (string Path, long At) Place => (_path, _at);

    /// <summary>Skips everything that was written so far.</summary>
    public void SkipToEnd()
    {
        if (BinlogArchive.LogFiles(dataDirectory, "binlog").LastOrDefault() is { } last)
        {
            Set(last, new FileInfo(last).Length);
        }
    }

    public void Set(string path, long at)
    {
        _path = path;
        _at = at;
    }

    /// <param name="read">Called for each log in turn. Returns the offset at which the next call resumes.</param>
    /// <param name="cancellation">Checked between two logs.</param>
    public void ReadNew(Func<BinlogReader, long> read, CancellationToken cancellation)
    {
        foreach (var path in Unread())
        {
            cancellation.ThrowIfCancellationRequested();
            using var log = Open(path);
            if (path == _path && _at > 0)
            {
                log.ResumeAt(_at);
            }

            Set(path, read(log));
        }
    }

    /// <summary>Throws <see cref="SupervisionException"/> if the log is encrypted.</summary>
    public static BinlogReader Open(string path) => BinlogReader.Open(path)
        ?? throw new SupervisionException(
            SupervisionError.ArchiveFailed, $"{Path.GetFileName(path)} is encrypted, so this agent cannot read it.");

    /// <summary>The directory has an entry for each schema, so it is listed only after a change of logs. A new log begins empty.</summary>
    private List<string> Unread() => File.Exists(_path) && !File.Exists(BinlogArchive.NextAfter(_path))
        ? [_path]
        : [.. BinlogArchive.LogFiles(dataDirectory, "binlog").SkipWhile(path => string.CompareOrdinal(path, _path) < 0)
            .Where(path => new FileInfo(path).Length > 0)];
}
