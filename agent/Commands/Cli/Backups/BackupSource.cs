using System.CommandLine;
using System.CommandLine.Parsing;
using System.Data.Common;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>The options that say where backups are, and the storage of these backups.</summary>
internal sealed class BackupSource : IAsyncDisposable
{
    private static readonly Option<string?> Backups = new("--backups")
    {
        Description = "Where the backups are: s3://BUCKET/PREFIX, or a folder. "
            + "Default: 'backup.to' of this machine's agent",
        HelpName = "ADDRESS",
    };

    private static readonly Option<string?> Key = new("--key")
    {
        Description = "File with the backup key. "
            + "Default: that of this machine's agent, with its backups",
        HelpName = "FILE",
    };

    private static readonly Option<string?> Cluster = new("--cluster")
    {
        Description = "Cluster id, if several share the backup location. "
            + "Default among standbys: the primary, at the time of --to",
        HelpName = "ID",
    };

    private static readonly Option<string?> Endpoint = new("--endpoint")
    {
        Description = "URL of an S3-compatible service. Default: AWS", HelpName = "URL",
    };

    private static readonly Option<string?> Region = new("--region")
    {
        Description = "Region of the bucket. Default: the same as for the AWS tools",
        HelpName = "NAME",
    };

    private static readonly Option<string?> Credentials = new("--credentials")
    {
        Description = "AWS credentials file. Default: the same as for the AWS tools",
        HelpName = "FILE",
    };

    public static readonly Option<string?> AsStoredAt = new("--as-stored-at")
    {
        Description = "Read the bucket as it was at this time, from its old versions: before objects were deleted or overwritten",
        HelpName = "TIME",
    };

    private static readonly Option[] Place = [Backups, Key, Cluster, Endpoint, Region, Credentials];

    private readonly IBackupStorage _storage;

    private BackupSource(IBackupStorage storage, BackupVault vault)
    {
        _storage = storage;
        Vault = vault;
    }

    public BackupVault Vault { get; }

    /// <summary>The operator has named the cluster, by --cluster or in the address.</summary>
    public bool IsNamed { get; private init; }

    /// <summary>The backups of this machine's agent or of the sandbox; null: the operator has given an address.</summary>
    public BackupSettings? Configured { get; private init; }

    /// <summary>Adds these options to a command, with validators that refuse invalid values before it runs.</summary>
    /// <param name="writes">The command changes the backups or needs their present end, so it cannot use their past.</param>
    public static void AddTo(Command command, bool writes = false)
    {
        foreach (var option in writes ? Place : [.. Place, AsStoredAt])
        {
            command.Options.Add(option);
        }

        command.Validators.Add(Validate);
    }

    /// <summary>Whether any of these options was given.</summary>
    public static bool IsGiven(ParseResult parse) => Place.Append(AsStoredAt).Any(option => parse.GetResult(option) is not null);

    private static void Validate(CommandResult result)
    {
        Check(result, Backups, text =>
            WrongAddress(text) is { } wrong ? $"{wrong}; allowed: {BackupAddress.Allowed}" : null);
        if (result.GetResult(Key) is null)
        {
            Check(result, Backups, _ => "needs --key; pass the file with the backup key");
        }

        Check(result, Endpoint, text =>
            BackupSection.TryEndpoint(text, out _) ? null : NotAllowed(BackupSection.Endpoints));
        Check(result, Region, text =>
            BackupSection.TryRegion(text, out _) ? null : NotAllowed(BackupSection.Regions));
        Check(result, Credentials, text => File.Exists(text) ? null : "does not exist");
        Check(result, AsStoredAt, WrongPast);
        var isFolder = result.GetValue(Backups) is { } from && !BackupAddress.MeansBucket(from);
        if (isFolder)
        {
            const string Why = "applies only to a bucket, but --backups is a folder";
            Check(result, Endpoint, _ => Why);
            Check(result, Region, _ => Why);
            Check(result, Credentials, _ => Why);
            Check(result, AsStoredAt, _ => Why);
        }

        static string NotAllowed(string allowed) => $"is not allowed; allowed: {allowed}";
    }

    /// <summary>Whether the command reads backups itself.</summary>
    public static bool IsUsedBy(Command command) => command.Options.Contains(Key);

