using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>The options that say which backups to restore and to which moment, and the storage of these backups.</summary>
internal sealed class RestoreSource : IAsyncDisposable
{
    private static readonly Option<string?> From = new("--from")
    {
        Description = "Where the backups are, as in 'backup.to': s3://BUCKET/PREFIX, or a folder", HelpName = "ADDRESS", Required = true,
    };

    private static readonly Option<string?> Key = new("--key")
    {
        Description = "File with the backup key", HelpName = "FILE", Required = true,
    };

    private static readonly Option<string?> Moment = new("--to")
    {
        Description =
            "Moment to restore: latest, a base copy, a time (2026-12-31T23:59:00Z), or a transaction (UUID:NUMBER), which is included",
        HelpName = "WHEN",
        DefaultValueFactory = _ => "latest",
    };

    private static readonly Option<bool> Before = new("--before") { Description = "Stop just before the --to transaction" };

    private static readonly Option<string?> Cluster = new("--cluster")
    {
        Description = "Cluster id, if several clusters share the backup location", HelpName = "ID",
    };

    private static readonly Option<string?> Endpoint = new("--endpoint")
    {
        Description = "URL of an S3-compatible service. Default: AWS", HelpName = "URL",
    };

    private static readonly Option<string?> Region = new("--region")
    {
        Description = "Region of the bucket. Default: the same as for the AWS tools", HelpName = "NAME",
    };

    private static readonly Option<string?> Credentials = new("--credentials")
    {
        Description = "AWS credentials file. Default: the same as for the AWS tools", HelpName = "FILE",
    };

    private static readonly Option<string?> Mysqld = new("--mysqld")
    {
        Description = "Server program. Default: mysqld in PATH", HelpName = "FILE",
    };

    private readonly IBackupStorage _storage;

    private RestoreSource(IBackupStorage storage, BackupVault vault) => (_storage, Vault) = (storage, vault);

    public BackupVault Vault { get; }

    /// <summary>Adds these options to a command, with validators that refuse invalid values before it runs.</summary>
    public static void AddTo(Command command)
    {
        foreach (var option in (Option[])[From, Key, Moment, Before, Cluster, Endpoint, Region, Credentials, Mysqld])
        {
            command.Options.Add(option);
        }

        command.Validators.Add(result =>
        {
            Check(result, From, text => WrongAddress(text) is { } wrong ? $"{wrong}; allowed: {BackupAddress.Allowed}" : null);
            Check(result, Endpoint, text =>
                BackupSection.TryEndpoint(text, out _) ? null : $"is not allowed; allowed: {BackupSection.Endpoints}");
            Check(result, Region, text =>
                BackupSection.TryRegion(text, out _) ? null : $"is not allowed; allowed: {BackupSection.Regions}");
            foreach (var file in (Option<string?>[])[Credentials, Mysqld])
            {
                Check(result, file, text => File.Exists(text) ? null : "does not exist");
            }

            // If the option is not given, it has no value at this point.
            if (RestorePoint.Parse(result.GetValue(Moment) ?? "latest", result.GetValue(Before), out var why) is null)
            {
                result.AddError($"--to: {why}");
            }

            var isFolder = result.GetValue(From) is { } from && !BackupAddress.MeansBucket(from);
            foreach (var only in isFolder ? (Option<string?>[])[Endpoint, Region, Credentials] : [])
            {
                Check(result, only, _ => "applies only to a bucket, but --from is a folder");
            }
        });
    }

    /// <summary>Whether the command reads backups itself.</summary>
    public static bool IsUsedBy(Command command) => command.Options.Contains(From);

