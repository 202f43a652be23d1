using System.CommandLine;
using System.Diagnostics;
using MySqlHa.ApiClient;
using MySqlHa.Backups;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha restore</c>: restores a cluster's backups into a data directory, with which a new cluster can be created.</summary>
internal static class RestoreCommand
{
    private const string Description =
        "Restores a cluster's backups to a point in time, into an empty data directory for a new cluster ('adopt: true')";

    private static readonly Option<string?> Data = new("--data")
    {
        Description = "Directory for the data: empty, or new. Needed, except with --dry-run", HelpName = "DIR",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Only show what would be restored, and how much disk space and time it needs",
    };

    public static Command Build()
    {
        var command = new Command("restore", Description) { Data, DryRun, ClientOptions.Json };
        RestoreSource.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetValue(Data) is null && !result.GetValue(DryRun))
            {
                result.AddError("--data: is missing; pass an empty or new directory");
            }
        });
        command.SetAction(async (parse, cancellation) =>
        {
            try
            {
                await RestoreSource.TranslateErrorsAsync(() => RestoreAsync(parse, cancellation), cancellation);
                return ExitCodes.Ok;
            }
            catch (ClientException e)
            {
                await parse.InvocationConfiguration.Error.WriteLineAsync($"mysqlha: {e.Message}");
                return e.ExitCode;
            }
        });
        return command;
    }

    private static async Task RestoreAsync(ParseResult parse, CancellationToken cancellation)
    {
        var (output, isJson) = (parse.InvocationConfiguration.Output, parse.GetValue(ClientOptions.Json));
        var messages = isJson ? parse.InvocationConfiguration.Error : output;
        var isDry = parse.GetValue(DryRun);
        var directory = Path.GetFullPath(parse.GetValue(Data) ?? ".");
        var mysqld = isDry ? "" : RestoreSource.MysqldOf(parse);
        if (!isDry)
        {
            RestoreRun.RequireEmpty(directory);
        }

        await using var source = await RestoreSource.OpenAsync(parse, cancellation);
        var progress = new RestoreProgressText(messages, TimeProvider.System);
        var planning = Stopwatch.StartNew();
        var plan = await source.PlanAsync(parse, progress, cancellation);
        if (!isJson)
        {
            RestorePlanText.Write(plan, source.Vault, messages);
        }

        if (isDry)
        {
            var time = planning.Elapsed + await RestoreEstimate.OfAsync(source.Vault, plan, cancellation);
            var report = RestoreReport.Of("possible", source.Vault.Cluster, plan, plan.Notes) with
            {
                EstimatedSeconds = (long)time.TotalSeconds,
            };
            await output.WriteAsync(isJson ? $"{report.ToJson()}\n"
                : $"time:     about {RestoreProgressText.Rounded(time)}\nNothing was restored: --dry-run\n");
            return;
        }

        var notes = await new RestoreRun(source.Vault, mysqld, directory).RunAsync(plan, progress, cancellation);
        if (isJson)
        {
            await output.WriteLineAsync(RestoreReport.Of("done", source.Vault.Cluster, plan, plan.Notes.Concat(notes)).ToJson());
            return;
        }

        foreach (var note in notes)
        {
            await output.WriteLineAsync($"note: {note}");
        }

        await output.WriteLineAsync(
            $"Restored to '{directory}'. To create a cluster from it, set 'adopt: true' in one node's agent.yaml.");
    }
}
