using System.Globalization;
using MySqlHa.Binlogs;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// R10: finds what a crashed leader's last binary log contains beyond the start of the next epoch, and whether InnoDB would roll it back if
/// it were removed. Changes nothing. The whole log must be undamaged from its first byte, because otherwise the beginnings of transactions
/// are not certain.
/// </summary>
/// <param name="Transactions">The whole transactions from <paramref name="From"/> on; empty: there is nothing to cut.</param>
/// <param name="From">Where the first of them begins, in bytes.</param>
/// <param name="HeadEnd">Where the log's own head ends and its first transaction begins.</param>
/// <param name="Refusal">Why it must not be cut; null: it may be, or there is nothing to cut.</param>
internal sealed record BinlogTail(GtidSet Transactions, long From, long HeadEnd, long Length, string? Refusal)
{
    /// <param name="keep">The transactions that the next epoch began with.</param>
    /// <param name="began">The transactions that this server's own epoch began with; the engine had committed them by then.</param>
    public static BinlogTail Find(string path, GtidSet keep, GtidSet began)
    {
        using var log = BinlogReader.Open(path);
        return log is null ? Refuse("it is encrypted, or is not a log") : new Walk(log, keep, began).Find();
    }

    private static BinlogTail Refuse(string why) => new(GtidSet.Empty, 0, 0, 0, why);

    /// <summary>Where in a transaction the walk is.</summary>
    private enum Place
    {
        Between,
        Begun,
        Inside,
    }

    private sealed class Walk(BinlogReader log, GtidSet keep, GtidSet began)
    {
        private readonly GtidCollector _whole = new();
        private (string Source, long Number) _current;
        private Place _place;
        private long _from = -1;

        public BinlogTail Find()
        {
            if (ReadHead() is { } wrong)
            {
                return RefuseHere(wrong);
            }

            var head = log.End;
            while (log.Next())
            {
                var refusal = IsWhole() ? ReadEvent() : $"an event of type {(int)log.Type} is damaged";
                if (refusal is not null)
                {
                    return RefuseHere(refusal);
                }
            }

            if (log.Torn && !log.EndedWhileWritten())
            {
                return RefuseHere("what follows is damaged");
            }

            var length = log.Torn ? Math.Max(log.Start, head) : log.End;
            var tail = _whole.ToSet();
            // Half a transaction at the end is cut off by mysqld itself.
            return new BinlogTail(tail, tail.IsEmpty ? length : _from, head, length, null);
        }

        private BinlogTail RefuseHere(string why) =>
            Refuse(string.Create(CultureInfo.InvariantCulture, $"at byte {log.Start}: {why}"));

        private string? ReadHead()
        {
            if (!log.Next() || log.Type != BinlogEvent.FormatDescription)
            {
                return "it does not begin with a format description";
            }

            if ((log.Flags & BinlogReader.InUse) == 0)
            {
                return "it was closed cleanly: mysqld was shut down, or has been started since";
            }

            if (!log.HasChecksums())
            {
                return "its events have no checksums";
            }

            if (!IsWhole() || !log.Next() || log.Type != BinlogEvent.PreviousGtids || !IsWhole())
            {
                return "its header is damaged";
            }

            return BinlogGtids.ReadSet(log.Body(BinlogFile.LargestSet)) is not { } before
                ? "its list of earlier transactions has an unknown format"
                : !keep.Contains(before) ? $"an earlier log also holds transactions that would have to be cut: {before.Minus(keep)}"
                : null;
        }

        private bool IsWhole() => log.InPlace && log.IsIntact();

        private string? ReadEvent() => log.Type switch
        {
            BinlogEvent.Stop => "mysqld was shut down cleanly, which confirms waiting commits to clients",
            BinlogEvent.Rotate => "the log continues in another file",
            BinlogEvent.XaPrepare when _from >= 0 => "it contains an XA transaction",
            BinlogEvent.AnonymousGtid => "it contains a transaction without a GTID",
            BinlogEvent.Incident => "mysqld noted that events are missing in it",
            BinlogEvent.Gtid or BinlogEvent.TaggedGtid => Begin(),
            _ => _from < 0 ? null : ReadTailEvent(),
        };

        private string? Begin()
        {
            if (BinlogGtids.Read(log) is not { } gtid)
            {
                return "a GTID has an unknown format";
            }

            var kept = keep.Contains(gtid.Source, gtid.Number);
            if (kept)
            {
                return _from < 0 ? null : $"{gtid.Source}:{gtid.Number}, which is to be kept, follows a transaction that is not";
            }

            if (began.Contains(gtid.Source, gtid.Number))
            {
                return $"{gtid.Source}:{gtid.Number} was committed before this server led";
            }

            if (_place != Place.Between)
            {
                return $"{gtid.Source}:{gtid.Number} begins within another transaction";
            }

            _from = _from < 0 ? log.Start : _from;
            _current = gtid;
            _place = Place.Begun;
            return null;
        }

        /// <summary>Handles an event after the first one that is not kept.</summary>
        private string? ReadTailEvent() => (_place, log.Type) switch
        {
            (Place.Begun or Place.Inside, BinlogEvent.Query) => BinlogQuery.Read(log.Body(BinlogQuery.LongestHead)) is { } query
                ? Take(query)
                : "a statement has an unknown format",
            (Place.Begun, BinlogEvent.TransactionPayload) => "a transaction is compressed, so its content cannot be checked",
            (Place.Inside, BinlogEvent.Xid) => End(),
            (Place.Inside, _) => null,
            _ => $"an event of type {(int)log.Type} is outside a transaction",
        };

        private string? Take(BinlogQuery query)
        {
            if (_place == Place.Begun && query.EngineCommits)
            {
                return End();
            }

            if (query.Text.StartsWith("XA ", StringComparison.Ordinal))
            {
                return "it contains an XA transaction";
            }

            if (_place == Place.Begun)
            {
                _place = Place.Inside;
                return query.Text == "BEGIN" ? null : $"InnoDB cannot roll back '{query.Beginning}'";
            }

            return query.Text == "COMMIT" ? "a transaction was committed outside InnoDB" : null;
        }

        private string? End()
        {
            _whole.Add(_current.Source, _current.Number);
            _place = Place.Between;
            return null;
        }
    }
}
