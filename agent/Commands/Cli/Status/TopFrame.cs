using System.Globalization;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>The style of a part of a line, if the terminal has colours.</summary>
internal enum TopStyle
{
    Plain,
    Bold,
    Quiet,
    Good,
    Warning,
    Bad,
}

/// <summary>
/// Builds the screen of <c>mysqlha top</c> from the current view, the previous one, and the size of the terminal.
/// </summary>
internal static class TopFrame
{
    private const int FewestEvents = 3;
    private static readonly string[] Heads =
    [
        "#", "NAME", "ADDRESS", "ROLE", "HEALTH", "RING", "MYSQLD", "EPOCH",
        "TRX/S", "BEHIND", "LAG", "ACKS", "REMARKS",
    ];

    /// <summary>The columns that are left out if there is not enough room, in this order.</summary>
    private static readonly string[] Spare = ["ADDRESS", "ACKS", "TRX/S", "EPOCH"];

    /// <param name="before">The previous view; null: this is the first one, so there are no rates.</param>
    /// <param name="between">The time between the two views.</param>
    /// <param name="events">Oldest first.</param>
    /// <param name="width">In columns. Sentences are wrapped, some columns are left out, and long events are cut.</param>
    /// <param name="height">In lines. The events get the remaining ones, at least three.</param>
    public static IReadOnlyList<string> Of(
        ClusterView? before,
        ClusterView view,
        TimeSpan between,
        IReadOnlyList<ClusterEvent> events,
        int width,
        int height,
        bool colours)
    {
        var standbyStyle = view.Standby?.Problem is null ? TopStyle.Plain : TopStyle.Warning;
        List<List<(string Text, TopStyle Style)>> lines =
        [
            .. Wrap(ViewText.Headline(view), StyleOf(view.Verdict), width),
            .. Wrap(FailoverForecast(view), TopStyle.Quiet, width),
            .. ViewText.Standbys(view).SelectMany(line => Wrap(line, standbyStyle, width)),
            .. view.Reasons.SelectMany(r => Wrap(r.Text, TopStyle.Warning, width, "  - ")),
            [],
            .. Members(before, view, between, width),
        ];
        var room = Math.Max(FewestEvents, height - lines.Count - 2);
        lines.Add([]);
        lines.Add([(events.Count == 0 ? "no events yet" : "events", TopStyle.Bold)]);
        lines.AddRange(events.TakeLast(room).Select(e => EventLine(view, e)));
        return [.. lines.Select(line => Render(line, width, colours))];
    }

    private static List<(string, TopStyle)> EventLine(ClusterView view, ClusterEvent e)
    {
        var time = e.At.LocalDateTime.ToString("HH:mm:ss.fff", CultureInfo.InvariantCulture);
        var style = e.Scope == EventScope.Cluster ? TopStyle.Plain : TopStyle.Quiet;
        return [($"{time}  ", TopStyle.Quiet), (EventText(view, e), style)];
    }

    /// <summary>Adds the node's name if the event's text does not contain it, because "suspected" alone says nothing here.</summary>
    private static string EventText(ClusterView view, ClusterEvent e) =>
        e.Node is { } node && !e.Text.Contains(view.NameOf(node), StringComparison.Ordinal)
            ? $"{view.NameOf(node)}: {e.Text}"
            : e.Text;

    private static TopStyle StyleOf(ClusterVerdict verdict) =>
        !verdict.Commits() ? TopStyle.Bad
        : verdict.Level == VerdictLevel.Ok ? TopStyle.Good
        : TopStyle.Warning;

    private static string FailoverForecast(ClusterView view)
    {
        const string IfLost = "if the leader were lost now";
        if (view.Explanation is { Obstacles: [var first, ..] obstacles })
        {
            var others = obstacles.Length - 1;
            var more = others > 0 ? $" (and {others} more: mysqlha explain)" : "";
            return $"{IfLost}: no automatic failover: {first.Text}{more}";
        }

        return view.Explanation?.Next is { } next ? $"{IfLost}: {view.NameOf(next)} would lead" : "";
    }

    /// <summary>Wraps a sentence; its further lines are indented like the first.</summary>
    private static IEnumerable<List<(string, TopStyle)>> Wrap(
        string text, TopStyle style, int width, string mark = "")
    {
        var indent = mark;
        foreach (var line in PlainText.Wrapped(PlainText.OneLine(text), width - mark.Length))
        {
            yield return [(indent + line, style)];
            indent = new string(' ', mark.Length);
        }
    }

