using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>R25: reads the newest term from the backups. Followers do that too, so that a failover need not wait for it.</summary>
internal sealed class PrimaryTermTracker(NodeState node) : NodePart
{
    /// <summary>A node is cut off from the backups if all attempts fail that it begins within this time.</summary>
    private static readonly TimeSpan CutOff = TimeSpan.FromSeconds(2);

    /// <summary>The same after a start of the agent, when DNS names and credentials may be late.</summary>
    private static readonly TimeSpan CutOffAtStart = TimeSpan.FromSeconds(15);

    /// <summary>For so long a term that was read counts as the newest. A standby waits longer for a silent primary's release.</summary>
    private static readonly TimeSpan Valid = TimeSpan.FromSeconds(5);

    private readonly EffectSlot _reading = new(node.Effects);
    private Instant? _begun;
    private Instant _majorityAt = Instant.Zero;
    private Instant _isolatedAt = Instant.Zero;
    private Instant _checkedUntil = Instant.Zero;
    private Instant? _failingSince;

    /// <summary>Null: none was read yet.</summary>
    public PrimaryTerm? Seen { get; private set; }

    public Instant SeenSince { get; private set; }

    /// <summary>Why the last attempt has failed; null: it has not.</summary>
    public string? Failure { get; private set; }

    /// <summary>Reading the term has failed for <see cref="CutOff"/>.</summary>
    public bool KeepsFailing { get; private set; }

    /// <summary>The term has just been read, or cannot be read.</summary>
    public bool IsChecked => node.Now < _checkedUntil || node.Options.BackupsConfigured == false;

    public override Instant NextDeadline => IsIdle && Due > node.Now ? Due : Instant.Never;

    private bool IsIdle => node.Options.BackupsConfigured == true && node.State.Current is not null && !_reading.IsBusy;

    private Instant Due => _begun is { } begun ? begun + Interval : Instant.Zero;

    /// <summary>Each request costs money, so only a node that has to react soon asks often.</summary>
    private TimeSpan Interval
    {
        get
        {
            var leads = node.State.Current?.Leader == node.Self;
            if (node.State.Standby is null or { Phase: StandbyPhase.Primary, Turn.Standbys.IsEmpty: true })
            {
                return TimeSpan.FromSeconds(leads ? 5 : 60);
            }

            var isChanging = Seen is { Stage: not PrimaryTermStage.Open } && Failure is null;
            var ofLeader = isChanging ? 0.1 : 0.5;
            return TimeSpan.FromSeconds(leads ? ofLeader : 2);
        }
    }

    public override void Advance()
    {
        WatchIsolation();
        if (!IsIdle || node.Now < Due)
        {
            return;
        }

        var record = StandbyGate.RecordOf(node.State);
        var known = Seen?.Number >= record.Turn.Number ? Seen : null;
        _begun = node.Now;
        _reading.Begin(new ReadPrimaryTerm(record.Root, known), Ended);
    }

    public void Saw(PrimaryTerm turn)
    {
        if (Seen is null || turn.Number > Seen.Number)
        {
            Seen = turn;
            SeenSince = node.Now;
        }
    }

    private void Ended(StandbyResult? result, Reason? failure)
    {
        Failure = failure?.Text ?? result?.Problem;
        if (result?.Turn is { } turn)
        {
            Saw(turn);
            _failingSince = null;
            KeepsFailing = false;
            _checkedUntil = _begun!.Value + Valid;
            return;
        }

        var begun = _begun!.Value;
        _failingSince ??= begun >= _isolatedAt ? begun : null;
        KeepsFailing = _failingSince is { } since && begun - since >= (Seen is null ? CutOffAtStart : CutOff);
        if (result is { IsUnreadable: true })
        {
            _checkedUntil = Instant.Zero;
        }
        else if (KeepsFailing)
        {
            _checkedUntil = begun + (ReadPrimaryTerm.Timeout * 2) + Valid;
        }
    }

    /// <summary>A failure while the node was frozen, or cut off from its own cluster, says nothing about the time after that.</summary>
    private void WatchIsolation()
    {
        if (node.Now - _majorityAt > Valid)
        {
            _isolatedAt = node.Now;
            _checkedUntil = _failingSince is null ? _checkedUntil : Instant.Zero;
            _failingSince = null;
        }

        _majorityAt = node.Raft?.Leader is null ? _majorityAt : node.Now;
    }
}
