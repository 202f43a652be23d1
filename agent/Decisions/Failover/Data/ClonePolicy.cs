using System.Collections.Immutable;
using MySqlHa.Model;
using static MySqlHa.Failover.Holding;

namespace MySqlHa.Failover;

/// <summary>When a follower's data is replaced by a clone of another member, and what has to be waited for first.</summary>
public static class ClonePolicy
{
    /// <summary>
    /// This node has lost its data. A clone brings everything that the leader has, and binary logs only what was logged. But if commits
    /// wait for this very node, it follows at once, because CLONE would wait for them.
    /// </summary>
    internal static bool MayWaitForAClone(
        MysqldInput input, EpochRecord open, MemberReport leader) =>
        input.Local.Attachment?.AckHistory == AckHistory.Discarded
        && leader.RoleEpoch == open.Number
        && leader.Status!.AttachedAckers >= open.AcksNeeded
        && input.Rules.CloneLostData;

    /// <summary>The clone, which deletes this node's data, or what it has to wait for.</summary>
    /// <param name="extra">Transactions that the leader never had.</param>
    internal static MysqldAction Reseed(
        MysqldInput input, EpochRecord open, GtidSet extra, Reason why) =>
        WaitForOperator(input, why)
        ?? RightIds.Keep(input, open, why)
        ?? KeepTransactions(input, open, extra, why)
        ?? CloneFromDonor(input, open, ToArchive(input, open, extra), why);

    /// <summary>In maintenance or a pause, only an operator's request replaces the data.</summary>
    private static MysqldAction.Hold? WaitForOperator(MysqldInput input, Reason why)
    {
        if (input.State.Maintenance.ContainsKey(input.Self) && !input.ReinitAsked)
        {
            return Hold(
                ReasonCodes.Maintenance, $"{why.Text}; the data is not cloned again during maintenance");
        }

        if (input.State.Paused && !input.ReinitAsked && input.Rules.KeepDataWhilePaused)
        {
            return Hold(
                ReasonCodes.Paused, $"{why.Text}; the data is not cloned again while the cluster is paused");
        }

        return null;
    }

    /// <summary>Waits while a clone could delete transactions that still count, or lose track of an archive.</summary>
    private static MysqldAction.Hold? KeepTransactions(
        MysqldInput input, EpochRecord open, GtidSet extra, Reason why)
    {
        if (input.Local.Archived is not null)
        {
            return Hold(
                ReasonCodes.ArchiveUnnamed,
                $"{why.Text}; waiting until the cluster's history names the last archive of this node");
        }

        // The leader's report may only be old.
        var leader = input.ReportOf(open.Leader);
        var surplusIsCertain = input.SurplusPersists && HandOverPolicy.Leads(leader, open);
        if (!extra.IsEmpty && !surplusIsCertain && input.Rules.IgnoreErrants)
        {
            var text = $"{why.Text}, as far as is known;"
                + $" {input.NameOf(open.Leader)} may have them by now, and is asked again";
            return Hold(ReasonCodes.SurplusSeen, text) with { Surplus = extra };
        }

        if (Errants.AreCommittedSoon(input, open))
        {
            return Hold(
                ReasonCodes.Errant,
                $"{why.Text}; the leader first has to learn how an XA transaction ended here");
        }

        if (Errants.MayBeNowhereElse(input, open) && input.Rules.CloneOnlyBesideLeader)
        {
            return Hold(ReasonCodes.Errant, $"{why.Text}; {input.NameOf(open.Leader)} is not heard,"
                + " and may lack errant transactions that this server wrote");
        }

        return null;
    }

    private static GtidSet ToArchive(MysqldInput input, EpochRecord open, GtidSet extra)
    {
        var onlyHere = extra.Union(Errants.Pending(input, open));

        // Transactions that were cut from the binary log, but are in the engine all the same, are archived already.
        return input.State.Epochs
            .SelectMany(epoch => epoch.Archived)
            .Where(archive => archive.Node == input.Self)
            .Aggregate(onlyHere, (rest, archive) => rest.Minus(archive.Transactions));
    }

