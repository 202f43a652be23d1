using System.Globalization;

namespace MySqlHa.Model;

/// <summary>A statement was at a server that was lost, and nothing of it was committed.</summary>
/// <param name="WasDrained">The proxy was holding its clients for a planned change.</param>
/// <param name="Ran">How long the server worked while it had the statement.</param>
/// <param name="EarlierDeaths">How many servers have died before while the same command of the client was under way.</param>
public sealed record Interruption(LeaderEnd End, bool WasDrained, TimeSpan Ran, int EarlierDeaths)
{
    /// <summary>A server that does not step down in time is fenced, but the change is still a planned one.</summary>
    public bool IsPlanned => End == LeaderEnd.SteppedDown || (WasDrained && End is LeaderEnd.Unknown or LeaderEnd.Fenced);
}

/// <summary>Whether an interrupted statement goes to the next leader, or why not.</summary>
public enum ResendVerdict
{
    Send,
    SecondDeath,
    ExhaustedMemory,
    FilledDisk,
    RanLong,
}

/// <summary>Keeps a statement that may have killed its server from the next leader. Nothing names the cause, so time decides.</summary>
public static class ResendRule
{
    /// <summary>A short statement cannot be told from a bystander, so it may cost one more leader. Few meet two deaths.</summary>
    public const int MostResends = 1;

    /// <summary>
    /// An application's usual statements end well before this, even behind a lock. Reports, bulk changes and an ALTER do not, and a
    /// crash is more likely to be their work.
    /// </summary>
    public static readonly TimeSpan LongRun = TimeSpan.FromSeconds(10);

    /// <summary>Using up the memory or the disk of a sound node takes longer than this, and most bystanders need less.</summary>
    public static readonly TimeSpan TimeToExhaust = TimeSpan.FromSeconds(1);

    public static ResendVerdict Judge(Interruption interruption) => interruption switch
    {
        { IsPlanned: true } => ResendVerdict.Send,
        { EarlierDeaths: >= MostResends } => ResendVerdict.SecondDeath,
        { End: LeaderEnd.OutOfMemory } when interruption.Ran >= TimeToExhaust => ResendVerdict.ExhaustedMemory,
        { End: LeaderEnd.DiskFull } when interruption.Ran >= TimeToExhaust => ResendVerdict.FilledDisk,
        _ when interruption.Ran >= LongRun => ResendVerdict.RanLong,
        _ => ResendVerdict.Send,
    };

    /// <summary>Why a statement is a suspect, as the words after "because".</summary>
    public static string Explain(ResendVerdict verdict, TimeSpan ran)
    {
        var seconds = ran.TotalSeconds.ToString("0", CultureInfo.InvariantCulture);
        return verdict switch
        {
            ResendVerdict.SecondDeath => "two leaders died while it ran",
            ResendVerdict.ExhaustedMemory => $"it had run for {seconds} s when the leader ran out of memory",
            ResendVerdict.FilledDisk => $"it had run for {seconds} s when the leader's disk was full",
            _ => $"it had run for {seconds} s when the leader died",
        };
    }
}
