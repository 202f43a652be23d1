using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>
/// Objects that one query reads from information_schema. MySQL needs longer to plan such a query than to read the rows of ten tables.
/// </summary>
public sealed record NamesInSchema(string Schema, IReadOnlyList<string> Names)
{
    private const int MostNames = 100;

    public IEnumerable<TableName> Tables => Names.Select(name => new TableName(Schema, name));

    /// <summary>Joins neighbours that are in the same schema, and keeps the order.</summary>
    public static IEnumerable<NamesInSchema> Runs(IEnumerable<TableName> tables)
    {
        var schema = "";
        List<string> names = [];
        foreach (var table in tables)
        {
            var endsRun = names.Count == MostNames || (names.Count > 0 && table.Schema != schema);
            if (endsRun)
            {
                yield return new NamesInSchema(schema, names);
                names = [];
            }

            schema = table.Schema;
            names.Add(table.Name);
        }

        if (names.Count > 0)
        {
            yield return new NamesInSchema(schema, names);
        }
    }
}
