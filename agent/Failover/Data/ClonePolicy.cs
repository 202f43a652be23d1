using System.Collections.Immutable;
using MySqlHa.Model;
using static MySqlHa.Failover.Decisions;

namespace MySqlHa.Failover;

/// <summary>When a follower's data is replaced by a clone of another member, and what has to be waited for first.</summary>
internal static class ClonePolicy
{
    /// <summary>
    /// This node has lost its data. A clone brings everything that the leader has, and binary logs only what was logged. But if commits
    /// wait for this very node, it follows at once, because CLONE would wait for them.
    /// </summary>
    internal static bool MayWaitForAClone(MysqldInput seen, EpochRecord open, MemberReport leader) =>
        seen.Local.Attachment?.AckHistory == AckHistory.Discarded && leader.RoleEpoch == open.Number
        && leader.Status!.AttachedAckers >= open.AcksNeeded && seen.Rules.CloneLostData;

    internal static MysqldAction Reseed(MysqldInput seen, EpochRecord open, GtidSet extra, Reason why)
    {
        if (seen.State.Maintenance.ContainsKey(seen.Self) && !seen.ReinitAsked)
        {
            return Hold("maintenance", $"{why.Text}; the data is not cloned again during maintenance");
        }

        if (seen.State.Paused && !seen.ReinitAsked && seen.Rules.KeepDataWhilePaused)
        {
            return Hold("paused", $"{why.Text}; the data is not cloned again while the cluster is paused");
        }

        if (seen.Local.Archived is not null)
        {
            return Hold("archive-unnamed", $"{why.Text}; waiting until the cluster's history names the last archive of this node");
        }

        if (!extra.IsEmpty && !(seen.SurplusPersists && HandOverPolicy.Leads(seen.Reports.GetValueOrDefault(open.Leader), open))
            && seen.Rules.IgnoreErrants)
        {
            var text = $"{why.Text}, as far as is known; {seen.State.NameOf(open.Leader)} may have them by now, and is asked again";
            return Hold("surplus-seen", text) with { Surplus = extra };
        }

        if (Errants.AreCommittedSoon(seen, open))
        {
            return Hold("errant", $"{why.Text}; the leader first has to learn how an XA transaction ended here");
        }

        if (Errants.MayBeNowhereElse(seen, open) && seen.Rules.CloneOnlyBesideLeader)
        {
            return Hold("errant", $"{why.Text}; {seen.State.NameOf(open.Leader)} is not heard,"
                + " and may lack errant transactions that this server wrote");
        }

        extra = extra.Union(Errants.Pending(seen, open));

        // Transactions that were cut from the binary log, but are in the engine all the same, are archived already.
        extra = seen.State.Epochs.SelectMany(e => e.Archived).Where(a => a.Node == seen.Self)
            .Aggregate(extra, (rest, a) => rest.Minus(a.Transactions));
        // A donor serves one clone at a time. It refuses a second one (ER_CLONE_TOO_MANY_CONCURRENT_CLONES) only after the old data has
        // been deleted.
        var all = CloneDonors.For(seen.Self, seen, open);
        var against = all.Select(d => Against(seen, d)).ToList();
        var donors = all.Where((_, i) => against[i].IsEmpty).ToList();
        if (all.Count > 0 && donors.Count == 0)
        {
            return Hold("not-cloneable", $"{why.Text}; this node keeps its data, because MySQL would refuse the clone:"
                + $" {string.Join("; ", against.SelectMany(a => a).Distinct())}");
        }

        var cloning = seen.Reports.Values.Count(r => r.Node != seen.Self && r.Mysqld == MysqldState.Cloning);
        if (donors.Count <= cloning)
        {
            return Hold(
                "no-donor",
                $"{why.Text}; waiting for a sound member to clone from{(donors.Count > 0 ? " that is not busy with another clone" : "")}");
        }

        // A leader whose commits wait is passed over, because it ends that wait only if it is the only possible donor.
        _ = donors.RemoveAll(d => d.Node == open.Leader && CloneDonors.WaitsInVain(d.Status!, open));
        if (donors.Count <= cloning)
        {
            return Hold("donor-commits", $"{why.Text}; a clone from {seen.State.NameOf(open.Leader)} would wait for its commits,"
                + " and these wait for an acknowledgement");
        }

        // After a failure the next donor is tried: a donor may be alive, but out of this node's reach.
        var donor = donors[(cloning + seen.Mysqld.ClonesFailed) % donors.Count];
        return new MysqldAction.Reseed(donor.Node, seen.Rules.ArchiveSurplus ? extra : GtidSet.Empty, why);
    }

    /// <summary>
    /// The leader's commits began to wait after this node's clone from it had begun, so the clone cannot end. The leader ends that wait
    /// only if it is the only possible donor. Otherwise this node abandons the clone, unless it would not be cloned again afterwards.
    /// </summary>
    internal static MysqldAction.AbandonClone? Abandon(MysqldInput seen) =>
        seen is { DonorWaitsInVain: true, State: { Paused: false, Current: { } open } } && !seen.State.Maintenance.ContainsKey(seen.Self)
        && CloneDonors.For(seen.Self, seen, open).Exists(d => d.Node != open.Leader) && seen.Rules.AbandonBlockedClone
            ? new MysqldAction.AbandonClone(new Reason(
                "clone-abandoned",
                $"the clone from {seen.State.NameOf(open.Leader)} is ended, because it waits for commits that no follower"
                    + " acknowledges; a follower can be the donor"))
            : null;

    /// <summary>Why this node could not be cloned now, whoever requests it; empty: nothing is known against it.</summary>
    public static ImmutableArray<string> AgainstReinit(MysqldInput seen) =>
        seen.State.Current is { } open
        && CloneDonors.For(seen.Self, seen, open).Select(d => Against(seen, d)).ToList() is { Count: > 0 } each
        && each.TrueForAll(a => !a.IsEmpty)
            ? [.. each.SelectMany(a => a).Distinct()]
            : [];

    private static ImmutableArray<string> Against(MysqldInput seen, MemberReport donor) =>
        CloneDonors.Against(seen, seen.Self, seen.Mysqld.Status, donor);
}
