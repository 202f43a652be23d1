using MySqlHa.ApiClient;
using MySqlHa.Model;
using static MySqlHa.Cli.LoadText;

namespace MySqlHa.Cli;

/// <summary>'mysqlha queries --slow'. Each server has a log of its own, and last night's leader may be a follower now.</summary>
internal static class SlowLogs
{
    private const string SwitchOn = "start it with 'mysqlha config set slow_query_log=ON long_query_time=1 log_output=FILE'";

    /// <summary>The newest entries of all members, with the settings of the leader. If none has a log, the first answer.</summary>
    public static async Task<OperatorAnswer> OfAllAsync(
        ClusterClient client, ClusterView view, SlowLogRequest request, CancellationToken cancellation)
    {
        var members = view.Members.Where(member => member.IsMember()).OrderBy(member => member.Id != view.Leader).ToList();
        if (members.Count == 0)
        {
            throw new ClientException(ExitCodes.Refused, "this node is in no cluster yet; see 'mysqlha status'");
        }

        var answers = await Task.WhenAll(members.Select(member =>
            member.Liveness is MemberLiveness.Dead or MemberLiveness.Departed
                ? Task.FromResult(new OperatorAnswer(OperatorOutcome.Refused, new Reason(ReasonCodes.NotHeard, "it does not answer")))
                : client.AskAsync(request with { Node = member.Id }, cancellation)));
        var asked = members.Zip(answers, (member, answer) => (member.Name, answer.SlowLog, answer.Reason)).ToList();
        var logs = answers.Select(answer => answer.SlowLog).OfType<SlowLog>().ToList();
        if (logs.Count == 0)
        {
            return answers[0];
        }

        var entries = asked.SelectMany(one => one.SlowLog?.Entries.Select(entry => entry with { Node = one.Name }) ?? []).ToList();
        var shown = logs.Find(log => log.Enabled) ?? logs[0];
        var missing = asked.Where(one => one.SlowLog is null || one.SlowLog.Enabled != shown.Enabled)
            .Select(one => $"{one.Name}: {(one.SlowLog is null ? one.Reason.Text : "it writes no slow log")}");
        var all = shown with
        {
            Entries = [.. entries.OrderByDescending(entry => entry.At).Take(request.Most)],
            More = entries.Count > request.Most || logs.Exists(log => log.More),
            Missing = [.. missing],
        };
        return new OperatorAnswer(OperatorOutcome.Done, new Reason(RequestCodes.SlowLog, $"{all.Entries.Count} slow statements"))
        {
            SlowLog = all,
        };
    }

    /// <param name="node">Null: the log is that of all members.</param>
    public static void Print(TextWriter output, string? node, SlowLog log)
    {
        var who = node ?? "the cluster";
        output.WriteLine(PlainText.OneLine(log.Enabled
            ? $"{who} logs statements that take more than {Time(log.ThresholdSeconds * 1000)}"
                + (log.Entries.Count > 0 ? "; newest first" : log.More ? "" : "; there were none")
            : $"{who} writes no slow log; {SwitchOn}"));
        foreach (var missing in log.Missing ?? [])
        {
            output.WriteLine(PlainText.OneLine($"missing: {missing}"));
        }

        foreach (var one in log.Entries)
        {
            var took = $"{Time(one.Milliseconds)} ({Time(one.LockMilliseconds)} for locks)";
            var rows = $"{Count(one.RowsExamined)} rows read, {Count(one.RowsSent)} sent";
            var session = $"session {one.Session} ({one.Account}){(one.Node is { } on ? $" on {on}" : "")}";
            output.WriteLine("\n" + PlainText.OneLine($"{TimeText.Of(one.At)}: {took}, {rows}; {session}, schema {one.Schema ?? "-"}"));
            output.WriteLine("  " + PlainText.OneLine(one.Text));
        }

        if (log.More)
        {
            var where = node is null ? "pass --until" : $"read {log.File}* on {node}";
            output.WriteLine("\n" + PlainText.OneLine($"There are older entries: raise --top, or {where}"));
        }
    }
}
