using System.Collections.Immutable;
using System.CommandLine;
using System.Diagnostics;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha restore</c>: restores a cluster's backups into a data directory, with which a new cluster can be created.</summary>
internal static class RestoreCommand
{
    private const string Description =
        "Restores a cluster's backups to a point in time, "
        + "into an empty data directory for a new cluster ('adopt: true')";

    private static readonly Option<string?> Data = new("--data")
    {
        Description = "Directory for the data: empty, or new. Needed, except with --dry-run",
        HelpName = "DIR",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Only show what would be restored, and how much disk space and time it needs",
    };

    private static readonly Option<string?> PreparedXa = new("--prepared-xa")
    {
        Description = $"How XA transactions end that are prepared at that moment: {XaDecisions.Allowed}. "
            + "Default: the restore stops, and names them",
        HelpName = "HOW",
    };

    public static Command Build()
    {
        var command = new Command("restore", Description) { Data, DryRun, PreparedXa, ClientOptions.Json };
        RestoreOptions.AddTo(command);
        command.Validators.Add(result =>
        {
            BackupSource.Check(
                result, PreparedXa, text => XaDecisions.Parse(text) is null ? $"is not allowed; allowed: {XaDecisions.Allowed}" : null);
            if (result.GetValue(Data) is null && !result.GetValue(DryRun))
            {
                result.AddError("--data: is missing; pass an empty or new directory");
            }
        });
        command.SetAction((parse, cancellation) => BackupSource.RunAsync(
            parse, "nothing was restored", () => RestoreAsync(parse, cancellation), cancellation));
        return command;
    }

    private static async Task RestoreAsync(ParseResult parse, CancellationToken cancellation)
    {
        var output = parse.InvocationConfiguration.Output;
        var isJson = parse.GetValue(ClientOptions.Json);
        var messages = isJson ? parse.InvocationConfiguration.Error : output;
        var isDry = parse.GetValue(DryRun);
        var given = parse.GetValue(Data);
        var directory = Path.GetFullPath(given ?? ".");
        var sampled = given is null ? null : directory;
        var mysqld = isDry ? "" : RestoreOptions.MysqldOf(parse);
        if (!isDry)
        {
            RestoreRun.RequireEmpty(directory);
        }

        await using var source = await BackupSource.OpenAsync(parse, null, cancellation);
        var origin = await source.OriginAsync(parse, cancellation);
        var requestLimit = isDry ? ArchiveReader.Quick : int.MaxValue;
        var archive = new ArchiveReader(origin.Vault) { RequestLimit = requestLimit };
        var clock = Stopwatch.StartNew();
        var time = TimeSpan.Zero;
        var notes = ImmutableArray<string>.Empty;
        var plan = await archive.RestoreAsync(origin.Point, async planned =>
        {
            if (isDry)
            {
                var planning = clock.Elapsed;

                // A plan may be made on a computer that will not run the restore, so only a server that was named is checked.
                if (RestoreOptions.NamedMysqld(parse) is { } named)
                {
                    await RestoreRun.RequireServerAsync(planned, named, cancellation);
                }

                var restoring = await RestoreEstimate.OfAsync(origin.Vault, planned, sampled, cancellation);
                time = planning + restoring;
            }

            RestorePlanText.Write(planned, origin.Vault, isJson ? TextWriter.Null : messages);
            if (!isDry)
            {
                var run = new RestoreRun(archive, mysqld, directory)
                {
                    AssumedZone = RestoreOptions.ZoneOf(parse),
                    AcceptsNewIds = parse.GetValue(RestoreOptions.AcceptNewIds),
                    PreparedXa = parse.GetValue(PreparedXa) is { } how ? XaDecisions.Parse(how)! : XaDecisions.None,
                };
                notes = await CarryOutAsync(run, planned, directory, messages, cancellation);
            }

            return planned;
        }, cancellation);
        if (isDry)
        {
            await PrintEstimateAsync(parse, origin.Vault.Cluster, plan, time);
            return;
        }

        if (isJson)
        {
            var report = RestoreReport.Of("done", origin.Vault.Cluster, plan, plan.Notes.Concat(notes));
            output.WriteLine(report.ToJson());
            return;
        }

        foreach (var note in notes)
        {
            output.WriteLine($"note: {note}");
        }

        output.WriteLine(
            $"Restored to '{directory}'. "
            + "To create a cluster from it, set 'adopt: true' in one node's agent.yaml.");
    }

    /// <summary>Returns the notes for the user.</summary>
    private static async Task<ImmutableArray<string>> CarryOutAsync(
        RestoreRun run,
        RestorePlan plan,
        string directory,
        TextWriter messages,
        CancellationToken cancellation)
    {
        var progress = new RestoreProgressText(messages, TimeProvider.System);
        try
        {
            return await run.RunAsync(plan, progress, cancellation);
        }
        catch (Exception e) when (e is BackupStorageException or RestoreFailedException or RestoreRefusedException { AwaitsDecision: true }
            && RestoreRun.CanResume(directory))
        {
            messages.WriteLine(
                $"note: what was fetched stays in '{directory}'; "
                + "repeat the command to go on, or empty it");
            throw;
        }
    }

    private static async Task PrintEstimateAsync(
        ParseResult parse, string cluster, RestorePlan plan, TimeSpan time)
    {
        var output = parse.InvocationConfiguration.Output;
        var clone = RestoreEstimate.OfFirstClone(plan);
        var report = RestoreReport.Of("possible", cluster, plan, plan.Notes) with
        {
            EstimatedSeconds = (long)time.TotalSeconds,
            EstimatedCloneSeconds = (long)clone.TotalSeconds,
        };
        if (parse.GetValue(ClientOptions.Json))
        {
            await output.WriteAsync($"{report.ToJson()}\n");
            return;
        }

        await output.WriteAsync(
            $"time:     about {TimeText.Rounded(time)}\n"
            + $"writes:   about {TimeText.Rounded(clone)} later, "
            + "when the first follower is cloned\n"
            + "Nothing was restored: --dry-run\n");
    }
}
