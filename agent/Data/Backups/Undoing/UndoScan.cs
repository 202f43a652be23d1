using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>
/// Reads the archived log from the first chosen transaction up to the leader's newest one. It keeps the chosen changes, and the later ones
/// that may be in their way. Throws <see cref="NotReversibleException"/> and <see cref="RestoreRefusedException"/>.
/// </summary>
internal sealed class UndoScan(BackupVault vault, UndoOrder order) : IDisposable
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(200);

    /// <summary>For how long the archive may get no closer to the leader's transactions.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>The rows of the transaction that is being read. Its commit time is known only at its end.</summary>
    private readonly RowFile _current = new();
    private readonly WatchedRows _watched = new();
    private readonly LaterDdl _ddl = new();
    private readonly HashSet<TableName> _lost = [];
    private readonly HashSet<TableName> _parents = [];
    private readonly Dictionary<TableName, UndoTable?> _shapes = [];
    private GtidSet _start = GtidSet.Empty;
    private GtidSet? _end;
    private string? _obstacle;

    public RowFile Rows { get; } = new();

    /// <summary>The tables with chosen changes.</summary>
    public Dictionary<TableName, UndoTable> Tables { get; } = [];

    /// <summary>The oldest chosen transaction.</summary>
    public (LoggedTransaction Transaction, TransactionContent Content)? First { get; private set; }

    public LoggedTransaction? Last { get; private set; }

    /// <summary>The number of chosen transactions with changes that the filter leaves out.</summary>
    public long Parts { get; private set; }

    /// <summary>The number of chosen statements that changed no row, such as CREATE TABLE.</summary>
    public long KeptDdl { get; private set; }

    /// <summary>What the archive lacks of the chosen time.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>The transactions that have been read.</summary>
    public GtidSet Read => _end!.Minus(_start);

    /// <summary>Only the first call chooses transactions.</summary>
    /// <param name="stays">Gets each later change that is added to <see cref="Rows"/>.</param>
    public async Task ContinueAsync(TableReader leader, Action<LoggedRow>? stays, CancellationToken cancellation)
    {
        var (reader, executed) = await CatchUpAsync(leader, cancellation);
        var archive = new ArchivedTransactions(reader, gap => _obstacle ??= $"it is unknown what happened to its tables since. {gap}");
        var chooses = _end is null;
        if (chooses)
        {
            _start = await StartAsync(reader, executed, cancellation);
        }

        await foreach (var (one, content) in archive.AmongAsync(executed.Minus(_end ?? _start), () => Collect(chooses), cancellation))
        {
            // Only its own GTID chooses an undo. It is no conflict either: the record tells what it has reversed.
            var isUndo = content.Counts.ContainsKey(UndoRecord.Name);
            if (chooses && order.Includes(one) && (!isUndo || order.Transactions?.Count == 1))
            {
                await ChooseAsync(leader, one, content);
            }
            else if (!isUndo && !content.IsPartial && _obstacle is null)
            {
                foreach (var row in _current.OldestFirst())
                {
                    Keep(row with { Gtid = one.Gtid }, stays);
                }
            }

            foreach (var statement in content.Statements)
            {
                Note(_ddl.Judge(one, statement, Tables.Keys));
            }

            if (_obstacle is not null && !_ddl.MayHaveCascaded && First is not null && order.Transactions?.Count == 1)
            {
                break;
            }
        }

        _end = executed;
        if (_obstacle is not null)
        {
            throw new NotReversibleException(_obstacle, []);
        }
    }

    /// <summary>Completes a refusal with every table that may have lost rows, and with the moment to restore.</summary>
    public async Task<NotReversibleException> RefusalAsync(TableReader leader, NotReversibleException why)
    {
        var children = await UndoObstacles.DescendantsAsync(leader, _parents);
        return new(why.Message, [.. _lost, .. why.Tables, .. children]) { Before = First?.Transaction.Gtid };
    }

    public void Dispose()
    {
        _current.Dispose();
        Rows.Dispose();
    }

    private static RestoreRefusedException NotFound(GtidSet gtids, string place) => new(
        $"{RestorePlanner.Shortened(gtids)} is not in the {place}; list the transactions with 'mysqlha backup find'");

    /// <summary>Returns the transactions that need not be read.</summary>
    private async Task<GtidSet> StartAsync(ArchiveReader reader, GtidSet executed, CancellationToken cancellation)
    {
        if (order.Transactions is not { } chosen)
        {
            return await new ArchivedTransactions(reader, Notes.Add).BeforeAsync(order.Since, cancellation);
        }

        if (!executed.Contains(chosen))
        {
            throw NotFound(chosen.Minus(executed), "cluster");
        }

        var before = await new ArchivedTransactions(reader, Notes.Add).BeforeAsync(chosen, cancellation) ?? executed;
        return chosen.Common(before) is { IsEmpty: false } missing ? throw NotFound(missing, "archived log") : before;
    }

    private Action<RowChange> Collect(bool chooses)
    {
        _current.Clear();
        var number = 0L;
        LoggedTable? table = null;
        var isWanted = false;
        return change =>
        {
            number++;
            if (!ReferenceEquals(table, change.Table))
            {
                table = change.Table;
                isWanted = _obstacle is null && (Tables.ContainsKey(table.Name) || (chooses && IsChoosable(table.Name)));
            }

            if (isWanted)
            {
                _current.Add(new LoggedRow(change, number));
            }
        };
    }

    private bool IsChoosable(TableName table) => UserSchemas.Include(table.Schema) && order.Filter.Includes(table);

    private async Task ChooseAsync(TableReader leader, LoggedTransaction one, TransactionContent content)
    {
        var tables = new List<TableName>();
        foreach (var (name, logged) in content.Tables.Where(table => IsChoosable(table.Key)))
        {
            var shape = _shapes.TryGetValue(name, out var known)
                ? known
                : _shapes[name] = await leader.UseAsync(session => UndoTable.ReadAsync(session, logged, order.Filter, _shapes.Count));
            if (order.Filter.Columns.IsEmpty || (content.Counts[name].Changed > 0 && shape?.Filtered is not { Count: 0 }))
            {
                tables.Add(name);
                if (shape?.Describes(logged) != true)
                {
                    Note(new($"{name} was altered since, or this account cannot see it", []));
                }
            }
        }

        var statements = order.Transactions?.Count == 1 ? content.Statements : ChooseDdl(content);
        if (tables.Count + statements.Count == 0)
        {
            return;
        }

        Note(UndoObstacles.InLog(one, content, statements));
        var (isChosen, mayHaveCascaded) = _obstacle is null ? ChooseRows(one, content, tables) : (true, tables.FindAll(Overwrites));
        if (isChosen)
        {
            First ??= (one, content);
            Last = one;
            _lost.UnionWith(tables);
        }

        foreach (var parent in mayHaveCascaded.Where(content.MayBeReferredTo))
        {
            _ = _parents.Add(parent);
            _ddl.NoteCascade();
        }

        bool Overwrites(TableName table) => content.Counts[table] is { Deleted: > 0 } or { Changed: > 0 };
    }

    /// <summary>Returns the statements that may have lost rows. The others stay.</summary>
    private List<LoggedStatement> ChooseDdl(TransactionContent content)
    {
        var chosen = content.Statements.FindAll(one => order.Filter.Includes(one) && one.Target.Schema != UndoRecord.Schema);
        KeptDdl += chosen.RemoveAll(one => one.Tokens[0] == "CREATE" || one.Kind is StatementKind.NoData or StatementKind.Code);
        return chosen;
    }

    /// <summary>Returns whether it has chosen a change, and the tables in which one deleted a row or changed an indexed column.</summary>
    private (bool, List<TableName>) ChooseRows(LoggedTransaction one, TransactionContent content, List<TableName> tables)
    {
        var (gtid, count, isPart) = (one.Gtid, 0L, false);
        var parents = new HashSet<UndoTable>();
        foreach (var logged in _current.OldestFirst())
        {
            var row = logged with { Gtid = gtid, IsChosen = true };
            var name = row.Change.Table.Name;
            var step = tables.Contains(name) ? new RowStep(row, _shapes[name]!, []) : null;
            if (step is null or { IsEmpty: true } or { IsUpdate: false, Table.Filtered: not null })
            {
                Keep(row with { IsChosen = false }, stays: null);
                continue;
            }

            Tables[name] = step.Table;
            step.Table.Chosen.Add(step);
            _watched.Watch(step);
            Rows.Add(row);
            count++;
            isPart |= step.IsPart;
            if (step.Wrong is null || step.Columns.Exists(step.Table.Indexed.Contains))
            {
                _ = parents.Add(step.Table);
            }
        }

        var all = content.Counts.Values.Sum(rows => rows.Inserted + rows.Changed + rows.Deleted);
        Parts += count > 0 && (isPart || count < all) ? 1 : 0;
        return (count > 0, [.. parents.Select(table => table.Name)]);
    }

    private void Keep(LoggedRow row, Action<LoggedRow>? stays)
    {
        if (Tables.TryGetValue(row.Change.Table.Name, out var table) && _watched.MayConcern(new RowStep(row, table, [])))
        {
            Rows.Add(row);
            stays?.Invoke(row);
        }
    }

    /// <summary>The reading goes on after an obstacle, to find all tables that have to be restored instead.</summary>
    private void Note(NotReversibleException? obstacle)
    {
        _obstacle ??= obstacle?.Message;
        _lost.UnionWith(obstacle?.Tables ?? []);
    }

    /// <summary>Waits until the archive has all that the leader has executed now.</summary>
    private async Task<(ArchiveReader, GtidSet)> CatchUpAsync(TableReader leader, CancellationToken cancellation)
    {
        var executed = (await leader.RowAsync("SELECT @@global.gtid_executed AS executed")).Gtids("executed");
        var (distance, since) = ((Transactions: -1L, InPart: 0L), 0L);
        while (true)
        {
            var reader = new ArchiveReader(vault);
            var archive = await reader.KnownAsync(cancellation);
            var head = archive.Log.LastOrDefault()?.Head;
            var lacking = executed.Minus(head?.After ?? GtidSet.Empty);
            if (head is not null && lacking.IsEmpty)
            {
                return (reader, executed);
            }

            // A large transaction is archived in parts.
            var now = (lacking.Count, head?.Part is { } part && lacking.Contains(GtidSet.Parse(part)) ? head.PartAt : 0);
            (distance, since) = now == distance ? (distance, since) : (now, Stopwatch.GetTimestamp());
            if (head is null || Stopwatch.GetElapsedTime(since) > Patience)
            {
                var faults = new ArchiveFaults(archive).Unusable(ObjectNames.Logs);
                throw new RestoreRefusedException(
                    $"the archive in {vault.Place} lacks the cluster's newest transactions; check 'mysqlha status'{faults}");
            }

            await Task.Delay(Poll, cancellation);
        }
    }
}
