using System.CommandLine;
using MySqlHa.ApiClient;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha guard</c>: the process that kills mysqld if its agent cannot. The agent starts it, or a service manager.</summary>
internal static class GuardCommand
{
    private static readonly Option<string> Data = new("--data")
    {
        Description = "The agent's data directory ('data')", HelpName = "DIR", Required = true,
    };

    private static readonly Option<bool> Idle = new("--until-idle")
    {
        Description = "Exit when neither the agent nor its mysqld runs",
    };

    /// <param name="run">Blocks. It gets the data directory, and whether to exit when neither the agent nor its mysqld runs.</param>
    public static Command Build(Func<string, bool, int> run)
    {
        const string Description =
            "Kills mysqld if its agent fails to do so in time (agents start this by themselves)";
        var command = new Command("guard", Description) { Data, Idle };
        command.SetAction((parse, cancellation) => RunAsync(parse, run, cancellation));
        return command;
    }

    private static async Task<int> RunAsync(
        ParseResult parse, Func<string, bool, int> run, CancellationToken cancellation)
    {
        var directory = parse.GetRequiredValue(Data);
        if (!Directory.Exists(directory))
        {
            parse.InvocationConfiguration.Error.WriteLine(
                $"mysqlha: --data '{directory}' is not a directory: "
                + "pass the agent's 'data' directory");
            return ExitCodes.Usage;
        }

        try
        {
            var untilIdle = parse.GetValue(Idle);
            var running = Task.Run(() => run(directory, untilIdle), CancellationToken.None);
            return await running.WaitAsync(cancellation);
        }
        catch (OperationCanceledException)
        {
            return ExitCodes.Ok;
        }
    }
}
