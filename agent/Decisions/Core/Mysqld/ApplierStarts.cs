using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>Counts failed starts of an applier, and doubles the pause before the next one.</summary>
internal sealed class ApplierStarts
{
    private GtidSet? _appliedBefore;
    private GtidSet? _failedAt;
    private Instant _heldUntil = Instant.Zero;

    /// <summary>The number of starts since the applier last applied something.</summary>
    public int Count { get; private set; }

    /// <summary>The error number with which the applier had ended before the last start; 0: none.</summary>
    public int After { get; private set; }

    /// <summary>See <see cref="MemberReport.ApplierFailure"/>.</summary>
    public string? Failure { get; private set; }

    public bool CannotApply => ApplierPolicy.CannotApply(Count, After);

    public bool HeldBack(Instant now) => now < _heldUntil;

    public void Begin(MysqldStatus? status) => After = status?.ApplierErrorNumber ?? 0;

    public void Ended(MysqldStatus? status, Instant now, TimeSpan pause)
    {
        _appliedBefore ??= status?.Executed;
        _heldUntil = now + (pause * Math.Pow(2, Math.Min(Count++, 8)));
    }

    public void TrackFailure(MysqldStatus? status)
    {
        if (status is null)
        {
            return;
        }

        if (ApplierPolicy.HasFailed(status))
        {
            Failure = status.ApplierError;
            _failedAt = status.Executed;
        }
        else if (Failure is not null && !status.Executed.Equals(_failedAt))
        {
            Failure = null;
        }
    }

    public void Observe(MysqldStatus status)
    {
        if (Count > 0 && (status.AllApplied || !status.Executed.Equals(_appliedBefore)))
        {
            Count = 0;
            After = 0;
            _appliedBefore = null;
            _heldUntil = Instant.Zero;
        }
    }
}