    /// <summary>Throws <see cref="ClientException"/>, and the exceptions for backups that cannot be read.</summary>
    /// <param name="view">The running cluster, whose backups are preferred; null: there is none.</param>
    public static async Task<BackupSource> OpenAsync(
        ParseResult parse, ClusterView? view, CancellationToken cancellation)
    {
        var given = parse.GetValue(Backups);
        var own = given is null ? Own(parse, view) : new BackupSettings(AddressOf(given), "");
        var keys = BackupKeyFile.Read(parse.GetValue(Key) ?? own.Key);
        var s3 = new S3Options(
            parse.GetValue(Endpoint) is { } url ? new Uri(url) : own.S3.Endpoint,
            parse.GetValue(Region) ?? own.S3.Region,
            parse.GetValue(Credentials) ?? own.S3.Credentials)
        {
            AsStoredAt = parse.GetValue(AsStoredAt) is { } past ? TypedTime.Parse(past, DateTimeOffset.UtcNow) : null,
        };
        await using var searched = own.To.Open(s3);
        var clusters = await BackedUpClusters.ListAsync(searched, cancellation);
        if (s3.AsStoredAt is not null && clusters.Count > 1)
        {
            // A cluster that began later is no choice.
            clusters = await clusters.ToAsyncEnumerable()
                .Where((below, ending) => searched.ListAsync(below.Length > 0 ? $"{below}/" : "", "", ending).AnyAsync(ending))
                .ToListAsync(cancellation);
        }

        var places = clusters.Select(below => $"{own.To}/{below}".TrimEnd('/')).ToList();
        var preferred = view?.ClusterId;
        var hasPreferred = places.Exists(one => Path.GetFileName(one) == preferred);
        var isAmbiguous = places.Count > 1 && parse.GetValue(Cluster) is null && !hasPreferred;
        if (isAmbiguous && await CommonPrimaryAsync(places, s3, keys, cancellation) is { } primary)
        {
            preferred = primary;
            parse.InvocationConfiguration.Error.WriteLine(
                $"note: the default is the current primary, {StandbyView.NameOf(primary)}; "
                + "--cluster chooses another cluster");
        }

        var place = Choose(own.To, places, parse.GetValue(Cluster), preferred);
        var parent = place[..place.LastIndexOf('/')];
        if (WrongAddress(parent) is not null)
        {
            throw new ClientException(
                ExitCodes.Refused,
                $"{place} is not below a bucket or folder of backups; "
                + "pass the value of 'backup.to'");
        }

        var storage = AddressOf(parent).Open(s3);
        return new BackupSource(storage, new BackupVault(storage, keys, Path.GetFileName(place)))
        {
            IsNamed = parse.GetValue(Cluster) is not null || place == $"{own.To}".TrimEnd('/'),
            Configured = given is null ? own : null,
        };
    }

    /// <summary>The backups and the moment for --to.</summary>
    public Task<RestoreOrigin> OriginAsync(ParseResult parse, CancellationToken cancellation)
    {
        var point = RestoreOptions.PointOf(parse);
        var notes = parse.InvocationConfiguration.Error;
        return RestoreOrigin.ChooseAsync(Vault, IsNamed, point, notes, cancellation);
    }

    /// <summary>Runs a command that reads backups, prints its error as one sentence, and returns the exit code.</summary>
    /// <param name="result">What holds after an error: "nothing was restored".</param>
    public static async Task<int> RunAsync(
        ParseResult parse, string result, Func<Task> work, CancellationToken cancellation)
    {
        var ending = $". {char.ToUpperInvariant(result[0])}{result[1..]}";
        try
        {
            await work();
            return ExitCodes.Ok;
        }
        catch (Exception e) when (Failure(e) is var (code, message))
        {
            await CommandOutput.PrintErrorAsync(parse, message);
            return code;
        }

        (int, string)? Failure(Exception e) => e switch
        {
            ClientException client => (client.ExitCode, e.Message),
            RestoreRefusedException => (ExitCodes.Refused, e.Message + ending),
            RestoreFailedException { LeftSomething: true } => (ExitCodes.Error, e.Message),
            RestoreFailedException or BackupStorageException or BackupDamagedException
                or BackupKeyException or IOException or UnauthorizedAccessException
                or DbException => (ExitCodes.Error, e.Message + ending),
            OperationCanceledException when cancellation.IsCancellationRequested =>
                (ExitCodes.Error, $"interrupted; {result}"),
            _ => null,
        };
    }

