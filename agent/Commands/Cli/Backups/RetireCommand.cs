using System.CommandLine;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Backups;

namespace MySqlHa.Cli;

/// <summary>The output of 'mysqlha backup retire --json'. Scripts read it, so properties may be added but never changed.</summary>
/// <param name="Objects">The number of expired objects.</param>
/// <param name="KeptCopies">The ids of the weekly, monthly and named copies that stay.</param>
internal sealed record RetireReport(
    string Cluster, int Objects, long Bytes, IReadOnlyList<string> KeptCopies, bool Deleted);

/// <summary><c>mysqlha backup retire</c>: deletes the expired backups of a cluster that is gone.</summary>
internal static class RetireCommand
{
    private static readonly Option<int?> KeepDays = new("--keep-days")
    {
        Description = "The retention time in days. Needed with --backups; "
            + "default: 'backup.keep' of this machine's agent",
        HelpName = "N",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Only show what would be deleted",
    };

    public static Command Build()
    {
        const string Description = "Deletes the backups of a cluster that is gone, "
            + "once its last moment is older than the retention time";
        var command = new Command("retire", Description)
        {
            KeepDays, DryRun, Confirmation.Yes, ClientOptions.Json,
        };
        BackupSource.AddTo(command, writes: true);
        command.Validators.Add(result =>
        {
            var text = result.GetResult(KeepDays) is { Tokens: [var token] } ? token.Value : null;
            if (int.TryParse(text, out var days) && days is < 1 or > 3650)
            {
                result.AddError($"--keep-days: '{days}' is not allowed; allowed: 1 to 3650");
            }
        });
        command.SetAction((parse, cancellation) => BackupSource.RunAsync(
            parse, "repeat the command "
                + "to go on", () => RetireAsync(parse, cancellation), cancellation));
        return command;
    }

    private static async Task RetireAsync(ParseResult parse, CancellationToken cancellation)
    {
        await using var source = await BackupSource.OpenAsync(parse, null, cancellation);
        if (!source.IsNamed)
        {
            throw new ClientException(
                ExitCodes.Usage, "--cluster: is missing; pass the id of the cluster that is gone");
        }

        var keep = RetentionOf(parse, source);
        var lost = await FindAsync(source, keep, cancellation);
        var copies = string.Join(", ", lost.KeptCopies);
        var kept = lost.KeptCopies.Count > 0 ? $"; these base copies stay: {copies}" : "";
        var what = FormattableString.Invariant(
            $"{lost.Objects} objects with {RestorePlanText.Size(lost.Bytes)} in {source.Vault.Place}");
        var cluster = source.Vault.Cluster;
        var report = new RetireReport(cluster, lost.Objects, lost.Bytes, lost.KeptCopies, Deleted: false);
        if (parse.GetValue(DryRun) || lost.Objects == 0)
        {
            await PrintAsync(parse, report, $"{what} have expired{kept}. Nothing was deleted.");
            return;
        }

        string[] warning = [$"This deletes {what} for good{kept}."];
        var isConfirmed = Confirmation.IsGiven(
            parse, "that backups are deleted", warning, "the beginning of the id", cluster[..8]);
        if (!isConfirmed)
        {
            throw new ClientException(ExitCodes.Refused, "nothing was deleted");
        }

        await lost.DeleteAsync(cancellation);
        await PrintAsync(parse, report with { Deleted = true }, $"Deleted {what}{kept}.");
    }

    private static TimeSpan RetentionOf(ParseResult parse, BackupSource source)
    {
        if (parse.GetValue(KeepDays) is { } days)
        {
            return TimeSpan.FromDays(days);
        }

        return source.Configured?.Keep
            ?? throw new ClientException(
                ExitCodes.Usage,
                "--keep-days: is missing; pass the days of the cluster's 'backup.keep'");
    }

    private static Task PrintAsync(ParseResult parse, RetireReport report, string text)
    {
        var result = parse.GetValue(ClientOptions.Json)
            ? JsonSerializer.Serialize(report, RestoreJson.Default.RetireReport)
            : text;
        return parse.InvocationConfiguration.Output.WriteLineAsync(result);
    }

    private static async Task<LostBackups> FindAsync(
        BackupSource source, TimeSpan keep, CancellationToken cancellation)
    {
        try
        {
            var rule = source.Configured?.Rule ?? default;
            return await LostBackups.FindAsync(source.Vault, keep, rule, cancellation);
        }
        catch (RestoreRefusedException e)
        {
            throw new ClientException(ExitCodes.Refused, e.Message);
        }
    }
}
