using System.Text;

namespace MySqlHa.SqlText;

/// <summary>Names a statement for a log: its keywords and names, without values and comments.</summary>
public static class StatementShape
{
    /// <summary>In a statement about accounts, only the name of an account or a role follows one of these.</summary>
    private static readonly string[] BeforeAccount = ["USER", "ROLE", "EXISTS", "GRANT", "REVOKE", "TO", "FROM", "FOR", "ON", ",", "@"];

    /// <param name="longest">In characters. A longer text is cut, and ends with an ellipsis.</param>
    /// <param name="isAboutAccounts">The names of accounts stay, although they are written like strings.</param>
    public static string Of(ReadOnlySpan<byte> sql, SqlDialect dialect, int longest = 200, bool isAboutAccounts = false)
    {
        var shape = new StringBuilder();
        var lexer = new SqlLexer(sql, dialect);
        var lastEnd = 0;
        var isAccount = false;
        for (lexer.Next(); lexer.Token != SqlToken.End && shape.Length <= longest; lexer.Next())
        {
            if (shape.Length > 0 && lexer.Start > lastEnd)
            {
                _ = shape.Append(' ');
            }

            lastEnd = lexer.End;
            var token = sql[lexer.Start..Math.Min(lexer.End, lexer.Start + longest)];
            _ = shape.Append(IsValue(lexer.Token, token[0]) && !isAccount ? "?" : dialect.Decode(token));
            isAccount = isAboutAccounts && PrecedesAccount(lexer);
        }

        return shape.Length > longest ? $"{shape.ToString(0, longest)}…" : shape.ToString();
    }

    private static bool PrecedesAccount(SqlLexer lexer)
    {
        foreach (var word in BeforeAccount)
        {
            if (lexer.Is(word))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Double quotes may have enclosed a string when the statement was prepared.</summary>
    private static bool IsValue(SqlToken token, byte first) => token switch
    {
        SqlToken.Quoted => first != '`',
        SqlToken.Word => char.IsAsciiDigit((char)first),
        _ => false,
    };
}
