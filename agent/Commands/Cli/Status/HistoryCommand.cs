using System.CommandLine;
using System.Globalization;
using System.Text;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha history</c>: the leaders, the reasons for each change, archived transactions, and the requests of operators.
/// </summary>
internal static class HistoryCommand
{
    /// <summary>Number of operators' requests below the epochs; <c>--audit</c> shows all.</summary>
    private const int LastRequests = 10;

    private static readonly Option<bool> Audit = new("--audit")
    {
        Description = "Show only the last 200 requests of operators: who, when, from where, "
            + "and the result",
    };

    public static Command Build() =>
        new Command(
            "history",
            "Lists the epochs: leader, time, reason, archived transactions; "
            + "and the last requests of operators")
        {
            Audit, ClientOptions.Json,
        }.Client(RunAsync);

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var output = parse.InvocationConfiguration.Output;
        var only = parse.GetValue(Audit);
        if (parse.GetValue(ClientOptions.Json))
        {
            var path = only ? "v1/audit" : "history";
            output.WriteLine(await client.ReadAsync(path, cancellation));
            return ExitCodes.Ok;
        }

        if (only)
        {
            Write(await FetchAuditAsync(client, cancellation), output);
            return ExitCodes.Ok;
        }

        Write(await client.ViewAsync(cancellation), output);
        if (await FetchAuditAsync(client, cancellation) is { Count: > 0 } asked)
        {
            output.WriteLine();
            Write([.. asked.Skip(asked.Count - LastRequests)], output);
        }

        return ExitCodes.Ok;
    }

    private static async Task<IReadOnlyList<AuditView>> FetchAuditAsync(
        ClusterClient client, CancellationToken cancellation)
    {
        try
        {
            var text = await client.ReadAsync("v1/audit", cancellation);
            return ViewReader.Audit(Encoding.UTF8.GetBytes(text));
        }
        catch (JsonException e)
        {
            throw new ClientException(
                ExitCodes.Error, $"the audit log cannot be read: {e.Message}");
        }
    }

    private static void Write(IReadOnlyList<AuditView> asked, TextWriter output)
    {
        var table = new TextTable("#", "ASKED", "WHO", "ROLE", "FROM", "VIA", "REQUEST", "OUTCOME")
        {
            Spare = ["ROLE"],
        };
        foreach (var a in asked)
        {
            var result = a.Outcome is { } outcome
                ? $"{ViewText.Word(outcome)}: {a.Reason?.Text}"
                : "not known";
            table.Add(
                a.Number.ToString(CultureInfo.InvariantCulture),
                TimeText.Of(a.At),
                a.Who,
                a.Role,
                a.From,
                a.Via,
                a.Request,
                result);
        }

        table.WriteTo(output);
    }

    private static void Write(ClusterView view, TextWriter output)
    {
        var table = new TextTable("EPOCH", "LEADER", "ADDRESS", "OPENED", "CLOSED", "WHY");
        foreach (var e in view.History)
        {
            var ending = e.CloseReason.Length > 0 ? $"; ended: {e.CloseReason}" : "";
            table.Add(
                e.Number.ToString(CultureInfo.InvariantCulture),
                view.NameOf(e.Leader),
                e.LeaderAddress,
                TimeText.Of(e.OpenedAt),
                e.ClosedAt is { } closed ? TimeText.Of(closed) : e.Open ? "open" : "-",
                e.OpenReason + ending);
            if (e.Phases is { } phases)
            {
                table.Add("", "", "", "", "", $"phases: {phases}");
            }

            foreach (var plan in e.PlansDropped)
            {
                var end = plan.Cancelled ? "cancelled" : $"dropped: {plan.Reason}";
                table.Add("", "", "", TimeText.Of(plan.DroppedAt), "", $"{plan.What} was {end}");
            }

            foreach (var tail in e.Archived)
            {
                var count = tail.Transactions.Count;
                var noun = count == 1 ? "transaction" : "transactions";
                var what = $"archived: {count} {noun} of {view.NameOf(tail.Node)} in {tail.Path}";
                table.Add("", "", "", TimeText.Of(tail.At), "", what);
            }
        }

        table.WriteTo(output);
    }
}
