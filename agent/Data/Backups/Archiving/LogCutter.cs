using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>
/// Divides a running leader's binary log into pieces, in its order. It takes only transactions that the server reports as executed. The log
/// also contains others, whose clients still wait for the commit, and which a failover may undo.
/// </summary>
/// <param name="dataDirectory">The directory with the binary logs.</param>
/// <param name="maxBytes">The maximum size of a piece, in bytes.</param>
internal sealed class LogCutter(string dataDirectory, long maxBytes = LogObjectFormat.MaxBytes)
{
    private string? _path;
    private long _at;
    private LargeTransaction? _large;
    private (string? Path, long At, LargeTransaction? Large) _before;

    /// <summary>
    /// Returns the next piece; null: there is nothing more to take now. Throws <see cref="SupervisionException"/> if a log is encrypted or
    /// damaged.
    /// </summary>
    /// <param name="archived">Transactions to leave out.</param>
    /// <param name="executed">What the server has executed, read before this call.</param>
    /// <param name="cancellation">Checked before each log file.</param>
    public LogPiece? Next(GtidSet archived, GtidSet executed, CancellationToken cancellation)
    {
        _before = (_path, _at, _large);
        try
        {
            return NextPiece(archived, executed, cancellation);
        }
        catch
        {
            UndoLast();
            throw;
        }
    }

    /// <summary>Makes the next call begin where the last one began. Call this if the last piece was not archived.</summary>
    public void UndoLast() => (_path, _at, _large) = _before;

    /// <summary>Makes the next call search all logs again.</summary>
    public void SearchAgain() => (_path, _at, _large) = (null, 0, null);

    private LogPiece? NextPiece(GtidSet archived, GtidSet executed, CancellationToken cancellation)
    {
        var wanted = executed.Minus(archived);
        _path ??= wanted.IsEmpty ? null : BinlogFile.FirstWith(dataDirectory, wanted);
        if (wanted.IsEmpty || _path is null)
        {
            return null;
        }

        var remaining = BinlogArchive.LogFiles(dataDirectory, "binlog")
            .SkipWhile(path => string.CompareOrdinal(path, _path) < 0)
            .ToList();
        foreach (var path in remaining)
        {
            cancellation.ThrowIfCancellationRequested();
            if (path != _path)
            {
                _path = path;
                _at = 0;
                _large = null;
            }

            using var log = BinlogPosition.Open(path);
            using var writer = new PieceWriter(log, Path.GetFileName(path));
            var (piece, stopped) = Cut(log, writer, archived, executed);
            if (piece is not null || stopped)
            {
                return piece;
            }
        }

        return null;
    }

    /// <summary>Returns no piece, and false for Stopped, if the rest of this log has no wanted transactions.</summary>
    private (LogPiece? Piece, bool Stopped) Cut(
        BinlogReader log, PieceWriter piece, GtidSet archived, GtidSet executed)
    {
        if (_large is not null)
        {
            return (CutLarge(piece), false);
        }

        log.ResumeAt(Math.Max(_at, log.End));
        while (BinlogTransaction.Next(log) is { } next)
        {
            if (archived.Contains(next.Source, next.Number))
            {
                _at = next.End;
                continue;
            }

            // A client still waits for this commit, and so do the clients of all later transactions.
            var waits = !executed.Contains(next.Source, next.Number);
            if (waits || piece.Length + next.End - next.Start > maxBytes)
            {
                if (!piece.IsEmpty || waits)
                {
                    return (piece.IsEmpty ? null : piece.ToPiece(), true);
                }

                _large = new LargeTransaction(next, 0, next.Start);
                return (CutLarge(piece), true);
            }

            piece.Add(next);
            _at = next.End;
        }

        return (piece.IsEmpty ? null : piece.ToPiece(), false);
    }

    private LogPiece CutLarge(PieceWriter piece)
    {
        var (part, rest) = piece.Part(_large!, maxBytes);
        if (rest is null)
        {
            _at = _large!.Transaction.End;
        }

        _large = rest;
        return part;
    }
}
