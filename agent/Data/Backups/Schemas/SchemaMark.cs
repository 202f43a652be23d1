using System.Security.Cryptography;
using System.Text;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>
/// An empty table whose comment says that a schema is an unfinished restore or a staging copy. Only such a schema is ever changed. The mark
/// is in the schema, so it is gone when somebody drops that and makes another one of the same name.
/// </summary>
internal static class SchemaMark
{
    public const string Table = "mysqlha_copy";

    /// <summary>The schema has nothing in it, as between its creation and that of its mark.</summary>
    public const string Empty = "empty";

    public const string UnfinishedPrefix = "unfinished restore ";

    private const string None = "";
    private const int HashBytes = 8;

    public static string Unfinished(params IEnumerable<string> what) => UnfinishedPrefix + Hash(what);

    /// <summary>A dump of the copy, loaded elsewhere, is not one.</summary>
    public static string Staging(string cluster, string schema) => $"staging copy, which the next one replaces {Hash(cluster, schema)}";

    public static string Hash(params IEnumerable<string> parts) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))), 0, HashBytes);

    /// <summary>Null: there is no such schema.</summary>
    public static async Task<string?> ReadAsync(TableReader leader, string schema)
    {
        var marks = await leader.ColumnAsync("SELECT TABLE_COMMENT FROM information_schema.TABLES"
            + $" WHERE TABLE_SCHEMA = {Sql.Quoted(schema)} AND TABLE_NAME = '{Table}'");
        if (marks is [var mark])
        {
            return mark == Empty ? None : mark;
        }

        var exists = await leader.ColumnAsync($"SELECT 1 FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = {Sql.Quoted(schema)}");
        if (exists.Count == 0)
        {
            return null;
        }

        return UserSchemaIsEmpty(schema, await ContentsAsync(leader, schema)) ? Empty : None;
    }

    /// <summary>All objects but the mark and triggers.</summary>
    public static async Task<List<SchemaObject>> ContentsAsync(TableReader server, string schema)
    {
        var all = await server.UseAsync(c => Catalog.ObjectsAsync(c, schema, null));
        return [.. all.Where(what => what.Kind != "schema" && !Is(what))];
    }

    public static bool Is(SchemaObject what) => what is { Kind: "table", Name: Table };

    /// <param name="isNew">It fails if the schema exists.</param>
    public static Task WriteAsync(TableReader leader, string schema, string mark, bool isNew) => leader.RunAsync(
        (isNew ? $"CREATE SCHEMA {Sql.Name(schema)}; " : "")
        + $"CREATE TABLE {Sql.Name(new TableName(schema, Table))} (id INT PRIMARY KEY) COMMENT {Sql.Quoted(mark)}");

    public static Task RemoveAsync(TableReader leader, string schema) => leader.DropAsync(new SchemaObject("table", schema, Table));

    /// <summary>The catalog hides the contents of the system's schemas.</summary>
    private static bool UserSchemaIsEmpty(string schema, List<SchemaObject> contents) =>
        contents.Count == 0 && Administration.UserSchemas.Include(schema);
}
