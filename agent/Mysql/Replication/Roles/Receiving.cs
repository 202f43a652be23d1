using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>Operations on a follower: promise and follow.</summary>
internal static class Receiving
{
    private const int TableAccessDenied = 1142;

    private const string RowsOfApplier =
        """
        SELECT COALESCE(SUM(trx_rows_modified), 0) AS changed FROM information_schema.INNODB_TRX
          WHERE trx_mysql_thread_id IN (SELECT ID FROM information_schema.PROCESSLIST WHERE USER = 'system user')
        """;

    /// <summary>MySQL refreshes INNODB_TRX only if nobody has read it for a tenth of a second.</summary>
    private static readonly TimeSpan ShortRollback = TimeSpan.FromMilliseconds(120);

    /// <summary>
    /// The order matters (R1): stop the receiver and check that it has stopped, switch acknowledgements off, and only then read the sets.
    /// </summary>
    public static async Task<GtidSet> PromiseAsync(DbConnection connection)
    {
        await StopReceiverAsync(connection);
        var stopAcknowledging = Statements.AcknowledgeAsReplica(on: false);
        var answers = await connection.QueryAllAsync($"{stopAcknowledging}; {Statements.Sets}");
        var (received, executed) = Probe.ReadSets(answers[^2], answers[^1]);
        if (!executed.Contains(received))
        {
            // After a restart mysqld applies nothing by itself (skip_replica_start), but the next leader must have applied this.
            await connection.ExecuteAsync(Statements.StartApplier);
        }

        return received.Union(executed);
    }

    public static async Task<Following> FollowAsync(DbConnection connection, FollowOrder order)
    {
        var (semiSync, channel) = await ReadStateAsync(connection);
        RequireReadOnly(semiSync);
        if (!order.AfterFinalSet)
        {
            Leading.RequireNobodyWaits(semiSync);
        }

        var led = semiSync.Flag("source_enabled");
        // Disconnects clients that still have pooled connections to the old leader, so that they connect to the new one.
        var disconnect = led ? $"{Statements.CloseToClients}; " : "";
        await connection.ExecuteAsync(disconnect + Statements.EventScheduler(on: false));
        if (!led && channel is not null && FollowsAlready(semiSync, channel, order))
        {
            return await FinishAsync(connection, order, keptRelayLog: true, startedReceiver: false);
        }

        await StopReceiverAsync(connection);
        var keeps = channel?.Flag("auto_position") == true;
        if (keeps)
        {
            await RefuseUnknownBranchAsync(connection, channel!);
            var lost = await MoveAsync(connection, order);
            if (!lost.IsEmpty)
            {
                var off = new Following(ReceiverStatus.None, KeptRelayLog: false, Acknowledging: false);
                return off with { Lost = lost };
            }
        }
        else
        {
            await BeginAsync(connection, order, hasChannel: channel is not null);
        }

        RequireAllowed(order);
        var acknowledge = Statements.AcknowledgeAsReplica(order.Acknowledge);
        var startReceiver = Statements.StartReceiver(order);
        await connection.ExecuteAsync($"{acknowledge}; {startReceiver}; {Statements.StartApplier}");
        if (led)
        {
            // This comes last, because it takes up to a second if a replica was attached a moment ago (MySQL's acknowledgement thread
            // checks that often), and this node's own acknowledgements may be needed now. The server is read-only, so only the applier can
            // have begun to wait.
            await connection.ExecuteAsync(Statements.RequireNoAcknowledgement);
        }

        return await FinishAsync(connection, order, keeps, startedReceiver: true);
    }

    /// <param name="receiver">The answer to <see cref="Statements.Receiver"/>.</param>
    public static bool Runs(ImmutableArray<Row> receiver) =>
        receiver is [var row] && row.Text("receiver") != "OFF";

    public static RefusedException ChannelIsGone() =>
        new(RefusalReason.NotInForce, "The replication channel is gone.");

    /// <summary>Returns when the receiver is off. It waits for a receiver that is trying to connect.</summary>
    public static async Task StopReceiverAsync(DbConnection connection)
    {
        const int stillThere = 1876; // after the two seconds of rpl_stop_replica_timeout
        while (true)
        {
            try
            {
                const string StopAndRead = $"{Statements.StopReceiver}; {Statements.Receiver}";
                var answers = await connection.QueryAllAsync(StopAndRead);
                if (!Runs(answers[^1]))
                {
                    return;
                }

                await Task.Delay(1); // the statement returns when it is off; this only makes sure
            }
            catch (DbException e) when (MysqlDriver.ErrorNumber(e) == stillThere)
            {
                // The receiver continues to stop.
            }
        }
    }

