using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.SqlText;

namespace MySqlHa.Administration;

/// <summary>The text by which statistics and the history know a kind of statement.</summary>
public static partial class StatementText
{
    private const int Half = 250;

    /// <summary>MySQL keeps a quarter of that of a running statement.</summary>
    private const int LongestRead = 4096;

    /// <summary>
    /// For text with values, which may be cut off anywhere. The session's SQL mode and character set are unknown, so the result ends where
    /// a server might see another end of a string. Lists of values are folded, as in a digest.
    /// </summary>
    public static string OfSql(string sql)
    {
        var unsure = DependsOnSession().Match(sql);
        var shape = StatementShape.Of(Encoding.UTF8.GetBytes(unsure.Success ? sql[..unsure.Index] : sql), default, LongestRead);
        var folded = RepeatedRows().Replace(RepeatedValues().Replace(NumberInParts().Replace(shape, "?"), "?, …"), "${row}, …");
        return Short(unsure.Success ? $"{folded} …" : folded);
    }

    /// <summary>MySQL 9.7 has digests of prepared statements, behind the word EXECUTE. SQL's EXECUTE has a name there.</summary>
    internal static (string Text, bool IsPrepared) OfDigest(string digest) =>
        digest is ['E', 'X', 'E', 'C', 'U', 'T', 'E', ' ', not '`', ..] ? (digest["EXECUTE ".Length..], true) : (digest, false);

    /// <summary>Leaves out the middle of a long text, because the statements of an ORM differ only at their ends.</summary>
    public static string Short(string text)
    {
        if (text.Length <= 2 * Half)
        {
            return text;
        }

        var head = text[..(char.IsLowSurrogate(text[Half]) ? Half - 1 : Half)];
        var tail = text[^(char.IsLowSurrogate(text[^Half]) ? Half - 1 : Half)..];
        return $"{head} … {tail}";
    }

    /// <summary>Port 6450 reads and sets a session's state with the client's account, so only the text tells its statements.</summary>
    internal static bool IsProxys(string text) => Proxys().IsMatch(text);

    [GeneratedRegex(
        @"^(PREPARE )?(SELECT (/\*\+ `?MAX_EXECUTION_TIME|CAST ?\().* AS BINARY ?\) `?v`?( |,|$)|SELECT .* CAST \( COLLATION \( @"
        + @"|SET .*@@`?session_track_|SELECT \? LIMIT \?$|SHOW SESSION VARIABLES$)",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Proxys();

    /// <summary>A backslash may escape a quote, a backtick may be half a character, and old servers skip new code.</summary>
    [GeneratedRegex(@"\\['""]|\uFFFD`|/\*!9")]
    private static partial Regex DependsOnSession();

    /// <summary>The lexer divides a number at its sign and its point.</summary>
    [GeneratedRegex(@"((?<=[(,=<>] ?)-)?\.?\?(\.\??)?", RegexOptions.ExplicitCapture)]
    private static partial Regex NumberInParts();

    [GeneratedRegex(@"\?(, ?\?)+", RegexOptions.ExplicitCapture)]
    private static partial Regex RepeatedValues();

    [GeneratedRegex(@"(?<row>\(\?(, …)?\))(, ?\(\?(, …)?\))+", RegexOptions.ExplicitCapture)]
    private static partial Regex RepeatedRows();
}
