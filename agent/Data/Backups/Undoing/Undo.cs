using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>Reverses the rows of archived transactions on the leader, the newest change first.</summary>
public sealed class Undo : IAsyncDisposable
{
    /// <summary>The statements need these settings.</summary>
    private const string Settings = $"SET NAMES utf8mb4, SESSION time_zone = '+00:00', SESSION sql_mode = '{TableReader.SqlMode}'";

    /// <summary>How often one transaction is tried if it meets a deadlock, or waits too long for a lock.</summary>
    private const int Attempts = 5;

    private const int SchemaDenied = 1044;
    private const int ReadOnly = 1290;

    private readonly UndoOrder _order;
    private readonly FindLeader _find;
    private readonly UndoScan _scan;
    private DbConnection? _leader;
    private long _packetLimit;
    private bool _isCommitUnknown;

    private Undo(BackupVault vault, FindLeader find, UndoOrder order) =>
        (_order, _find, _scan) = (order, find, new UndoScan(vault, order));

    public UndoPlan Plan { get; private set; } = null!;

    /// <summary>The rows that are left out. <see cref="ApplyAsync"/> may find more than the plan has.</summary>
    public IReadOnlyList<string> Changed { get; private set; } = [];

    /// <summary>The number of changes whose reversal is committed.</summary>
    public long Reversed { get; private set; }

    /// <summary>It is called after each batch but the last.</summary>
    public Action? AfterBatch { get; set; }

    private DbConnection Leader => _leader!;

    /// <summary>Writes nothing. Throws <see cref="NotReversibleException"/> and <see cref="RestoreRefusedException"/>.</summary>
    public static async Task<Undo> PrepareAsync(BackupVault vault, FindLeader find, UndoOrder order, CancellationToken cancellation)
    {
        var undo = new Undo(vault, find, order);
        try
        {
            await undo.ConnectAsync(await find(cancellation)
                ?? throw new RestoreFailedException("the cluster has no leader; check 'mysqlha status', and run the command again"));
            await undo.ExplainedAsync(() => undo.PlanAsync(cancellation));
            return undo;
        }
        catch
        {
            await undo.DisposeAsync();
            throw;
        }
    }

    /// <summary>After an exception the open transaction is rolled back, and the batches that <see cref="Reversed"/> counts stay.</summary>
    public Task ApplyAsync(CancellationToken cancellation) => ExplainedAsync(async () =>
    {
        for (var (failures, losses) = (0, 0); ;)
        {
            try
            {
                await PassAsync(committed: () => (failures, losses) = (0, 0), cancellation);
                return;
            }
            catch (DbException e) when (MysqlDriver.ErrorNumber(e) is LockErrors.Deadlock or LockErrors.Timeout)
            {
                if (++failures == Attempts)
                {
                    throw new RestoreFailedException(
                        $"other sessions held its rows in {Attempts} attempts ({e.Message}); end them, or pass a smaller --batch", e);
                }

                await Leader.ExecuteAsync("ROLLBACK");
            }
            catch (DbException e) when (HasLostLeader(e) && _order.Batch is not null)
            {
                // A batch that has lost two leaders may be the cause.
                if (++losses == 2 || !await _find.ReachAsync(LeaderSearch.Patience, IsWritableAsync, cancellation))
                {
                    throw;
                }
            }
        }
    });

    /// <summary>The SQL for another client. Its transaction begins with the record, which fails if the script has run before.</summary>
    public async Task<IEnumerable<string>> ScriptAsync()
    {
        IEnumerable<string> script = [];
        await ExplainedAsync(async () =>
        {
            // No line is printed of a script that cannot be completed.
            _ = Script(await UndoRecord.ReadAsync(Leader, _scan.Read)).Count();
            script = Script(await UndoRecord.ReadAsync(Leader, _scan.Read));
        });
        return script;
    }

    public async ValueTask DisposeAsync()
    {
        _scan.Dispose();
        await CloseAsync();
    }

    private static bool IsReadOnly(DbException e) => MysqlDriver.ErrorNumber(e) == ReadOnly;

    /// <summary>A server that stops leading refuses writes, and ends its clients' sessions.</summary>
    private static bool HasLostLeader(DbException e) =>
        IsReadOnly(e) || (!MysqlSession.IsServersAnswer(e) && MysqlDriver.ErrorNumber(e) != SchemaDenied);

    private IEnumerable<string> Script(UndoRecord record)
    {
        return record.Creation.Prepend(Settings).Append("START TRANSACTION")
            .Concat(new UndoPass(_scan, record).Windows().SelectMany(Statements))
            .Append("COMMIT");

        IEnumerable<string> Statements(List<RowStep> window)
        {
            var entries = record.Adding(window);
            record.Added(window);
            var oneByOne = window.Select(step => new StepGroup([step]));
            return UndoWriter.StatementsOf(oneByOne, _packetLimit).Select(statement => statement.Sql).Prepend(entries);
        }
    }

