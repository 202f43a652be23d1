using System.CommandLine;
using MySqlHa.Administration;
using MySqlHa.ApiClient;
using MySqlHa.Importing;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha import</c>: loads a dump into the cluster.</summary>
internal static class ImportCommand
{
    private const int MaxJobs = 32;

    private static readonly Argument<string> Dump = new("DUMP")
    {
        Description = "A file or folder, plain or packed with gzip, zstd or zip; "
            + "'-' is standard input",
    };

    private static readonly Option<string?> Schema = new("--schema")
    {
        Description = "The schema for a dump that names none. It is created if necessary",
        HelpName = "NAME",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Only check the dump, and list what would be changed",
    };

    private static readonly Option<string?> Jobs = new("--jobs")
    {
        Description = $"Sessions that load rows at the same time, 1 to {MaxJobs}. "
            + $"Default: {DumpImport.DefaultJobs}",
        HelpName = "N",
    };

    private static readonly Option<bool> KeepZeroKeys = new("--keep-zero-keys")
    {
        Description = "Where the dump sets no sql_mode, an AUTO_INCREMENT key of 0 stays 0. "
            + "Default: it gets the next number",
    };

    public static Command Build()
    {
        var command = new Command(
            "import",
            "Checks a dump of mysqldump, MariaDB, phpMyAdmin, mydumper or MySQL Shell, "
            + "and loads it into the cluster")
        {
            Dump, Schema, DryRun, Jobs, KeepZeroKeys, Confirmation.Yes, ClientOptions.Json,
            ElectionAccount.User, ElectionAccount.PasswordFile,
        };
        command.Validators.Add(result => BackupSource.Check(result, Jobs, WrongJobs));
        command.Validators.Add(result => BackupSource.Check(result, Schema, WrongSchema));
        command.Validators.Add(ElectionAccount.RequireBoth);
        return command.Client(RunAsync);
    }

    private static string? WrongJobs(string text)
    {
        var isAllowed = int.TryParse(text, out var jobs) && jobs is >= 1 and <= MaxJobs;
        return isAllowed ? null : $"is not allowed; allowed: 1 to {MaxJobs}";
    }

    private static string? WrongSchema(string name)
    {
        var isAllowed = name is { Length: <= 64 } and [.., not ' '] && UserSchemas.Include(name);
        return isAllowed
            ? null
            : "is not allowed; allowed: a name of 1 to 64 characters that is not a system schema's";
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var report = new ImportReport();
        try
        {
            return await ImportAsync(parse, client, report, cancellation);
        }
        catch (Exception e)
        {
            report.Fail(e);
            throw;
        }
        finally
        {
            if (parse.GetValue(ClientOptions.Json))
            {
                parse.InvocationConfiguration.Output.WriteLine(report.ToJson());
            }
        }
    }

    private static async Task<int> ImportAsync(
        ParseResult parse,
        ClusterClient client,
        ImportReport report,
        CancellationToken cancellation)
    {
        var path = parse.GetRequiredValue(Dump);
        if (path != "-" && !Path.Exists(path))
        {
            throw new ClientException(
                ExitCodes.Usage,
                $"'{path}' does not exist; pass a file, a folder, or '-' for standard input");
        }

        var view = await client.ViewAsync(cancellation);
        using var leader = await ClusterLeader.OpenAsync(parse, client, view, cancellation);
        try
        {
            using var source = path == "-"
                ? DumpSource.OfPipe("standard input", Console.OpenStandardInput())
                : DumpSource.Open(path);
            var hasJobs = int.TryParse(parse.GetValue(Jobs), out var jobs);
            var import = new DumpImport(source, parse.GetValue(Schema), leader.FindAsync)
            {
                Jobs = hasJobs ? jobs : DumpImport.DefaultJobs,
                KeepsZeroKeys = parse.GetValue(KeepZeroKeys),
                AcceptsDifferences = parse.GetValue(Confirmation.Yes),
            };
            var messages = CommandOutput.Messages(parse);
            var run = new ImportRun(import, source, messages, parse.InvocationConfiguration.Error)
            {
                Report = report,
                IsDry = parse.GetValue(DryRun),
                MayOverwrite = parse.GetValue(Confirmation.Yes),
                Confirm = () => Confirmation.IsGiven(
                    parse, "that existing data is changed", [], "this word", "overwrite"),
                ConfirmDifferences = () => Confirmation.IsGiven(parse, "that results may differ", [], "this word", "accept"),
            };
            return await run.RunAsync(cancellation);
        }
        catch (ImportException e)
        {
            var code = e.Place == LeaderSession.Leader ? ExitCodes.Error : ExitCodes.Refused;
            throw new ClientException(code, $"{e.Message}. Nothing was changed");
        }
    }
}
