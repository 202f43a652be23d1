using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// What this node has learned about errant transactions since mysqld started, and which effects about them are under way.
/// </summary>
internal sealed class ErrantTracker
{
    private readonly HashSet<long> _underWay = [];
    private long _mysqldRun = -1;
    private GtidSet _heard = GtidSet.Empty;
    private (MysqldStatus? Status, GtidSet? Written, GtidSet Errant, GtidSet Heard) _of;
    private GtidSet _known = GtidSet.Empty;
    private GtidSet _read = GtidSet.Empty;
    private GtidSet _notFound = GtidSet.Empty;
    private GtidSet _idle = GtidSet.Empty;
    private ImmutableArray<XaEnd> _ends = [];
    private (long Id, GtidSet Set, string ServerUuid) _reading;
    private bool _unreadable;
    private long _takingIn;
    private long _passing;
    private Instant _heldUntil = Instant.Zero;

    /// <summary>
    /// Says that the applier cannot continue, because an XA transaction ended in another way on this server; empty: it can.
    /// </summary>
    public string EndedOtherwise { get; private set; } = "";

    public bool MayRead(Instant now) => _reading.Id == 0 && now >= _heldUntil;

    public bool MayTakeIn(Instant now) => _takingIn == 0 && now >= _heldUntil;

    public bool MayPass(Instant now) => _passing == 0 && now >= _heldUntil;

    /// <summary>After a restart of mysqld, earlier effects have ended, and the data may have been replaced.</summary>
    /// <param name="mysqldRun">A number that changes with each start of mysqld.</param>
    public void ResetIfRestarted(long mysqldRun)
    {
        if (mysqldRun != _mysqldRun)
        {
            _mysqldRun = mysqldRun;
            _reading = default;
            _takingIn = 0;
            _passing = 0;
            _heldUntil = Instant.Zero;
            _read = GtidSet.Empty;
            _notFound = GtidSet.Empty;
            _ends = [];
            EndedOtherwise = "";
            _underWay.Clear();
        }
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

    public void Began(Effect effect, string serverUuid)
    {
        switch (effect)
        {
            case ReadErrants read:
                _reading = (read.Id, read.Errant, serverUuid);
                break;
            case CommitErrants:
                _takingIn = effect.Id;
                break;
            case PassKnownEnd:
                _passing = effect.Id;
                break;
        }

        _ = _underWay.Add(effect.Id);
    }

    /// <summary>Whether this effect was under way here. After a failure nothing is tried again before <paramref name="retryAt"/>.</summary>
    public bool Ended(long id, EffectResult result, Instant retryAt)
    {
        if (!_underWay.Remove(id))
        {
            return false;
        }

        if (id == _reading.Id)
        {
            if (result.Ok)
            {
                Note(result);
            }

            _reading = default;
            _unreadable = !result.Ok;
        }
        else if (id == _takingIn)
        {
            _takingIn = 0;
        }
        else
        {
            _passing = 0;
            EndedOtherwise = result.Failure is { } why && why.Is(ReasonCodes.EndedOtherwise) ? why.Text : "";
        }

        _heldUntil = result.Ok ? _heldUntil : retryAt;
        return true;
    }

    /// <summary>
    /// Transactions of this server that are in none of its logs any more are old, and changed nothing. Those of other servers may still be
    /// in the logs there.
    /// </summary>
    private void Note(EffectResult result)
    {
        _notFound = _notFound.Union(result.NotFound.WithoutServer(_reading.ServerUuid));
        var read = _reading.Set.Minus(_notFound);
        _read = _read.Union(read);
        _ends = [.. _ends, .. result.Ends];
        _idle = _idle.Union(read.Minus(result.Set).Minus(XaEnd.Gtids(result.Ends)));
    }
}
