using System.Collections.Immutable;
using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>
/// The prepared XA transactions of a server. They belong to no session, and XA RECOVER does not say how old they are. So their age counts
/// from the first query that found them.
/// </summary>
public sealed class PreparedBranches
{
    public const int UnknownBranch = 1397;

    public const string List = "XA RECOVER CONVERT XID";

    private const int Limit = 20;

    /// <summary>MySQL refreshes INNODB_TRX only if nobody has read it for 0.1 s.</summary>
    private static readonly TimeSpan CacheTime = TimeSpan.FromMilliseconds(110);

    private Dictionary<string, long> _since = [];

    /// <summary>Returns the transactions that have been prepared for at least this time, oldest first.</summary>
    public async Task<ImmutableArray<(string Xid, long Milliseconds)>> ListAsync(DbConnection connection, TimeSpan atLeast)
    {
        var rows = await connection.QueryAsync(List);
        var now = Stopwatch.GetTimestamp();
        var branches = rows.Select(RestoredData.Branch).Distinct();
        _since = branches.ToDictionary(xid => xid, xid => _since.GetValueOrDefault(xid, now));
        var old =
            from branch in _since
            let age = Stopwatch.GetElapsedTime(branch.Value, now)
            where age >= atLeast
            orderby branch.Value
            select (branch.Key, (long)age.TotalMilliseconds);
        return [.. old.Take(Limit)];
    }

    /// <summary>
    /// Rolls back the prepared transactions that only read, and returns them. They hold locks on tables, but are in neither InnoDB nor the
    /// binary log, and a restart would forget them too. MySQL does not show which they are. So nothing is rolled back unless the binary
    /// log names as many of the prepared transactions as InnoDB has transactions that wrote.
    /// </summary>
    public static async Task<ImmutableArray<string>> EndReadersAsync(DbConnection connection, LoggedBranches logged)
    {
        var ended = ImmutableArray.CreateBuilder<string>();
        var readers = await ProvenReadersAsync(connection, logged);
        foreach (var reader in readers.Order(StringComparer.Ordinal))
        {
            try
            {
                await connection.ExecuteAsync($"XA ROLLBACK {reader}");
                ended.Add(reader);
            }
            catch (DbException e) when (MysqlDriver.ErrorNumber(e) == UnknownBranch)
            {
                // Its transaction manager was quicker.
            }
        }

        return ended.ToImmutable();
    }

    private static async Task<ImmutableHashSet<string>> ProvenReadersAsync(DbConnection connection, LoggedBranches logged)
    {
        var branches = (await connection.QueryAsync(List)).Select(RestoredData.Branch);
        var prepared = branches.ToImmutableHashSet(StringComparer.OrdinalIgnoreCase);
        if (prepared.IsEmpty)
        {
            return [];
        }

        // InnoDB tells how many may have written. Only if more are prepared must there be a reader.
        var counted = await WritersAsync(connection);
        if (counted is not { } writerCount || writerCount >= prepared.Count)
        {
            return [];
        }

        // The binary log tells which have written. Unless it names them all, any other may be a writer.
        var writers = logged(prepared, writerCount);
        if (writers.Count != writerCount)
        {
            return [];
        }

        return prepared.Except(writers);
    }

    /// <summary>How many transactions of InnoDB wrote or have no session. Null: MySQL's list is older than this query.</summary>
    private static async Task<int?> WritersAsync(DbConnection connection)
    {
        await Task.Delay(CacheTime);
        var answers = await connection.QueryAllAsync(
            $"""
            START TRANSACTION WITH CONSISTENT SNAPSHOT;
            SELECT COUNT(IF(trx_mysql_thread_id = CONNECTION_ID() AND INSTR(trx_query, '{Guid.NewGuid():N}'), 1, NULL)) AS fresh,
              COUNT(IF(trx_mysql_thread_id = 0 OR trx_rows_modified > 0, 1, NULL)) AS n FROM information_schema.INNODB_TRX;
            COMMIT
            """);
        var row = answers.Single(rows => rows.Length > 0)[0];
        return row.Flag("fresh") ? (int)row.Number("n") : null;
    }
}
