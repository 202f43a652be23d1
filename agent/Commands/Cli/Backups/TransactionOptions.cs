using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Backups;

namespace MySqlHa.Cli;

/// <summary>The options with which 'backup find' and 'undo' choose transactions.</summary>
internal static class TransactionOptions
{
    public static readonly Option<string?> Since = new("--since")
    {
        Description = "First moment, like '2026-03-01 14:15 UTC' or '10m ago'. Default of 'backup find': an hour before --until",
        HelpName = "TIME",
    };

    private static readonly Option<string?> Until = new("--until") { Description = "Last moment. Default: now", HelpName = "TIME" };

    private static readonly Option<string[]> Tables = new("--table")
    {
        Description = "Only changes of this table. May be repeated", HelpName = "[SCHEMA.]TABLE",
    };

    private static readonly Option<string[]> Columns = new("--column")
    {
        Description = "Only updates of this column. May be repeated", HelpName = "NAME",
    };

    public static IEnumerable<Option> All => [Since, Until, Tables, Columns];

    public static void AddTo(Command command)
    {
        foreach (var option in All)
        {
            command.Options.Add(option);
        }

        command.Validators.Add(result => BackupSource.Check(result, Since, WrongTime));
        command.Validators.Add(result => BackupSource.Check(result, Until, WrongTime));
    }

    public static TransactionFilter FilterOf(ParseResult parse) =>
        new([.. parse.GetValue(Tables) ?? []], [.. parse.GetValue(Columns) ?? []]);

    /// <summary>Null: the option is not given. Throws <see cref="ClientException"/> if they are in the wrong order.</summary>
    public static (DateTimeOffset? Since, DateTimeOffset? Until) TimesOf(ParseResult parse)
    {
        var (since, until) = (TimeOf(parse.GetValue(Since)), TimeOf(parse.GetValue(Until)));
        var end = until ?? DateTimeOffset.UtcNow;
        return since > end
            ? throw new ClientException(
                ExitCodes.Usage, $"--since: '{parse.GetValue(Since)}' is after {RestorePoint.TextOf(end)}; pass an earlier time")
            : (since, until);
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

    private static DateTimeOffset? TimeOf(string? text) => text is null ? null : TypedTime.Parse(text, DateTimeOffset.UtcNow);
}
