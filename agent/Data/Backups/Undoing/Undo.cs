using System.Data.Common;
using System.Text;
using MySqlHa.Administration;
using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.SqlText;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>Reverses the rows of one archived transaction on the leader, last row first.</summary>
public sealed class Undo
{
    /// <summary>The statements need these settings.</summary>
    private const string Settings = "SET NAMES utf8mb4, SESSION time_zone = '+00:00',"
        + $" SESSION sql_mode = '{TableReader.SqlMode}'";

    /// <summary>For how many half seconds the archive may lack the leader's transactions.</summary>
    private const int Patience = 40;

    private const int SchemaDenied = 1044;
    private const int ReadOnly = 1290;

    private readonly BackupVault _vault;
    private readonly DbConnection _leader;
    private readonly Dictionary<TableName, UndoTable> _tables = [];
    private readonly UndoRecord _record;
    private GtidSet _checked;

    private Undo(
        BackupVault vault,
        DbConnection leader,
        UndoRecord record,
        (LoggedTransaction, TransactionContent, GtidSet) found)
    {
        _vault = vault;
        _leader = leader;
        _record = record;
        (Transaction, Content, _checked) = found;
    }

    public LoggedTransaction Transaction { get; }

    public TransactionContent Content { get; }

    /// <summary>The rows that have changed since, and are left out.</summary>
    public List<string> Changed { get; private set; } = [];

    /// <summary>The changes that are reversed.</summary>
    public List<RowChange> Rows { get; private set; } = [];

    /// <summary>Tables whose generated columns may get other values. Only <see cref="ApplyAsync"/> checks them.</summary>
    public IEnumerable<TableName> ComputedByZone =>
        _tables.Values.Where(t => t.Shown.StoresByZone).Select(t => t.Name);

    private bool MayHaveCascaded =>
        Content.MayHaveCascaded && Content.Counts.Values.Any(rows => rows.Deleted + rows.Changed > 0);

    /// <summary>Writes nothing. Throws <see cref="NotReversibleException"/> and <see cref="RestoreRefusedException"/>.</summary>
    public static async Task<Undo> PrepareAsync(
        BackupVault vault, DbConnection leader, GtidSet gtid, CancellationToken cancellation)
    {
        try
        {
            return await FindRowsAsync(vault, leader, gtid, cancellation);
        }
        catch (DbException e) when (HasLostLeader(e))
        {
            throw LostLeader(e);
        }
    }

    /// <summary>Runs the statements as one transaction. After an exception the caller closes the connection, which rolls it back.</summary>
    public async Task ApplyAsync(CancellationToken cancellation)
    {
        try
        {
            await WriteAsync(cancellation);
            await CommitAsync();
        }
        catch (DbException e) when (HasLostLeader(e))
        {
            throw LostLeader(e);
        }
    }

    private static bool IsReadOnly(DbException e) => MysqlDriver.ErrorNumber(e) == ReadOnly;

    /// <summary>A server that stops leading refuses writes, and ends its clients' sessions.</summary>
    private static bool HasLostLeader(DbException e) =>
        IsReadOnly(e)
        || (!MysqlSession.IsServersAnswer(e) && MysqlDriver.ErrorNumber(e) != SchemaDenied);

    private static RestoreFailedException LostLeader(DbException e)
    {
        var what = IsReadOnly(e) ? "the server is read-only" : "the connection to the leader ended";
        var why = $"{what}, as after a change of leader ({Quoted.Of(e.Message)});"
            + " check 'mysqlha status', and run the command again";
        return new RestoreFailedException(why, e);
    }

