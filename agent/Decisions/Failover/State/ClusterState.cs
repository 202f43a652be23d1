using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// The replicated state. Only <see cref="ClusterCommand"/>s change it, in the order of the Raft log, so it is the same on all nodes at the
/// same index.
/// </summary>
public sealed record ClusterState
{
    /// <summary>How many epochs are kept for the history. Those since the last established one are always kept.</summary>
    public const int HistoryLimit = 200;

    /// <summary>How many dropped plans an epoch keeps.</summary>
    public const int DroppedPlansLimit = 16;

    /// <summary>How many archives an epoch names; the files are kept anyway.</summary>
    public const int ArchivedLimit = 64;

    /// <summary>How many operators' requests are kept.</summary>
    public const int AuditLimit = 200;

    /// <summary>How many removed members are kept, so that they can be notified.</summary>
    public const int RemovedLimit = 64;

    public static readonly ClusterState Empty = new();

    /// <summary>The state of a new cluster.</summary>
    public static ClusterState Founded(Pledge pledge) => Empty with
    {
        ClusterId = pledge.ClusterId,
        Members = pledge.Members.ToImmutableSortedDictionary(m => m.Id, m => m),
        Adopter = pledge.Adopter,
        Standby = pledge.StandbyOf is { } root ? StandbyRecord.OfNewStandby(root) : null,
        VotersTarget = pledge.Members.Length,
        Settings = pledge.Settings.IsEmpty ? ClusterSettings.None : new() { Version = 1, Values = pledge.Settings },
    };

    public string ClusterId { get; init; } = "";
    public ImmutableSortedDictionary<NodeId, MemberInfo> Members { get; init; } =
        ImmutableSortedDictionary<NodeId, MemberInfo>.Empty;

    /// <summary>A node's name and address, for messages; the beginning of its id if it is not a member.</summary>
    public string NameOf(NodeId node) =>
        Members.TryGetValue(node, out var member)
            ? $"{member.Name} ({member.Address.Host})"
            : node.Short;

    /// <summary>
    /// The founding member whose existing data the cluster begins with. Only this node may lead the first epoch. Null: all members began
    /// empty.
    /// </summary>
    public NodeId? Adopter { get; init; }

    /// <summary>Oldest first; the last one is current.</summary>
    public ImmutableArray<EpochRecord> Epochs { get; init; } = [];
    public bool Paused { get; init; }
    public Switchover? Switchover { get; init; }

    /// <summary>The last link to a server outside of the cluster; null: there never was one.</summary>
    public LinkRecord? Link { get; init; }

    /// <summary>Null: the cluster never was a standby, and never had one.</summary>
    public StandbyRecord? Standby { get; init; }

    /// <summary>The planned switchover; there is at most one.</summary>
    public PlannedSwitchover? Plan { get; init; }

    /// <summary>How many members should vote; 0: as many as do now.</summary>
    public int VotersTarget { get; init; }

    /// <summary>The member that is leaving or losing its vote; there is at most one.</summary>
    public Departure? Leaving { get; init; }

    /// <summary>Why the last departure was dropped; empty: it was not.</summary>
    public string LeavingDropped { get => field ?? ""; init; }

    /// <summary>Removed members; none if an older agent wrote the state.</summary>
    public ImmutableSortedDictionary<NodeId, RemovedMember> Removed
    {
        get => field ?? ImmutableSortedDictionary<NodeId, RemovedMember>.Empty;
        init;
    }

    /// <summary>Nodes in maintenance; none if an older agent wrote the state.</summary>
    public ImmutableSortedDictionary<NodeId, Maintenance> Maintenance
    {
        get => field ?? ImmutableSortedDictionary<NodeId, Maintenance>.Empty;
        init;
    }

    /// <summary>The settings of every mysqld of the cluster; none if an older agent wrote the state.</summary>
    public ClusterSettings Settings { get => field ?? ClusterSettings.None; init; }

    /// <summary>The last rolling restart; null: there was none, or an older agent wrote the state.</summary>
    public RollingRestart? Rolling { get; init; }

    /// <summary>The last upgrade of MySQL; null: there never was one.</summary>
    public UpgradeRecord? Upgrade { get; init; }

    /// <summary>Why the last switchover was dropped; empty: it was not.</summary>
    public string SwitchoverDropped { get; init; } = "";

    /// <summary>Operators' requests, oldest first; none if an older agent wrote the state.</summary>
    public ImmutableArray<AuditEntry> Audit { get => field.IsDefault ? [] : field; init; }

    public EpochRecord? Current => Epochs.IsEmpty ? null : Epochs[^1];

    /// <summary>Whether this epoch is the current one, is open, and has this leader.</summary>
    public bool IsOpenFor(NodeId leader, long epoch) =>
        Current is { Closed: false } current && current.Leader == leader && current.Number == epoch;

    /// <summary>
    /// The epochs whose acknowledged commits the next leader has to hold (R2): the current one, and those before it back to the last
    /// established one.
    /// </summary>
    public IEnumerable<EpochRecord> EpochsToCover()
    {
        for (var i = Epochs.Length - 1; i >= 0; i--)
        {
            yield return Epochs[i];
            if (Epochs[i].Established)
            {
                yield break;
            }
        }
    }