    /// <summary>
    /// Stops the applier after everything complete is applied. The rest of the last transaction may have been lost with its source, and an
    /// applier that is told to stop would wait a minute for it, even if killed afterwards (sql_slave_killed in MySQL's code). If it is
    /// killed before it is told to stop, it undoes the incomplete transaction and ends.
    /// </summary>
    public static async Task StopIdleApplierAsync(DbConnection connection)
    {
        if (await connection.QueryAsync(Statements.ApplierAtWork) is [var half])
        {
            await EndApplierAsync(connection, half.Number("id"));
        }

        await connection.ExecuteAsync(Statements.StopApplier);
    }

    /// <summary>
    /// Ends an applier in the middle of a transaction whose rest will never arrive: it undoes that transaction. That takes as long as the
    /// transaction is large, so a long rollback is reported and not awaited.
    /// </summary>
    private static async Task EndApplierAsync(DbConnection connection, long id)
    {
        await Kills.SessionAsync(connection, id);
        var patience = Task.Delay(ShortRollback);
        while (await ChannelAsync(connection) is { } channel && channel.Text("applier") != "OFF")
        {
            if (patience.IsCompleted)
            {
                await RefuseLongRollbackAsync(connection);
                patience = Task.Delay(ShortRollback);
            }

            await Task.Delay(1);
        }
    }

    private static async Task RefuseLongRollbackAsync(DbConnection connection)
    {
        var rows = (await connection.RowAsync(RowsOfApplier)).Number("changed");
        if (rows > 0)
        {
            var sentence = string.Create(
                CultureInfo.InvariantCulture,
                $"mysqld rolls back a transaction that it received only in part, with {rows:N0} rows left; writes to these rows wait");
            throw new RefusedException(RefusalReason.RollsBack, sentence);
        }
    }

    private static async Task<(GtidSet Received, GtidSet Executed)> SetsAsync(DbConnection connection)
    {
        var answers = await connection.QueryAllAsync(Statements.Sets);
        return Probe.ReadSets(answers[0], answers[1]);
    }

    public static async Task<Row?> ChannelAsync(DbConnection connection) =>
        Attached(await connection.QueryAsync(Statements.Channel));

    private static async Task<(Row SemiSync, Row? Channel)> ReadStateAsync(DbConnection connection)
    {
        var answers = await connection.QueryAllAsync($"{Statements.SemiSync}; {Statements.Channel}");
        return (answers[^2][0], Attached(answers[^1]));
    }

    private static Row? Attached(ImmutableArray<Row> channel) =>
        channel is [var row] && row.Text("host").Length > 0 ? row : null;

    private static void RequireReadOnly(Row semiSync)
    {
        if (!semiSync.Flag("super_read_only"))
        {
            throw new RefusedException(
                RefusalReason.Writable, "This server is writable: it has to be demoted or killed before it follows another.");
        }
    }

    /// <summary>If such an applier were started, it would end again at once, and the change of source would delete the relay log.</summary>
    private static async Task RefuseUnknownBranchAsync(DbConnection connection, Row channel)
    {
        if (channel.Text("applier") == "ON")
        {
            return;
        }

        var stoppedAt = await connection.QueryAsync(Statements.UnknownBranch);
        if (stoppedAt.Length > 0)
        {
            throw new RefusedException(
                RefusalReason.NotApplied,
                "The applier stopped at the end of an XA transaction that is unknown here: this event is skipped first.");
        }
    }

    /// <summary>
    /// A change of source deletes the relay log if neither replication thread runs, as after each start. So the applier is started first.
    /// Returns the transactions that are lost all the same, because an applier may end with an error at that moment.
    /// </summary>
    private static async Task<GtidSet> MoveAsync(DbConnection connection, FollowOrder order)
    {
        var move = Statements.MoveTo(order);
        var answers = await connection.QueryAllAsync(
            $"{Statements.StartApplier}; {Statements.Sets}; {move}; {Statements.Sets}");
        var before = Probe.ReadSets(answers[^4], answers[^3]);
        var after = Probe.ReadSets(answers[^2], answers[^1]);
        var heldBefore = before.Received.Union(before.Executed);
        var heldAfter = after.Received.Union(after.Executed);
        return heldBefore.Minus(heldAfter);
    }

    /// <summary>
    /// R6: deletes a relay log that cannot be read, and the source settings too: if a file in the middle is missing, mysqld cannot start a
    /// receiver for that source.
    /// </summary>
    public static async Task<Nothing> DropRelayLogAsync(DbConnection connection)
    {
        await StopReceiverAsync(connection);
        await StopIdleApplierAsync(connection);
        var stopAcknowledging = Statements.AcknowledgeAsReplica(on: false);
        await connection.ExecuteAsync($"{stopAcknowledging}; {Statements.ForgetSource}");
        return default;
    }

