using MySqlHa.Binlogs;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// R24: a binary log of a server that ran with one flush. A log that cannot be read throws <see cref="SupervisionException"/> with
/// <see cref="SupervisionError.ReplayFailed"/>.
/// </summary>
/// <param name="path">Another log than the last one.</param>
public sealed class ReplayLog(string dataDirectory, string? path = null)
{
    private const string XaStart = "XA START ";
    private const int LongestDefinition = 64 << 20;

    /// <summary>Small logs may have been rotated within one commit, so whole logs are searched until they have this size.</summary>
    private const int SearchedBytes = 1 << 20;

    private readonly string _path = path ?? BinlogPurge.LastListed(dataDirectory) ?? throw Failed("the last binary log is missing");
    private long _lastEnd;
    private long _length;
    private bool _isTorn;

    /// <summary>
    /// The logs of which InnoDB may lack transactions, oldest first. MySQL begins a new file without syncing the redo log, so the last one
    /// is not enough.
    /// </summary>
    public static List<ReplayLog> Needed(string dataDirectory, GtidSet inEngine)
    {
        var last = new ReplayLog(dataDirectory);
        var logs = new List<ReplayLog>();
        foreach (var log in last.Earlier().Prepend(last))
        {
            logs.Insert(0, log);
            var before = BinlogFile.ReadBefore(log._path) ?? throw log.Damaged(0);
            if (inEngine.Contains(before))
            {
                return logs;
            }
        }

        throw Failed($"InnoDB lacks transactions from before {Path.GetFileName(logs[0]._path)}, the oldest log");
    }

    /// <summary>Reads the complete transactions. <see cref="CutTornEnd"/> needs all of them to be read.</summary>
    public IEnumerable<LoggedCommit> Read()
    {
        using var log = BinlogReader.Open(_path) ?? throw Damaged(0);
        ReadHead(log);
        var last = new LastTransaction();
        var content = new Content(Path.GetFileName(_path));
        while (log.Next())
        {
            if (!IsWhole(log))
            {
                if (!log.EndsInUnwrittenSectors())
                {
                    throw Damaged(log.Start);
                }

                _isTorn = true;
                yield break;
            }

            if (last.Open is null && log.Type is BinlogEvent.Rotate or BinlogEvent.Stop)
            {
                continue;
            }

            var begins = log.Type is BinlogEvent.Gtid or BinlogEvent.TaggedGtid;
            if (last.Open is not var (source, number))
            {
                var isBegun = begins && last.BeginsWith(log);
                if (!isBegun)
                {
                    throw Damaged(log.Start);
                }

                content = new Content(Path.GetFileName(_path)) { Start = log.Start };
                continue;
            }

            if (begins || log.Type == BinlogEvent.Incident)
            {
                throw Damaged(log.Start);
            }

            content.Add(log);
            var ends = last.EndsWith(log);
            if (ends || (last.IsUnclear && !IsFollowedByRows(log)))
            {
                last.Open = null;
                _lastEnd = log.End;
                yield return new LoggedCommit(source, number, content.Kind, content.Branch)
                {
                    File = _path,
                    Start = content.Start,
                    End = log.End,
                };
            }
        }

        if (log.Torn && !log.EndedWhileWritten() && !log.EndsInUnwrittenSectors())
        {
            throw Damaged(log.Start);
        }

        _isTorn = log.Torn || last.Open is not null;
    }

    /// <summary>
    /// The XA statements of the logs right before this one, newest first. A rotation does not wait for XA COMMIT and XA ROLLBACK, so
    /// the next head lacks them. A log that is encrypted or has no checksums was written with two flushes, and is left out.
    /// </summary>
    public IEnumerable<LoggedCommit> EarlierXaStatements()
    {
        var searched = 0L;
        foreach (var log in Earlier().TakeWhile(log => searched < SearchedBytes && HasChecksums(log._path)))
        {
            searched += new FileInfo(log._path).Length;
            foreach (var statement in log.Read().Where(commit => commit.Branch is not null).Reverse())
            {
                yield return statement;
            }
        }
    }