    /// <summary>During a hand-over, the epoch before the current one, whose leader may still serve; otherwise null.</summary>
    public EpochRecord? HandingOver() =>
        Current is { Closed: false, HandedOver: true, Established: false } && Epochs.Length > 1
            ? Epochs[^2]
            : null;

    /// <summary>The state after a command. A command that no longer fits (a stale epoch, a duplicate proposal) changes nothing.</summary>
    public ClusterState Apply(ClusterCommand command) => command switch
    {
        OpenEpoch open => Open(open),
        CloseEpoch close => Close(close.Epoch, close.Reason, close.At),
        EstablishEpoch establish => IfOpen(establish.Epoch) is { Established: false } current
            ? WithCurrent(Establish(current, establish.FirstSet)) with { Switchover = null }
            : this,
        HandOver hand => HandOverTo(hand),
        AbandonPreparation abandon => Switchover is { } s && s.Epoch == abandon.Epoch
            ? this with { Switchover = s with { Target = s.Chosen ? null : s.Target, Behind = [] } }
            : this,
        SetPaused pause => this with { Paused = pause.Paused },
        SetLink set => WithLink(set.Next),
        SetStandby set => WithStandby(set.Next),
        StartSwitchover start => WithSwitchover(start),
        DropSwitchover drop => Switchover?.Epoch == drop.Epoch ? WithoutSwitchover(drop) : this,
        PlanSwitchover plan => WithPlan(plan.Plan),
        DropPlan drop => WithoutPlan(drop),
        NotePhases note => IfOpen(note.Epoch) is { Phases: null } current
            ? WithCurrent(current with { Phases = note.Phases })
            : this,
        NoteRequest note => Note(note.Entry),
        NoteAnswer note => Answered(note),
        RecordArchive record => RecordTail(record.Tail),
        SetMember set =>
            Members.ContainsKey(set.Member.Id)
                ? this with { Members = Members.SetItem(set.Member.Id, set.Member) }
                : this,
        AdmitMember admit =>
            Members.ContainsKey(admit.Member.Id) || Removed.ContainsKey(admit.Member.Id)
                ? this
                : this with { Members = Members.SetItem(admit.Member.Id, admit.Member) },
        SetVotersTarget target => this with { VotersTarget = target.Count },
        StartLeaving start => Leaving is null && Members.ContainsKey(start.Departure.Node)
            ? this with { Leaving = start.Departure, LeavingDropped = "" }
            : this,
        EndLeaving end => Leaving?.Node == end.Node ? Left(Leaving, end.At) : this,
        DropLeaving drop =>
            Leaving?.Node == drop.Node
                ? this with { Leaving = null, LeavingDropped = drop.Reason }
                : this,
        ExtendLease rest => IfOpen(rest.Epoch) is { } current
            ? WithCurrent(current with { RestMilliseconds = rest.Milliseconds })
            : this,
        BeginMaintenance begin => Members.ContainsKey(begin.Node)
            ? this with { Maintenance = Maintenance.SetItem(begin.Node, begin.Maintenance) }
            : this,
        EndMaintenance end => Maintenance.GetValueOrDefault(end.Node)?.Until == end.Until
            ? this with { Maintenance = Maintenance.Remove(end.Node) }
            : this,
        ChangeSettings change =>
            Settings.With(change) is { } changed ? this with { Settings = changed } : this,
        SetUpgrade { Next: var next } =>
            next.Revision == (Upgrade?.Revision ?? 0) + 1 ? this with { Upgrade = next } : this,
        SetRolling set => WithRolling(set.Next),
    };

    /// <summary>Null: this epoch is not the current one, or is closed.</summary>
    private EpochRecord? IfOpen(long epoch) =>
        Current is { Closed: false } current && current.Number == epoch ? current : null;

    private ClusterState Close(long epoch, string reason, long at) => IfOpen(epoch) is { } current
        ? WithCurrent(current with { Closed = true, CloseReason = reason, ClosedAt = at })
        : this;

    private ClusterState WithLink(LinkRecord link)
    {
        var isNextRevision = link.Revision == (Link?.Revision ?? 0) + 1;
        return isNextRevision && IfOpen(link.Epoch) is not null ? this with { Link = link } : this;
    }

    private ClusterState WithStandby(StandbyRecord next)
    {
        var isNextRevision = next.Revision == (Standby?.Revision ?? 0) + 1;
        return isNextRevision && IfOpen(next.Epoch) is not null ? this with { Standby = next } : this;
    }

    private ClusterState WithSwitchover(StartSwitchover start)
    {
        var planIsGone = start.Plan is not null && start.Plan != Plan;
        if (IfOpen(start.Epoch) is null || Switchover is not null || planIsGone)
        {
            return this;
        }

        return this with
        {
            Switchover = new Switchover(start.Epoch, start.Target, start.Reason)
            {
                Chosen = start.Chosen,
                Behind = start.Behind,
                Plan = start.Plan,
                Clients = start.Clients,
            },
            SwitchoverDropped = "",
            Plan = start.Plan == Plan ? null : Plan,
        };
    }

