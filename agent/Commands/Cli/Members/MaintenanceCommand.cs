using System.CommandLine;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha maintenance N --for 30m</c>: puts a node into maintenance for a limited time.</summary>
internal static class MaintenanceCommand
{
    private const string Allowed = "1s to 31d, like 30m or 2h";

    public static Command Build()
    {
        var node = new Argument<string>("N") { Description = "Member number, name, address, or beginning of an id" };
        var time = new Option<string?>("--for")
        {
            Description = $"Duration from now: {Allowed}. It ends by itself; repeat the command to change the time",
            HelpName = "TIME",
        };
        var reason = new Option<string?>("--reason") { Description = "One line for others, at most 200 characters", HelpName = "TEXT" };
        var end = new Option<bool>("--end") { Description = "End the maintenance now" };
        var command = new Command(
            "maintenance",
            "Puts a node into maintenance: it does not lead, gets no readers, and a stopped mysqld stays down")
        {
            node, time, reason, end,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(time) is null == !result.GetValue(end))
            {
                result.AddError("pass either --for TIME or --end");
            }

            if (result.GetValue(time) is { } text && TimeOf(text) is null)
            {
                result.AddError($"--for: '{text}' is not allowed; allowed: {Allowed}");
            }

            if (result.GetValue(reason) is { } why && (why.Length > 200 || why.Any(char.IsControl)))
            {
                result.AddError("--reason: use one line of at most 200 characters");
            }
        });
        return command.SendsRequest((parse, view) => new MaintenanceRequest(
            view.Epoch,
            MemberLookup.Find(view, parse.GetRequiredValue(node)).Id,
            parse.GetValue(time) is { } text ? (long)TimeOf(text)!.Value.TotalMilliseconds : null,
            parse.GetValue(reason)));
    }

    private static TimeSpan? TimeOf(string text) =>
        DurationText.TryParse(text, out var time) && time >= TimeSpan.FromSeconds(1) ? time : null;
}
