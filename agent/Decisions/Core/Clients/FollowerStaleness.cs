using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Tells which followers are too far behind for the readers that they have. A follower is current as of a moment if it has executed all
/// that the leader reported then. That needs no common clock, and holds for an idle cluster and a slow network. While the leader is not
/// heard, the lag that the follower measures counts. If neither is known, the follower grows older.
/// </summary>
internal sealed class FollowerStaleness(NodeState node)
{
    /// <summary>How many of the leader's sets are kept for the time of the limit.</summary>
    private const int Marks = 30;

    private static readonly TimeSpan UsualLimit = TimeSpan.FromSeconds(30);

    /// <summary>The leader's transactions, each with the last time at which it had no others. The oldest is first.</summary>
    private readonly List<(TimeSpan At, GtidSet Executed)> _marks = [];

    private readonly Dictionary<NodeId, TimeSpan> _currentAt = [];

    /// <summary>The time in which somebody may have written. All other times here are readings of it.</summary>
    private TimeSpan _clock;

    private Instant? _observed;

    /// <summary>The followers beyond the limit.</summary>
    public ImmutableArray<StaleServer> Servers { get; private set; } = [];

    /// <summary>Some node may soon find this one too far behind, and then needs its <see cref="MemberReport.OpenReads"/>.</summary>
    public bool SuspectsSelf => node.Reports.Leader is null || AgeOf(node.Self) > node.Timing.ReportFresh;

    /// <summary>The reports that are compared may be of different ages, so a shorter time cannot be measured.</summary>
    private TimeSpan Limit => Longer(node.Options.CloseLag ?? Longer(3 * node.Options.MostLag, UsualLimit), 2 * node.Timing.ReportFresh);

    public bool IsStale(NodeId member) => node.Options.Rules.CloseStaleReaders && AgeOf(member) > Limit;

    public void Observe()
    {
        _clock += NobodyWrites() ? TimeSpan.Zero : node.Now - (_observed ?? node.Now);
        _observed = node.Now;
        var leader = node.Reports.Leader;
        if (leader is not null)
        {
            Mark(leader.Status!.Executed);
        }

        foreach (var (member, (report, at)) in node.Reports.All)
        {
            var known = _currentAt.GetValueOrDefault(member, _clock);
            var lag = leader is null && report.Status is { ReceiverRunning: true } status ? status.LagSeconds : null;
            var byLag = lag is { } seconds ? _clock - (node.Now - at) - TimeSpan.FromSeconds(seconds) : known;

            // A leader that is cut off is fenced, which ends its readers.
            _currentAt[member] = report.Leading ? _clock : NewestMarkIn(report.Status, after: Longer(known, byLag));
        }

        Servers = [.. node.State.Members.Keys.Where(IsStale).Select(member => new StaleServer(member, ReadsOn(member)))];
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private TimeSpan AgeOf(NodeId member) => _clock - _currentAt.GetValueOrDefault(member, _clock);

    /// <summary>During a failover no rows grow older. Only a node that hears a majority can tell that from being cut off.</summary>
    private bool NobodyWrites()
    {
        if (node.Reports.Leader is not null || node is not { State.Current: { } epoch, Raft.Configuration.Voters: var voters })
        {
            return false;
        }

        var reports = node.Reports.Fresh;
        return (epoch.Closed || reports.ContainsKey(epoch.Leader))
            && 2 * voters.Count(reports.ContainsKey) > voters.Count
            && !reports.Values.Any(report => report.Leading || report.Status is { Writable: true } || report.RoleEpoch > epoch.Number);
    }

    private void Mark(GtidSet executed)
    {
        if (_marks is [.., var before, var last] && last.At - before.At < Limit / Marks)
        {
            _marks.RemoveAt(_marks.Count - 1);
        }

        _marks.Add((_clock, executed));
        _ = _marks.RemoveAll(mark => _clock - mark.At > Limit);
    }

    private TimeSpan NewestMarkIn(MysqldStatus? status, TimeSpan after)
    {
        for (var i = _marks.Count - 1; status is not null && i >= 0 && _marks[i].At > after; i--)
        {
            if (status.Executed.Contains(_marks[i].Executed))
            {
                return _marks[i].At;
            }
        }

        return after;
    }

    /// <summary>
    /// Only a snapshot that was open when the limit was reached counts, or a client with one transaction after another would stay for ever.
    /// So would any client whose follower's reports have ended.
    /// </summary>
    private ImmutableArray<OpenRead> ReadsOn(NodeId member)
    {
        if (!node.Reports.All.TryGetValue(member, out var last) || node.Now - last.At > Limit)
        {
            return [];
        }

        var earlier = Servers.FirstOrDefault(server => server.Node == member)?.Reads.ToHashSet();
        return [.. last.Report.OpenReads?.Select(read => earlier?.Contains(read) == false ? read with { Snapshot = null } : read) ?? []];
    }
}
