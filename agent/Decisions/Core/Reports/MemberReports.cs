using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>The newest report of each member, this node included, and which of them are recent enough to decide on.</summary>
internal sealed class MemberReports(NodeState node)
{
    private readonly Dictionary<NodeId, (MemberReport Report, Instant At)> _all = [];
    private ImmutableSortedDictionary<NodeId, MemberReport> _fresh = ImmutableSortedDictionary<NodeId, MemberReport>.Empty;
    private Instant _freshUntil = Instant.Never; // no fresh report expires before this instant

    /// <summary>The last report of each member, however old.</summary>
    public IReadOnlyDictionary<NodeId, (MemberReport Report, Instant At)> All => _all;

    public CommitProgress Commits { get; } = new();

    /// <summary>The recent reports: a member that is silent drops out after <see cref="Timing.ReportFresh"/>.</summary>
    public ImmutableSortedDictionary<NodeId, MemberReport> Fresh
    {
        get
        {
            if (node.Now > _freshUntil)
            {
                _freshUntil = Instant.Never;
                foreach (var (member, (_, at)) in _all)
                {
                    var until = UntilFresh(member, at);
                    _fresh = until < node.Now ? _fresh.Remove(member) : _fresh;
                    _freshUntil = until < node.Now ? _freshUntil : Instant.Earlier(_freshUntil, until);
                }
            }

            return _fresh;
        }
    }

    /// <summary>The report of the node that leads the open epoch, once its mysqld does.</summary>
    public MemberReport? Leader => node.State.Current is { Closed: false } open
        && Fresh.GetValueOrDefault(open.Leader) is { Leading: true, Status: not null } leader && leader.RoleEpoch == open.Number
        ? leader
        : null;

    /// <summary>
    /// Whether some member has measured which servers it reaches, however long ago. This is read in every step, and rarely true.
    /// </summary>
    public bool AnyMeasuredReach
    {
        get
        {
            foreach (var (report, _) in _all.Values)
            {
                if (report.Reaches is not null)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>The member's last report, however old; null: it never reported to this agent.</summary>
    public MemberReport? Of(NodeId member) => _all.GetValueOrDefault(member).Report;

    /// <summary>The names of the members that never reported to this agent.</summary>
    public List<string> Unheard() => [.. node.State.Members.Keys.Where(m => Of(m) is null).Select(node.NameOf)];

    public bool AcceptsDatagrams(NodeId member) => Of(member) is not null && node.Options.Rules.UseDatagrams;

    /// <summary>For each member that follows or leads in this epoch, the newest known report.</summary>
    public ImmutableSortedDictionary<NodeId, ReportStamp> StampsIn(long epoch) =>
        _all.Values.Where(r => r.Report.RoleEpoch == epoch).ToImmutableSortedDictionary(r => r.Report.Node, r => r.Report.Stamp);

    public void Keep(NodeId member, MemberReport report)
    {
        _all[member] = (report, node.Now);
        _fresh = _fresh.SetItem(member, report);
        _freshUntil = Instant.Earlier(_freshUntil, UntilFresh(member, node.Now));
        if (member == node.State.Current?.Leader)
        {
            Commits.Observe(node.Now, report);
        }
    }

    /// <summary>The member's last report is no longer used for decisions.</summary>
    public void Distrust(NodeId member) => _fresh = _fresh.Remove(member);

    public void Forget(NodeId member)
    {
        _ = _all.Remove(member);
        _fresh = _fresh.Remove(member);
    }

    public void Clear()
    {
        _all.Clear();
        _fresh = _fresh.Clear();
    }

    private Instant UntilFresh(NodeId member, Instant at) => member == node.Self ? Instant.Never : at + node.Timing.ReportFresh;
}
