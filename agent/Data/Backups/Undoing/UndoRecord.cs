using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>
/// Which changes of rows are undone. Each undo adds its entries in the transaction that reverses the rows, so they are wherever those rows
/// are: after a failover, in a backup, and no longer once the undo itself is undone. New entries continue the numbers of those that were
/// read, so of two undos that read the same record, the primary key lets only one commit.
/// </summary>
internal sealed class UndoRecord
{
    /// <summary>An ordinary schema, because the application's account may not write in the cluster's own.</summary>
    public const string Schema = "mysqlha_undo";

    public const string Table = $"{Schema}.undone";

    private const int SchemaDenied = 1044, UnknownSchema = 1049, Duplicate = 1062, TableDenied = 1142, UnknownTable = 1146;

    /// <summary>For each transaction and choice of columns, ranges of changes in ascending order. No columns: the whole change.</summary>
    private readonly Dictionary<string, List<(int[] Columns, List<(long First, long Last)> Ranges)>> _undone = [];
    private readonly Dictionary<string, long> _lastEntry = [];
    private bool _hasTable = true;

    public static TableName Name { get; } = new(Schema, "undone");

    /// <summary>They commit, so they run before the transaction.</summary>
    public IReadOnlyList<string> Creation => _hasTable
        ? []
        :
        [
            $"CREATE SCHEMA IF NOT EXISTS {Schema}",
            $"CREATE TABLE IF NOT EXISTS {Table} (gtid VARCHAR(100) CHARACTER SET ascii NOT NULL, entry BIGINT NOT NULL,"
                + " first_change BIGINT NOT NULL, last_change BIGINT NOT NULL, only_columns TEXT CHARACTER SET ascii NOT NULL,"
                + " undone_at DATETIME(6) NOT NULL, PRIMARY KEY (gtid, entry)) ENGINE = InnoDB",
        ];

    public static Task<UndoRecord> ReadAsync(TableReader leader, GtidSet transactions) =>
        leader.UseAsync(connection => ReadAsync(connection, transactions));

    private static async Task<UndoRecord> ReadAsync(DbConnection leader, GtidSet transactions)
    {
        var record = new UndoRecord();
        try
        {
            var query = $"SELECT gtid, entry, first_change, last_change, only_columns FROM {Table}"
                + $" WHERE GTID_SUBSET(gtid, {Sql.Quoted($"{transactions}")}) ORDER BY first_change";
            await foreach (var row in leader.StreamAsync(query))
            {
                record.Note(row);
            }
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) is UnknownSchema or UnknownTable)
        {
            record._hasTable = false;
        }
        catch (DbException e) when (IsDenied(e))
        {
            throw Denied();
        }

        return record;
    }

    /// <summary>Runs statements of <see cref="Creation"/> or <see cref="NewEntries.Adding"/>.</summary>
    public static async Task WriteAsync(TableReader leader, string statements)
    {
        try
        {
            _ = await leader.RunAsync(statements);
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == Duplicate)
        {
            throw new RestoreRefusedException("another command has undone these rows meanwhile; run this one again to see what is left");
        }
        catch (DbException e) when (IsDenied(e))
        {
            throw Denied();
        }
    }

    /// <summary>Returns what is left of a change; null: nothing.</summary>
    public RowStep? Remaining(LoggedRow row, UndoTable table)
    {
        var entries = _undone.GetValueOrDefault(row.Gtid)?.FindAll(entry => Contains(entry.Ranges, row.Number)) ?? [];
        return entries.Exists(entry => entry.Columns.Length == 0)
            || new RowStep(row, table, entries.SelectMany(entry => entry.Columns)) is not { IsEmpty: false } step
            ? null
            : step;
    }

    public NewEntries NewEntries() => new(new Dictionary<string, long>(_lastEntry));

    private static bool Contains(List<(long First, long Last)> ranges, long number)
    {
        var before = ~ranges.BinarySearch((number, long.MaxValue)) - 1;
        return before >= 0 && ranges[before].Last >= number;
    }

    private static bool IsDenied(DbException e) => MysqlDriver.ErrorNumber(e) is SchemaDenied or TableDenied;

    private static RestoreRefusedException Denied() => new(
        $"this account may not use the record of what is undone; run GRANT SELECT, INSERT, CREATE ON {Schema}.* for it");

    private void Note(Row row)
    {
        var gtid = row.Text("gtid");
        int[] columns =
        [
            .. row.Text("only_columns").Split(',', StringSplitOptions.RemoveEmptyEntries)
                .Select(column => int.Parse(column, CultureInfo.InvariantCulture)),
        ];
        _ = _undone.TryAdd(gtid, []);
        var known = _undone[gtid];
        if (known.Find(entry => entry.Columns.SequenceEqual(columns)).Ranges is not { } ranges)
        {
            known.Add((columns, ranges = []));
        }

        ranges.Add((row.Number("first_change"), row.Number("last_change")));
        _lastEntry[gtid] = Math.Max(_lastEntry.GetValueOrDefault(gtid), row.Number("entry"));
    }
}
