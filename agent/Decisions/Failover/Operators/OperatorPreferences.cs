using System.Collections.Immutable;
using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>An operator works on the node, until a given time.</summary>
/// <param name="Since">Unix milliseconds by the controller's wall clock, as <paramref name="Until"/>.</param>
public sealed record Maintenance(long Since, long Until, string Reason);

/// <summary>
/// R13: operators' preferences about nodes, by tags or for a time. They choose only among nodes that are safe. If only an unwanted node can
/// lead, it leads, and hands over as soon as another one can.
/// </summary>
public static class OperatorPreferences
{
    /// <summary>The shortest maintenance.</summary>
    public static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);

    /// <summary>The longest maintenance.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromDays(31);

    /// <summary>Why operators do not want this node to lead; null: they do not mind.</summary>
    public static Reason? AgainstLeading(ControllerInput input, NodeId node)
    {
        if (!input.Rules.HonourPreferences)
        {
            return null;
        }

        if (input.State.Maintenance.ContainsKey(node))
        {
            return new Reason(ReasonCodes.Maintenance, $"{input.NameOf(node)} is in maintenance");
        }

        if (input.Voters.Count > 1 && input.State.Rolling?.RebootOf(node) is not null)
        {
            return new Reason(RequestCodes.Rebooting, $"{input.NameOf(node)} is being rebooted");
        }

        if (Tags(input.State, node).NoFailover)
        {
            return new Reason(ReasonCodes.Nofailover, $"{input.NameOf(node)} is tagged nofailover");
        }

        var lacksSettings = input.ReportOf(node)?.Settings?.AreLacking() == true || ZoneRestarts.SharesOtherZone(input, node);
        if (lacksSettings && input.Rules.RequireClusterSettings)
        {
            return new Reason(
                RequestCodes.ConfigurationRefused,
                $"{input.NameOf(node)} runs without the cluster's settings (see 'mysqlha config')");
        }

        return Soundness.AgainstLeading(input, node) ?? MixedSeries.AgainstLeading(input, node);
    }

    public static NodeTags Tags(ClusterState state, NodeId node) =>
        state.Members.GetValueOrDefault(node)?.Tags ?? NodeTags.None;

    /// <summary>
    /// The lowest rank leads first: nodes without objection, then tagged ones, then nodes in maintenance, which may be switched off at any
    /// moment.
    /// </summary>
    public static int Rank(ControllerInput input, NodeId node) =>
        AgainstLeading(input, node) switch
        {
            null => 0,
            var why when why.Is(ReasonCodes.Nofailover, ReasonCodes.SlowDisk, RequestCodes.NewerSeries) => 1,
            var why when why.Is(ReasonCodes.Damaged) => 3,
            _ => 2,
        };

    /// <summary>The lowest number leads first: by rank, then by the last leader's series, then by higher priority.</summary>
    public static int Order(ControllerInput input, NodeId node)
    {
        var series = MixedSeries.OtherThanLeader(input, node) is null ? 0 : 1;
        var priority = input.Rules.HonourPreferences ? Tags(input.State, node).Priority : 0;
        return (Rank(input, node) * 100_000) + (series * 10_000) - priority;
    }

    public static bool LoadsCache(ControllerInput input, NodeId node) =>
        input.ReportOf(node)?.Status?.LoadsCache == true;

    /// <summary>The nodes to which the leader can hand over, the best first: by preference, loaded cache and lag.</summary>
    public static List<NodeId> Successors(ControllerInput input) =>
    [
        .. ControllerPolicy.SwitchoverTargets(input)
            .OrderBy(node => Order(input, node))
            .ThenBy(node => LoadsCache(input, node))
            .ThenBy(node => input.Reports[node].Status?.LagSeconds ?? double.MaxValue)
            .ThenBy(node => node),
    ];

    /// <summary>
    /// The followers that should acknowledge: all except those tagged nosync. If too few of the others are alive and can apply, the tagged
    /// ones acknowledge too, because commits would wait for dead nodes for ever. A node that cannot apply acknowledges nothing until it
    /// is cloned.
    /// </summary>
    public static ImmutableSortedSet<NodeId> Acknowledging(
        ControllerInput input, ImmutableSortedSet<NodeId> able)
    {
        var wanted = able.Where(n => !Tags(input.State, n).NoSync).ToImmutableSortedSet();
        if (wanted.IsEmpty || !input.Rules.HonourPreferences)
        {
            return able;
        }

        var working =
            wanted.Count(n => IsAlive(input, n) && input.ReportOf(n) is not { CannotApply: true });
        var tooFewWork = working < ControllerPolicy.AcksNeeded(wanted);
        return tooFewWork && input.Rules.ReplaceDeadAckers ? able : wanted;
    }

    /// <summary>
    /// Too few ackers of this epoch are alive to establish it, and a new epoch could count on enough living ones. The same leader may lead
    /// the new epoch, because it holds everything that was committed in this one.
    /// </summary>
    public static string? CannotBeEstablished(ControllerInput input, EpochRecord open)
    {
        var isHopeless = !open.Established && Living(input, open.Ackers) < open.AcksNeeded;
        if (!isHopeless || !input.Rules.ReplaceHopelessEpochs)
        {
            return null;
        }

        var next = ControllerPolicy.Ackers(input, open.Leader);
        return Living(input, next) >= ControllerPolicy.AcksNeeded(next)
            ? "too few of the followers whose acknowledgements count are alive"
            : null;
    }

    private static int Living(ControllerInput input, ImmutableSortedSet<NodeId> nodes) =>
        nodes.Count(node => IsAlive(input, node));

    /// <summary>
    /// Whether the node counts as alive: gossip has not confirmed it dead. That takes too long right after an epoch was closed, so then the
    /// node must also report a running mysqld, and the old leader must have released the epoch.
    /// </summary>
    private static bool IsAlive(ControllerInput input, NodeId node)
    {
        if (input.Dead.Contains(node))
        {
            return false;
        }

        if (input.State.Current is not { Closed: true } closed || !input.Rules.CountOnlyTheHeard)
        {
            return true;
        }

        return input.ReportOf(node) is { Mysqld: MysqldState.Running } report
            && (node != closed.Leader || report.Released >= closed.Number);
    }

    /// <summary>
    /// A maintenance that has expired ends first of all, because everything else may wait for the mysqld that it keeps down.
    /// </summary>
    public static EndMaintenance? EndExpired(ControllerInput input) => input.State.Maintenance
        .Where(m => m.Value.Until <= input.WallClock)
        .Select(m => new EndMaintenance(m.Key, m.Value.Until, "its time expired"))
        .FirstOrDefault();

    /// <summary>A switchover away from a leader that operators do not want. After a failure it is tried again later.</summary>
    public static StartSwitchover? Decide(ControllerInput input, EpochRecord open)
    {
        if (MovesAway(input, open) is not { } why)
        {
            return null;
        }

        var failedLately = input.State.SwitchoverDropped.Length > 0 && !input.SwitchoverLongAgo;
        if (failedLately || ControllerPolicy.SwitchoverTargets(input).IsEmpty)
        {
            return null;
        }

        return SwitchoverPreparation.Start(input, open, null, why.Text);
    }

    /// <summary>Why the leader should hand over, and has not yet.</summary>
    public static IEnumerable<Reason> Waiting(ControllerInput input, EpochRecord open)
    {
        if (MovesAway(input, open) is { } why)
        {
            yield return new Reason(ReasonCodes.HandsOver, $"{why.Text}, but still leads: "
                + (input.State.SwitchoverDropped.Length > 0
                    ? $"the last switchover was dropped ({input.State.SwitchoverDropped})"
                    : "no other node can lead"));
        }
    }

    private static Reason? MovesAway(ControllerInput input, EpochRecord open)
    {
        if (!open.Established || input.State.Paused)
        {
            return null;
        }

        var why = AgainstLeading(input, open.Leader);
        return why is null || Soundness.WouldFlap(input, why) ? null : why;
    }

    /// <summary>Every reason why a node cannot be put into maintenance now; empty: it can.</summary>
    public static ImmutableArray<Reason> Refusals(
        ControllerInput input, NodeId node, long milliseconds)
    {
        var name = input.NameOf(node);
        if (!input.State.Members.ContainsKey(node))
        {
            return [new Reason(
                RequestCodes.NoMember, $"{node} is not a member of this cluster; see 'mysqlha status'")];
        }

        var reasons = ImmutableArray.CreateBuilder<Reason>();
        if (milliseconds < Shortest.TotalMilliseconds || milliseconds > Longest.TotalMilliseconds)
        {
            reasons.Add(new Reason(RequestCodes.BadTime, string.Create(
                CultureInfo.InvariantCulture,
                $"{milliseconds} ms is out of range; choose {Shortest.TotalSeconds:0} s to {Longest.TotalDays:0} days")));
        }

        var away = input.Voters.Count(v => v == node || input.State.Maintenance.ContainsKey(v));
        var majority = (input.Voters.Count / 2) + 1;
        if (input.Voters.Contains(node) && input.Voters.Count - away < majority)
        {
            var others = input.State.Maintenance.Keys.Where(n => n != node).Select(input.NameOf);
            var without = others.Any()
                ? $"{string.Join(", ", others)} in maintenance already: without {name} too, "
                : $"without {name}, ";
            reasons.Add(new Reason(
                RequestCodes.TooManyAway,
                without
                    + $"{input.Voters.Count - away} of {input.Voters.Count} voters would be left,"
                    + $" and {majority} are needed"));
        }

        if (input.State.Current is { Closed: false } open && open.Leader == node)
        {
            if (input.State.Paused)
            {
                reasons.Add(new Reason(
                    ReasonCodes.Paused, $"{name} leads and the cluster is paused: switch over first"));
            }
            else if (!ControllerPolicy.SwitchoverTargets(input).Any(n => n != node))
            {
                reasons.Add(new Reason(RequestCodes.NoCandidate, $"{name} leads and no other node can"));
            }
        }

        return reasons.ToImmutable();
    }

    /// <summary>Updates a member's tags in the replicated state after its configuration changed. Null: nothing changed.</summary>
    public static SetMember? Retagged(ControllerInput input)
    {
        foreach (var report in input.Reports.Values)
        {
            var member = input.State.Members.GetValueOrDefault(report.Node);
            if (member is not null && member.Tags != report.Tags)
            {
                return new SetMember(member with { Tags = report.Tags });
            }
        }

        return null;
    }
}
