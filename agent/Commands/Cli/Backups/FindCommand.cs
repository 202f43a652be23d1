using System.CommandLine;
using System.Text.Json;
using MySqlHa.Administration;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha backup find</c>: lists archived transactions. It needs no node.</summary>
internal static class FindCommand
{
    private static readonly Option<string?> Since = new("--since", "--from")
    {
        Description = "First moment, like '2026-03-01 14:15 UTC' or '10m ago'. Default: an hour before --until", HelpName = "TIME",
    };

    private static readonly Option<string?> Until = new("--until", "--to")
    {
        Description = "Last moment. Default: now", HelpName = "TIME",
    };

    private static readonly Option<string?> Table = new("--table")
    {
        Description = "Only transactions that changed this table", HelpName = "[SCHEMA.]TABLE",
    };

    public static Command Build()
    {
        var command = Bare();
        BackupSource.AddTo(command, BackupSource.Backups);
        command.SetAction((parse, cancellation) => RunAsync(parse, null, cancellation));
        return command;
    }

    public static Command BuildForSandbox() => Bare().Client(
        async (parse, client, cancellation) => await RunAsync(parse, await client.ViewAsync(cancellation), cancellation));

    private static Command Bare()
    {
        var command = new Command("find", "Lists archived transactions with their tables and rows, and the GTID for 'undo'")
        {
            Since, Until, Table, ClientOptions.Json,
        };
        command.Validators.Add(result => Array.ForEach([Since, Until], option => BackupSource.Check(result, option, text =>
            TimeOf(text) is not null ? null
            : $"{(TypedTime.LacksOffset(text) ? "lacks its offset from UTC" : "is not a time")}; allowed: {TypedTime.Allowed}")));
        return command;
    }

    private static DateTimeOffset? TimeOf(string? text) => text is null ? null : TypedTime.Parse(text, DateTimeOffset.UtcNow);

    private static Task<int> RunAsync(ParseResult parse, ClusterView? view, CancellationToken cancellation) =>
        BackupSource.RunAsync(parse, "the list is incomplete", () => ListAsync(parse, view, cancellation), cancellation);

    private static async Task ListAsync(ParseResult parse, ClusterView? view, CancellationToken cancellation)
    {
        var (output, error, isJson) =
            (parse.InvocationConfiguration.Output, parse.InvocationConfiguration.Error, parse.GetValue(ClientOptions.Json));
        var (first, to) = (TimeOf(parse.GetValue(Since)), TimeOf(parse.GetValue(Until)) ?? DateTimeOffset.UtcNow);
        var from = first ?? to.ToUniversalTime().AddTicks(-Math.Min(to.UtcTicks, TimeSpan.TicksPerHour));
        if (from > to)
        {
            var name = parse.CommandResult.TypedName(Since);
            throw new ClientException(
                ExitCodes.Usage, $"{name}: '{parse.GetValue(Since)}' is after {RestorePoint.TextOf(to)}; pass an earlier time");
        }

        await using var source = await BackupSource.OpenAsync(parse, view, cancellation);

        // A transaction is archived within a second.
        await Task.Delay(TimeSpan.FromSeconds(Math.Clamp(1.5 - (DateTimeOffset.UtcNow - to).TotalSeconds, 0, 1.5)), cancellation);
        var archive =
            new ArchivedTransactions(new ArchiveReader(source.Vault), note => error.WriteLine($"note: {PlainText.OneLine(note)}"));
        var count = 0;
        await foreach (var (one, content) in archive.BetweenAsync(from, to, cancellation).Where(
            t => IsWanted(t.Content, parse.GetValue(Table))))
        {
            var found = FoundTransaction.Of(one, content);
            await output.WriteAsync(
                isJson ? (count == 0 ? "[" : ",\n") + JsonSerializer.Serialize(found, RestoreJson.Default.FoundTransaction)
                : $"{RestorePoint.TextOf(one.Committed),-27}  {one.Gtid}  {PlainText.OneLine(found.Summary())}\n");
            count++;
        }

        await output.WriteAsync(isJson ? $"{(count == 0 ? "[" : "")}]\n"
            : count == 0 ? $"no such transaction from {RestorePoint.TextOf(from)} to {RestorePoint.TextOf(to)}\n" : "");
    }

    /// <summary>Without a table, the cluster's own transactions are left out.</summary>
    private static bool IsWanted(TransactionContent content, string? table)
    {
        var touched = content.Counts.Keys.Concat(content.Statements.Select(s => s.Target)).ToList();
        if (table is null)
        {
            return touched.Exists(t => UserSchemas.Include(t.Schema));
        }

        var bare = table.Replace("`", "", StringComparison.Ordinal);
        return touched.Exists(
            t => new[] { t.Name, $"{t.Schema}.{t.Name}" }.Intersect([table, bare], StringComparer.OrdinalIgnoreCase).Any())
            || content.Statements.Exists(statement => statement.Alters(bare.Split('.', 2) is [var schema, var name]
                ? new TableName(schema, name) : statement.Target with { Name = bare }));
    }
}
