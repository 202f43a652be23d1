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
    private static readonly Option<string?> Since = new("--since")
    {
        Description = "First moment, like '2026-03-01 14:15 UTC' or '10m ago'. "
            + "Default: an hour before --until",
        HelpName = "TIME",
    };

    private static readonly Option<string?> Until = new("--until")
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
        BackupSource.AddTo(command);
        command.SetAction((parse, cancellation) => RunAsync(parse, null, cancellation));
        return command;
    }

    public static Command BuildForSandbox() => Bare().Client(async (parse, client, cancellation) =>
    {
        var view = await client.ViewAsync(cancellation);
        return await RunAsync(parse, view, cancellation);
    });

    private static Command Bare()
    {
        var command = new Command(
            "find",
            "Lists archived transactions with their tables and rows, and the GTID for 'undo'")
        {
            Since, Until, Table, ClientOptions.Json,
        };
        command.Validators.Add(result => BackupSource.Check(result, Since, WrongTime));
        command.Validators.Add(result => BackupSource.Check(result, Until, WrongTime));
        return command;
    }

    private static string? WrongTime(string text)
    {
        if (TimeOf(text) is not null)
        {
            return null;
        }

        var why = TypedTime.LacksOffset(text) ? "lacks its offset from UTC" : "is not a time";
        return $"{why}; allowed: {TypedTime.Allowed}";
    }

    private static DateTimeOffset? TimeOf(string? text) =>
        text is null ? null : TypedTime.Parse(text, DateTimeOffset.UtcNow);

    private static Task<int> RunAsync(
        ParseResult parse, ClusterView? view, CancellationToken cancellation)
    {
        return BackupSource.RunAsync(parse, "the list is incomplete", Work, cancellation);

        Task Work() => ListAsync(parse, view, cancellation);
    }

    private static async Task ListAsync(
        ParseResult parse, ClusterView? view, CancellationToken cancellation)
    {
        var output = parse.InvocationConfiguration.Output;
        var error = parse.InvocationConfiguration.Error;
        var isJson = parse.GetValue(ClientOptions.Json);
        var first = TimeOf(parse.GetValue(Since));
        var to = TimeOf(parse.GetValue(Until)) ?? DateTimeOffset.UtcNow;
        var usualTicks = Math.Min(to.UtcTicks, TimeSpan.TicksPerHour);
        var from = first ?? to.ToUniversalTime().AddTicks(-usualTicks);
        if (from > to)
        {
            throw new ClientException(
                ExitCodes.Usage,
                $"--since: '{parse.GetValue(Since)}' is after {RestorePoint.TextOf(to)}; "
                + "pass an earlier time");
        }

        await using var source = await BackupSource.OpenAsync(parse, view, cancellation);

        // A transaction is archived within a second.
        var age = (DateTimeOffset.UtcNow - to).TotalSeconds;
        await Task.Delay(TimeSpan.FromSeconds(Math.Clamp(1.5 - age, 0, 1.5)), cancellation);
        var archive = new ArchivedTransactions(
            new ArchiveReader(source.Vault), note => error.WriteLine($"note: {PlainText.OneLine(note)}"));
        var wanted = archive.BetweenAsync(from, to, cancellation)
            .Where(t => IsWanted(t.Content, parse.GetValue(Table)));
        var count = 0;
        await foreach (var (one, content) in wanted)
        {
            var found = FoundTransaction.Of(one, content);
            if (isJson)
            {
                var json = JsonSerializer.Serialize(found, RestoreJson.Default.FoundTransaction);
                output.Write((count == 0 ? "[" : ",\n") + json);
            }
            else
            {
                var committed = RestorePoint.TextOf(one.Committed);
                var summary = PlainText.OneLine(found.Summary());
                output.Write($"{committed,-27}  {one.Gtid}  {summary}\n");
            }

            count++;
        }

        if (isJson)
        {
            output.Write(count == 0 ? "[]\n" : "]\n");
        }
        else if (count == 0)
        {
            output.Write(
                $"no such transaction from {RestorePoint.TextOf(from)} to "
                + $"{RestorePoint.TextOf(to)}\n");
        }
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
        return touched.Exists(IsNamed) || content.Statements.Exists(s => s.Alters(MeantIn(s.Target)));

        bool IsNamed(TableName one)
        {
            string[] names = [one.Name, $"{one.Schema}.{one.Name}"];
            return names.Intersect([table, bare], StringComparer.OrdinalIgnoreCase).Any();
        }

        TableName MeantIn(TableName target) => bare.Split('.', 2) is [var schema, var name]
            ? new TableName(schema, name)
            : target with { Name = bare };
    }
}