    private static async Task<Undo> FindRowsAsync(
        BackupVault vault, DbConnection leader, GtidSet gtid, CancellationToken cancellation)
    {
        await leader.ExecuteAsync(
            $"{TableReader.Settings}, transaction_isolation = 'REPEATABLE-READ'; {Settings}");
        var (reader, executed) = await CatchUpAsync(vault, leader, cancellation);
        if (!executed.Contains(gtid))
        {
            throw NotFound(gtid, "cluster");
        }

        var rowBytes = Math.Min(1L << 30, MachineMemory.Available() / 4 ?? long.MaxValue);
        var archived = new ArchivedTransactions(reader, _ => { });
        var found = await archived.OneAsync(gtid, rowBytes, cancellation)
            ?? throw NotFound(gtid, "archived log");
        UndoObstacles.Check(found.Content);
        var record = await UndoRecord.ReadAsync(leader, $"{gtid}");
        var remaining = record.Remaining(found.Content.Rows!);
        if (remaining.Count == 0 && found.Content.Rows!.Count > 0)
        {
            throw new RestoreRefusedException($"{gtid} is undone already; list what changed since with 'mysqlha backup find'");
        }

        var undo = new Undo(vault, leader, record, found);
        await undo.RequireUnalteredAsync(reader, executed, cancellation);
        var loggedTables = undo.Content.Rows!.Select(row => row.Table).DistinctBy(one => one.Name);
        foreach (var logged in loggedTables)
        {
            var table = await UndoTable.ReadAsync(leader, logged) ?? throw undo.Refusal(
                $"{logged.Name} has other columns now, or this account cannot see them");
            undo._tables[logged.Name] = table;
            await UndoObstacles.CheckAsync(leader, table, undo.Content);
        }

        try
        {
            (undo.Changed, undo.Rows) = await ChangedRows.FindAsync(leader, undo._tables, remaining);
            var limit = (await leader.RowAsync("SELECT @@max_allowed_packet AS n")).Number("n");
            if (undo.Statements().Any(statement => Encoding.UTF8.GetByteCount(statement.Sql) >= limit))
            {
                throw undo.Refusal("the statement for one of its rows is longer than max_allowed_packet");
            }

            return undo;
        }
        catch (InvalidDataException e)
        {
            throw undo.Refusal(e.Message);
        }
    }

    private static RestoreRefusedException NotFound(GtidSet gtid, string place) => new(
        $"the transaction {gtid} is not in the {place};"
        + " list the transactions with 'mysqlha backup find'");

    /// <summary>The SQL for another client. Its transaction begins with the record, which fails if the script has run before.</summary>
    public IEnumerable<string> Script() =>
        _record.Creation.Prepend(Settings).Append("START TRANSACTION")
            .Concat(_record.Adding(Content.Rows!, Rows))
            .Concat(Statements().Select(statement => statement.Sql))
            .Append("COMMIT");

    /// <summary>Returns the statements, and how many rows each has to meet. None of them overwrites a row that has changed.</summary>
    private IEnumerable<(string Sql, int Rows)> Statements()
    {
        var writer = new RowWriter();
        for (var at = Rows.Count - 1; at >= 0; at--)
        {
            var (logged, before, after) = Rows[at];
            var table = _tables[logged.Name];
            if (before is { } old && after is { } updated)
            {
                writer.Change(cells => table.Update(old, updated, cells));
            }
            else if (after is { } inserted)
            {
                writer.Change(_ => table.Delete(inserted));
            }
            else
            {
                writer.Insert(table.Insert, table.Values(before!.Value));
            }

            if (at == 0)
            {
                writer.Flush();
            }

            while (writer.Ready.TryDequeue(out var statement))
            {
                yield return statement;
            }
        }
    }

