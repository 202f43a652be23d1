using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha maintenance N --for 30m</c>: puts a node into maintenance for a limited time.</summary>
internal static class MaintenanceCommand
{
    private const string Allowed = "1s to 31d, like 30m or 2h";

    private static readonly Argument<string> Node = new("N")
    {
        Description = "Member number, name, address, or beginning of an id",
    };

    private static readonly Option<string?> Time = new("--for")
    {
        Description = $"Duration from now: {Allowed}. It ends by itself; "
            + "repeat the command to change the time",
        HelpName = "TIME",
    };

    private static readonly Option<string?> Remark = new("--reason")
    {
        Description = "One line for others, at most 200 characters", HelpName = "TEXT",
    };

    private static readonly Option<bool> End = new("--end")
    {
        Description = "End the maintenance now",
    };

    public static Command Build()
    {
        var command = new Command(
            "maintenance",
            "Puts a node into maintenance: it does not lead, gets no readers, "
            + "and a stopped mysqld stays down")
        {
            Node, Time, Remark, End,
        };
        command.Validators.Add(Validate);
        return command.SendsRequest(RequestOf);
    }

    private static void Validate(CommandResult result)
    {
        var hasTime = result.GetValue(Time) is not null;
        if (hasTime == result.GetValue(End))
        {
            result.AddError("pass either --for TIME or --end");
        }

        if (result.GetValue(Time) is { } text && TimeOf(text) is null)
        {
            result.AddError($"--for: '{text}' is not allowed; allowed: {Allowed}");
        }

        if (result.GetValue(Remark) is { } why && (why.Length > 200 || why.Any(char.IsControl)))
        {
            result.AddError("--reason: use one line of at most 200 characters");
        }
    }

    private static MaintenanceRequest RequestOf(ParseResult parse, ClusterView view)
    {
        var member = MemberLookup.Find(view, parse.GetRequiredValue(Node));
        var time = parse.GetValue(Time) is { } text ? TimeOf(text) : null;
        var milliseconds = (long?)time?.TotalMilliseconds;
        return new MaintenanceRequest(view.Epoch, member.Id, milliseconds, parse.GetValue(Remark));
    }

    private static TimeSpan? TimeOf(string text) =>
        DurationText.TryParse(text, out var time) && time >= TimeSpan.FromSeconds(1) ? time : null;
}
