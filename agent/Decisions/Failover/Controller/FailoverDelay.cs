using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>Tells people what a change of leader would wait for. A node can lead only when it has applied all that it received.</summary>
internal static class FailoverDelay
{
    /// <summary>From this many seconds on, a wait is worth naming. A follower with such a lag is no longer healthy either.</summary>
    private const int LongWait = 10;

    /// <summary>The statement that keeps every follower from leading soon; null: one of them is not held up by any.</summary>
    public static Reason? Of(ControllerInput input, EpochRecord epoch)
    {
        var followers = epoch.Ackers.Select(a => input.ReportOf(a)?.Status).OfType<MysqldStatus>().Where(s => s.ApplierRunning).ToList();
        if (followers.Count == 0 || !followers.TrueForAll(IsInLongStatement))
        {
            return null;
        }

        var soonest = followers.MinBy(s => s.ApplyingSecondsLeft)!;
        return new Reason(ReasonCodes.Applying, $"a failover would wait for {soonest.ApplyingWithWait()}");
    }

    /// <summary>Continues a sentence about a lag; empty: no statement is known to cause it.</summary>
    public static string Cause(MysqldStatus? status) => status?.ApplyingWithWait() is { } statement ? $", in {statement}" : "";

    public static IEnumerable<Reason> Remarks(string name, MysqldStatus? status, bool acknowledges)
    {
        if (status?.ApplyingWithWait() is { } statement)
        {
            yield return new Reason(ReasonCodes.Applying, $"{name} is applying {statement}, and can lead only after that");
        }

        if (acknowledges && status is { ReceiverRunning: true, LagSeconds: > LongWait })
        {
            yield return new Reason(
                ReasonCodes.Applying,
                $"if only {name} has received a last commit of over {LastCommits.MostBytes >> 20} MiB,"
                    + " a failover waits until it has applied its whole backlog");
        }
    }

    private static bool IsInLongStatement(MysqldStatus status) =>
        status.Applying is not null && (status.ApplyingSecondsLeft >= LongWait || status.LagSeconds > LongWait);
}
