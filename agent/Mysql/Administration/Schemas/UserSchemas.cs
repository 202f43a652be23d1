using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>Tells the schemas of users from those of MySQL and the cluster.</summary>
public static class UserSchemas
{
    private const int SchemaDenied = 1044, TableDenied = 1142, UnknownSchema = 1049;

    /// <summary>
    /// The schemas of the system and of the cluster have rows that each server keeps for itself, or that a restore changes.
    /// </summary>
    private static readonly string[] OwnSchemas =
        ["mysql", "sys", "information_schema", "performance_schema", "mysqlha", BootstrapSql.ElectionSchema];

    /// <summary>An SQL condition on a column with a schema's name.</summary>
    public static string Condition(string column) =>
        $"{column} NOT IN ({string.Join(", ", OwnSchemas.Select(Sql.Quoted))})";

    public static TableName TableOf(Row row) =>
        new(row.Text("TABLE_SCHEMA"), row.Text("TABLE_NAME"));

    public static bool Include(string schema) => !OwnSchemas.Contains(schema);

    /// <summary>
    /// Whether this session sees all tables and events. It has the global privileges that its account had at the login, so the account's
    /// grants do not tell. Only global privileges apply to a schema that does not exist.
    /// </summary>
    public static async Task<bool> SeesAllAsync(DbConnection connection) =>
        await IsAllowedAsync(connection, "SHOW EVENTS FROM mysqlha_no_such_schema")
        && await IsAllowedAsync(connection, "SELECT 1 FROM mysqlha_no_such_schema.t");

    /// <summary>Tables in which no unique index on columns that are NOT NULL identifies a row.</summary>
    public static async Task<ImmutableArray<TableName>> WithoutKeyAsync(DbConnection connection)
    {
        var filter = Condition("TABLE_SCHEMA");
        var answers = await connection.QueryAllAsync(
            $"""
            SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES WHERE TABLE_TYPE = 'BASE TABLE' AND {filter} ORDER BY 1, 2;
            SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.STATISTICS WHERE NON_UNIQUE = 0 AND {filter}
            GROUP BY TABLE_SCHEMA, TABLE_NAME, INDEX_NAME HAVING MAX(NULLABLE) = ''
            """);
        return [.. answers[0].Select(TableOf).Except(answers[1].Select(TableOf))];
    }

    private static async Task<bool> IsAllowedAsync(DbConnection connection, string query)
    {
        try
        {
            _ = await connection.QueryAsync(query);
            return true;
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) is SchemaDenied or TableDenied or UnknownSchema)
        {
            return MysqlDriver.ErrorNumber(e) == UnknownSchema;
        }
    }
}
