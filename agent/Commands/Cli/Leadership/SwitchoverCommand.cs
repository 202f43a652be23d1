using System.CommandLine;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha switchover</c>: a planned change of leader without loss of data, now or at a given time.</summary>
internal static class SwitchoverCommand
{
    public static Command Build()
    {
        var next = ClientOptions.Next();
        const string Description = "Makes another node leader without losing an acknowledged commit; clients of port 6450 stay connected";
        var dryRun = new Option<bool>("--dry-run") { Description = "Only report whether it is possible now, and what prevents it" };
        var at = new Option<string?>("--at")
        {
            Description = "Start at this time: +15m, 14:00 (local), 2026-03-01T14:00Z. "
                + "If it is not possible within a minute, it is dropped, with all reasons",
            HelpName = "TIME",
        };
        var cancel = new Option<bool>("--cancel")
        {
            Description = "Cancel the switchover in progress, unless the leader has already handed over; else the planned one",
        };
        var command = BusyClientOptions.WithLeaderChange(
            new Command("switchover", Description) { next, ClientOptions.To, at, cancel, dryRun });
        command.NextOrTo(next);
        command.Validators.Add(result =>
        {
            if (result.GetValue(cancel) && (result.GetValue(at) ?? result.GetValue(ClientOptions.To) ?? result.GetValue(next)) is not null)
            {
                result.AddError("--cancel cannot be used with --at or --to: there is one switchover at most");
            }

            if (result.GetValue(cancel) && result.GetValue(dryRun))
            {
                result.AddError("--cancel has no --dry-run");
            }

            if ((result.GetValue(cancel) || result.GetValue(dryRun) || result.GetValue(at) is not null)
                && BusyClientOptions.AreGiven(result))
            {
                result.AddError("--grace and --force are for a switchover that begins now");
            }

            if (result.GetValue(at) is { } text && Appointment(text, out var why) is null)
            {
                result.AddError($"--at: {why}");
            }
        });
        return command.SendsRequest((parse, view) =>
        {
            if (parse.GetValue(cancel))
            {
                return new CancelSwitchoverRequest(view.Epoch);
            }

            var (to, only) = (OperatorCall.Target(parse, view, next)?.Id, parse.GetValue(dryRun));
            return parse.GetValue(at) is { } text && Appointment(text, out _) is { } when
                ? new PlanSwitchoverRequest(view.Epoch, to, when.At, when.In, only)
                : only ? new SwitchoverCheckRequest(view.Epoch, to)
                : new SwitchoverRequest(
                    view.Epoch, to, BusyClientOptions.Milliseconds(parse),
                    parse.GetValue(BusyClientOptions.Force), parse.GetValue(BusyClientOptions.WritersOnly));
        });
    }

    private static AppointmentText? Appointment(string text, out string why) =>
        AppointmentText.Parse(text, DateTimeOffset.Now, TimeZoneInfo.Local, out why);
}