    /// <summary>
    /// Removes half a transaction at the end, so that the next start counts no more than was replayed. Throws <see cref="IOException"/> if
    /// the log has changed since it was read.
    /// </summary>
    public void CutTornEnd()
    {
        if (!_isTorn)
        {
            return;
        }

        using var file = new FileStream(_path, FileMode.Open, FileAccess.Write);
        if (file.Length != _length)
        {
            throw new IOException($"'{_path}' has {file.Length} bytes, but had {_length} when it was read, so it is not cut");
        }

        file.SetLength(_lastEnd);
        file.Flush(flushToDisk: true);
        _isTorn = false;
    }

    public static SupervisionException Failed(string why) => new(
        SupervisionError.ReplayFailed,
        $"the last commits cannot be replayed from the binary log: {why}. Replace this data; see docs/operation/one-flush.md");

    /// <summary>MySQL logs CREATE TABLE … SELECT with this ending.</summary>
    private static bool IsFollowedByRows(BinlogReader log) =>
        log.Body(LongestDefinition).AsSpan(..^sizeof(uint)).EndsWith(" START TRANSACTION"u8);

    private static bool HasChecksums(string file)
    {
        using var log = BinlogReader.Open(file);
        return log is not null && log.Next() && log.HasChecksums();
    }

    /// <summary>Newest first.</summary>
    private IEnumerable<ReplayLog> Earlier() => BinlogArchive.LogFiles(dataDirectory, "binlog")
        .TakeWhile(file => Path.GetFileName(file) != Path.GetFileName(_path))
        .Reverse()
        .Select(file => new ReplayLog(dataDirectory, file));

    private void ReadHead(BinlogReader log)
    {
        foreach (var expected in (BinlogEvent[])[BinlogEvent.FormatDescription, BinlogEvent.PreviousGtids])
        {
            if (!log.Next() || log.Type != expected || !IsWhole(log))
            {
                throw Damaged(log.Start);
            }
        }

        _lastEnd = log.End;
        _length = new FileInfo(_path).Length;
        _isTorn = false; // until this reading reaches the end
    }

    private static bool IsWhole(BinlogReader log) => log.InPlace && log.IsIntact();

    private SupervisionException Damaged(long at) => Failed($"{Path.GetFileName(_path)} is damaged at byte {at}");

    /// <summary>What the events of one transaction have shown so far.</summary>
    private sealed class Content(string file)
    {
        private bool _hasRows;
        private string? _started;

        public long Start { get; init; }

        public CommitKind Kind { get; private set; }

        public string? Branch { get; private set; }

        public void Add(BinlogReader log)
        {
            switch (log.Type)
            {
                case BinlogEvent.TableMap:
                    _hasRows = true;
                    break;
                case BinlogEvent.TransactionPayload:
                    Kind = CommitKind.Rows;
                    break;
                case BinlogEvent.Xid:
                    Kind = _hasRows ? CommitKind.Rows : CommitKind.Definition;
                    break;
                case BinlogEvent.XaPrepare when _hasRows:
                    var isOnePhase = log.Body(1) is [1];
                    Kind = isOnePhase ? CommitKind.Rows : CommitKind.XaPrepare;
                    Branch = isOnePhase ? null : _started;
                    break;
                case BinlogEvent.Query:
                    var query = BinlogQuery.Read(log.Body(BinlogQuery.LongestHead))
                        ?? throw Failed($"the statement at byte {log.Start} of {file} has an unknown format");
                    Add(query);
                    break;
            }
        }

        private void Add(BinlogQuery query)
        {
            if (query.EngineCommits)
            {
                Kind = CommitKind.Definition;
            }
            else if (query.Text.StartsWith(XaStart, StringComparison.Ordinal))
            {
                _started = query.Text[XaStart.Length..];
            }
            else if (XaEnd.Read("", 0, query.Text) is { } end)
            {
                Kind = end.Commit ? CommitKind.XaCommit : CommitKind.XaRollback;
                Branch = end.Branch;
            }
        }
    }
}
