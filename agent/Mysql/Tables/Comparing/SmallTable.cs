using System.Data.Common;
using System.Text.RegularExpressions;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>
/// Finds a small, plain table equal on two servers in two round trips. Of thousands of tables most are like that, and reading their
/// exact definitions and ranges would take far longer than reading their rows. It never finds a difference.
/// </summary>
internal static partial class SmallTable
{
    private const int MostRows = 1000;

    /// <summary>Returns the number of rows; null: the table needs the whole comparison.</summary>
    public static async Task<long?> FindEqualAsync(TableReader leader, TableReader follower, TableName name)
    {
        var definitions = await Task.WhenAll(PlainDefinitionAsync(leader, name), PlainDefinitionAsync(follower, name));
        if (definitions is not [{ } theirs, { } ours] || $"{theirs.Tokens}" != $"{ours.Tokens}")
        {
            return null;
        }

        // A sum of all rows needs only the columns' names and kinds.
        var columns = theirs.StoredColumns.Select(column => new TableColumn(column.Name, column.Kind, "", null, IsGenerated: false));
        var table = new TableShape(name, [.. columns], Index: "", Key: []);
        return await new RangeSums(leader, follower, table).EqualFingerprintsAsync(KeyRange.All);
    }

    /// <summary>Null: the table is missing, is large, has triggers or no primary key, or may not be printed exactly.</summary>
    private static async Task<ShownTable?> PlainDefinitionAsync(TableReader server, TableName name)
    {
        var queries =
            $"""
            SHOW CREATE TABLE {Sql.Name(name)};
            SELECT 1 FROM information_schema.TRIGGERS
            WHERE EVENT_OBJECT_SCHEMA = {Sql.Quoted(name.Schema)} AND EVENT_OBJECT_TABLE = {Sql.Quoted(name.Name)} LIMIT 1;
            SELECT 1 FROM {Sql.Name(name)} FORCE INDEX (PRIMARY) LIMIT {MostRows}, 1
            """;
        try
        {
            var answers = await server.ScanAsync(name, connection => connection.QueryAllAsync(queries));
            var text = answers is [[var shown], [], []] ? shown.Text("Create Table") : null;
            var table = text is null || MayBeInexact().IsMatch(text) ? null : new ShownTable(text);
            table?.RemoveCounter();
            return table;
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            return null;
        }
    }

    /// <summary>See <see cref="DefinitionReader"/>.</summary>
    [GeneratedRegex(@"[?\uFFFD]|` float")]
    private static partial Regex MayBeInexact();
}
