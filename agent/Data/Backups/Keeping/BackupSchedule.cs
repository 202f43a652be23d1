using MySqlHa.Model;
using static System.FormattableString;

namespace MySqlHa.Backups;

/// <summary>
/// How base copies and proofs share the day with each other and with the maintenance window. Each node decides by its own view. A wrong
/// decision costs only load, so nothing of it is in the replicated log.
/// </summary>
internal static class BackupSchedule
{
    /// <summary>The part of its interval in which a copy is meant to end. At its lowest rate it needs twice as much.</summary>
    public const double ShareOfInterval = 1.0 / 3;

    public static readonly TimeSpan ProofEvery = TimeSpan.FromDays(1);

    /// <summary>How long a base copy that is due waits for the end of a proof, or for a stand-in.</summary>
    private static readonly TimeSpan CopyPatience = TimeSpan.FromMinutes(10);

    public static bool MayBeginCopy(ClusterView view) =>
        !RebootsInWindow(view)
        && !Others(view).Any(other => other.BackupWork?.Kind == BackupWork.Copy);

    public static bool MayBeginProof(ClusterView view) =>
        !RebootsInWindow(view) && Others(view).All(other => other.BackupWork is null);

    /// <summary>
    /// The transactions that the archived log lacks, as reported by the leader; only a new base copy contains them. Empty: none.
    /// </summary>
    public static string GapOf(ClusterView? view)
    {
        var problems = view?.Members.SelectMany(member => member.Problems);
        return problems?.FirstOrDefault(problem => problem.Is(ReasonCodes.BackupGap))?.Text ?? "";
    }

    /// <summary>The member whose proof comes before this node's queued one; null: none.</summary>
    public static MemberView? ProofAhead(ClusterView view)
    {
        return Others(view).FirstOrDefault(IsAhead);

        bool IsAhead(MemberView other) => other.BackupWork?.Kind switch
        {
            BackupWork.Proof => true,
            BackupWork.QueuedProof => other.Number < view.Member(view.Self)?.Number,
            _ => false,
        };
    }

    /// <summary>If this node stands in for a member that is busy with a proof: since when a base copy is due. Otherwise null.</summary>
    public static DateTimeOffset? DueForStandIn(ClusterView view)
    {
        var standIn = view.Members
            .Where(member => member is { Role: MemberRole.Follower, Health: MemberHealth.Ok })
            .Where(member => member.BackupWork is null)
            .Where(member => CopyDuty.HasLeadersSeries(view, member.Id))
            .MaxBy(member => member.Number);
        var standsIn = standIn?.Id == view.Self;
        return standsIn ? Others(view).Max(other => other.BackupWork?.CopyDueSince) : null;
    }

    /// <summary>Why this node's work has to end now; null: it goes on.</summary>
    public static string? Obstacle(
        ClusterView view, BackupWork work, bool isRequested, DateTimeOffset now)
    {
        if (!isRequested && RebootsInWindow(view))
        {
            return "it gave way to the reboots of the maintenance window, and begins again after them";
        }

        var delaysCopy = now - work.CopyDueSince > CopyPatience && MayBeginCopy(view);
        return delaysCopy
            ? "it gave way to a base copy that no other follower made;"
                + " raise 'backup.every', or add a follower"
            : null;
    }

    /// <summary>The problem of base copies that cannot keep their interval; empty: they can.</summary>
    /// <param name="took">How long the last or the running copy has taken.</param>
    public static string LateCopies(BackupSettings settings, long dataBytes, TimeSpan took)
    {
        var needed = Pace.RateFor(1, settings.Every, dataBytes);
        if (settings.Rate is > 0 and var rate && rate < needed)
        {
            return Invariant($"base copies of {dataBytes >> 20} MiB cannot keep their interval")
                + Invariant($" at {rate} MiB/s;")
                + Invariant($" raise 'backup.rate' to {needed * 2}, or raise 'backup.every'");
        }

        return took > settings.Every
            ? $"a base copy takes longer than its interval; raise 'backup.every', or {Faster(settings)}"
            : "";
    }

    /// <summary>The same for proofs.</summary>
    public static string LateProofs(BackupSettings settings, TimeSpan took) => took > ProofEvery
        ? "a proof takes longer than a day; lower 'backup.every', so that less log is replayed,"
            + $" or raise {Faster(settings)}"
        : "";

    private static string Faster(BackupSettings settings) =>
        settings.Rate > 0 ? "'backup.rate'" : "the throughput of the disks";

    private static bool RebootsInWindow(ClusterView view) =>
        view.Rolling is { UnderWay: true, InWindow: true };

    private static IEnumerable<MemberView> Others(ClusterView view) =>
        view.Members.Where(member => member.Id != view.Self);
}
