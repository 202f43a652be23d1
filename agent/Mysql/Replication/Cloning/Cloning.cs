using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Replication;

/// <summary>Replaces the local server's data by a clone of a donor's, and reports the progress.</summary>
internal sealed class Cloning(ServerAccess access, MysqlSession effects) : IAsyncDisposable
{
    /// <summary>The clone is complete. mysqld wanted to be restarted, found no supervisor to do it, and ended.</summary>
    private const int NotSupervised = 3707;

    /// <summary>The number with which the driver reports a server that it cannot reach.</summary>
    private const int CannotConnect = 1042;

    private static readonly TimeSpan GreetingTimeout = TimeSpan.FromSeconds(10);

    private readonly MysqlSession _clone = new(access);
    private readonly MysqlSession _watch = new(access);

    /// <summary>Whether the last clone deleted any old data. False: it was refused before that, and nothing has changed.</summary>
    public bool DroppedData { get; private set; }

    public async Task<Outcome<Nothing>> RunAsync(CloneOrder order, IProgress<CloneProgress> progress, CancellationToken cancellation)
    {
        var deadline = ServerCalls.Within(order.Timeout, cancellation);
        var prepared = await Outcomes.RunAsync(effects, PrepareAsync, deadline);
        if (prepared is not Outcome<Nothing>.Done)
        {
            return prepared;
        }

        // CLONE would wait for a silent donor until it is cancelled. Its outcome is then unknown, so the data would count as lost.
        if (!await Greeting.WaitAsync(order.DonorHost, order.DonorPort, GreetingTimeout, cancellation))
        {
            _ = await Outcomes.ExecuteAsync(effects, Statements.CloseToWrites, cancellation);
            return new Outcome<Nothing>.Failed(CannotConnect, "The donor does not answer; check its mysqld and the network.");
        }

        DroppedData = true;
        var before = await DroppedAsync(cancellation);
        var throttle = new CloneThrottle(order.Pace);
        var watch = new CloneSupervisor(_watch, throttle, order.Timeout, progress.Report);
        var outcome = await watch.RunAsync(ending => CloneAsync(order, ending), cancellation);
        if (outcome is Outcome<Nothing>.Failed { ErrorNumber: NotSupervised })
        {
            return new Outcome<Nothing>.Done(default);
        }

        if (outcome is Outcome<Nothing>.Failed)
        {
            // Depending on where it fails, a clone resets the stages of the clone before it, or leaves them.
            var after = await DroppedAsync(cancellation);
            var isUntouched = after is not null && (after.Length == 0 || after == before);
            DroppedData = !isUntouched;
            _ = await Outcomes.RunAsync(_watch, throttle.RestoreAsync, cancellation);
            _ = await Outcomes.ExecuteAsync(effects, Statements.CloseToWrites, cancellation);
        }

        return outcome;
    }

    public async ValueTask DisposeAsync()
    {
        await _clone.DisposeAsync();
        await _watch.DisposeAsync();
    }

    /// <summary>
    /// MySQL refuses to clone into a server with super_read_only. So ordinary clients are locked out and read_only stays on: only the agent
    /// can write.
    /// </summary>
    private static async Task<Nothing> PrepareAsync(DbConnection connection)
    {
        var before = await connection.RowAsync(Statements.SemiSync);
        if (!before.Flag("read_only"))
        {
            throw new RefusedException(
                RefusalReason.Writable, "This server is writable: it has to be demoted or killed before its data is replaced.");
        }

        await connection.ExecuteAsync(Statements.CloseToClients);
        foreach (var other in await connection.QueryAsync(Statements.OtherSessions))
        {
            await Kills.SessionAsync(connection, other.Number("id"));
        }

        await Receiving.StopReceiverAsync(connection);
        if (await Receiving.ChannelAsync(connection) is not null)
        {
            await connection.ExecuteAsync(Statements.StopApplier);
        }

        await connection.ExecuteAsync(Statements.OpenToAgentIfLocked);
        var after = await connection.RowAsync(Statements.SemiSync);
        if (after.Flag("super_read_only"))
        {
            throw EffectsLock.Lost("Not cloned");
        }

        return default;
    }

    private Task<Outcome<Nothing>> CloneAsync(CloneOrder order, CancellationToken cancellation) =>
        Outcomes.RunAsync(_clone, async connection =>
        {
            var allowDonor = Statements.AllowDonor(order.DonorHost, order.DonorPort);
            await connection.ExecuteAsync($"{Statements.LimitLockWait}; {allowDonor}; {Statements.VerifyDonor(order.Check)}");
            await connection.ExecuteAsync(Statements.Clone(order));
            return default(Nothing);
        }, cancellation);

    /// <summary>Returns when the last clone began to delete old data; empty: it did not; null: the query failed.</summary>
    private async Task<string?> DroppedAsync(CancellationToken cancellation)
    {
        var read = await Outcomes.RunAsync(
            _watch, connection => connection.RowAsync(Statements.DataDropped), cancellation);
        return read is Outcome<Row>.Done done ? done.Value.Text("began") : null;
    }
}
