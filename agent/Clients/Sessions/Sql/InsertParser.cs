using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Sessions;

/// <summary>Finds the table of an INSERT or REPLACE, and the columns that get a value in its first row.</summary>
internal static class InsertParser
{
    /// <summary>Null: it may add no row, as with IGNORE or SELECT, or its form is unknown.</summary>
    /// <param name="lexer">At the word after the verb.</param>
    public static InsertTarget? Read(SqlLexer lexer, string schema)
    {
        _ = lexer.Skip("INTO");
        var (tableSchema, table) = ReadTable(ref lexer, schema);
        if (lexer.Skip("SET"))
        {
            return new InsertTarget(tableSchema, table, ReadAssigned(lexer));
        }

        var columns = lexer.Skip("(") ? ReadList(ref lexer) : [];
        var hasRows = (lexer.Skip("VALUES") || lexer.Skip("VALUE")) && lexer.Skip("(");
        if (!hasRows || columns.Any(column => column.Tokens != 1))
        {
            return null;
        }

        var given = ReadList(ref lexer).Index()
            .Where(value => value.Item is not { Tokens: 1, IsDefault: true })
            .Select(value => ColumnName(columns, value.Index));
        return new InsertTarget(tableSchema, table, [.. given]);
    }

    public static (string Schema, string Table) ReadTable(ref SqlLexer lexer, string schema)
    {
        var name = lexer.Name;
        lexer.Next();
        if (lexer.Skip("."))
        {
            schema = name;
            name = lexer.Name;
            lexer.Next();
        }

        return (schema, name);
    }

    private static string ColumnName(List<Item> columns, int index) =>
        index < columns.Count ? columns[index].Name : $"#{index + 1}";

    private static List<string> ReadAssigned(SqlLexer lexer)
    {
        var names = new List<string>();
        for (; !lexer.EndsStatement; lexer.Next())
        {
            if (lexer.Peek().Is("=") || lexer.Peek().Is(":="))
            {
                names.Add(lexer.Name);
            }
        }

        return names;
    }

    /// <summary>Reads items with commas between them, and the closing parenthesis.</summary>
    private static List<Item> ReadList(ref SqlLexer lexer)
    {
        var items = new List<Item>();
        while (!lexer.EndsStatement && !lexer.Skip(")"))
        {
            items.Add(ReadItem(ref lexer));
            _ = lexer.Skip(",");
        }

        return items;
    }

    private static Item ReadItem(ref SqlLexer lexer)
    {
        var item = new Item(lexer.Name, lexer.Is("NULL") || lexer.Is("DEFAULT"), Tokens: 0);
        var depth = 0;
        for (; !lexer.EndsStatement; lexer.Next())
        {
            var endsItem = depth == 0 && (lexer.Is(",") || lexer.Is(")"));
            if (endsItem)
            {
                break;
            }

            if (lexer.Is("("))
            {
                depth++;
            }
            else if (lexer.Is(")"))
            {
                depth--;
            }

            item.Tokens++;
        }

        return item;
    }

    private record struct Item(string Name, bool IsDefault, int Tokens);
}
