using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Importing;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha staging-copy</c>: copies schemas from one cluster's backups into another cluster, masked on the way.</summary>
internal static class StagingCopyCommand
{
    private const string Description =
        "Copies schemas from the backups into another cluster, optionally masked; replaces only its own earlier copies";

    private static readonly Argument<string[]> Schemas = new("SCHEMA")
    {
        Description = "Names of the schemas in the backup", Arity = ArgumentArity.OneOrMore,
    };

    private static readonly Option<string?> As = new("--as")
    {
        Description = "Name of the copy, for one SCHEMA. Default: the same name", HelpName = "NAME",
    };

    private static readonly Option<string?> Script = new("--run")
    {
        Description = "SQL that masks or removes data on the temporary server, before anything is copied. If it fails, nothing is",
        HelpName = "FILE",
    };

    public static Command Build(bool inSandbox)
    {
        var command = new Command("staging-copy", Description) { Schemas, As, Script };
        SchemaCopyRun.AddTo(command, inSandbox);
        command.Validators.Add(Validate);
        return command.Client((parse, client, cancellation) => BackupSource.RunAsync(
            parse, "nothing was copied", () => CopyAsync(parse, client, cancellation), cancellation));
    }

    private static void Validate(CommandResult result)
    {
        var schemas = result.GetResult(Schemas)?.Tokens.Select(token => token.Value).Distinct().ToList() ?? [];
        BackupSource.Check(result, As, _ => schemas.Count > 1 ? "is one name for several schemas; leave it out, or copy one schema" : null);
        foreach (var error in schemas.SelectMany(schema => SchemaCopyRun.Against(schema, result.GetValue(As) ?? schema)))
        {
            result.AddError(error);
        }
    }

    private static async Task CopyAsync(ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        List<string> schemas = [.. parse.GetRequiredValue(Schemas).Distinct()];
        var script = parse.GetValue(Script) is { } path ? new MaskScript(Read(path), schemas) : null;
        var run = new SchemaCopyRun(parse);
        var view = await client.ViewAsync(cancellation);
        using var leader = await ClusterLeader.OpenAsync(parse, client, view, cancellation);
        var orders = schemas.ConvertAll(schema => new SchemaOrder(schema, [], parse.GetValue(As) ?? schema));
        var copy = new StagingCopy(orders, view.ClusterId, leader.FindAsync, run.Progress);

        // Unlike other commands, this one does not prefer the backups of the cluster that it writes to.
        await using var source = await BackupSource.OpenAsync(parse, null, cancellation);
        var origin = await source.OriginAsync(parse, cancellation);
        copy.RequireOtherCluster(source.Vault.Cluster);
        copy.RequireOtherCluster(origin.Vault.Cluster);
        RequireOwnAccount(parse, source);
        await run.RequireFreeAsync(copy, cancellation);
        var tables = await run.RunAsync(copy, origin, script, cancellation);

        var output = CommandOutput.Messages(parse);
        var names = orders.ConvertAll(order => order.As);
        var masked = script is null ? "No script has masked them" : "The script has run on them";
        output.WriteLine(FormattableString.Invariant(
            $"The cluster has a new copy of {NewNames.List(names)}, with {tables} tables in all. {masked}."));
        copy.Notes.ForEach(output.WriteLine);
        CommandOutput.PrintIfJson(parse, new JsonObject
        {
            ["outcome"] = "done",
            ["schemas"] = CommandOutput.ArrayOf(names),
            ["tables"] = tables,
            ["notes"] = CommandOutput.ArrayOf(copy.Notes),
        });
    }

    /// <summary>On a node of the source, the default would be production's account, whose password must not reach staging.</summary>
    private static void RequireOwnAccount(ParseResult parse, BackupSource source)
    {
        var mayRunOnSource = source.Configured is not null || parse.GetValue(ClientOptions.Address) is { Length: > 0 };
        if (mayRunOnSource && SandboxTarget.Of(parse) is null && parse.GetValue(ElectionAccount.User) is null)
        {
            throw new ClientException(ExitCodes.Usage, "--user: is missing; pass an account of the staging cluster, with --password-file");
        }
    }

    private static List<(string Place, string Sql)> Read(string path)
    {
        try
        {
            return SqlScript.Read(path);
        }
        catch (ImportException e)
        {
            throw new ClientException(ExitCodes.Usage, PlainText.OneLine($"--run: {e.Message}"));
        }
    }
}
