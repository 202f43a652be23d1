using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>A zone in MySQL's tables.</summary>
/// <param name="IsAgents">An agent wrote these rows, or found them equal to its files.</param>
/// <param name="Release">The newest release of tzdata that is known to have these rows; empty: none.</param>
internal sealed record StoredZone(long Id, string Digest, bool IsAgents, string Release)
{
    private const string Query =
        """
        SELECT n.Name AS name, n.Time_zone_id AS id, r.digest AS recorded, r.tzdata, SHA2(CONCAT_WS(',',
            (SELECT Use_leap_seconds FROM mysql.time_zone WHERE Time_zone_id = n.Time_zone_id),
            (SELECT GROUP_CONCAT(CONCAT_WS(', ', Transition_time, Transition_type_id) ORDER BY Transition_time)
              FROM mysql.time_zone_transition WHERE Time_zone_id = n.Time_zone_id),
            (SELECT GROUP_CONCAT(CONCAT_WS(', ', Transition_type_id, Offset, Is_DST, QUOTE(Abbreviation)) ORDER BY Transition_type_id)
              FROM mysql.time_zone_transition_type WHERE Time_zone_id = n.Time_zone_id)), 256) AS digest
          FROM mysql.time_zone_name n LEFT JOIN mysqlha.loaded_zone r ON r.name = n.Name
        """;

    /// <summary>Only adopted data has such accounts. Agents up to 0.4.0 did not record which zones they loaded.</summary>
    private const string OwnerCanWrite =
        """
        SELECT EXISTS (SELECT 1 FROM mysql.db WHERE Db = 'mysql' AND Insert_priv = 'Y')
          OR EXISTS (SELECT 1 FROM mysql.user WHERE Insert_priv = 'Y' AND User NOT LIKE 'mysqlha\_%'
            AND JSON_SEARCH(User_attributes, 'one', 'mysql', NULL, '$.Restrictions[*].Database') IS NULL) AS can
        """;

    /// <summary>By name, whose case MySQL ignores.</summary>
    public static async Task<Dictionary<string, StoredZone>> ReadAllAsync(DbConnection connection)
    {
        await connection.ExecuteAsync("SET SESSION group_concat_max_len = 1048576");
        var ownerCanWrite = (await connection.RowAsync(OwnerCanWrite)).Flag("can");
        var rows = await connection.QueryAsync(Query);
        return rows.ToDictionary(
            row => row.Text("name"), row => Of(row, ownerCanWrite), StringComparer.OrdinalIgnoreCase);
    }

    private static StoredZone Of(Row row, bool ownerCanWrite)
    {
        var digest = row.Text("digest");
        var isAgents = row["recorded"] is { } recorded ? recorded == digest : !ownerCanWrite;
        var release = isAgents ? row.Text("tzdata") : "";
        return new StoredZone(row.Number("id"), digest, isAgents, release);
    }
}
