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

    /// <summary>The log at which reading resumes has more than was read, or is gone.</summary>
    public bool HasGrown => !IsSet || new FileInfo(_path) is not { Exists: true } file || file.Length > _at;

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
        foreach (var path in BinlogArchive.LogFiles(dataDirectory, "binlog").SkipWhile(p => string.CompareOrdinal(p, _path) < 0).ToList())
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
}
