using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// R21: the order of the link's steps. A side is opened only in a phase that is in the log, and that phase is logged only after the other
/// side was closed and drained.
/// </summary>
public static class LinkPolicy
{
    /// <summary>The step that the phase needs; null: none.</summary>
    public static LinkStep? Next(LinkRecord? link) => link?.Phase switch
    {
        LinkPhase.Starting => LinkStep.Close,
        LinkPhase.Copying or LinkPhase.Following when link.Locks is not null =>
            LinkStep.UnlockSource,
        LinkPhase.Copying => LinkStep.Copy,
        LinkPhase.Following => LinkStep.Follow,
        LinkPhase.Switching => LinkStep.DrainSource,
        LinkPhase.Leading => LinkStep.Lead,
        LinkPhase.Returning => LinkStep.DrainCluster,
        _ => null,
    };

    /// <summary>The first step of a request; null: it only changes the record.</summary>
    public static LinkStep? FirstStep(LinkAction action) => action switch
    {
        LinkAction.Start => LinkStep.Enrol,
        LinkAction.Switch => LinkStep.PrepareSwitch,
        LinkAction.Back => LinkStep.PrepareBack,
        LinkAction.Skip => LinkStep.Skip,
        LinkAction.End => LinkStep.End,
        _ => null,
    };

    /// <summary>The record to log after a step has returned this one.</summary>
    public static LinkRecord After(LinkStep step, LinkRecord link) => step switch
    {
        LinkStep.Enrol => link with { Phase = LinkPhase.Starting },
        LinkStep.Close => link with { Phase = LinkPhase.Copying },
        LinkStep.Copy or LinkStep.DrainCluster => link with { Phase = LinkPhase.Following },
        LinkStep.PrepareSwitch => link with { Phase = LinkPhase.Switching },
        LinkStep.DrainSource => link with { Phase = LinkPhase.Leading },
        LinkStep.PrepareBack => link with { Phase = LinkPhase.Returning },
        LinkStep.UnlockSource => link with { Locks = null },
        LinkStep.End => link with { Phase = LinkPhase.Ended },
        _ => link,
    };

    /// <summary>A change of direction that failed, or that another leader or run began, is undone.</summary>
    public static LinkRecord Undone(LinkRecord link) => link.Phase switch
    {
        LinkPhase.Starting => link with { Phase = LinkPhase.Ended },
        LinkPhase.Switching => link with { Phase = LinkPhase.Following },
        LinkPhase.Returning => link with { Phase = LinkPhase.Leading },
        _ => link,
    };

    /// <summary>
    /// After an accepted loss the leader may lack transactions before the position. The source has them, so it is copied again, after it
    /// was unlocked.
    /// </summary>
    public static LinkRecord AfterLoss(ClusterState state, LinkRecord link)
    {
        var mayLackTransactions = link.Phase == LinkPhase.Following
            && EpochCause.AcceptedLoss.OpenedEpochAfter(state, link.Epoch);
        return mayLackTransactions ? link with { Phase = LinkPhase.Copying } : link;
    }

    /// <summary>
    /// Commits that wait on the leader of the open epoch. Those of the link do not have its server_uuid, and a follower that holds them
    /// has to attach before they can complete.
    /// </summary>
    internal static GtidSet WaitingCommits(MysqldInput input, EpochRecord open)
    {
        if (input.State is { Link: null, Standby: null } || !input.Rules.SpareWaitingLinkCommits)
        {
            return GtidSet.Empty;
        }

        var leader = input.ReportOf(open.Leader);
        return leader is { WaitingCommits: { } waiting } && leader.RoleEpoch == open.Number
            ? waiting
            : GtidSet.Empty;
    }

    /// <summary>Whether the phase only lasts for one step.</summary>
    public static bool IsChanging(LinkRecord? link) =>
        link is { Phase: LinkPhase.Starting or LinkPhase.Switching or LinkPhase.Returning }
            or { Phase: LinkPhase.Copying or LinkPhase.Following, Locks: not null };

    public static LinkRoute RouteOf(LinkRecord link) => new(
        link.Revision,
        link.SideSince ?? link.Revision,
        link.KeepsClusterReadOnly() && !IsChanging(link) ? link.Source.AsTarget() : null,
        ChangesDirection: IsChanging(link) && link.Phase != LinkPhase.Starting);

    /// <summary><see cref="LinkRecord.SideSince"/> for the next revision.</summary>
    public static long SideSince(LinkRecord? link, LinkRecord next)
    {
        var keepsSide = link?.KeepsClusterReadOnly() == next.KeepsClusterReadOnly()
            && IsChanging(link) == IsChanging(next);
        return keepsSide && link!.Source.Address == next.Source.Address
            ? RouteOf(link).SideSince
            : next.Revision;
    }

    /// <summary>Why the request does not fit the phase; null: it does.</summary>
    public static string? Refusal(LinkRecord? link, LinkRequest request) =>
        (request.Action, link?.Phase ?? LinkPhase.Ended) switch
        {
            (LinkAction.Start, LinkPhase.Ended) => null,
            (_, LinkPhase.Ended) => "there is no link; run 'mysqlha link start'",
            (LinkAction.Start, _) =>
                $"there is a link to {link!.Source} already; see 'mysqlha link status'",
            (LinkAction.Back or LinkAction.Skip or LinkAction.End, LinkPhase.Leading) => null,
            (LinkAction.End, LinkPhase.Copying or LinkPhase.Following) => request.Force ? null
                : $"{link!.Source} still takes the writes; run 'mysqlha link switch' first,"
                    + " or 'mysqlha link end --abandon'",
            (LinkAction.Recopy, LinkPhase.Copying) => null,
            (LinkAction.Switch or LinkAction.Skip or LinkAction.Recopy, LinkPhase.Following)
                when link!.Locks is null => null,
            _ => $"that is not possible now: {LinkView.SummaryOf(link!)}; see 'mysqlha link status'",
        };

    /// <summary>A restarted agent may not have applied the revision yet on which it has acted.</summary>
    public static bool IsBehind(ClusterState state, LocalRecord local) =>
        (state.Link?.Revision ?? 0) < local.LinkRevision;

    /// <summary>Whether a leader has to keep read_only on.</summary>
    internal static bool KeepsReadOnly(MysqldInput input)
    {
        var sourceTakesWrites = input.State.Link?.KeepsClusterReadOnly() == true;
        var phaseIsUnknown = IsBehind(input.State, input.Local) && input.Rules.RememberLink;
        return (sourceTakesWrites || phaseIsUnknown) && input.Rules.ReadOnlyForLink;
    }

    /// <summary>Whether an open leader has to close. In the other phases, a step of the link does that.</summary>
    internal static bool MustClose(MysqldInput input)
    {
        var followsSource = input.State.Link?.Phase is LinkPhase.Copying or LinkPhase.Following;
        return followsSource && KeepsReadOnly(input) && !IsBehind(input.State, input.Local);
    }
}
