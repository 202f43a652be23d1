using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Watches whether the applier makes progress. If it does not, finds out which clients' sessions block it, and decides how long they may.
/// </summary>
internal sealed class ApplierTracker(Timing timing, TimeSpan timeout)
{
    private GtidSet? _executed;
    private Instant _stalledSince = Instant.Zero;
    private Instant? _waitedForSince;
    private Instant _next = Instant.Zero;
    private Instant? _unknownSince;

    /// <summary>The blocking sessions when this was last checked.</summary>
    public ImmutableArray<ClientSession> Sessions { get; private set; } = [];

    /// <summary>
    /// For two leases the applier has waited for a lock whose holder MySQL does not name, so ending a session cannot release it. An example
    /// is the lock of a prepared transaction that is not known to be read-only. Only a restart of mysqld helps.
    /// </summary>
    public bool NeedsRestart(Instant now) => _unknownSince is { } since && now - since >= timing.Lease * 2;

    /// <param name="waitedFor">A change of leader may wait for this node.</param>
    /// <param name="isAsking">The last effect is still under way.</param>
    /// <returns>The effect to begin now; null: none.</returns>
    public FreeApplier? Watch(Instant now, MysqldStatus? status, bool waitedFor, bool isAsking)
    {
        _waitedForSince = waitedFor ? _waitedForSince ?? now : null;
        if (status is null or { AllApplied: true } || !status.Executed.Equals(_executed))
        {
            _executed = status?.Executed;
            _stalledSince = now;
            _unknownSince = null;
            Sessions = [];
            return null;
        }

        if (!status.ApplierRunning)
        {
            return null; // the applier stopped, perhaps because of that lock, and will be restarted; the timeout keeps running
        }

        var ends = _waitedForSince is { } since
            ? now - Instant.Later(since, _stalledSince) >= timing.Lease / 10
            : now - _stalledSince >= timeout;
        if (isAsking || now < _next || (!ends && now - _stalledSince < timing.Lease))
        {
            return null;
        }

        _next = now + (ends ? timing.Probe : timing.Lease);
        return new FreeApplier(ends);
    }

    public void Found(Instant now, FreeApplier asked, ApplierBlockers found)
    {
        Sessions = found.Sessions;
        _unknownSince = asked.Ends && found.UnknownHolder ? _unknownSince ?? now : null;
    }

    /// <summary>mysqld ended, and all sessions with it.</summary>
    public void Exited()
    {
        _executed = null;
        _unknownSince = null;
        Sessions = [];
    }
}
