using System.Text;
using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Supervision;

/// <summary>Passes the events of binary logs to <see cref="Numberings"/>.</summary>
public sealed class NumberingLog(Numberings numberings)
{
    /// <summary>No more of a statement than this is read.</summary>
    private const int LongestStatement = 1 << 20;

    /// <summary>A table map begins with an id and flags. Two names follow, each between its length and a zero.</summary>
    private const int NamesAt = 8;

    private (string Source, long Number)? _transaction;
    private bool _isFirstHand;

    /// <summary>Gets the tables that each statement defines.</summary>
    public Action<IEnumerable<TableName>> Defined { get; init; } = _ => { };

    /// <summary>Other statements are skipped.</summary>
    public Func<GtidSet, bool> Counts { get; init; } = _ => true;

    /// <summary>The last transaction that was read; empty: none.</summary>
    public GtidSet Last => _transaction is var (source, number) ? GtidSet.Of(source, number) : GtidSet.Empty;

    /// <summary>Reads events that another server has logged.</summary>
    public void ReadReplayed(byte[] events)
    {
        using var log = BinlogReader.Open(new MemoryStream(events, writable: false));
        while (log?.Next() == true)
        {
            Add(log, leads: null);
        }
    }

    /// <summary>Reads what a running server has logged since the last call. Throws <see cref="SupervisionException"/>.</summary>
    /// <param name="leads">Clients see this server's results, even of the statements that it replays for a link or as a standby.</param>
    public void ReadNew(BinlogPosition position, Func<bool> leads) => position.ReadNew(
        log =>
        {
            // The end of a log that is being written may be within an event.
            var skipped = log.End;
            log.ResumeAt((log.Next() ? log.InPlace : log.EndedWhileWritten()) ? skipped : BinlogReader.Magic.Length);
            while (log.Next())
            {
                if (log.End > skipped)
                {
                    Add(log, leads);
                }
            }

            return Math.Max(log.End, skipped);
        },
        CancellationToken.None);

    private static TableName? TableOf(ReadOnlySpan<byte> map)
    {
        var nameAt = map.Length > NamesAt ? NamesAt + map[NamesAt] + 2 : map.Length;
        return nameAt < map.Length && nameAt + map[nameAt] < map.Length
            ? new TableName(Text(map, NamesAt), Text(map, nameAt))
            : null;

        static string Text(ReadOnlySpan<byte> map, int at) => Encoding.UTF8.GetString(map.Slice(at + 1, map[at]));
    }

    /// <param name="leads">Null: another server has logged the event.</param>
    private void Add(BinlogReader log, Func<bool>? leads)
    {
        if (log.Type is BinlogEvent.Gtid or BinlogEvent.TaggedGtid)
        {
            _transaction = BinlogGtids.Read(log);
            _isFirstHand = log.Type == BinlogEvent.Gtid && BinlogGtids.IsFirstHand(log);
        }
        else if (log.Type == BinlogEvent.TableMap && numberings.WatchesRows && TableOf(log.Body(1024)) is { } table)
        {
            numberings.Written(table);
        }
        else if (log.Type == BinlogEvent.TransactionPayload)
        {
            numberings.WrittenAnywhere();
        }
        else if (log.Type == BinlogEvent.Query
            && BinlogQuery.Read(log.Body(LongestStatement), LongestStatement) is { OnlyFrames: false } query && Counts(Last))
        {
            var statement = query.ToStatement();
            numberings.Add(statement, Last, isOwn: leads is not null && (_isFirstHand || leads()));
            Defined(statement.Ddl?.Tables ?? []);
        }
    }
}
