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

    /// <summary>Undoes <see cref="Choice"/>.</summary>
    public const string UsualChoice = "SET SESSION innodb_ft_enable_stopword = DEFAULT, innodb_ft_user_stopword_table = DEFAULT";

    private const int UnknownSchema = 1049;
    private const int UnknownTable = 1146;
    private const int WrongValue = 1231;
    private const string Variable = "innodb_ft_aux_table";
    private const string Lock = "'mysqlha_stop_words'";

    /// <summary>The tables that have a full-text index.</summary>
    /// <param name="schema">Null: all schemas.</param>
    /// <param name="name">Null: all its tables.</param>
    public static async Task<List<TableName>> TablesAsync(TableReader server, string? schema = null, string? name = null)
    {
        var scope = schema is null ? UserSchemas.Condition("TABLE_SCHEMA") : $"TABLE_SCHEMA = {Sql.Quoted(schema)}";
        scope += name is null ? "" : $" AND TABLE_NAME = {Sql.Quoted(name)}";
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

    /// <summary>The table that has these words, as <c>schema/table</c>; null: they are none, or MySQL's list.</summary>
    /// <param name="words">A result of <see cref="Describe"/>.</param>
    public static string? ListOf(string words) => words.Split('‹', '›') is [_, var list, _] ? list : null;

    /// <summary>The statement after which a session builds indexes with these words.</summary>
    public static string Choice(string words) =>
        $"SET SESSION innodb_ft_enable_stopword = {(words == Describe(false, "") ? "OFF" : "ON")},"
        + $" innodb_ft_user_stopword_table = {(ListOf(words) is { } list ? Sql.Quoted(list) : "NULL")}";

    /// <summary>Builds a table again with these words, unless it has them. Throws if this server cannot give it them.</summary>
    public static async Task RebuildAsync(TableReader server, TableName table, string words)
    {
        var before = await OfAsync(server, table);
        if (before == words || before == NoIndex || words == NoIndex)
        {
            return;
        }

        // The server's own list takes the place of MySQL's, and no session can undo that.
        var own = await server.RowAsync("SELECT IFNULL(@@innodb_ft_server_stopword_table, '') != '' AS has");
        if (words != Describe(true, "") || !own.Flag("has"))
        {
            // Generated columns are computed again, so the zone is that of the applier.
            _ = await server.RunAsync(
                $"{Choice(words)}, time_zone = DEFAULT; ALTER TABLE {Sql.Name(table)} FORCE; {UsualChoice}, time_zone = '+00:00'");
        }

        if (await OfAsync(server, table) != words)
        {
            throw new RefusedException(RefusalReason.Unfit, $"This server cannot give {table} the leader's stop words, so it is cloned.");
        }
    }

    /// <summary>The same outside of a repair. The session writes no binary log from then on.</summary>
    public static async Task<Nothing> RebuildUnloggedAsync(TableReader server, TableStopWords wanted)
    {
        _ = await server.RunAsync($"{DefinitionWriter.AgentSession}, sql_log_bin = 0, sql_require_primary_key = 0");
        await RebuildAsync(server, wanted.Table, wanted.Words);
        return default;
    }

    /// <summary>Adds the stop words of this server's full-text tables to their definitions, as far as they can be read.</summary>
    public static async Task<List<Definition>> AddToAsync(TableReader server, IEnumerable<Definition> definitions)
    {
        var all = new List<Definition>();
        foreach (var definition in definitions)
        {
            var mayHaveIndex = definition.What.Kind == "table" && definition.Create.Contains("FULLTEXT", StringComparison.Ordinal);
            var words = mayHaveIndex ? await OfAsync(server, definition.What.FullName()) : null;
            all.Add(words is null or NoIndex ? definition : definition with { StopWords = words });
        }

        return all;
    }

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
