using MySqlHa.Connections;
using MySqlHa.SqlText;

namespace MySqlHa.Tables;

/// <summary>
/// A parameter without a collation gets that of its author's current schema, which need not be the routine's. SHOW CREATE prints only what
/// the author wrote, so the collation is added wherever the statement would give another one.
/// </summary>
internal static class RoutineParameters
{
    private static readonly string[] NameCharacterSet = ["CHARSET", "ASCII", "UNICODE", "NATIONAL", "NCHAR", "NVARCHAR"];

    public static async Task<Definition> CompleteAsync(TableReader server, Definition routine)
    {
        var what = routine.What;
        var parameters = await server.RunAsync(
            $"""
            SELECT ORDINAL_POSITION, p.CHARACTER_SET_NAME, COLLATION_NAME, IS_DEFAULT
            FROM information_schema.PARAMETERS p JOIN information_schema.COLLATIONS USING (COLLATION_NAME)
            WHERE SPECIFIC_SCHEMA = {Sql.Quoted(what.Schema)} AND SPECIFIC_NAME = {Sql.Quoted(what.Name)}
              AND ROUTINE_TYPE = '{what.Kind.ToUpperInvariant()}' AND ORDINAL_POSITION > 0
            ORDER BY ORDINAL_POSITION
            """);
        if (parameters.IsEmpty)
        {
            return routine;
        }

        var t = routine.ToTokens();
        var open = t.Find("(");
        var places = t.Items(open + 1, t.Closing(open)).ToList();
        foreach (var parameter in parameters.Where(row => row.Number("ORDINAL_POSITION") <= places.Count))
        {
            var (from, to) = places[(int)parameter.Number("ORDINAL_POSITION") - 1];
            var type = t.Skip(from, "IN", "OUT", "INOUT") + 1;
            NameCollation(t, type, to, parameter, routine.SchemaCollation);
        }

        // Before MySQL 8.0.30, the collations of utf8mb3 have other names.
        var collations = parameters.Select(row => row.Text("COLLATION_NAME").Replace("utf8_", "utf8mb3_", StringComparison.Ordinal));
        return routine with { Create = t.ToString(), ParameterCollations = string.Join(' ', collations) };
    }

    private static void NameCollation(SqlTokens t, int type, int end, Row parameter, string? schemaCollation)
    {
        var words = Enumerable.Range(type, end - type).ToList();
        var collation = parameter.Text("COLLATION_NAME");
        var namesSet = words.Exists(at => NameCharacterSet.Contains(t[at]) || (at > type && t[at] == "SET"));
        var binary = words.FindAll(at => t[at] == "BINARY");
        var isImplied = namesSet ? parameter["IS_DEFAULT"] == "Yes" || binary.Count > 0 : collation == schemaCollation;
        if (isImplied || words.Exists(at => t[at] == "COLLATE"))
        {
            return;
        }

        // Without a character set, MySQL ignores this attribute of a parameter.
        binary.ForEach(at => t.Remove(at, at + 1));
        var set = namesSet ? "" : $" CHARSET {parameter.Text("CHARACTER_SET_NAME")}";
        t.Replace(end - 1, $"{t.Current(end - 1)}{set} COLLATE `{collation}`");
    }
}
