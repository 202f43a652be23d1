namespace MySqlHa.Model;

/// <summary>What the status of a primary or a standby says about the standbys.</summary>
public static class StandbyLines
{
    /// <summary>The role, one line for each standby, and the problems.</summary>
    public static IEnumerable<string> Of(StandbyView view, DateTimeOffset now) => Lines(view, now).Select(PlainText.OneLine);

    private static IEnumerable<string> Lines(StandbyView view, DateTimeOffset now)
    {
        yield return $"standby: {view.Summary}";
        foreach (var standby in view.Standbys)
        {
            yield return $"standby: {StandbyView.NameOf(standby.Cluster)} {string.Join("; ", Facts(standby, now))}";
            foreach (var difference in standby.Settings ?? [])
            {
                yield return $"standby:   {difference}{(difference.Cause == DifferenceCause.Size ? " (a size)" : "")}";
            }

            if (standby.Caveat is { } caveat)
            {
                yield return $"standby:   before a promotion, note that {caveat}";
            }
        }

        if (view is { HasData: true, HasPassword: false })
        {
            yield return "standby: the application's password has not arrived from the other cluster, so client.cnf does not work";
        }

        var problems = view.Standbys.Select(standby => standby.Problem).Prepend(view.Problem);
        foreach (var problem in problems.OfType<string>().Distinct())
        {
            yield return $"standby: PROBLEM: {problem}";
        }
    }

    private static IEnumerable<string> Facts(StandbyStatus standby, DateTimeOffset now)
    {
        if (standby.Until is { } until)
        {
            var age = standby.Idle ? "the primary is idle" : $"{Age(now - until)} ago";
            yield return $"has the commits up to {StandbyView.TextOf(until)} ({age})";
            yield return standby.EqualAt is { } equal
                ? $"its rows were proved equal at {StandbyView.TextOf(equal)}"
                : "its rows are not proved equal";
        }
        else
        {
            yield return "has reported no commits of the primary yet";
        }

        if (standby.Copying is { } copying)
        {
            yield return $"copy: {copying}";
        }
    }

    /// <summary>The primary's clock may be ahead of this machine's.</summary>
    private static string Age(TimeSpan age) => TimeText.Rounded(age > TimeSpan.Zero ? age : TimeSpan.Zero, tenths: true);
}