    /// <summary>Gives failures the words and the tables that the user needs.</summary>
    private async Task ExplainedAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (NotReversibleException e) when (e.Before is null)
        {
            throw await _scan.RefusalAsync(Leader, e);
        }
        catch (DbException e) when (_isCommitUnknown)
        {
            var why = $"the outcome of the commit is unknown, as after a change of leader ({e.Message});"
                + " run the command again, which undoes nothing twice";
            throw new RestoreFailedException(why, e) { LeftSomething = true };
        }
        catch (DbException e) when (HasLostLeader(e))
        {
            var what = IsReadOnly(e) ? "the server is read-only" : "the connection to the leader ended";
            throw new RestoreFailedException(
                $"{what}, as after a change of leader ({Quoted.Of(e.Message)}); check 'mysqlha status', and run the command again", e);
        }
    }

    private async Task PlanAsync(CancellationToken cancellation)
    {
        await _scan.ContinueAsync(Leader, stays: null, cancellation);
        if (_scan.First is null)
        {
            throw new RestoreRefusedException(
                "no such transaction changed rows of your tables; list the transactions with 'mysqlha backup find'");
        }

        var record = await UndoRecord.ReadAsync(Leader, _scan.Read);
        Plan = new UndoPlan(_scan, new UndoPass(_scan, record));
        Changed = Plan.Changed;
        if (Plan.Rows + Plan.Changed.Count == 0)
        {
            var what = Plan.First == Plan.Last ? Plan.First.Gtid : "each of these transactions";
            throw new RestoreRefusedException($"{what} is undone already; list what changed since with 'mysqlha backup find'");
        }

        await CheckTablesAsync();
        await (_order.SkipsChanged ? Task.CompletedTask : UndoObstacles.RequireNoNewChildrenAsync(Leader, _scan, record));
    }

    /// <summary>Reverses all that the record lacks, so after a failure the next pass continues.</summary>
    private async Task PassAsync(Action committed, CancellationToken cancellation)
    {
        foreach (var statement in (await UndoRecord.ReadAsync(Leader, GtidSet.Empty)).Creation)
        {
            await UndoRecord.WriteAsync(Leader, statement);
        }

        var record = await UndoRecord.ReadAsync(Leader, _scan.Read);
        await BeginAsync(stays: null, cancellation);
        var pass = new UndoPass(_scan, record);
        var writer = new UndoWriter(Leader, pass, _packetLimit, _order.SkipsChanged);
        var (steps, bytes) = (0L, 0L);
        foreach (var window in pass.Windows(_order.Batch))
        {
            cancellation.ThrowIfCancellationRequested();
            if (steps > 0 && (steps % _order.Batch == 0 || (_order.Batch is not null && bytes >= UndoPlan.MaxBytes)))
            {
                await CommitAsync(pass, writer);
                committed();
                AfterBatch?.Invoke();
                await BeginAsync(pass.Keep, cancellation);
                bytes = 0;
            }

            await writer.WriteAsync(window);
            steps += window.Count;
            bytes += window.Sum(UndoPlan.SizeOf);
        }

        await CommitAsync(pass, writer);
    }

    private async Task BeginAsync(Action<LoggedRow>? stays, CancellationToken cancellation)
    {
        // From here on no table can be altered.
        var locks = _scan.Tables.Keys.Select(table => $"; SELECT 1 FROM {Sql.Name(table)} LIMIT 0");
        await Leader.ExecuteAsync(string.Concat(locks.Prepend("START TRANSACTION")));
        await _scan.ContinueAsync(Leader, stays, cancellation);
        await CheckTablesAsync();
    }

    private async Task CommitAsync(UndoPass pass, UndoWriter writer)
    {
        Changed = pass.Conflicts.Rows;
        if (Changed is [var row, ..] && !_order.SkipsChanged)
        {
            throw new RestoreRefusedException($"{row} has changed since; pass --skip-changed to reverse the others");
        }

        try
        {
            await Leader.ExecuteAsync("COMMIT");
        }
        catch (DbException e) when (!IsReadOnly(e))
        {
            _isCommitUnknown = true;
            throw;
        }

        // The record also counts a batch whose answer was lost.
        Reversed = Math.Max(0, pass.Undone - Plan.Undone) + writer.Reversed;
        _isCommitUnknown = false;
    }

    private async Task CheckTablesAsync()
    {
        foreach (var table in _scan.Tables.Values)
        {
            await UndoObstacles.CheckAsync(Leader, table);
        }
    }

    private async Task ConnectAsync(ServerAccess access)
    {
        await CloseAsync();
        _leader = MysqlDriver.To(access);
        await MysqlDriver.OpenAsync(Leader);
        await Leader.ExecuteAsync($"{TableReader.Settings}, transaction_isolation = 'REPEATABLE-READ'; {Settings}");
        _packetLimit = (await Leader.RowAsync("SELECT @@max_allowed_packet AS n")).Number("n");
    }

    private async Task<bool> IsWritableAsync(ServerAccess access)
    {
        try
        {
            await ConnectAsync(access);
            return !(await Leader.RowAsync("SELECT @@read_only AS closed")).Flag("closed");
        }
        catch (DbException)
        {
            // The former leader is gone, or the next one lets no client in yet.
            return false;
        }
    }

    private async Task CloseAsync()
    {
        await (_leader?.DisposeAsync() ?? ValueTask.CompletedTask);
        _leader = null;
    }
}
