using System.Text;
using MySqlHa.SqlText;

namespace MySqlHa.Sessions;

/// <summary>Names a statement for a log: its keywords and names, without values and comments.</summary>
internal static class StatementShape
{
    private const int Longest = 200;

    public static string Of(ReadOnlySpan<byte> sql, SqlDialect dialect)
    {
        var shape = new StringBuilder();
        var lexer = new SqlLexer(sql, dialect);
        var lastEnd = 0;
        for (lexer.Next(); lexer.Token != SqlToken.End && shape.Length <= Longest; lexer.Next())
        {
            if (shape.Length > 0 && lexer.Start > lastEnd)
            {
                _ = shape.Append(' ');
            }

            lastEnd = lexer.End;
            var token = sql[lexer.Start..Math.Min(lexer.End, lexer.Start + Longest)];
            _ = shape.Append(IsValue(lexer.Token, token[0]) ? "?" : dialect.Decode(token));
        }

        return shape.Length > Longest ? $"{shape.ToString(0, Longest)}…" : shape.ToString();
    }

    /// <summary>Double quotes may have enclosed a string when the statement was prepared.</summary>
    private static bool IsValue(SqlToken token, byte first) => token switch
    {
        SqlToken.Quoted => first != '`',
        SqlToken.Word => char.IsAsciiDigit((char)first),
        _ => false,
    };
}