    /// <summary>
    /// For the first source, or if somebody has switched SOURCE_AUTO_POSITION off: both replication threads have to be off for that.
    /// </summary>
    private static async Task BeginAsync(DbConnection connection, FollowOrder order, bool hasChannel)
    {
        var (received, executed) = await SetsAsync(connection);
        if (!executed.Contains(received))
        {
            // The next attempt then finds it done.
            await connection.ExecuteAsync(Statements.StartApplier);
            throw new RefusedException(
                RefusalReason.NotApplied,
                $"{received.Minus(executed).Count} received transactions are not applied yet:"
                + " starting with this source would discard them.");
        }

        if (hasChannel)
        {
            await StopIdleApplierAsync(connection);
        }

        await connection.ExecuteAsync(Statements.Follow(order));
    }

    private static bool FollowsAlready(Row semiSync, Row channel, FollowOrder order)
    {
        var receiver = channel.Text("receiver");
        if (!IsSame(channel, order) || receiver == "OFF" || channel.Text("applier") != "ON")
        {
            return false;
        }

        // Only a connected receiver shows whether it acknowledges.
        return semiSync.Flag("replica_enabled") == order.Acknowledge
            && (receiver != "ON" || semiSync.Flag("replica_status") == order.Acknowledge);
    }

    private static bool IsSame(Row channel, FollowOrder order) =>
        channel.Text("host") == order.Host
        && channel.Number("port") == order.Port
        && channel.Text("user") == order.User
        && channel.Text("password").Length == 0 // earlier agents stored it
        && channel.Text("bind") == order.BindAddress
        && channel.Flag("auto_position")
        && channel.Flag("tls")
        && PeerCheck.Of(channel) == order.Check;

    private static async Task<Following> FinishAsync(DbConnection connection, FollowOrder order, bool keptRelayLog, bool startedReceiver)
    {
        _ = await LinkChannel.RemoveAsync(connection);
        var timeout = Task.Delay(order.ConnectTimeout);
        if (startedReceiver)
        {
            await RepeatFailedLoginAsync(connection, order, timeout);
        }

        Row channel;
        bool acknowledging;
        do
        {
            // The full status query costs the server milliseconds, which would slow a connecting receiver.
            while (!timeout.IsCompleted && await LoginAsync(connection) is not null)
            {
                await Task.Delay(2);
            }

            var state = await ReadStateAsync(connection);
            channel = state.Channel ?? throw ChannelIsGone();
            acknowledging = state.SemiSync.Flag("replica_status");
            if (channel.Text("receiver") == "ON" && acknowledging == order.Acknowledge)
            {
                break;
            }

            await Task.Delay(1);
        }
        while (!timeout.IsCompleted);

        await AllowLogReadersAsync(connection);
        if (order.OpenToReaders)
        {
            RequireAllowed(order);
            await Leading.OpenToClientsAsync(connection, order.StillAllowed);
        }

        return new Following(Probe.Receiver(channel), keptRelayLog, acknowledging);
    }

    private static async Task AllowLogReadersAsync(DbConnection connection)
    {
        try
        {
            await LeaderLog.AllowAsync(connection);
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == TableAccessDenied)
        {
            // The agent's rights are of an earlier version, with which it has withheld nothing either.
        }
    }

    /// <summary>
    /// A new leader that locks clients out also disconnects a receiver that is logging in. MySQL would try again only after a second, and
    /// commits would wait that long. The error depends on how far the login has come, so every error counts, but only once.
    /// </summary>
    private static async Task RepeatFailedLoginAsync(DbConnection connection, FollowOrder order, Task timeout)
    {
        while (!timeout.IsCompleted && await LoginAsync(connection) is { } login)
        {
            var hasFailed = login.Number("error_number") != 0;
            if (hasFailed)
            {
                await StopReceiverAsync(connection);
                RequireAllowed(order);
                await connection.ExecuteAsync(Statements.StartReceiver(order));
                return;
            }

            await Task.Delay(2);
        }
    }

    /// <summary>The receiver's state while it tries to connect; otherwise null.</summary>
    private static async Task<Row?> LoginAsync(DbConnection connection)
    {
        var receiver = await connection.QueryAsync(Statements.Receiver);
        return receiver is [var row] && row.Text("receiver") == "CONNECTING" ? row : null;
    }

    private static void RequireAllowed(FollowOrder order)
    {
        if (!order.StillAllowed())
        {
            throw new RefusedException(RefusalReason.NoLongerAllowed, $"Not attached to {order.Host}: the permission to follow it ended.");
        }
    }
}
