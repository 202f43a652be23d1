using System.Text.RegularExpressions;

namespace MySqlHa.Model;

/// <summary>Makes text fit to leave the user's hands in a report: without secrets, and without values of rows.</summary>
public static partial class Shareable
{
    private const string LeftOut = "…";
    private const string Secret = "(password|passwd|pwd|secret|token)";

    /// <summary>
    /// MySQL escapes nothing within the quotes of its messages, so the end of a value cannot be found. The line therefore ends at its first
    /// quotation mark, and keeps only the error number of the rest.
    /// </summary>
    public static string Line(string text)
    {
        var line = MysqlWords.OfLog(Quoted.Without(PlainText.OneLine(text)));
        if (QuotesAndSecrets().Matches(line).FirstOrDefault(match => !match.Groups["harmless"].Success) is not { } data)
        {
            return line;
        }

        var number = ErrorNumber().Match(line, data.Index) is { Success: true } code ? $" {code.Value}" : "";
        return $"{line[..data.Index]}{LeftOut}{number}";
    }

    /// <summary>The value of a setting, or of a property of a document.</summary>
    public static string Value(string name, string text) => text.Length > 0 && SecretName().IsMatch(name) ? LeftOut : Line(text);

    // Harmless are our own commands, the names of channels, and the apostrophe in "mysqld's" or "can't".
    [GeneratedRegex(
        @"(?<harmless>'(mysqlha|\./sandbox) [a-z0-9 -]*'|channel '[\w-]*'|(?<=[a-z]{2})'[st]? )" + $"|['\"]|(?<={Secret} ?= ?).",
        RegexOptions.IgnoreCase)]
    private static partial Regex QuotesAndSecrets();

    [GeneratedRegex(@"Error_code: MY-[0-9]{6}\z")]
    private static partial Regex ErrorNumber();

    [GeneratedRegex($@"{Secret}\z", RegexOptions.IgnoreCase)]
    private static partial Regex SecretName();
}
