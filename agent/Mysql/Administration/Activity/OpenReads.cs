using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>Finds what a follower's clients are in the middle of. A proxy cannot see that through TLS.</summary>
public static class OpenReads
{
    /// <summary>
    /// Only InnoDB knows whether a transaction has read anything yet. At a lower isolation level each statement expects new rows, so such
    /// a transaction is no snapshot. Tables that a dump has locked are one. The limit bounds a node's report, and keeps the oldest.
    /// </summary>
    private const string Query =
        $"""
        SELECT * FROM (SELECT LEFT(p.HOST, CHAR_LENGTH(p.HOST) - LOCATE(':', REVERSE(p.HOST))) AS host,
            SUBSTRING_INDEX(p.HOST, ':', -1) AS port, p.ID AS id, p.COMMAND <> 'Sleep' AND p.TIME >= 1 AS runs,
            COALESCE(CAST(x.trx_started AS CHAR), IF(PS_THREAD_ID(p.ID) IN
              (SELECT OWNER_THREAD_ID FROM {MetadataLocks.Granted} h WHERE LOCK_TYPE = 'SHARED_READ_ONLY'), 'locks', NULL)) AS snapshot
          FROM information_schema.PROCESSLIST p LEFT JOIN information_schema.INNODB_TRX x ON x.trx_mysql_thread_id = p.ID
            AND x.trx_isolation_level IN ('REPEATABLE READ', 'SERIALIZABLE') AND NOT x.trx_autocommit_non_locking
          WHERE p.HOST LIKE '%:%' AND p.COMMAND NOT LIKE 'Binlog Dump%') c
          WHERE runs OR snapshot IS NOT NULL ORDER BY snapshot, id LIMIT 1000
        """;

    public static async Task<ImmutableArray<OpenRead>> AllAsync(DbConnection connection) =>
    [
        .. from row in await connection.QueryAsync(Query)
           select new OpenRead(row.Text("host"), (int)row.Number("port"), row["snapshot"]),
    ];
}
