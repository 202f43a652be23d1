using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>A lock could not be taken in time.</summary>
public sealed class LockedOutException() : RefusedException(RefusalReason.Busy, "Clients hold a lock that is needed; try again later.");

/// <summary>
/// Holds a lock for a moment. Waiting for all its parts and holding them take less than a second together, and the server ends the session
/// of an agent that freezes or is cut off meanwhile.
/// </summary>
public static class LeaderLock
{
    /// <summary>Delays DDL, and no other statement.</summary>
    public const string Definitions = "LOCK INSTANCE FOR BACKUP";

    /// <summary>Locking reads follow.</summary>
    public const string Rows = "START TRANSACTION";

    /// <summary>The session ends within 0.2 s after it.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(700);

    private static readonly TimeSpan LimitAcrossLink = TimeSpan.FromMilliseconds(1700);

    /// <param name="urgent">A READ lock delays nobody while it waits, but never gets a table that is written without a gap.</param>
    public static string Tables(IEnumerable<TableName> tables, bool urgent)
    {
        var mode = urgent ? "WRITE" : "READ";
        var locks = tables.Select(table => $"{Sql.Name(table)} {mode}");
        return $"LOCK TABLES {string.Join(", ", locks)}";
    }

    /// <summary>Returns only if the server led, and the lock was held, until the work was done.</summary>
    /// <param name="acrossLink">The server is outside of the cluster: it may be far away, so the limit is two seconds.</param>
    public static async Task<T> HoldAsync<T>(
        ServerAccess leader,
        string take,
        Func<TableReader, Task<T>> work,
        CancellationToken cancellation,
        bool acrossLink = false)
    {
        return await WithinAsync(acrossLink ? LimitAcrossLink : Limit, leader, take, WhileLeadingAsync, cancellation);

        async Task<T> WhileLeadingAsync(TableReader holder)
        {
            var result = await work(holder);
            await holder.RequireWritableAsync();
            return result;
        }
    }

    /// <summary>
    /// For a server in any role. Throws <see cref="LockedOutException"/> if clients kept the lock, and refuses with
    /// <see cref="RefusalReason.NotApplied"/> if the work was too slow.
    /// </summary>
    /// <param name="work">Has to end with a statement of the holder, which shows that the lock was not lost.</param>
    public static Task<T> BrieflyAsync<T>(
        ServerAccess server, string take, Func<TableReader, Task<T>> work, CancellationToken cancellation) =>
        WithinAsync(Limit, server, take, work, cancellation);

    private static async Task<T> WithinAsync<T>(
        TimeSpan limit, ServerAccess server, string take, Func<TableReader, Task<T>> work, CancellationToken cancellation)
    {
        await using var holder = new TableReader(server, cancellation);
        var isTaken = false;
        try
        {
            return await holder.WithinAsync(limit, async () =>
            {
                await TakeAsync(holder, take, idleSeconds: (int)Math.Ceiling(limit.TotalSeconds));
                isTaken = true;
                return await work(holder);
            });
        }
        catch (Exception e) when (!isTaken && IsEndOfWait(e))
        {
            throw new LockedOutException();
        }
        catch (YieldedException)
        {
            throw new RefusedException(
                RefusalReason.NotApplied, "A lock was given up, because a server lags or is slow; try again later.");
        }
    }

    /// <summary>The server's limit for one part of a lock can come before ours for all of them.</summary>
    private static bool IsEndOfWait(Exception e) =>
        e is YieldedException || (e is DbException error && MysqlDriver.ErrorNumber(error) == LockErrors.Timeout);

    private static async Task TakeAsync(TableReader holder, string take, int idleSeconds) =>
        _ = await holder.RunAsync(FormattableString.Invariant(
            $"SET SESSION lock_wait_timeout = 1, innodb_lock_wait_timeout = 1, wait_timeout = {idleSeconds}; {take}"));
}
