using System.CommandLine;
using MySqlHa.ApiClient;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha guard</c>: the process that kills mysqld if its agent cannot. The agent starts it, or a service manager.</summary>
internal static class GuardCommand
{
    /// <param name="run">Blocks. It gets the data directory, and whether to exit when neither the agent nor its mysqld runs.</param>
    public static Command Build(Func<string, bool, int> run)
    {
        var data = new Option<string>("--data") { Description = "The agent's data directory ('data')", HelpName = "DIR", Required = true };
        var idle = new Option<bool>("--until-idle") { Description = "Exit when neither the agent nor its mysqld runs" };
        const string Description = "Kills mysqld if its agent fails to do so in time (agents start this by themselves)";
        var command = new Command("guard", Description) { data, idle };
        command.SetAction(async (parse, cancellation) =>
        {
            var directory = parse.GetRequiredValue(data);
            if (!Directory.Exists(directory))
            {
                await parse.InvocationConfiguration.Error.WriteLineAsync(
                    $"mysqlha: --data '{directory}' is not a directory: pass the agent's 'data' directory");
                return ExitCodes.Usage;
            }

            try
            {
                var running = Task.Run(() => run(directory, parse.GetValue(idle)), CancellationToken.None);
                return await running.WaitAsync(cancellation);
            }
            catch (OperationCanceledException)
            {
                return ExitCodes.Ok;
            }
        });
        return command;
    }
}