    private static MysqldAction CloneFromDonor(
        MysqldInput input, EpochRecord open, GtidSet toArchive, Reason why)
    {
        var all = CloneDonors.For(input.Self, input, open);
        var against = all.Select(d => Against(input, d)).ToList();
        var donors = all.Where((_, i) => against[i].IsEmpty).ToList();
        if (all.Count > 0 && donors.Count == 0)
        {
            return Hold(
                ReasonCodes.NotCloneable,
                $"{why.Text}; this node keeps its data, because MySQL would refuse the clone:"
                    + $" {string.Join("; ", against.SelectMany(a => a).Distinct())}");
        }

        // A donor serves one clone at a time. It refuses a second one (ER_CLONE_TOO_MANY_CONCURRENT_CLONES) only after the old data has
        // been deleted.
        var cloning = input.Reports.Values.Count(r =>
            r.Node != input.Self && r.Mysqld == MysqldState.Cloning);
        if (donors.Count <= cloning)
        {
            var idle = donors.Count > 0 ? " that is not busy with another clone" : "";
            return Hold(ReasonCodes.NoDonor, $"{why.Text}; waiting for a sound member to clone from{idle}");
        }

        // A leader whose commits wait is passed over, because it ends that wait only if it is the only possible donor.
        _ = donors.RemoveAll(d =>
            d.Node == open.Leader && CloneDonors.WaitsInVain(d.Status!, open));
        if (donors.Count <= cloning)
        {
            return Hold(
                ReasonCodes.DonorCommits,
                $"{why.Text}; a clone from {input.NameOf(open.Leader)} would wait for its commits,"
                    + " and these wait for an acknowledgement");
        }

        // After a failure the next donor is tried: a donor may be alive, but out of this node's reach.
        var donor = donors[(cloning + input.Mysqld.ClonesFailed) % donors.Count];
        var archived = input.Rules.ArchiveSurplus ? toArchive : GtidSet.Empty;
        return new MysqldAction.Reseed(donor.Node, archived, why);
    }

    /// <summary>
    /// The leader's commits began to wait after this node's clone from it had begun, so the clone cannot end. The leader ends that wait
    /// only if it is the only possible donor. Otherwise this node abandons the clone, unless it would not be cloned again afterwards.
    /// </summary>
    internal static MysqldAction.AbandonClone? Abandon(MysqldInput input)
    {
        if (!input.DonorWaitsInVain || input.State.Current is not { } open)
        {
            return null;
        }

        var clonesAgain = !input.State.Paused && !input.State.Maintenance.ContainsKey(input.Self);
        var donors = CloneDonors.For(input.Self, input, open);
        var followerCanDonate = donors.Exists(d => d.Node != open.Leader);
        if (!clonesAgain || !followerCanDonate || !input.Rules.AbandonBlockedClone)
        {
            return null;
        }

        return new MysqldAction.AbandonClone(new Reason(
            ReasonCodes.CloneAbandoned,
            $"the clone from {input.NameOf(open.Leader)} is ended,"
                + " because it waits for commits that no follower"
                + " acknowledges; a follower can be the donor"));
    }

    /// <summary>Why this node could not be cloned now, whoever requests it; empty: nothing is known against it.</summary>
    public static ImmutableArray<string> AgainstReinit(MysqldInput input)
    {
        if (input.State.Current is not { } open)
        {
            return [];
        }

        var byDonor = CloneDonors.For(input.Self, input, open).ConvertAll(d => Against(input, d));
        var oneDonorFits = byDonor.Exists(reasons => reasons.IsEmpty);
        return oneDonorFits ? [] : [.. byDonor.SelectMany(reasons => reasons).Distinct()];
    }

    private static ImmutableArray<string> Against(MysqldInput input, MemberReport donor) =>
        input.Mysqld.Status is { } status
            ? CloneDonors.Against(input, input.Self, status, donor)
            : CloneDonors.AgainstSize(input, input.Self, donor);
}
