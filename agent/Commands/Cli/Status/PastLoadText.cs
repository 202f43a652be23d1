using MySqlHa.Model;
using static System.FormattableString;
using static MySqlHa.Cli.LoadText;

namespace MySqlHa.Cli;

/// <summary>Prints the answer to 'mysqlha queries --since'. What is missing comes first, because it limits all the rest.</summary>
internal sealed class PastLoadText(TextWriter output, PastLoad past, TimeZoneInfo zone)
{
    private const int LongestBar = 20;
    private const int MostGaps = 20;

    /// <summary>Within a day the clock is enough.</summary>
    private readonly bool _needsDay = past.Until - past.Since > TimeSpan.FromHours(20);

    public void Print()
    {
        var (since, until) = (Local(past.Since), Local(past.Until));
        var end = until.Date == since.Date ? Invariant($"{until:HH:mm:ss}") : Invariant($"{until:yyyy-MM-dd HH:mm:ss}");
        Line(Invariant($"{since:yyyy-MM-dd HH:mm:ss} to {end}, in this computer's time (UTC{since:zzz})"));
        foreach (var gap in past.Missing.Take(MostGaps))
        {
            Line($"missing: {gap.Node} from {Span(gap.From, gap.Until)}: {gap.Why}");
        }

        More(past.Missing.Count - MostGaps, "gaps; --json has all");
        PrintSteps();
        PrintStatements();
        PrintDayBefore();
        PrintLockWaits();
        PrintTransactions();
        PrintDeadlocks();
    }

    private static string Waits(IReadOnlyList<TimeIn> waits)
    {
        var all = waits.Sum(wait => wait.Milliseconds);
        var notable = waits.Where(wait => wait.Milliseconds > all / 10).Take(2);
        return string.Join(", ", notable.Select(wait => $"{wait.State} {Percent(wait.Milliseconds / all)}"));
    }

    private static string Described(PastSession session)
    {
        var who = session.Id == 0 ? session.Account : Invariant($"session {session.Id} ({session.Account})");
        return session.Statement.Length == 0 ? $"{who}{(session.Idle ? ", idle" : "")}"
            : session.Idle ? $"{who}, idle after: {session.Statement}"
            : $"{who}: {session.Statement}";
    }

    private static string Each(PastStatement one) => one.Mean() is { } mean
        ? $" ({Count(one.Count)} times {Time(mean)}, {Count(one.RowsExamined / one.Count)} rows read each)"
        : "";

    private static string TextOf(PastStatement one) =>
        one.Text + (one.Prepared ? " [prepared]" : "") + Remarks(one.WithoutIndex, one.Errors);

    private static string OrDash(string text) => text.Length == 0 ? "-" : text;

    private void PrintSteps()
    {
        var highest = Math.Max(1, past.Steps.Max(step => step.Sessions) ?? 0);
        var table = new TextTable("FROM", "RUNNING", "", "PER SECOND", "SPENT ON, AND CHANGES") { Spare = ["", "PER SECOND"] };
        var changes = new Queue<PastChange>(past.Changes);
        foreach (var step in past.Steps)
        {
            var bar = new string('#', (int)Math.Clamp(Math.Round((step.Sessions ?? 0) / highest * LongestBar), 0, LongestBar));
            table.Add(step.Sessions is { } running
                ? [At(step.From), Invariant($"{running:0.00}"), bar, Count((long)Math.Round(step.PerSecond)), Waits(step.Waits)]
                : [At(step.From), "?", "", "?", ""]);
            while (changes.TryPeek(out var next) && next.At <= step.Until)
            {
                var change = changes.Dequeue();
                table.Add(At(change.At), "", "", "", $"> {change.Code}{(change.Node is { } node ? $" on {node}" : "")}: {change.Text}");
            }
        }

        Line("");
        table.WriteTo(output);
        More(past.ChangeCount - past.Changes.Count, "changes; a shorter span shows them");
    }

