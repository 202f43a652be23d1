using MySqlHa.Binlogs;

namespace MySqlHa.Supervision;

/// <summary>The log's last transaction so far, until its last event was seen.</summary>
internal sealed class LastTransaction
{
    private bool _first;

    public (string Source, long Number)? Open { get; set; }

    /// <summary>A table was created, either by a whole transaction, or by the first part of CREATE TABLE … SELECT.</summary>
    public bool IsUnclear { get => field && Open is not null; private set; }

    /// <summary>Returns false if the GTID has an unknown format.</summary>
    public bool BeginsWith(BinlogReader log)
    {
        Open = BinlogGtids.Read(log);
        _first = true;
        IsUnclear = false;
        return Open is not null;
    }

    public bool EndsWith(BinlogReader log)
    {
        var first = _first;
        _first = false;
        IsUnclear = false;
        return log.Type switch
        {
            BinlogEvent.Xid or BinlogEvent.XaPrepare or BinlogEvent.TransactionPayload => true,
            BinlogEvent.Query => EndsWith(BinlogQuery.Read(log.Body(BinlogQuery.LongestHead)), first),
            _ => false,
        };
    }

    private bool EndsWith(BinlogQuery? query, bool first)
    {
        if (!first)
        {
            return query?.Text is "COMMIT" or "ROLLBACK";
        }

        IsUnclear = query is null || (!query.EngineCommits && query.Text.StartsWith("CREATE TABLE", StringComparison.Ordinal));
        return !IsUnclear && query!.Text != "BEGIN" && !query.Text.StartsWith("XA START", StringComparison.Ordinal);
    }
}
