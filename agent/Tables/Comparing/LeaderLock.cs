using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Tables;

/// <summary>
/// Holds a lock on the leader for a moment. It waits for it for a second at most, and the leader ends the session of an agent that freezes
/// or is cut off meanwhile.
/// </summary>
public static class LeaderLock
{
    /// <summary>Delays DDL, and no other statement.</summary>
    public const string Definitions = "LOCK INSTANCE FOR BACKUP";

    /// <summary>Locking reads follow.</summary>
    public const string Rows = "START TRANSACTION";

    /// <param name="urgent">A READ lock delays nobody while it waits, but never gets a table that is written without a gap.</param>
    public static string Tables(IEnumerable<TableName> tables, bool urgent)
    {
        var mode = urgent ? "WRITE" : "READ";
        var locks = tables.Select(table => $"{Sql.Name(table)} {mode}");
        return $"LOCK TABLES {string.Join(", ", locks)}";
    }

    /// <summary>Returns only if the server led, and the lock was held, until the work was done.</summary>
    public static async Task<T> HoldAsync<T>(
        ServerAccess leader,
        string take,
        Func<TableReader, Task<T>> work,
        CancellationToken cancellation)
    {
        await using var holder = new TableReader(leader, cancellation);
        _ = await holder.RunAsync(
            $"SET SESSION lock_wait_timeout = 1, innodb_lock_wait_timeout = 1, wait_timeout = 3; {take}");
        var result = await work(holder);
        _ = await holder.WrittenAsync();
        return result;
    }
}
