using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>Identifies the files of each table at one moment. InnoDB gives a table that it rebuilds or copies new tablespace ids.</summary>
/// <param name="idsByName">By InnoDB's name, like <c>shop/orders</c>.</param>
internal sealed class TableFiles(IReadOnlyDictionary<string, string> idsByName)
{
    public static readonly TableFiles Unknown = new(new Dictionary<string, string>());

    /// <summary>In a path, only the name of a partition has a #. A name with a second slash could mean two tables.</summary>
    private const string Tablespaces =
        """
        SELECT IF(LOCATE('#p#', PATH), SUBSTRING_INDEX(NAME, '#p#', 1), NAME) AS name, SPACE AS id
        FROM information_schema.INNODB_TABLESPACES_BRIEF WHERE NAME NOT LIKE '%/%/%'
        """;

    /// <summary>On the leader. The result shows the effect of every statement that its binary log had at the call.</summary>
    public static async Task<TableFiles> ReadAsync(TableReader leader)
    {
        // A statement is logged before its commit, which waits for an acknowledgement.
        var waited = await leader.RowAsync(await leader.WaitStatementAsync(seconds: 5));
        if (waited.Flag("late"))
        {
            throw new RefusedException(RefusalReason.SessionsWait, "Commits are waiting; try again later.");
        }

        var rows = await leader.RunAsync(Tablespaces);
        var tables = rows.GroupBy(row => row.Text("name"), row => row.Text("id"));
        return new TableFiles(tables.ToDictionary(ids => ids.Key, ids => string.Join(' ', ids.Order(StringComparer.Ordinal))));
    }

    /// <summary>Null: it is not known, or has no files of its own.</summary>
    public string? Of(TableName table) => idsByName.GetValueOrDefault($"{table.Schema}/{table.Name}");
}