    private static IEnumerable<List<(string, TopStyle)>> Members(
        ClusterView? before, ClusterView view, TimeSpan between, int width)
    {
        var members = view.Members.OrderBy(m => m.Number);
        var rows = members.Select(m => Row(before?.Member(m.Id), view, m, between)).ToList();
        int LongestIn(int column) =>
            rows.Select(row => row[column].Text.Length).Append(Heads[column].Length).Max();
        var widths = Heads.Select((_, column) => LongestIn(column) + 2).ToArray();
        var last = Heads.Length - 1;
        var shown = Enumerable.Range(0, last).ToList();
        foreach (var head in Spare)
        {
            if (shown.Sum(column => widths[column]) - 2 > width)
            {
                _ = shown.Remove(Array.IndexOf(Heads, head));
            }
        }

        // If the longest remark does not fit next to its row, all remarks get lines of their own.
        var beside = shown.Sum(column => widths[column]) + widths[last] - 2 <= width;
        List<(string, TopStyle)> Line(IReadOnlyList<(string Text, TopStyle Style)> cells) =>
        [
            .. shown.Select(at => (cells[at].Text.PadRight(widths[at]), cells[at].Style)),
            .. beside ? [cells[last]] : Array.Empty<(string, TopStyle)>(),
        ];

        yield return Line([.. Heads.Select(h => (h, TopStyle.Quiet))]);
        foreach (var row in rows)
        {
            yield return Line(row);
            if (!beside && row[last].Text.Length > 0)
            {
                foreach (var line in Wrap(row[last].Text, row[last].Style, width, "    "))
                {
                    yield return line;
                }
            }
        }
    }

    private static (string Text, TopStyle Style)[] Row(
        MemberView? before, ClusterView view, MemberView m, TimeSpan between)
    {
        var follows = m.Role == MemberRole.Follower;
        var behind = follows ? GtidGap.Of(view, m)?.Behind : null;
        var behindText = behind?.ToString(CultureInfo.InvariantCulture) ?? "?";
        var number = m.Number.ToString(CultureInfo.InvariantCulture);
        var roleStyle = m.Role == MemberRole.Leader ? TopStyle.Bold : TopStyle.Plain;
        var isAlive = m.Liveness == MemberLiveness.Alive;
        return
        [
            (number + (m.Id == view.Self ? "*" : ""), TopStyle.Plain),
            (m.Name, roleStyle),
            (m.Address.Host, TopStyle.Plain),
            (m.Role == MemberRole.None ? "-" : ViewText.Word(m.Role), roleStyle),
            (ViewText.Word(m.Health), m.Health switch
            {
                MemberHealth.Ok => TopStyle.Good,
                MemberHealth.Warning => TopStyle.Warning,
                MemberHealth.Critical => TopStyle.Bad,
                _ => TopStyle.Quiet,
            }),
            (ViewText.Word(m.Liveness), isAlive ? TopStyle.Plain : TopStyle.Bad),
            (ViewText.Word(m.Mysqld), WarningIf(m.Mysqld != MysqldState.Running)),
            (m.Epoch == 0 ? "-" : m.Epoch.ToString(CultureInfo.InvariantCulture), TopStyle.Plain),
            (Rate(before, m, between), TopStyle.Plain),
            (follows ? behindText : "-", WarningIf(behind > 0)),
            (follows ? ViewText.Lag(m.LagSeconds) : "-", WarningIf(m.LagSeconds > 5)),
            (ViewText.Acks(m), TopStyle.Plain),
            (StatusCommand.Remarks(m), TopStyle.Warning),
        ];

        static TopStyle WarningIf(bool isWrong) => isWrong ? TopStyle.Warning : TopStyle.Plain;
    }

    /// <summary>
    /// Transactions committed or applied per second; "-" if the server was restored or cloned meanwhile, because its count starts again.
    /// </summary>
    private static string Rate(MemberView? before, MemberView now, TimeSpan between)
    {
        var isSameServer = before?.ServerUuid == now.ServerUuid && now.Mysqld == MysqldState.Running;
        if (before is null || between <= TimeSpan.Zero || !isSameServer)
        {
            return "-";
        }

        var rate = (now.Executed.Count - before.Executed.Count) / between.TotalSeconds;
        return rate < 0 ? "-" : rate.ToString("0", CultureInfo.InvariantCulture);
    }

    private static string Render(List<(string Text, TopStyle Style)> line, int width, bool colours)
    {
        var drawn = new StringBuilder();
        var left = width;
        foreach (var (text, style) in line)
        {
            // Text from a node must not contain control characters that move the cursor.
            var shown = PlainText.OneLine(text.Length <= left ? text : text[..left]);
            left -= shown.Length;
            var code = !colours || shown.Length == 0 ? "" : style switch
            {
                TopStyle.Bold => "1",
                TopStyle.Quiet => "2",
                TopStyle.Good => "32",
                TopStyle.Warning => "33",
                TopStyle.Bad => "1;31",
                _ => "",
            };
            _ = drawn.Append(code.Length == 0 ? shown : $"\e[{code}m{shown}\e[0m");
        }

        return colours ? drawn.ToString() : drawn.ToString().TrimEnd();
    }
}
