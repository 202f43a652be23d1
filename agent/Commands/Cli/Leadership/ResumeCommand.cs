using System.CommandLine;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha resume</c>: switches automatic failover on again.</summary>
internal static class ResumeCommand
{
    public static Command Build() =>
        new Command("resume", "Switches automatic failover on again")
            .SendsRequest((_, _) => new PauseRequest(0, Paused: false));
}
