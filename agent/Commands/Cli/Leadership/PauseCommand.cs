using System.CommandLine;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha pause</c>: no automatic failover until <c>resume</c>.</summary>
internal static class PauseCommand
{
    // The request is for any epoch: whoever leads by then, the user wants no failover.
    public static Command Build() =>
        new Command(
            "pause", "Switches automatic failover off until 'resume'; leases and fencing continue")
            .SendsRequest((_, _) => new PauseRequest(0, Paused: true));
}
