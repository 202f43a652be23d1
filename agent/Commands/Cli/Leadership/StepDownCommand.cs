using System.CommandLine;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha step-down</c>: the leader hands over to the best follower.</summary>
internal static class StepDownCommand
{
    public static Command Build()
    {
        var command = new Command("step-down", "Makes the leader hand over to the best follower");
        return BusyClientOptions.WithLeaderChange(command).SendsRequest(RequestOf);
    }

    private static StepDownRequest RequestOf(ParseResult parse, ClusterView view) => new(
        view.Epoch,
        BusyClientOptions.Milliseconds(parse),
        parse.GetValue(BusyClientOptions.Force),
        parse.GetValue(BusyClientOptions.WritersOnly));
}
