using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>
/// Which words a table's full-text indexes leave out. InnoDB takes that from the session that builds the table, and neither SHOW CREATE nor
/// the binary log has it.
/// </summary>
public static class StopWords
{
    /// <summary>The table is gone, or has no full-text index.</summary>
    public const string NoIndex = "";

    private const int UnknownSchema = 1049;
    private const int UnknownTable = 1146;
    private const int WrongValue = 1231;
    private const string Variable = "innodb_ft_aux_table";
    private const string Lock = "'mysqlha_stop_words'";

    /// <summary>The tables that have a full-text index.</summary>
    /// <param name="schema">Null: all schemas.</param>
    public static async Task<List<TableName>> TablesAsync(TableReader server, string? schema = null)
    {
        var scope = schema is null ? UserSchemas.Condition("TABLE_SCHEMA") : $"TABLE_SCHEMA = {Sql.Quoted(schema)}";
        var rows = await server.RunAsync(
            "SELECT DISTINCT TABLE_SCHEMA, TABLE_NAME FROM information_schema.STATISTICS"
            + $" WHERE INDEX_TYPE = 'FULLTEXT' AND {scope} ORDER BY 1, 2");
        return [.. rows.Select(UserSchemas.TableOf)];
    }

    /// <summary>Names a choice of stop words. Agents exchange and compare these texts, so they must not change.</summary>
    /// <param name="table">As <c>schema/table</c>; empty: none.</param>
    public static string Describe(bool isEnabled, string table) => (isEnabled, table) switch
    {
        (false, _) => "none",
        (true, "") => "MySQL's list",
        _ => $"the table {Quoted.Of(table)}",
    };

    /// <summary>
    /// Reads no index, and needs SYSTEM_VARIABLES_ADMIN. InnoDB shows only the table that a global variable names, so sessions take turns,
    /// and restore its value. Null: the table cannot be opened now, or the variable is in use.
    /// </summary>
    public static async Task<string?> OfAsync(TableReader server, TableName table)
    {
        var before = await server.RowAsync($"SELECT GET_LOCK({Lock}, 3) AS taken, @@lock_wait_timeout AS seconds");
        if (before["taken"] != "1")
        {
            return null;
        }

        var usual = (await server.RowAsync($"SET SESSION lock_wait_timeout = 2; SELECT @@global.{Variable} AS name"))["name"];
        try
        {
            return await ReadAsync(server, table);
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            return null;
        }
        finally
        {
            _ = await server.RunAsync("ROLLBACK");
            var isRestored = usual is not null && await TrySelectAsync(server, usual);
            var reset = isRestored ? "" : $"SET GLOBAL {Variable} = DEFAULT; ";
            _ = await server.RunAsync($"{reset}SET SESSION lock_wait_timeout = {before["seconds"]}; DO RELEASE_LOCK({Lock})");
        }
    }

    private static async Task<string?> ReadAsync(TableReader server, TableName table)
    {
        var name = await InnodbNameAsync(server, table);

        // InnoDB locks its dictionary before the table. Without this lock it would deadlock with a RENAME TABLE, unnoticed by MySQL.
        var exists = await server.TryAsync($"BEGIN; SELECT 1 FROM {Sql.Name(table)} LIMIT 0", UnknownSchema, UnknownTable);
        var hasIndex = exists && await TrySelectAsync(server, name);
        if (!hasIndex)
        {
            return NoIndex;
        }

        var rows = await server.RunAsync($"SELECT `KEY`, VALUE, @@global.{Variable} AS name FROM information_schema.INNODB_FT_CONFIG");
        if (rows.IsEmpty || rows[0]["name"] != name)
        {
            return null;
        }

        var config = rows.ToDictionary(row => row.First, row => row.Text("VALUE"));
        return Describe(config.GetValueOrDefault("use_stopword") != "0", config.GetValueOrDefault("stopword_table_name", ""));
    }

    /// <summary>InnoDB encodes most signs of a name, as in that of its file.</summary>
    private static async Task<string> InnodbNameAsync(TableReader server, TableName table)
    {
        var plain = $"{table.Schema}/{table.Name}";
        var files = await server.ColumnAsync($"SELECT FILE_NAME FROM information_schema.FILES WHERE TABLESPACE_NAME = {Sql.Quoted(plain)}");
        return files is [var file] && file.Split('/') is [.., var folder, var name]
            ? $"{folder}/{Path.GetFileNameWithoutExtension(name)}"
            : plain;
    }

    private static Task<bool> TrySelectAsync(TableReader server, string name) =>
        server.TryAsync($"SET GLOBAL {Variable} = {Sql.Quoted(name)}", WrongValue);
}
