using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>Reverses the rows of archived transactions on the leader, the newest change first.</summary>
public sealed class Undo : IDisposable
{
    /// <summary>The statements need these settings.</summary>
    private const string Settings = $"SET NAMES utf8mb4, SESSION time_zone = '+00:00', SESSION sql_mode = '{TableReader.SqlMode}'";

    /// <summary>How often one transaction is tried if it meets a deadlock, or waits too long for a lock.</summary>
    private const int Attempts = 5;

    private readonly UndoOrder _order;
    private readonly FindLeader _find;
    private UndoScan _scan;
    private long _packetLimit;
    private int _lockFailures;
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

    /// <summary>Writes nothing. Throws <see cref="NotReversibleException"/> and <see cref="RestoreRefusedException"/>.</summary>
    public static async Task<Undo> PrepareAsync(BackupVault vault, FindLeader find, UndoOrder order, CancellationToken cancellation)
    {
        var undo = new Undo(vault, find, order);
        try
        {
            await undo.OnLeaderAsync(onlyReads: true, PlanAnewAsync, cancellation);
            return undo;
        }
        catch
        {
            undo.Dispose();
            throw;
        }

        Task PlanAnewAsync(TableReader leader)
        {
            undo._scan.Dispose();
            undo._scan = new UndoScan(vault, order);
            return undo.PlanAsync(leader, cancellation);
        }
    }

    /// <summary>After an exception the open transaction is rolled back, and the batches that <see cref="Reversed"/> counts stay.</summary>
    public async Task ApplyAsync(CancellationToken cancellation)
    {
        try
        {
            await OnLeaderAsync(onlyReads: false, leader => RepeatPassAsync(leader, cancellation), cancellation);
        }
        catch (Exception e) when (_isCommitUnknown)
        {
            var cause = e is OperationCanceledException ? "interrupted" : e.Message;
            var why = $"the outcome of the commit is unknown ({cause}); run the command again, which undoes nothing twice";
            throw new RestoreFailedException(why, e) { LeftSomething = true };
        }
    }

    /// <summary>The SQL for another client. Its transaction begins with the record, which fails if the script has run before.</summary>
    public async Task<IEnumerable<string>> ScriptAsync(CancellationToken cancellation)
    {
        UndoRecord record = null!;
        await OnLeaderAsync(onlyReads: true, CheckAsync, cancellation);
        return Script(record);

        // No line is printed of a script that cannot be completed.
        async Task CheckAsync(TableReader leader)
        {
            record = await UndoRecord.ReadAsync(leader, _scan.Read);
            _ = Script(record).Count();
        }
    }

    public void Dispose() => _scan.Dispose();

    private IEnumerable<string> Script(UndoRecord record)
    {
        var entries = record.NewEntries();
        return record.Creation.Prepend(Settings).Append("START TRANSACTION")
            .Concat(UndoPass.WindowsOf(new UndoPass(_scan, record).Steps()).SelectMany(Statements))
            .Append("COMMIT");

        IEnumerable<string> Statements(List<RowStep> window)
        {
            var adding = entries.Adding(window);
            entries.Added(window);
            var oneByOne = window.Select(step => new StepGroup([step]) { MayFail = true });
            return UndoWriter.StatementsOf(oneByOne, _packetLimit).Select(statement => statement.Sql).Prepend(adding);
        }
    }

    /// <summary>Runs work also through a change of leader, and gives a refusal the tables that the user has to restore.</summary>
    private Task OnLeaderAsync(bool onlyReads, Func<TableReader, Task> work, CancellationToken cancellation) =>
        new LeaderWork(_find) { OnlyReads = onlyReads }.RunAsync(async (leader, _) =>
        {
            _packetLimit = (await leader.RowAsync($"{Settings}; SELECT @@max_allowed_packet AS n")).Number("n");
            try
            {
                await work(leader);
            }
            catch (NotReversibleException e)
            {
                throw await _scan.RefusalAsync(leader, e);
            }
        }, cancellation);

