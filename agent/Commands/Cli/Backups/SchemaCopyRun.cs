using System.CommandLine;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>What <c>restore-schema</c> and <c>staging-copy</c> share: they restore for a temporary server, and copy from there.</summary>
internal sealed class SchemaCopyRun
{
    private static readonly Option<string?> Work = new("--temp")
    {
        Description = "Directory for a temporary server with all data of the backup: empty, new, or that of an interrupted run",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<string?> SandboxWork = new(Work.Name)
    {
        Description = $"{Work.Description}. Default: one in the sandbox", HelpName = Work.HelpName,
    };

    private readonly ParseResult _parse;
    private readonly string _mysqld;
    private readonly string _directory;

    /// <summary>Throws if there is no server program, or the directory is in use.</summary>
    public SchemaCopyRun(ParseResult parse)
    {
        _parse = parse;
        _mysqld = RestoreOptions.MysqldOf(parse);
        var work = SandboxTarget.Of(parse) is { } sandbox
            ? parse.GetValue(SandboxWork) ?? Path.Combine(sandbox.Directory, "restore")
            : parse.GetValue(Work)!;
        _directory = Path.GetFullPath(work);
        RestoreRun.RequireEmpty(_directory);
        Progress = new RestoreProgressText(CommandOutput.Messages(parse), TimeProvider.System);
    }

    public RestoreProgressText Progress { get; }

    public static void AddTo(Command command, bool inSandbox)
    {
        Array.ForEach<Option>([ElectionAccount.User, ElectionAccount.PasswordFile, ClientOptions.Json], command.Options.Add);
        command.Options.Add(inSandbox ? SandboxWork : Work);
        RestoreOptions.AddTo(command);
        command.Validators.Add(ElectionAccount.RequireBoth);
    }

    /// <summary>The errors of a schema's name in the backup, and of that in the cluster.</summary>
    public static IEnumerable<string> Against(string schema, string newName)
    {
        if (!UserSchemas.Include(schema.ToLowerInvariant()))
        {
            yield return $"SCHEMA: '{PlainText.OneLine(schema)}' is a system schema; allowed: one of your schemas";
        }
        else if (newName.Length is 0 or > 64 || newName.EndsWith(' ') || !UserSchemas.Include(newName.ToLowerInvariant()))
        {
            yield return $"--as: '{PlainText.OneLine(newName)}' is not allowed; "
                + "allowed: a name of 1 to 64 characters that is not a system schema's";
        }
    }

    /// <summary>Refuses a name that is taken, before the backups are read. The check is repeated when the moment is known.</summary>
    public Task RequireFreeAsync(SchemaCopy copy, CancellationToken cancellation) =>
        copy.RequireFreeAsync(KeptRestore.IdIn(_directory), cancellation);

    /// <summary>Returns the number of tables.</summary>
    public async Task<int> RunAsync(SchemaCopy copy, RestoreOrigin origin, MaskScript? script, CancellationToken cancellation)
    {
        var output = CommandOutput.Messages(_parse);
        var zone = RestoreOptions.ZoneOf(_parse);
        var source = $"{origin.Vault.Place} {zone} {_parse.GetValue(BackupSource.AsStoredAt)}";
        var kept = new KeptRestore(_directory, source, RestoreOptions.MomentOf(_parse), script);
        var archive = new ArchiveReader(origin.Vault);
        try
        {
            return await archive.RestoreAsync(kept.PointFor(origin.Point), async plan =>
            {
                await copy.RequireFreeAsync(kept.IdFor(plan), cancellation);
                RestorePlanText.Write(plan, origin.Vault, output);
                if (kept.IdFor(plan) is not null)
                {
                    output.WriteLine($"note:     going on with the interrupted run and its moment; to begin anew, empty '{_directory}'");
                }

                var run = new RestoreRun(archive, _mysqld, _directory) { AssumedZone = zone, Kept = kept };
                var tables = 0;
                var remarks = await run.VisitAsync(plan, async server =>
                {
                    copy.RequireSameIds(_parse.GetValue(RestoreOptions.AcceptNewIds) ? [] : run.Renumbered);
                    tables = await copy.RunAsync(server, KeptRestore.IdIn(_directory)!, cancellation);
                }, Progress, cancellation);
                copy.Notes.InsertRange(0, remarks);
                return tables;
            }, cancellation);
        }
        catch (Exception e) when (e is OperationCanceledException or BackupStorageException or RestoreFailedException { IsPassing: true }
            && RestoreRun.CanResume(_directory))
        {
            var why = e is OperationCanceledException ? "interrupted" : e.Message.TrimEnd('.');
            var sentence = $"{why}. The copy is incomplete, and the fetched data stays in '{_directory}': repeat the command to go on";
            throw new RestoreFailedException(sentence, e) { LeftSomething = true };
        }
    }
}