    public ValueTask DisposeAsync() => _storage.DisposeAsync();

    public static void Check(
        CommandResult result, Option<string?> option, Func<string, string?> wrong)
    {
        var text = result.GetResult(option) is null ? null : result.GetValue(option);
        if (text is not null && wrong(text) is { } why)
        {
            result.AddError($"{option.Name}: '{PlainText.OneLine(text)}' {why}");
        }
    }

    private static string? WrongPast(string text)
    {
        var now = DateTimeOffset.UtcNow;
        return TypedTime.Parse(text, now) switch
        {
            null => $"{(TypedTime.LacksOffset(text) ? "lacks its offset from UTC" : "is not a time")}; allowed: {TypedTime.Allowed}",
            { } time when time > now => "is in the future; pass a time before the backups were changed",
            _ => null,
        };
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

    private static BackupAddress AddressOf(string text)
    {
        var isPath = text.Length > 0 && !text.Contains("://", StringComparison.Ordinal);
        return BackupAddress.Parse(isPath ? Path.GetFullPath(text) : text);
    }

    /// <summary>The backups of the sandbox that the command addresses, or of this machine's agent.</summary>
    private static BackupSettings Own(ParseResult parse, ClusterView? view)
    {
        var sandbox = SandboxTarget.Of(parse);
        if (sandbox is null && view?.Member(view.Self)?.Address.Host is { } host)
        {
            sandbox = SandboxPlace.With(host, SandboxPlace.DefaultHome()).FirstOrDefault();
        }

        if (sandbox is not null)
        {
            var folder = sandbox.Settings?.Backup ?? throw new ClientException(
                ExitCodes.Refused,
                $"the sandbox at {sandbox.BaseIp} has no backups: "
                + "enable them with 'up --backup FOLDER'");
            var s3 = sandbox.Settings?.Access?.ToS3() ?? new();
            return new BackupSettings(AddressOf(folder), sandbox.BackupKeyFile) { S3 = s3 };
        }

        var ofAgent = NodeAddresses.File is { } file ? KnownNodes.BackupOf(file) : null;
        return ofAgent ?? throw new ClientException(
            ExitCodes.Usage,
            "no agent with backups is configured on this machine; "
            + "pass --backups ADDRESS and --key FILE");
    }

    /// <summary>Null: the places are not those of one primary and its standbys.</summary>
    private static async Task<string?> CommonPrimaryAsync(
        List<string> places, S3Options s3, BackupKeys keys, CancellationToken cancellation)
    {
        var parents = places.Select(place => place[..place.LastIndexOf('/')]).Distinct().ToList();
        if (parents is not [var parent] || WrongAddress(parent) is not null)
        {
            return null;
        }

        await using var storage = AddressOf(parent).Open(s3);
        var primaries = new HashSet<string>(StringComparer.Ordinal);
        try
        {
            foreach (var place in places.TakeWhile(_ => primaries.Count < 2))
            {
                var vault = new BackupVault(storage, keys, Path.GetFileName(place));
                _ = primaries.Add(await PrimarySearch.PrimaryOfAsync(vault, cancellation));
            }
        }
        catch (Exception e) when (e is BackupDamagedException or BackupKeyException)
        {
            return null; // an unrelated cluster has another key
        }

        return primaries.Count == 1 ? primaries.Single() : null;
    }

    /// <summary>Returns the place of the named cluster, of the preferred one, or of the only one that has backups there.</summary>
    private static string Choose(
        BackupAddress address, List<string> places, string? named, string? preferred)
    {
        if (places.Find(place => Path.GetFileName(place) == (named ?? preferred)) is { } found)
        {
            return found;
        }

        if (places is [var only] && named is null)
        {
            return only;
        }

        var more = places.Count > 20 ? " and more" : "";
        var all = string.Join(", ", places.Take(20).Select(Path.GetFileName)) + more;
        var why = (places, named) switch
        {
            ([], _) => $"there are no backups in {address}",
            (_, { } one) => $"--cluster: '{PlainText.OneLine(one)}' has no backups in {address}; "
                + $"there are: {all}",
            _ => $"several clusters have backups in {address}; name one with --cluster: {all}",
        };
        throw new ClientException(ExitCodes.Refused, why);
    }
}