    private ClusterState WithPlan(PlannedSwitchover plan)
    {
        var sameLeader = Current is { Closed: false } current && current.Leader == plan.From;
        return Plan is null && sameLeader ? this with { Plan = plan } : this;
    }

    private ClusterState WithRolling(RollingRestart next)
    {
        if (next.Revision != (Rolling?.Revision ?? 0) + 1)
        {
            return this;
        }

        var answer = next.End is { } end ? new NoteAnswer(next.Via, next.Call, next.At, end) : null;
        return (this with { Rolling = next }).Answered(answer);
    }

    private ClusterState Left(Departure departure, long at)
    {
        if (departure.Stays || !Members.TryGetValue(departure.Node, out var member))
        {
            return this with { Leaving = null };
        }

        var entry =
            new RemovedMember(member.Id, member.Name, member.Address.Host, departure.Reason, at);
        var removed = Removed.SetItem(member.Id, entry);
        var byAge = removed.Values.OrderBy(r => r.At).ThenBy(r => r.Id);
        var oldest = byAge.SkipLast(RemovedLimit).Select(r => r.Id);
        return this with
        {
            Leaving = null,
            Members = Members.Remove(member.Id),
            Maintenance = Maintenance.Remove(member.Id),
            Removed = removed.RemoveRange(oldest),
        };
    }

    private ClusterState Open(OpenEpoch open)
    {
        var fits = Current is { } current
            ? current.Closed && open.Epoch.Number == current.Number + 1
            : open.Epoch.Number == 1;
        if (!fits)
        {
            return this;
        }

        // A new epoch ends any switchover of an earlier one, successful or not.
        var epochs = EpochHistory.Bounded(Epochs.Add(open.Epoch), Members);
        var next = this with { Epochs = epochs, Switchover = null, SwitchoverDropped = "" };
        return Switchover is { Plan: { Target: { } meant } plan } && meant != open.Epoch.Leader
            ? next.Note(new DroppedPlan(
                plan,
                "it began, but another node became leader",
                open.Epoch.OpenedAt,
                Cancelled: false))
            : next;
    }

    private ClusterState WithoutSwitchover(DropSwitchover drop)
    {
        var next = this with { Switchover = null, SwitchoverDropped = drop.Reason };
        return Switchover?.Plan is { } plan
            ? next.Note(new DroppedPlan(plan, drop.Reason, drop.When, drop.Cancelled))
            : next;
    }

    private ClusterState WithoutPlan(DropPlan drop)
    {
        var dropped = new DroppedPlan(drop.Plan, drop.Reason, drop.When, drop.Cancelled);
        if (Plan == drop.Plan)
        {
            return (this with { Plan = null }).Note(dropped);
        }

        if (Switchover is not { } begun
            || begun.Plan != drop.Plan
            || Current is not { Closed: false })
        {
            return this;
        }

        var end = new DropSwitchover(begun.Epoch, drop.Reason);
        return WithoutSwitchover(end with { When = drop.When, Cancelled = drop.Cancelled });
    }

    private ClusterState Note(AuditEntry entry)
    {
        var all = Audit.Add(entry with { Number = Audit.IsEmpty ? 1 : Audit[^1].Number + 1 });
        return this with { Audit = all.Length > AuditLimit ? all.RemoveAt(0) : all };
    }

    private ClusterState Answered(NoteAnswer? note) =>
        note is not null
        && Audit.FirstOrDefault(e => e.IsFor(note) && e.Answer is null) is { } entry
        ? this with { Audit = Audit.Replace(entry, entry.With(note.Answer)) }
        : this;

    private ClusterState Note(DroppedPlan dropped)
    {
        if (Current is not { } current)
        {
            return this;
        }

        var all = current.PlansDropped.Add(dropped);
        return WithCurrent(
            current with { PlansDropped = all.Length > DroppedPlansLimit ? all.RemoveAt(0) : all });
    }

    private static EpochRecord Establish(EpochRecord epoch, GtidSet? first) =>
        epoch.FirstSetUnknown && first is not null
            ? epoch with { Established = true, FirstSet = first, FirstSetUnknown = false }
            : epoch with { Established = true };

    private ClusterState HandOverTo(HandOver hand)
    {
        var isPrepared = Switchover is { Behind.IsEmpty: false } && Switchover.Epoch == hand.Epoch;
        return isPrepared && IfOpen(hand.Epoch) is not null
            ? Close(hand.Epoch, hand.Reason, hand.At).Open(new OpenEpoch(hand.Next))
            : this;
    }

    private ClusterState RecordTail(ArchivedTail tail)
    {
        if (Current is not { } current
            || current.Archived.Any(t => t.Node == tail.Node && t.Path == tail.Path))
        {
            return this;
        }

        var all = current.Archived.Add(tail);
        return WithCurrent(
            current with { Archived = all.Length > ArchivedLimit ? all.RemoveAt(0) : all });
    }

    private ClusterState WithCurrent(EpochRecord current) =>
        this with { Epochs = Epochs.SetItem(Epochs.Length - 1, current) };
}
