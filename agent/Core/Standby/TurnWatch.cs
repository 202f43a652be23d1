using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>R25: reads the newest turn from the backups. Followers do that too, so that a failover need not wait for it.</summary>
internal sealed class TurnWatch(NodeContext node)
{
    /// <summary>After this many failures in a row the node is cut off from the backups.</summary>
    private const int CutOff = 2;

    /// <summary>It is shorter than the silence after which a standby takes the turn.</summary>
    private static readonly TimeSpan Valid = TimeSpan.FromSeconds(5);

    private ReadTurn? _reading;
    private Instant? _begun;
    private bool _hadMajority;
    private Instant _checkedUntil = Instant.Zero;
    private int _failures;

    /// <summary>Null: none was read yet.</summary>
    public Turn? Seen { get; private set; }

    public Instant SeenSince { get; private set; }

    /// <summary>Why the last attempt has failed; null: it has not.</summary>
    public string? Failure { get; private set; }

    public bool IsCutOff => _failures >= CutOff;

    /// <summary>The turn has just been read, or cannot be read.</summary>
    public bool IsChecked => node.Now < _checkedUntil;

    public Instant NextDeadline => IsIdle && Due > node.Now ? Due : Instant.Never;

    private bool IsIdle => node.Options.BackupsConfigured == true && node.State.Current is not null && _reading is null;

    private bool HasMajority => node.Raft?.Leader is not null;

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

            var isChanging = Seen is { Stage: not TurnStage.Open } && Failure is null;
            var ofLeader = isChanging ? 0.1 : 0.5;
            return TimeSpan.FromSeconds(leads ? ofLeader : 2);
        }
    }

    public void Advance()
    {
        // A failure while the node was cut off from its own cluster says nothing about the time after that.
        if (_failures > 0 && !HasMajority)
        {
            _failures = 0;
            _checkedUntil = Instant.Zero;
        }

        if (!IsIdle || node.Now < Due)
        {
            return;
        }

        var record = StandbyGate.RecordOf(node.State);
        var known = Seen?.Number >= record.Turn.Number ? Seen : null;
        _reading = new ReadTurn(node.Mysqld.NextId(), record.Root, known);
        _begun = node.Now;
        _hadMajority = HasMajority;
        node.Out.Begin(_reading);
    }

    public void Saw(Turn turn)
    {
        if (Seen is null || turn.Number > Seen.Number)
        {
            Seen = turn;
            SeenSince = node.Now;
        }
    }

    /// <summary>Whether this result is that of <see cref="ReadTurn"/>.</summary>
    public bool Ended(EffectDone done)
    {
        if (_reading?.Id != done.Id)
        {
            return false;
        }

        _reading = null;
        Failure = done.Result.Failure?.Text ?? done.Result.Standby?.Problem;
        if (done.Result.Standby?.Turn is { } turn)
        {
            Saw(turn);
            _failures = 0;
            _checkedUntil = _begun!.Value + Valid;
            return true;
        }

        _failures += _hadMajority ? 1 : 0;
        if (IsCutOff)
        {
            _checkedUntil = _begun!.Value + (ReadTurn.Timeout * 2) + Valid;
        }

        return true;
    }
}
