using System.Collections.Immutable;
using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>Operations on a leader: promote, open to clients, change W, demote, lock accounts.</summary>
internal static class Leading
{
    private const string NotMadeWritable = "Not made writable";

    /// <summary>
    /// Makes the server writable in three round trips, because clients wait: they read which transactions it holds, look for readers of
    /// its log, and set W and open it.
    /// After a hand-over nothing more can arrive from the old leader, so the receiver is stopped and its channel removed later
    /// (<see cref="ForgetSourceAsync"/>), because that waits for a disk sync.
    /// </summary>
    /// <param name="closeLog">Keeps foreign readers from the log. It has to write, and so runs after super_read_only is off.</param>
    public static async Task<Promoted> PromoteAsync(DbConnection connection, PromoteOrder order, Func<Task> closeLog)
    {
        var required = order.AcknowledgementsPerCommit;
        var executed = order.After is { } last
            ? await RequireAppliedAsync(connection, last)
            : await EndReceivingAsync(connection);
        var hasReaders = required > 0 && await LeaderLog.HasReadersAsync(connection);
        await order.Recorded;
        var locksOut = order.LockedOut.Count > 0 && await HaveAccessAsync(connection, order.LockedOut);
        if (locksOut || hasReaders)
        {
            // From now on, commits that super_read_only had refused are possible. They have to wait for W acknowledgements, and for a
            // running lease.
            await RequireAllowedAsync(order);
            _ = await RequireAcknowledgementsAsync(connection, required);
            await OpenToAgentAsync(connection);
        }

        if (locksOut)
        {
            _ = await LockOutAsync(connection, order.LockedOut);
        }

        if (hasReaders)
        {
            await closeLog();
        }

        if (order.ClosedToClients(executed))
        {
            await connection.ExecuteAsync(Statements.CloseToClients);
        }

        if (required == 0)
        {
            _ = await RequireAcknowledgementsAsync(connection, 0);
        }

        await RequireAllowedAsync(order);
        var answers = await connection.QueryAllAsync(Statements.Open(required, order.ReadOnly));
        var before = answers[^2][0];
        var after = answers[^1][0];
        RequireInForce(after, required);
        var isOpen = !after.Flag("super_read_only") && after.Flag("read_only") == order.ReadOnly;
        if (!isOpen)
        {
            throw EffectsLock.Lost(NotMadeWritable);
        }

        return new Promoted(executed, WasWritable: !before.Flag("was_read_only"));
    }

    /// <summary>
    /// Removed members are locked out for ever, and that is replicated. Writing it again at each promotion would take longer than
    /// everything else.
    /// </summary>
    private static async Task<bool> HaveAccessAsync(DbConnection connection, IReadOnlyList<string> users)
    {
        try
        {
            var unlocked = AccountStatements.Unlocked(users);
            var answers = await connection.QueryAllAsync($"{unlocked}; {Statements.SessionsOf(users)}");
            return answers.Any(rows => rows.Length > 0);
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            return true; // the agent's rights are of an earlier version
        }
    }

    private static async Task RequireAllowedAsync(PromoteOrder order)
    {
        if (!await order.StillAllowed())
        {
            throw new RefusedException(
                RefusalReason.NoLongerAllowed, "Not made writable: the permission to lead ended before the statement was sent.");
        }
    }

    /// <summary>
    /// On a leader, after its clients can write: removes its former source. Everything received is applied, and nobody needs this server's
    /// acknowledgements any more.
    /// </summary>
    public static async Task<Nothing> ForgetSourceAsync(DbConnection connection)
    {
        _ = await EndReceivingAsync(connection);
        await Receiving.StopIdleApplierAsync(connection);
        var stopAcknowledging = Statements.AcknowledgeAsReplica(on: false);
        await connection.ExecuteAsync($"{Statements.ForgetSource}; {stopAcknowledging}");
        return default;
    }

