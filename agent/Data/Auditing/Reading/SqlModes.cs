using System.Text;
using MySqlHa.SqlText;

namespace MySqlHa.Auditing;

/// <summary>The parts of sql_mode that change where a quoted text ends, and that a session may have.</summary>
[Flags]
internal enum SqlModes
{
    None = 0,
    NoBackslashEscapes = 1,
    AnsiQuotes = 2,
    Any = NoBackslashEscapes | AnsiQuotes,
}

/// <summary>The log does not say whether a SET succeeded, so the possible modes of a session only grow.</summary>
internal static class ModeChanges
{
    private static readonly string[] Joining = ["CONCAT", "(", ")", ",", "@@", ".", "SESSION", "GLOBAL", "sql_mode"];

    public static SqlModes In(string sqlMode) =>
        (sqlMode.Contains("BACKSLASH", StringComparison.OrdinalIgnoreCase) ? SqlModes.NoBackslashEscapes : SqlModes.None)
        | (sqlMode.Contains("ANSI", StringComparison.OrdinalIgnoreCase) ? SqlModes.AnsiQuotes : SqlModes.None);

    /// <summary>What a SET statement may switch on.</summary>
    public static SqlModes Of(ReadOnlySpan<byte> set)
    {
        var modes = SqlModes.None;
        var lexer = new SqlLexer(set, default);
        for (lexer.Next(); lexer.Token != SqlToken.End;)
        {
            var isMode = Ascii.EqualsIgnoreCase(lexer.Text, "sql_mode"u8);
            lexer.Next();
            if (isMode && (lexer.Skip("=") || lexer.Skip(":=")))
            {
                modes |= OfValue(ref lexer);
            }
        }

        return modes;
    }

    /// <summary>Drivers join the present mode with names of modes. Any other expression may give anything.</summary>
    private static SqlModes OfValue(ref SqlLexer lexer)
    {
        var names = new StringBuilder();
        var next = lexer.Peek();
        if (lexer.Token == SqlToken.Word && (next.EndsStatement || next.Is(",")))
        {
            return char.IsAsciiDigit((char)lexer.Text[0]) ? SqlModes.Any : In(lexer.Name);
        }

        for (var depth = 0; !lexer.EndsStatement && !(depth == 0 && lexer.Is(",")); lexer.Next())
        {
            depth += lexer.Is("(") ? 1 : lexer.Is(")") ? -1 : 0;
            if (lexer.Token == SqlToken.Quoted && !lexer.IsQuotedName)
            {
                _ = names.Append(Encoding.Latin1.GetString(lexer.Text));
            }
            else if (lexer.Token == SqlToken.UserVariable || !Joining.Contains(lexer.Name, StringComparer.OrdinalIgnoreCase))
            {
                return SqlModes.Any;
            }
        }

        var all = names.ToString();
        return all.Contains('\\', StringComparison.Ordinal) ? SqlModes.Any : In(all);
    }
}
