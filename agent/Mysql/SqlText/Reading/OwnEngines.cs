namespace MySqlHa.SqlText;

/// <summary>The storage engines whose tables give other results than InnoDB tables with the same statements.</summary>
public static class OwnEngines
{
    public static bool Include(string engine) =>
        IsMerge(engine) || engine.ToUpperInvariant() is "BLACKHOLE" or "FEDERATED" or "SPIDER" or "CONNECT" or "SPHINX" or "OQGRAPH";

    /// <summary>The first such engine that a statement of a client's text asks for; null: none.</summary>
    public static string? NamedIn(ReadOnlySpan<byte> text)
    {
        var lexer = new SqlLexer(text, default);
        for (lexer.Next(); lexer.Token != SqlToken.End; lexer.Next())
        {
            var start = lexer.Start;
            var defines = lexer.Token == SqlToken.Word && lexer.Name.ToUpperInvariant() is "CREATE" or "ALTER";
            while (lexer.Token != SqlToken.End && !(lexer.Token == SqlToken.Symbol && text[lexer.Start] == ';'))
            {
                lexer.Next();
            }

            var statement = text[start..(lexer.Token == SqlToken.End ? text.Length : lexer.Start)];
            if (defines && TableStatement.Read("", new SqlTokens(statement.ToArray(), default))?.Engine is { } engine && Include(engine))
            {
                return engine;
            }
        }

        return null;
    }

    public static string Refusal(string engine) => IsMerge(engine)
        ? "the engine MERGE needs MyISAM tables, which the cluster does not have; use a view with UNION ALL"
        : $"the cluster does not have the engine {engine}; use InnoDB";

    private static bool IsMerge(string engine) => engine.ToUpperInvariant() is "MERGE" or "MRG_MYISAM";
}