    /// <summary>Throws <see cref="ClientException"/>, and the exceptions for backups that cannot be read.</summary>
    public static async Task<RestoreSource> OpenAsync(ParseResult parse, CancellationToken cancellation)
    {
        var keys = BackupKeyFile.Read(parse.GetValue(Key)!);
        var endpoint = parse.GetValue(Endpoint) is { } url ? new Uri(url) : null;
        var storage = AddressOf(parse.GetValue(From)!).Open(new S3Options(endpoint, parse.GetValue(Region), parse.GetValue(Credentials)));
        try
        {
            var cluster = await ClusterAsync(storage, parse.GetValue(Cluster), cancellation);
            return new RestoreSource(storage, new BackupVault(storage, keys, cluster));
        }
        catch
        {
            await storage.DisposeAsync();
            throw;
        }
    }

    /// <summary>The mysqld that restores the data. Throws <see cref="ClientException"/> if there is none.</summary>
    public static string MysqldOf(ParseResult parse) => Path.GetFullPath(parse.GetValue(Mysqld) ?? StartChecks.FindMysqld()
        ?? throw new ClientException(ExitCodes.Usage, "--mysqld: is not given, and there is no mysqld in PATH, /usr/sbin or /usr/libexec"));

    /// <summary>Runs a restore, and turns its errors into a <see cref="ClientException"/> with one sentence.</summary>
    public static async Task TranslateErrorsAsync(Func<Task> restore, CancellationToken cancellation)
    {
        try
        {
            await restore();
        }
        catch (RestoreRefusedException e)
        {
            throw new ClientException(ExitCodes.Refused, $"{e.Message}. Nothing was restored");
        }
        catch (Exception e) when (e is RestoreFailedException or BackupStorageException or BackupDamagedException or BackupKeyException
            or IOException or UnauthorizedAccessException)
        {
            throw new ClientException(ExitCodes.Error, $"{e.Message}. Nothing was restored");
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            throw new ClientException(ExitCodes.Error, "interrupted; nothing was restored");
        }
    }

    public Task<RestorePlan> PlanAsync(ParseResult parse, RestoreProgressText progress, CancellationToken cancellation) =>
        new ArchiveReader(Vault).PlanAsync(
            RestorePoint.Parse(parse.GetValue(Moment) ?? "latest", parse.GetValue(Before), out _)!, progress, cancellation);

    public ValueTask DisposeAsync() => _storage.DisposeAsync();

    private static void Check(CommandResult result, Option<string?> option, Func<string, string?> wrong)
    {
        if (result.GetResult(option) is not null && result.GetValue(option) is { } text && wrong(text) is { } why)
        {
            result.AddError($"{option.Name}: '{PlainText.OneLine(text)}' {why}");
        }
    }

    private static string? WrongAddress(string text)
    {
        try
        {
            _ = AddressOf(text);
            return null;
        }
        catch (FormatException e)
        {
            return e.Message;
        }
    }

    private static BackupAddress AddressOf(string text) =>
        BackupAddress.Parse(text.Contains("://", StringComparison.Ordinal) || text.Length == 0 ? text : Path.GetFullPath(text));

    /// <summary>Returns the named cluster, or the only one that has backups there.</summary>
    private static async Task<string> ClusterAsync(IBackupStorage storage, string? named, CancellationToken cancellation)
    {
        var clusters = await BackedUpClusters.ListAsync(storage, cancellation);
        var all = string.Join(", ", clusters.Take(20)) + (clusters.Count > 20 ? " and more" : "");
        return (clusters, named) switch
        {
            ([], _) => throw new ClientException(ExitCodes.Refused, $"there are no backups in {storage.Place}"),
            _ when clusters.Contains(ObjectNames.Logs.TrimEnd('/')) => throw new ClientException(
                ExitCodes.Refused,
                $"{storage.Place} is one cluster's folder; pass its parent as --from, and the cluster as --cluster"),
            (_, { } one) => clusters.Contains(one) ? one : throw new ClientException(
                ExitCodes.Refused, $"--cluster: '{PlainText.OneLine(one)}' has no backups in {storage.Place}; there are: {all}"),
            ([var only], null) => only,
            _ => throw new ClientException(
                ExitCodes.Refused, $"several clusters have backups in {storage.Place}; name one with --cluster: {all}"),
        };
    }
}