    private async Task PlanAsync(TableReader leader, CancellationToken cancellation)
    {
        await _scan.ContinueAsync(leader, stays: null, cancellation);
        if (_scan.First is null)
        {
            throw new RestoreRefusedException(
                "no such transaction changed rows of your tables; list the transactions with 'mysqlha backup find'");
        }

        var record = await UndoRecord.ReadAsync(leader, _scan.Read);
        Plan = new UndoPlan(_scan, new UndoPass(_scan, record));
        Changed = Plan.Changed;
        if (Plan.Rows + Plan.Changed.Count == 0)
        {
            var what = Plan.First == Plan.Last ? Plan.First.Gtid : "each of these transactions";
            throw new RestoreRefusedException($"{what} is undone already; list what changed since with 'mysqlha backup find'");
        }

        await CheckTablesAsync(leader);
        await (_order.SkipsChanged ? Task.CompletedTask : UndoObstacles.RequireNoNewChildrenAsync(leader, _scan, record));
    }

    private async Task RepeatPassAsync(TableReader leader, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                await PassAsync(leader, cancellation);
                return;
            }
            catch (DbException e) when (MysqlDriver.ErrorNumber(e) is LockErrors.Deadlock or LockErrors.Timeout)
            {
                if (++_lockFailures == Attempts)
                {
                    throw new RestoreFailedException(
                        $"other sessions held its rows in {Attempts} attempts ({e.Message}); end them, or pass a smaller --batch", e);
                }

                _ = await leader.RunAsync("ROLLBACK");
            }
        }
    }

    /// <summary>
    /// Reverses all that the record lacks, so after a failure the next pass continues. One walk locks the rows of a batch, and the other
    /// follows and writes them. In between the log is read to its end, and then has every change of these rows.
    /// </summary>
    private async Task PassAsync(TableReader leader, CancellationToken cancellation)
    {
        var record = await UndoRecord.ReadAsync(leader, _scan.Read);
        foreach (var statement in record.Creation)
        {
            await UndoRecord.WriteAsync(leader, statement);
        }

        var (locking, writing) = (new UndoPass(_scan, record), new UndoPass(_scan, record));
        var writer = new UndoWriter(leader, record.NewEntries(), writing.Conflicts, _packetLimit, _order.SkipsChanged);
        var tables = _scan.Tables.Keys.Select(table => $"; SELECT 1 FROM {Sql.Name(table)} LIMIT 0");
        while (true)
        {
            // From here on no table can be altered. Most of the log is read before a row is locked.
            _ = await leader.RunAsync(string.Concat(tables.Prepend("START TRANSACTION")));
            await _scan.ContinueAsync(leader, Keep, cancellation);
            await CheckTablesAsync(leader);
            await writer.LockAsync(locking.Batch(_order.Batch));
            await _scan.ContinueAsync(leader, Keep, cancellation);
            await writer.WriteAsync(writing.Steps(until: locking.Position));
            await CommitAsync(leader, writing, writer);
            if (locking.IsAtEnd)
            {
                return;
            }

            AfterBatch?.Invoke();
        }

        void Keep(LoggedRow row)
        {
            locking.Keep(row);
            writing.Keep(row);
        }
    }

    private async Task CommitAsync(TableReader leader, UndoPass pass, UndoWriter writer)
    {
        Changed = pass.Conflicts.Rows;
        if (Changed is [var row, ..] && !_order.SkipsChanged)
        {
            throw new RestoreRefusedException($"{row} has changed since; pass --skip-changed to reverse the others");
        }

        _isCommitUnknown = true;
        _ = await leader.RunAsync("COMMIT");
        (_isCommitUnknown, _lockFailures) = (false, 0);

        // The record also counts a batch whose answer was lost.
        Reversed = Math.Max(0, pass.Undone - Plan.Undone) + writer.Reversed;
    }

    private async Task CheckTablesAsync(TableReader leader)
    {
        foreach (var table in _scan.Tables.Values)
        {
            await UndoObstacles.CheckAsync(leader, table);
        }
    }
}
