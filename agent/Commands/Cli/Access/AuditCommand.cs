using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.ApiClient;
using MySqlHa.Auditing;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha audit</c>: lists the records of the audit from the backups' place. It needs no node.</summary>
internal static class AuditCommand
{
    private const string Times = "a duration like 90d or 30m, or a time with its offset, like '2026-03-01 14:20 UTC'";

    private static readonly Option<string?> Since = new("--since")
    {
        Description = "First moment, like 90d or '2026-03-01 14:15 UTC'. Default: a day before --until", HelpName = "TIME",
    };

    private static readonly Option<string?> Until = new("--until") { Description = "Last moment. Default: now", HelpName = "TIME" };

    private static readonly Option<string[]> Users = new("--user")
    {
        Description = "Only this account's name, or this operator's token. May be repeated", HelpName = "NAME",
    };

    private static readonly Option<string[]> Tables = new("--table")
    {
        Description = "Only statements that name this table. May be repeated", HelpName = "[SCHEMA.]TABLE",
    };

    private static readonly Option<string[]> Kinds = new("--kind")
    {
        Description = $"Only records of this kind: {string.Join(", ", AuditKinds.All)}. May be repeated", HelpName = "KIND",
    };

    public static Command Build(bool inSandbox)
    {
        var command = new Command("audit", "Lists who logged in or failed to, changed definitions or accounts, or used chosen tables")
        {
            Since, Until, Users, Tables, Kinds, ClientOptions.Json,
        };
        command.Validators.Add(result =>
        {
            BackupSource.Check(result, Since, WrongTime);
            BackupSource.Check(result, Until, WrongTime);
            foreach (var wrong in (result.GetValue(Tables) ?? []).Where(table => TableOf(table) is null))
            {
                result.AddError($"--table: '{PlainText.OneLine(wrong)}' is not allowed; allowed: a table, or {AuditSection.Tables}");
            }

            foreach (var wrong in (result.GetValue(Kinds) ?? []).Except(AuditKinds.All))
            {
                result.AddError($"--kind: '{PlainText.OneLine(wrong)}' is not allowed; allowed: {string.Join(", ", AuditKinds.All)}");
            }
        });
        if (inSandbox)
        {
            return command.Client(async (parse, client, ending) => await RunAsync(parse, await client.ViewAsync(ending), ending));
        }

        BackupSource.AddTo(command);
        command.SetAction((parse, cancellation) => RunAsync(parse, null, cancellation));
        return command;
    }

    private static string LineOf(AuditRecord record)
    {
        var who = record.Kind == AuditKinds.Gap ? $"until {TimeText.Of(record.Until ?? record.At)}:" : $"{record.Account}@{record.Client}";
        var schema = record.Schema is null ? "" : $" in {record.Schema}";
        var count = record.Count > 1 ? $" ({record.Count} times)" : "";
        var line = $"{TimeText.Of(record.At)}  {record.Node}  {record.Kind,-12}  {who}{schema}{count}  {record.Text}";
        return PlainText.OneLine(line).TrimEnd();
    }

    private static TableName? TableOf(string text) => AuditSection.TryTable(text, out var table) ? table
        : AuditSection.TryTable($"any.{text}", out table) ? table with { Schema = "" }
        : null;

    private static DateTimeOffset? TimeOf(string? text, DateTimeOffset now) =>
        text is null ? null : TypedTime.Parse(text, now) ?? TypedTime.Parse($"{text} ago", now);

    private static string? WrongTime(string text) => TimeOf(text, DateTimeOffset.UtcNow) is { Year: >= 1970 } ? null
        : $"{(TypedTime.LacksOffset(text) ? "lacks its offset from UTC" : "is not a time")}; allowed: {Times}";

    private static Task<int> RunAsync(ParseResult parse, ClusterView? view, CancellationToken cancellation) =>
        BackupSource.RunAsync(parse, "the list is incomplete", () => ListAsync(parse, view, cancellation), cancellation);

    private static async Task ListAsync(ParseResult parse, ClusterView? view, CancellationToken cancellation)
    {
        var now = DateTimeOffset.UtcNow;
        var until = TimeOf(parse.GetValue(Until), now) is { } given && given < now ? given : now;
        var since = TimeOf(parse.GetValue(Since), now) ?? until.AddDays(-1);
        if (since > until)
        {
            throw new ClientException(
                ExitCodes.Usage, $"--since: {TimeText.Of(since)} is after {TimeText.Of(until)}; pass an earlier time");
        }

        await using var source = await BackupSource.OpenAsync(parse, view, cancellation);
        var tables = (parse.GetValue(Tables) ?? []).Select(table => TableOf(table)!);
        var filter = new AuditFilter(parse.GetValue(Users) ?? [], [.. tables], parse.GetValue(Kinds) ?? []);
        var search = new AuditSearch(source.Vault, since.ToUniversalTime(), until.ToUniversalTime(), filter);
        var output = parse.InvocationConfiguration.Output;
        var isJson = parse.GetValue(ClientOptions.Json);
        var isFirst = true;
        await foreach (var record in search.ReadAsync(cancellation))
        {
            output.Write(isJson
                ? (isFirst ? "[" : ",\n") + JsonSerializer.Serialize(record, AuditOutput.Default.AuditRecord)
                : $"{LineOf(record)}\n");
            isFirst = false;
        }

        var time = $"from {TimeText.Of(since)} to {TimeText.Of(until)}";
        if (!search.HasBatches)
        {
            throw new ClientException(
                ExitCodes.Refused,
                $"no node has recorded an audit {time} in {source.Vault.Place}; set 'audit' in agent.yaml on every node");
        }

        output.Write(isJson ? (isFirst ? "[]\n" : "]\n") : isFirst ? $"no such record {time}\n" : "");
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AuditRecord))]
internal sealed partial class AuditOutput : JsonSerializerContext;
