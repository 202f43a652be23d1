using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha restore-schema</c>: restores one schema, or some of its tables, from the backups into a running cluster.</summary>
internal static class RestoreSchemaCommand
{
    private const string Description =
        "Restores one schema, or some of its tables, into a running cluster, as a new schema; "
        + "existing data is not changed";

    private static readonly string[] SystemSchemas =
        ["mysql", "sys", "information_schema", "performance_schema"];

    private static readonly Argument<string> Schema = new("SCHEMA")
    {
        Description = "Name of the schema in the backup",
    };

    private static readonly Option<string[]> Tables = new("--table")
    {
        Description = "Only this table, without its triggers. May be repeated", HelpName = "NAME",
    };

    private static readonly Option<string?> As = new("--as")
    {
        Description = "Name of the new schema. Default: SCHEMA_restored", HelpName = "NAME",
    };

    private static readonly Option<bool> KeepForeignKeys = new("--keep-foreign-keys")
    {
        Description = "Also restore foreign keys to other schemas. "
            + "Restored rows then block changes of live rows, or change with them",
    };

    private static readonly Option<string?> Work = new("--temp")
    {
        Description = "Directory for a temporary server with all data of the backup: empty, or new",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<string?> SandboxWork = new(Work.Name)
    {
        Description = $"{Work.Description}. Default: one in the sandbox", HelpName = Work.HelpName,
    };

    public static Command Build(bool inSandbox)
    {
        var command = new Command("restore-schema", Description)
        {
            Schema, Tables, As, KeepForeignKeys,
            ElectionAccount.User, ElectionAccount.PasswordFile, ClientOptions.Json,
        };
        command.Options.Add(inSandbox ? SandboxWork : Work);
        RestoreOptions.AddTo(command);
        command.Validators.Add(Validate);
        return command.Client((parse, client, cancellation) => BackupSource.RunAsync(
            parse, "nothing was restored", () => RestoreAsync(parse, client, cancellation), cancellation));
    }

    private static void Validate(CommandResult result)
    {
        ElectionAccount.RequireBoth(result);
        if (result.GetValue(Schema) is not { } schema)
        {
            return;
        }

        if (SystemSchemas.Contains(schema, StringComparer.OrdinalIgnoreCase))
        {
            result.AddError($"SCHEMA: '{schema}' is a system schema; allowed: one of your schemas");
        }

        if (NewName(schema, result.GetValue(As)) is { Length: 0 or > 64 } wrong)
        {
            result.AddError(
                $"--as: '{PlainText.OneLine(wrong)}' is not allowed; "
                + "allowed: a name of 1 to 64 characters");
        }
    }

    private static string NewName(string schema, string? given) => given ?? $"{schema}_restored";

    private static async Task RestoreAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var output = CommandOutput.Messages(parse);
        var mysqld = RestoreOptions.MysqldOf(parse);
        var work = SandboxTarget.Of(parse) is { } sandbox
            ? parse.GetValue(SandboxWork) ?? Path.Combine(sandbox.Directory, "restore")
            : parse.GetValue(Work)!;
        var directory = Path.GetFullPath(work);
        RestoreRun.RequireEmpty(directory);
        var schema = parse.GetRequiredValue(Schema);
        var named = (parse.GetValue(Tables) ?? []).Distinct();
        var order = new SchemaOrder(schema, [.. named], NewName(schema, parse.GetValue(As)))
        {
            KeepsForeignKeys = parse.GetValue(KeepForeignKeys),
        };
        var view = await client.ViewAsync(cancellation);
        PrimaryOnly.Require(view, "restore-schema");
        var leader = ViewText.RequiredLeader(view);
        var account = ElectionAccount.Of(parse, leader, ElectionAccount.Application);
        var login = new MysqlAccount(account.User, account.Password);
        var trust = await client.TrustAsync([leader], cancellation);
        var cluster = ServerAccess.At(leader.Address.Host, leader.Address.MysqlPort, login, trust);
        var progress = new RestoreProgressText(output, TimeProvider.System);
        var restore = new SchemaRestore(order, cluster, progress);
        await restore.RequireFreeAsync(cancellation);
        await using var source = await BackupSource.OpenAsync(parse, view, cancellation);
        var origin = await source.OriginAsync(parse, cancellation);
        var archive = new ArchiveReader(origin.Vault);
        var tables = 0;
        _ = await archive.RestoreAsync(origin.Point, async plan =>
        {
            RestorePlanText.Write(plan, origin.Vault, output);
            var run = new RestoreRun(archive, mysqld, directory) { AssumedZone = RestoreOptions.ZoneOf(parse) };
            var notes = await run.VisitAsync(plan, server => CopyAsync(run, server), progress, cancellation);
            restore.Notes.AddRange(notes);
            return plan;
        }, cancellation);
        output.WriteLine(FormattableString.Invariant(
            $"The cluster has the schema {Quoted.Of(order.As)} now. Its tables, {tables} in all, are the same as in the backup."));
        restore.Notes.ForEach(output.WriteLine);
        CommandOutput.PrintIfJson(parse, new JsonObject
        {
            ["outcome"] = "done",
            ["schema"] = order.As,
            ["tables"] = tables,
            ["notes"] = CommandOutput.ArrayOf(restore.Notes),
        });

        async Task CopyAsync(RestoreRun run, ServerAccess server)
        {
            restore.RequireSameIds(parse.GetValue(RestoreOptions.AcceptNewIds) ? [] : run.Renumbered);
            tables = await restore.RunAsync(server, cancellation);
        }
    }
}
