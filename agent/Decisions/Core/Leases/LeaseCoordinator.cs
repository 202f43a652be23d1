using MySqlHa.Model;
using MySqlHa.Consensus;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Both sides of leases. A node whose mysqld may be writable requests a lease again and again. The controller grants it after a majority
/// has confirmed that this node is still the controller.
/// </summary>
internal sealed class LeaseCoordinator : NodePart
{
    private readonly NodeState _node;
    private readonly LogProposals _proposals;
    private readonly LeaseGrantor _grantor;
    private readonly LeaseHolder _holder;

    public LeaseCoordinator(NodeState node, LogProposals proposals, CoreRestored restored)
    {
        _node = node;
        _proposals = proposals;
        _grantor = new LeaseGrantor(node.Timing, node.Options.Rules);
        _holder = new LeaseHolder(node.Timing, node.Options.Rules);
        _holder.StartLife(node.Local.Life);
        if (restored.Mysqld == MysqldState.Running && node.Options.Rules.ResumeLease)
        {
            _holder.Resume(node.Local.Led, restored.LeaseUntil);
        }
    }

    /// <summary>Until when this node may be writable; <see cref="Instant.Zero"/>: it may not.</summary>
    public Instant Until => _holder.Until;

    /// <summary>
    /// When the guard has to kill this node's mysqld, unless it gets a later deadline. mysqld counts as writable from before a promotion
    /// begins until a demotion has returned. After a restart of the agent, a mysqld that led counts as writable until its status is known.
    /// </summary>
    public Instant FenceAt => MayBeWritable ? _holder.Until + _holder.GuardMargin : Instant.Never;

    /// <summary>On the controller: no leader can still hold a lease.</summary>
    public bool Lapsed => _grantor.Lapsed(_node.Now);

    /// <summary>On the controller: when <see cref="Lapsed"/> may become true.</summary>
    public Instant NextLapse => _node.IsController && _grantor.Ends > _node.Now ? _grantor.Ends : Instant.Never;

    /// <summary>On the controller: the longer lease of an agent that restarts has ended, by time or because the agent is back.</summary>
    public bool IsExtensionOver => _node.Now >= _grantor.RestEnds || _grantor.IsBack;

    /// <summary>
    /// The epoch that this node needs a lease for; 0: none. It is the open epoch that this node leads, or the one that its writable mysqld
    /// serves: after a restart the agent may not know yet that the log entry of its epoch is committed.
    /// </summary>
    public long Epoch => _node.State.Current is { Closed: false } current && current.Leader == _node.Self
        && _node.Local.Released < current.Number
        ? current.Number
        : ServedEpoch ?? 0;

    /// <summary>This node holds the lease for the epoch that its mysqld serves, or else for the open one.</summary>
    public bool IsHeld => Holds(ServedEpoch ?? _node.CurrentEpoch);

    /// <summary>Sent along with each request for the lease of its epoch; null: the agent asks for no longer lease.</summary>
    public AgentRestartRequest? RestartRequest { get; set; }

    public override Instant NextDeadline
    {
        get
        {
            if (_node.Raft is null || Epoch == 0)
            {
                return Instant.Never;
            }

            var ask = _holder.NextAsk(_node.Now);
            return _node.Mysqld.Role == MysqldRole.Leading && _holder.Until > _node.Now ? Instant.Earlier(ask, _holder.Until) : ask;
        }
    }

    /// <summary>The epoch that this node's mysqld serves, or may serve; null: none.</summary>
    private long? ServedEpoch =>
        _node.Mysqld.Role == MysqldRole.Leading ? _node.Mysqld.RoleEpoch : ServesAheadOfLog ? _node.Local.Led : null;

    /// <summary>After a restart of the agent, its mysqld may be writable in an epoch that this node's log does not contain yet.</summary>
    private bool ServesAheadOfLog => MayBeWritable && _node.Local.Led > _node.CurrentEpoch && _node.Options.Rules.DoubtRestartedLog;

