using System.CommandLine;
using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>The options that make a base copy stay, and the text that says why one does.</summary>
internal static class CopyNaming
{
    private static readonly Option<string?> Name = new("--name")
    {
        Description = "Keep the copy under this name, for 'restore --to NAME'", HelpName = "NAME",
    };

    private static readonly Option<string?> Keep = new("--keep")
    {
        Description = "How long the named copy stays, like 90d, 6w or 1y. Default: until 'backup delete'", HelpName = "TIME",
    };

    public static void AddTo(Command command)
    {
        command.Options.Add(Name);
        command.Options.Add(Keep);
        command.Validators.Add(result =>
        {
            BackupSource.Check(result, Name, WrongName);
            BackupSource.Check(result, Keep, text =>
                DaysOf(text) is null ? "is not allowed; use days, weeks or years from 1d to 100y, like 90d, 6w or 1y"
                : result.GetResult(Name) is null ? "applies only to a named copy; pass --name too"
                : null);
        });
    }

    public static string? WrongName(string text) => CopyNames.IsValid(text) ? null : $"is not allowed; use {CopyNames.Allowed}";

    public static BackupRequest RequestOf(ParseResult parse, MemberView member) =>
        new(0, member.Id) { Name = parse.GetValue(Name), KeepDays = parse.GetValue(Keep) is { } keep ? DaysOf(keep) : null };

    public static string KeptText(BaseCopyView copy)
    {
        var until = copy.KeptUntil?.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture) ?? "it is deleted";
        return copy switch
        {
            { KeptFor: null } => "-",
            { Name: { } name } => $"as {name}, until {until}",
            _ => $"{copy.KeptFor}, until {until}",
        };
    }

    /// <summary>Null: the text is not allowed.</summary>
    private static int? DaysOf(string text)
    {
        if (text is not [.. var digits, var unit]
            || !ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var count))
        {
            return null;
        }

        var today = DateTime.UtcNow.Date;
        var days = unit switch
        {
            'd' => count,
            'w' => count * 7,
            'y' when count <= 100 => (today.AddYears(count) - today).Days,
            _ => 0,
        };
        return days is >= 1 and <= CopyNames.MostDays ? days : null;
    }
}
