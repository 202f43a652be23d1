using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>What this node has learned about errant transactions since mysqld started.</summary>
internal sealed class ErrantTracker
{
    private GtidSet _heard = GtidSet.Empty;
    private (MysqldStatus? Status, GtidSet? Written, GtidSet Errant, GtidSet Heard) _of;
    private GtidSet _known = GtidSet.Empty;
    private GtidSet _read = GtidSet.Empty;
    private GtidSet _notFound = GtidSet.Empty;
    private GtidSet _idle = GtidSet.Empty;
    private ImmutableArray<XaEnd> _ends = [];
    private bool _unreadable;

    /// <summary>After a restart of mysqld the data may have been replaced.</summary>
    public void ForgetLogs()
    {
        _read = GtidSet.Empty;
        _notFound = GtidSet.Empty;
        _ends = [];
    }

    /// <summary>Another member has read what these transactions did: they are errant, and changed no data.</summary>
    public void Hear(ErrantTransactions? errants)
    {
        if (errants is not null)
        {
            _heard = _heard.Union(errants.Unread.IsEmpty ? errants.All : errants.All.Minus(errants.Unread));
            _idle = _idle.Union(errants.Idle);
        }
    }

    /// <summary>
    /// All known errant transactions: those of <see cref="Errants.Of"/>, computed once per status, and those that others reported.
    /// </summary>
    public GtidSet Known(LocalRecord local, MysqldStatus? status)
    {
        if (!ReferenceEquals(_of.Status, status) || !ReferenceEquals(_of.Written, local.Written)
            || !ReferenceEquals(_of.Errant, local.Errant)
            || !ReferenceEquals(_of.Heard, _heard))
        {
            _of = (status, local.Written, local.Errant, _heard);
            _known = Errants.Of(local, status).Union(_heard);
        }

        return _known;
    }

    /// <summary>The given transactions that were not read yet.</summary>
    public GtidSet ToRead(GtidSet errant) => errant.Minus(_read).Minus(_notFound);

    public ErrantTransactions ToReport(GtidSet known, GtidSet pending)
    {
        if (known.IsEmpty)
        {
            return ErrantTransactions.None;
        }

        var unread = pending.Minus(_read);
        return new ErrantTransactions(known)
        {
            Unread = unread,
            Idle = _idle,
            Unreadable = _unreadable || (!unread.IsEmpty && _notFound.Contains(unread)),
            Ends = [.. _ends.Where(e => pending.Contains(e.Source, e.Number))],
        };
    }

    /// <summary>
    /// Transactions of this server that are in none of its logs any more are old, and changed nothing. Those of other servers may still be
    /// in the logs there.
    /// </summary>
    /// <param name="found">Null: the logs could not be read.</param>
    public void Read(GtidSet asked, string serverUuid, ErrantFindings? found)
    {
        _unreadable = found is null;
        if (found is null)
        {
            return;
        }

        _notFound = _notFound.Union(found.NotFound.WithoutServer(serverUuid));
        var read = asked.Minus(_notFound);
        _read = _read.Union(read);
        _ends = [.. _ends, .. found.Ends];
        _idle = _idle.Union(read.Minus(found.Data).Minus(XaEnd.Gtids(found.Ends)));
    }
}