    private static async Task<GtidSet> RequireAppliedAsync(DbConnection connection, GtidSet last)
    {
        var answers = await connection.QueryAllAsync(Statements.Sets);
        return await RequireAppliedAsync(connection, answers, last);
    }

    /// <summary>
    /// Ends receiving, and returns what the server holds. A transaction that was received only in part can never commit, so nothing waits
    /// for its rollback, except clients that need its rows.
    /// </summary>
    private static async Task<GtidSet> EndReceivingAsync(DbConnection connection)
    {
        var answers = await connection.QueryAllAsync(Statements.EndReceiving);
        if (Receiving.Runs(answers[^4]))
        {
            throw new RefusedException(RefusalReason.NotInForce, "STOP REPLICA IO_THREAD returned, and the receiver still runs.");
        }

        var executed = await RequireAppliedAsync(connection, answers, GtidSet.Empty);
        if (answers[^3] is [var half])
        {
            await Kills.SessionAsync(connection, half.Number("id"));
        }

        return executed;
    }

    private static async Task<GtidSet> RequireAppliedAsync(
        DbConnection connection, ImmutableArray<ImmutableArray<Row>> answers, GtidSet last)
    {
        var (received, executed) = Probe.ReadSets(answers[^2], answers[^1]);
        var missing = received.Union(last).Minus(executed);
        if (missing.IsEmpty)
        {
            return executed;
        }

        // The next attempt then finds it done.
        await connection.ExecuteAsync(Statements.StartApplier);
        throw new RefusedException(
            RefusalReason.NotApplied, $"{missing.Count} transactions are not applied yet: this server cannot lead before they are.");
    }

    /// <summary>Sets W and reads it back.</summary>
    public static async Task<Nothing> RequireAcknowledgementsAsync(DbConnection connection, int count)
    {
        if (count == 0)
        {
            RequireNobodyWaits(await connection.RowAsync(Statements.SemiSync));
            await connection.ExecuteAsync(Statements.RequireNoAcknowledgement);
            return default;
        }

        var set = Statements.RequireAcknowledgements(count);
        var answers = await connection.QueryAllAsync($"{set}; {Statements.SemiSync}");
        RequireInForce(answers[^1][0], count);
        return default;
    }

    /// <summary>Switching the source side of semi-synchronous replication off would confirm every waiting commit.</summary>
    public static void RequireNobodyWaits(Row semiSync)
    {
        var waiting = semiSync.Flag("source_enabled") ? semiSync.Number("wait_sessions") : 0;
        if (waiting > 0)
        {
            throw new RefusedException(
                RefusalReason.SessionsWait,
                $"{waiting} sessions still wait for an acknowledgement: switching semi-sync off would confirm their commits.");
        }
    }

    public static async Task<Nothing> RearmAsync(DbConnection connection, int count)
    {
        // MySQL may have switched it on again by itself, when a follower caught up.
        var semiSync = await connection.RowAsync(Statements.SemiSync);
        if (!semiSync.Flag("source_status"))
        {
            await connection.ExecuteAsync(Statements.RequireNoAcknowledgement);
        }

        return await RequireAcknowledgementsAsync(connection, count);
    }

    private static void RequireInForce(Row semiSync, int count)
    {
        if (count > 0 && !CommitsWaitFor(semiSync, count))
        {
            throw new RefusedException(
                RefusalReason.NotInForce, $"mysqld does not require {count} acknowledgements per commit, although the agent set that.");
        }
    }

    private static bool CommitsWaitFor(Row semiSync, int count) =>
        semiSync.Flag("source_enabled")
        && semiSync.Flag("source_status")
        && semiSync.Number("wait_count") == count
        && semiSync.Number("timeout") == uint.MaxValue
        && semiSync.Flag("wait_no_replica")
        && semiSync.Text("wait_point") == "AFTER_SYNC";

