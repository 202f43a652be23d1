using System.Collections.Immutable;
using MySqlHa.Binlogs;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>What errant transactions did.</summary>
/// <param name="Ends">Transactions that ended an XA transaction.</param>
/// <param name="Data">Transactions that changed data: manual writes.</param>
/// <param name="NotFound">Transactions that are in no log any more. All others changed nothing.</param>
public sealed record ErrantsRead(ImmutableArray<XaEnd> Ends, GtidSet Data, GtidSet NotFound);

/// <summary>
/// Reads what errant transactions did from the binary logs of a running server. Only events since the last call are read, because reports
/// may write errant transactions every second.
/// </summary>
public sealed class ErrantLog(string dataDirectory)
{
    private readonly Lock _gate = new();
    private readonly List<XaEnd> _ends = [];
    private readonly GtidCollector _data = new();
    private readonly GtidCollector _seen = new();
    private readonly Dictionary<string, long> _wanted = []; // by source: the first number
    private readonly BinlogPosition _position = new(dataDirectory);

    /// <summary>Throws <see cref="SupervisionException"/> if a log cannot be read.</summary>
    public ErrantsRead Read(GtidSet wanted, CancellationToken cancellation)
    {
        lock (_gate)
        {
            foreach (var (source, number) in wanted.Each())
            {
                _wanted[source] = Math.Min(number, _wanted.GetValueOrDefault(source, number));
            }

            if (_position.IsSet)
            {
                _position.ReadNew(Walk, cancellation);
            }

            var missing = wanted.Minus(_seen.ToSet());
            if (!missing.IsEmpty && BinlogFile.FirstWith(dataDirectory, missing) is { } path)
            {
                _position.Set(path, 0);
                _position.ReadNew(Walk, cancellation);
            }

            return new ErrantsRead(
                [.. _ends.Where(e => wanted.Contains(e.Source, e.Number))], _data.ToSet().Common(wanted), wanted.Minus(_seen.ToSet()));
        }
    }

    /// <summary>How an XA transaction ended on this server last; null: no remaining log records it.</summary>
    public static bool? EndOf(string dataDirectory, string branch, CancellationToken cancellation)
    {
        foreach (var path in BinlogArchive.LogFiles(dataDirectory, "binlog").Reverse())
        {
            cancellation.ThrowIfCancellationRequested();
            using var log = BinlogPosition.Open(path);
            bool? found = null;
            while (log.Next())
            {
                if (log.Type == BinlogEvent.Query && BinlogQuery.Read(log.Body(BinlogQuery.LongestHead)) is { } query
                    && XaEnd.Read("", 0, query.Text) is { } end && end.Branch == branch)
                {
                    found = end.Commit;
                }
            }

            if (found is not null)
            {
                return found;
            }
        }

        return null;
    }

    /// <summary>
    /// Those of these XA transactions that are prepared and not ended, by the newest logs. The search stops when it has found enough, at
    /// an encrypted log, or when it is cancelled.
    /// </summary>
    public static IReadOnlySet<string> Prepared(
        string dataDirectory, IReadOnlySet<string> branches, int enough, CancellationToken cancellation)
    {
        const string Prepares = "XA END ";
        var isOpen = new Dictionary<string, bool>();
        foreach (var path in BinlogArchive.LogFiles(dataDirectory, "binlog").Reverse()
            .TakeWhile(_ => isOpen.Count(b => b.Value) < enough && !cancellation.IsCancellationRequested))
        {
            using var log = BinlogReader.Open(path);
            if (log is null)
            {
                break; // this log may end transactions that older logs prepared
            }

            var inFile = new Dictionary<string, bool>();
            while (log.Next())
            {
                var text = log.Type == BinlogEvent.Query ? BinlogQuery.Read(log.Body(BinlogQuery.LongestHead))?.Text ?? "" : "";
                var prepares = text.StartsWith(Prepares, StringComparison.Ordinal);
                if ((prepares ? text[Prepares.Length..] : XaEnd.Read("", 0, text)?.Branch) is { } branch && branches.Contains(branch))
                {
                    inFile[branch] = prepares;
                }
            }

            isOpen = isOpen.UnionBy(inFile, b => b.Key).ToDictionary(); // a later log counts
        }

        return isOpen.Where(b => b.Value).Select(b => b.Key).ToHashSet();
    }

    /// <summary>Returns where the last whole transaction ends.</summary>
    private long Walk(BinlogReader log)
    {
        var from = log.End;
        (string Source, long Number)? current = null;
        while (log.Next())
        {
            if (log.Type is BinlogEvent.Gtid or BinlogEvent.TaggedGtid)
            {
                from = log.Start;
                current = BinlogGtids.Read(log) is { } gtid && _wanted.TryGetValue(gtid.Source, out var first) && gtid.Number >= first
                    ? gtid
                    : null;
                if (current is { } own)
                {
                    _seen.Add(own.Source, own.Number);
                }
            }
            else if (current is { } own)
            {
                Note(log, own.Source, own.Number);
            }
        }

        // The last transaction may be incomplete, so it is read again.
        return from;
    }

    private void Note(BinlogReader log, string source, long number)
    {
        if (log.Type is BinlogEvent.Xid or BinlogEvent.XaPrepare or BinlogEvent.TransactionPayload)
        {
            _data.Add(source, number);
        }
        else if (log.Type == BinlogEvent.Query && BinlogQuery.Read(log.Body(BinlogQuery.LongestHead)) is { } query)
        {
            if (query.EngineCommits)
            {
                _data.Add(source, number);
            }
            else if (XaEnd.Read(source, number, query.Text) is { } end && !_ends.Contains(end))
            {
                _ends.Add(end);
            }
        }
    }
}
