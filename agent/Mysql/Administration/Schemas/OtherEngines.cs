using System.Data.Common;
using System.Text.RegularExpressions;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>Finds stored code that fails in the cluster because it names another engine than InnoDB. Code keeps its SQL mode.</summary>
public static partial class OtherEngines
{
    public const string Remedy = "remove the engine from the code, or name InnoDB";

    private const string Clause = """engine\s*=?\s*['"`\\]*(myisam|mrg_myisam|merge|memory|heap|archive|csv|blackhole|federated)\b""";
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture;

    /// <summary>Strings count too, because code may prepare them.</summary>
    public static bool FailsIn(string code, string sqlMode)
    {
        var modes = sqlMode.Split(',');
        var substitutes = !modes.Contains("NO_ENGINE_SUBSTITUTION") && !modes.Contains("TRADITIONAL");
        return substitutes ? CreatesFromSelect().IsMatch(code) : NamesEngine().IsMatch(code);
    }

    /// <summary>Returns names like <c>procedure shop.report</c>.</summary>
    public static async Task<List<string>> FindAsync(DbConnection connection)
    {
        string[] queries =
        [
            Query("LOWER(ROUTINE_TYPE)", "ROUTINES", "ROUTINE", "ROUTINE_DEFINITION"),
            Query("'trigger'", "TRIGGERS", "TRIGGER", "ACTION_STATEMENT"),
            Query("'event'", "EVENTS", "EVENT", "EVENT_DEFINITION"),
        ];
        var answers = await connection.QueryAllAsync(string.Join("; ", queries));
        var candidates = answers.SelectMany(rows => rows);
        var failing = candidates.Where(row => FailsIn(row.Text("code"), row.Text("SQL_MODE")));
        return [.. failing.Select(NameOf)];

        static string NameOf(Row row) =>
            $"{row.First} {new TableName(row.Text("in_schema"), row.Text("name"))}";

        static string Query(string kind, string view, string prefix, string code) =>
            $"SELECT {kind}, {prefix}_SCHEMA AS in_schema, {prefix}_NAME AS name, {code} AS code, SQL_MODE FROM information_schema.{view}"
            + $" WHERE {UserSchemas.Condition($"{prefix}_SCHEMA")} AND LOWER({code}) LIKE '%engine%' ORDER BY 2, 3";
    }

    [GeneratedRegex(Clause, Options)]
    private static partial Regex NamesEngine();

    /// <summary>MySQL checks such a statement for GTIDs before it substitutes the engine.</summary>
    [GeneratedRegex($@"\bcreate\s+table\b[^;]*{Clause}[^;]*\bselect\b", Options)]
    private static partial Regex CreatesFromSelect();
}