    public static async Task<Nothing> OpenToClientsAsync(DbConnection connection, Func<bool> stillAllowed)
    {
        if (!stillAllowed())
        {
            throw new RefusedException(
                RefusalReason.NoLongerAllowed, "Not opened to clients: the permission ended before the statement was sent.");
        }

        await connection.ExecuteAsync(Statements.OpenToClientsIfLocked);
        var after = await connection.RowAsync(Statements.OfflineMode);
        if (after.Flag("offline_mode"))
        {
            throw EffectsLock.Lost("Not opened to clients");
        }

        return default;
    }

    /// <summary>The scheduler starts last, so that no event runs in a wrong state.</summary>
    public static async Task<int> EnableEventsAsync(DbConnection connection, EventReconciler events)
    {
        try
        {
            var enabled = await events.SettleAsync(connection);
            await connection.ExecuteAsync(Statements.EventScheduler(on: true));
            return enabled;
        }
        catch (RefusedException)
        {
            // The other events do not wait for one that cannot be decided.
            await connection.ExecuteAsync(Statements.EventScheduler(on: true));
            throw;
        }
    }

    /// <summary>
    /// Makes the server read-only in one round trip, as the next leader waits for the GTID set. Clients keep their connections and can
    /// read until this server follows another one. Scheduled events that run until then are refused like any other write.
    /// </summary>
    public static async Task<Demoted> DemoteAsync(DbConnection connection)
    {
        var started = Stopwatch.GetTimestamp();
        // The order matters: when the SET has returned, no commit is under way, but a session within an XA transaction could still prepare
        // it. Statements that do not need writes stopped run first.
        _ = await LinkChannel.RemoveAsync(connection);
        var answers = await connection.QueryAllAsync(
            $"{Statements.SeesXa}; {Statements.CloseToWrites}; {Statements.WithinXa}; {Statements.Sets}");
        var seesXa = answers[0][0].Flag("sees");
        var suspects = seesXa ? Statements.WithinXa : Statements.Clients;
        var found = seesXa ? answers[^3] : await connection.QueryAsync(suspects);
        if (found.Length > 0)
        {
            // Sessions that come later cannot have written anything.
            _ = await Kills.AllAsync(connection, suspects, [.. found.Select(r => r.Number("id"))]);
            answers = await connection.QueryAllAsync(Statements.Sets);
        }

        var (_, executed) = Probe.ReadSets(answers[^2], answers[^1]);
        return new Demoted(executed, Stopwatch.GetElapsedTime(started));
    }

    /// <summary>Accounts are rows: the agent can change them with read_only, but not with super_read_only.</summary>
    private static async Task OpenToAgentAsync(DbConnection connection)
    {
        await connection.ExecuteAsync(Statements.OpenToAgentIfLocked);
        var after = await connection.RowAsync(Statements.SemiSync);
        if (after.Flag("super_read_only"))
        {
            throw EffectsLock.Lost(NotMadeWritable);
        }
    }

    public static async Task<Nothing> LockOutAsync(DbConnection connection, IReadOnlyList<string> users)
    {
        await connection.ExecuteAsync(AccountStatements.LockAccounts(users, locked: true));
        return await Kills.AllAsync(connection, Statements.SessionsOf(users));
    }

    /// <summary>On a writable server: creates and unlocks the accounts that may replicate from it, and locks the others.</summary>
    public static async Task<Nothing> SetAccessAsync(
        DbConnection connection, IReadOnlyList<MysqlAccount> letIn, IReadOnlyList<string> lockedOut)
    {
        if (lockedOut.Count > 0)
        {
            _ = await LockOutAsync(connection, lockedOut);
        }

        if (letIn.Count == 0)
        {
            return default;
        }

        var problem = await MemberAccounts.MakeAsync(connection, letIn);
        if (problem.Length > 0)
        {
            throw new RefusedException(RefusalReason.Unfit, problem);
        }

        return default;
    }
}