    private bool MayBeWritable => _node.Mysqld.State == MysqldState.Running && _node.Mysqld.Role switch
    {
        MysqldRole.Leading => true,
        MysqldRole.Demoted => false,
        MysqldRole.None when _node.Mysqld.Status is null => _node.Local.Led > _node.Local.Released,
        _ => _node.Mysqld.Status is { Writable: true },
    };

    public bool Holds(long epoch) => _holder.Held(_node.Now, epoch);

    /// <summary>This node no longer belongs to the cluster.</summary>
    public void Drop() => _holder.Drop();

    public override void Advance() => _node.RepeatRoundIf(Renew());

    /// <summary>Requests the lease if that is due. True: it did.</summary>
    private bool Renew()
    {
        var epoch = Epoch;
        if (_node.Raft is null || epoch == 0)
        {
            _holder.Drop();
            return false;
        }

        if (_node.Now < _holder.NextAsk(_node.Now) && epoch == _holder.Epoch)
        {
            return false;
        }

        var request = _holder.Ask(_node.Now, epoch);
        foreach (var voter in _node.Raft.Configuration.Voters)
        {
            // Sent to all voters: only the controller answers, and another node may have just become the controller.
            _node.Send(voter, request);
            if (RestartRequest is { } restart && restart.Epoch == epoch)
            {
                _node.Send(voter, restart);
            }
        }

        return true;
    }

    public void RenewSoon() => _holder.AskSoon();

    /// <summary>The answer to this node's request.</summary>
    public void Answered(LeaseResponse answer) => _holder.Answered(_node.Now, answer);

    /// <summary>This leader's agent may be away for this time, counted from its first request.</summary>
    public void ExtendHeld(long epoch, Instant asked, TimeSpan length) => _holder.Extend(epoch, asked, length);

    /// <summary>
    /// An applied log entry allows the leader's agent to be away. Every node counts that time, because each may become the controller.
    /// </summary>
    /// <param name="epoch">The epoch that the leader serves.</param>
    /// <param name="length">How long the agent may be away.</param>
    /// <param name="life">The start number of the agent that requested it; null: not known.</param>
    public void ExtendGranted(long epoch, TimeSpan length, long? life) => _grantor.Extend(_node.Now, epoch, length, life);

    public void ExtensionIsOver(long epoch) => _grantor.EndExtension(epoch);

    /// <summary>Picks up the lease extensions from a restored snapshot.</summary>
    public void Restored()
    {
        foreach (var epoch in _node.State.EpochsToCover().Where(e => e.RestMilliseconds > 0))
        {
            ExtendGranted(epoch.Number, TimeSpan.FromMilliseconds(epoch.RestMilliseconds), life: null);
        }
    }

    public void EpochOpened() => _grantor.EpochOpened(_node.Now, _node.State);

    public void BecomeController() => _grantor.BecomeController(_node.Now, _node.State);

    /// <summary>On the controller: a leader requests its lease.</summary>
    public void Requested(NodeId from, LeaseRequest ask)
    {
        if (!_node.IsController || _proposals.ClosingEpoch == ask.Epoch
            || _grantor.Ask(_node.Now, _node.State, from, ask, IsFenced) is not { } round)
        {
            return;
        }

        _ = _node.Raft!.ReadIndex(_node.Now, round);
    }

    /// <summary>A majority has confirmed this controller after the request had arrived.</summary>
    public void Confirmed(ReadConfirmed read)
    {
        if (read.Context > 0 && _proposals.ClosingEpoch != _node.State.Current?.Number)
        {
            Grant(read.Context);
        }
    }

    private void Grant(long round)
    {
        if (_grantor.Confirmed(_node.Now, _node.State, round) is { } granted)
        {
            _node.Send(granted.To, granted.Answer);
        }
    }

    /// <summary>The epoch's leader has reported that it no longer serves the epoch, or that it never began and never will.</summary>
    private bool IsFenced(EpochRecord epoch) => _node.Reports.Of(epoch.Leader) is { } known
        && (known.Released >= epoch.Number
            || (epoch.FirstSetUnknown && known.Led < epoch.Number && known.StandingPromise(epoch.Number) is not null));
}
