using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha restore-schema</c>: restores one schema, or some of its tables, from the backups into a running cluster.</summary>
internal static class RestoreSchemaCommand
{
    private const string Description =
        "Restores one schema, or some of its tables, into a running cluster, as a new schema; "
        + "existing data is not changed";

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

    public static Command Build(bool inSandbox)
    {
        var command = new Command("restore-schema", Description) { Schema, Tables, As, KeepForeignKeys };
        SchemaCopyRun.AddTo(command, inSandbox);
        command.Validators.Add(Validate);
        return command.Client((parse, client, cancellation) => BackupSource.RunAsync(
            parse, "nothing was restored", () => RestoreAsync(parse, client, cancellation), cancellation));
    }

    private static void Validate(CommandResult result)
    {
        var errors = result.GetValue(Schema) is { } schema ? SchemaCopyRun.Against(schema, NewName(schema, result.GetValue(As))) : [];
        foreach (var error in errors)
        {
            result.AddError(error);
        }
    }

    private static string NewName(string schema, string? given) => given ?? $"{schema}_restored";

    private static async Task RestoreAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var output = CommandOutput.Messages(parse);
        var run = new SchemaCopyRun(parse);
        var schema = parse.GetRequiredValue(Schema);
        var named = (parse.GetValue(Tables) ?? []).Distinct();
        var order = new SchemaOrder(schema, [.. named], NewName(schema, parse.GetValue(As)))
        {
            KeepsForeignKeys = parse.GetValue(KeepForeignKeys),
        };
        var view = await client.ViewAsync(cancellation);
        using var leader = await ClusterLeader.OpenAsync(parse, client, view, cancellation);
        var restore = new SchemaRestore(order, leader.FindAsync, run.Progress);
        await run.RequireFreeAsync(restore, cancellation);
        await using var source = await BackupSource.OpenAsync(parse, view, cancellation);
        var tables = await run.RunAsync(restore, await source.OriginAsync(parse, cancellation), null, cancellation);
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
    }
}
