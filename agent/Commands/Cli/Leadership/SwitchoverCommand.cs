using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha switchover</c>: a planned change of leader without loss of data, now or at a given time.</summary>
internal static class SwitchoverCommand
{
    private static readonly Argument<string?> Next = ClientOptions.Next();

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Only report whether it is possible now, and what prevents it",
    };

    private static readonly Option<string?> At = new("--at")
    {
        Description = "Start at this time: +15m, 14:00 (local), 2026-03-01T14:00Z. "
            + "If it is not possible within a minute, it is dropped, with all reasons",
        HelpName = "TIME",
    };

    private static readonly Option<bool> Cancel = new("--cancel")
    {
        Description = "Cancel the switchover in progress, "
            + "unless the leader has already handed over; else the planned one",
    };

    public static Command Build()
    {
        const string Description = "Makes another node leader without losing an acknowledged "
            + "commit; clients of port 6450 stay connected";
        var command = BusyClientOptions.WithLeaderChange(
            new Command("switchover", Description) { Next, ClientOptions.To, At, Cancel, DryRun });
        command.NextOrTo(Next);
        command.Validators.Add(Validate);
        return command.SendsRequest(RequestOf);
    }

    private static void Validate(CommandResult result)
    {
        var cancels = result.GetValue(Cancel);
        if (cancels && NamesTimeOrTarget(result))
        {
            result.AddError(
                "--cancel cannot be used with --at or --to: there is one switchover at most");
        }

        if (cancels && result.GetValue(DryRun))
        {
            result.AddError("--cancel has no --dry-run");
        }

        var beginsNow = !cancels && !result.GetValue(DryRun) && result.GetValue(At) is null;
        if (!beginsNow && BusyClientOptions.AreGiven(result))
        {
            result.AddError("--grace and --force are for a switchover that begins now");
        }

        if (result.GetValue(At) is { } text && Appointment(text, out var why) is null)
        {
            result.AddError($"--at: {why}");
        }
    }

    private static bool NamesTimeOrTarget(CommandResult result) =>
        (result.GetValue(At) ?? result.GetValue(ClientOptions.To) ?? result.GetValue(Next)) is not null;

    private static OperatorRequest RequestOf(ParseResult parse, ClusterView view)
    {
        if (parse.GetValue(Cancel))
        {
            return new CancelSwitchoverRequest(view.Epoch);
        }

        var to = OperatorCall.Target(parse, view, Next)?.Id;
        var isDry = parse.GetValue(DryRun);
        if (parse.GetValue(At) is { } text && Appointment(text, out _) is { } when)
        {
            return new PlanSwitchoverRequest(view.Epoch, to, when.At, when.In, isDry);
        }

        if (isDry)
        {
            return new SwitchoverCheckRequest(view.Epoch, to);
        }

        var grace = BusyClientOptions.Milliseconds(parse);
        var force = parse.GetValue(BusyClientOptions.Force);
        var writersOnly = parse.GetValue(BusyClientOptions.WritersOnly);
        return new SwitchoverRequest(view.Epoch, to, grace, force, writersOnly);
    }

    private static AppointmentText? Appointment(string text, out string why) =>
        AppointmentText.Parse(text, DateTimeOffset.Now, TimeZoneInfo.Local, out why);
}