    private async Task WriteAsync(CancellationToken cancellation)
    {
        await _record.WriteAsync(_leader, _record.Creation);

        // From here on no table can be altered.
        var locks = _tables.Keys.Select(table => $"; SELECT 1 FROM {Sql.Name(table)} LIMIT 0");
        await _leader.ExecuteAsync(string.Concat(locks.Prepend("START TRANSACTION")));
        var (reader, executed) = await CatchUpAsync(_vault, _leader, cancellation);
        await RequireUnalteredAsync(reader, executed, cancellation);
        foreach (var table in _tables.Values)
        {
            await UndoObstacles.CheckAsync(_leader, table, Content);
        }

        await _record.WriteAsync(_leader, _record.Adding(Content.Rows!, Rows));
        foreach (var batch in Batches.Of(Statements(), s => s.Sql.Length, 500))
        {
            cancellation.ThrowIfCancellationRequested();
            var sql = string.Join(";\n", batch.Select(statement => statement.Sql));
            var met = await _leader.CountAsync(sql);
            if (met != batch.Sum(statement => statement.Rows))
            {
                throw new RestoreRefusedException(
                    "a row changed while the undo ran, or newer rows refer to it by a cascade;"
                    + " run the command again to see which");
            }
        }

        var reversed = Enumerable.Reverse(Rows)
            .Select(row => new RowChange(row.Table, row.After, row.Before))
            .ToList();
        var (wrong, _) = await ChangedRows.FindAsync(_leader, _tables, reversed, withGenerated: true);
        if (wrong.Count > 0)
        {
            throw Refusal($"{wrong[0]} would get other values than it had,"
                + " as when a generated column depends on the time zone");
        }
    }

    private async Task CommitAsync()
    {
        try
        {
            await _leader.ExecuteAsync("COMMIT");
        }
        catch (DbException e) when (!IsReadOnly(e))
        {
            var why = $"the outcome of the commit is unknown, as after a change of leader ({e.Message});"
                + " run the command again, which undoes nothing twice";
            throw new RestoreFailedException(why, e) { LeftSomething = true };
        }
    }

    /// <summary>Waits until the archive has all that the leader has executed now.</summary>
    private static async Task<(ArchiveReader, GtidSet)> CatchUpAsync(
        BackupVault vault, DbConnection leader, CancellationToken cancellation)
    {
        var row = await leader.RowAsync("SELECT @@global.gtid_executed AS executed");
        var executed = row.Gtids("executed");
        for (var attempt = 1; ; attempt++)
        {
            var reader = new ArchiveReader(vault);
            var archive = await reader.KnownAsync(cancellation);
            if (archive.Log is [.., var last] && last.Head.After.Contains(executed))
            {
                return (reader, executed);
            }

            if (attempt >= Patience || archive.Log.IsEmpty)
            {
                var faults = new ArchiveFaults(archive).Unusable(ObjectNames.Logs);
                throw new RestoreRefusedException(
                    $"the archive in {vault.Place} lacks the cluster's newest transactions;"
                    + $" check 'mysqlha status'{faults}");
            }

            await Task.Delay(500, cancellation);
        }
    }

    private NotReversibleException Refusal(string why) => new(why, Content.Counts.Keys);

    private async Task RequireUnalteredAsync(
        ArchiveReader reader, GtidSet executed, CancellationToken cancellation)
    {
        var later = new ArchivedTransactions(
            reader, gap => throw Refusal($"it is unknown whether its tables were altered since. {gap}"));
        var created = new HashSet<TableName>();
        var statements = await later.DdlAsync(executed.Minus(_checked), cancellation);
        foreach (var (by, statement) in statements)
        {
            if (Content.Counts.Keys.FirstOrDefault(table => statement.Alters(table)) is { } altered)
            {
                var shown = Quoted.Of(statement.Shown(100));
                throw Refusal($"{altered} was altered since, by {by.Gtid}: {shown}");
            }

            var dropsConstraint = statement.Ddl is { DropsConstraint: true };
            var dropsTable = statement.DropsSchema || statement.Ddl is { Verb: "DROP TABLE" };
            var mayDropCascade = dropsConstraint || dropsTable;
            var isNew = statement.Ddl is { } ddl && ddl.Tables.All(created.Contains);
            if (mayDropCascade && !isNew && MayHaveCascaded)
            {
                var what = dropsConstraint ? "has lost a constraint" : "was dropped";
                throw Refusal($"{statement.Target} {what} since, by {by.Gtid},"
                    + " so a cascade to its rows cannot be ruled out");
            }

            if (statement.Ddl is { Verb: "CREATE TABLE" } && !statement.Tokens.Has("EXISTS"))
            {
                _ = created.Add(statement.Target);
            }

            created.ExceptWith(statement.Ddl?.NewNames ?? []);
        }

        _checked = executed;
    }
}