    private void PrintStatements()
    {
        Line("");
        if (past.Statements.Count == 0)
        {
            Line("no statement of a client is known");
            return;
        }

        var table = new TextTable("SHARE", "TOTAL", "COUNT", "MEAN", "ROWS READ", "ACCOUNTS", "SPENT ON", "NODES", "SCHEMA", "STATEMENT")
        {
            Spare = ["SCHEMA", "NODES", "MEAN", "ROWS READ", "COUNT"],
        };
        foreach (var one in past.Statements)
        {
            table.Add(
                Percent(past.Milliseconds > 0 ? one.Milliseconds / past.Milliseconds : 0),
                Time(one.Milliseconds),
                one.Count == 0 ? "-" : Count(one.Count),
                one.Mean() is { } mean ? Time(mean) : "-",
                one.Count == 0 ? "-" : Count(one.RowsExamined),
                OrDash(string.Join(',', one.Accounts)),
                OrDash(Waits(one.Waits)),
                string.Join(',', one.Nodes),
                one.Schema ?? "-",
                TextOf(one));
        }

        table.WriteTo(output);
        if (past.OtherMilliseconds > past.Milliseconds / 100)
        {
            Line($"{Percent(past.OtherMilliseconds / past.Milliseconds)} of the time is in other statements");
        }
    }

    private void PrintDayBefore()
    {
        Line("");
        Line(past.DayBefore switch
        {
            { NotCompared: { } why } => $"not compared with a day earlier: {why}",
            { Grown.Count: 0 } => "no statement takes much more time than a day earlier",
            _ => "much more time than a day earlier:",
        });
        foreach (var (now, before) in past.DayBefore.Grown)
        {
            var earlier = before is null ? "not among the costly ones" : Time(before.Milliseconds) + Each(before);
            Line($"  {Time(now.Milliseconds)}{Each(now)}; then {earlier}");
            Line($"    {TextOf(now)}");
        }
    }

    private void PrintLockWaits()
    {
        Head("lock waits", past.LockWaitCount);
        foreach (var wait in past.LockWaits)
        {
            var who = wait.MostWaiting == 1 ? "1 session" : $"up to {Count(wait.MostWaiting)} sessions";
            Line($"  {Span(wait.From, wait.Until)} on {wait.Node}: {who} waited for {wait.On}, {Time(wait.Milliseconds)} in all");
            Line($"    held by {(wait.Holder is { } holder ? Described(holder) : "a session that was not seen")}");
            Line($"    waiting: {Described(wait.Waiter)}");
        }

        More(past.LockWaitCount - past.LockWaits.Count, "lock waits; raise --top");
    }

    private void PrintTransactions()
    {
        Head("long transactions", past.LongTransactionCount);
        foreach (var open in past.LongTransactions)
        {
            var length = Time((open.Until - open.From).TotalMilliseconds);
            Line($"  {Span(open.From, open.Until)} on {open.Node}, at least {length}: {Described(open.Session)}");
        }

        More(past.LongTransactionCount - past.LongTransactions.Count, "transactions; raise --top");
    }

    private void PrintDeadlocks()
    {
        Head("deadlocks", past.DeadlockCount);
        foreach (var deadlock in past.Deadlocks)
        {
            Line($"  {At(deadlock.At)} on {deadlock.Node}");
            foreach (var party in deadlock.Parties)
            {
                var wanted = party.WaitedFor.Length == 0 ? "" : $" [waited for {party.WaitedFor}]";
                Line($"    {(party.RolledBack ? "rolled back" : "went on")}: {Described(party.Session)}{wanted}");
            }
        }

        More(past.DeadlockCount - past.Deadlocks.Count, "deadlocks");
    }

    private void Head(string what, long count)
    {
        Line("");
        Line($"{what}: {(count == 0 ? "none" : Count(count))}");
    }

    private void More(long count, string what)
    {
        if (count > 0)
        {
            Line($"  and {Count(count)} more {what}");
        }
    }

    private DateTimeOffset Local(DateTimeOffset time) => TimeZoneInfo.ConvertTime(time, zone);

    private string At(DateTimeOffset time) => _needsDay || time < past.Since.AddHours(-1)
        ? Invariant($"{Local(time):MM-dd HH:mm:ss}")
        : Invariant($"{Local(time):HH:mm:ss}");

    private string Span(DateTimeOffset from, DateTimeOffset until) => $"{At(from)} to {At(until)}";

    private void Line(string text) => output.WriteLine(PlainText.OneLine(text));
}
