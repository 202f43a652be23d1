using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Backups;

/// <summary>
/// Which changes of rows of one transaction are undone. Each undo adds its entries in the transaction that reverses the rows, so they are
/// wherever those rows are: after a failover, in a backup, and no longer once the undo itself is undone. New entries continue the numbers
/// of those that were read, so of two undos that read the same record, the primary key lets only one commit.
/// </summary>
/// <param name="entries">The changes are numbered from 1, in the order of the log.</param>
internal sealed class UndoRecord(string gtid, bool hasTable, List<(long Entry, long First, long Last)> entries)
{
    /// <summary>An ordinary schema, because the application's account may not write in the cluster's own.</summary>
    public const string Schema = "mysqlha_undo";

    private const string Table = $"{Schema}.undone";

    private const int SchemaDenied = 1044, UnknownSchema = 1049, Duplicate = 1062, TableDenied = 1142, UnknownTable = 1146;

    /// <summary>They commit, so they run before the transaction.</summary>
    public IReadOnlyList<string> Creation => hasTable
        ? []
        :
        [
            $"CREATE SCHEMA IF NOT EXISTS {Schema}",
            $"CREATE TABLE IF NOT EXISTS {Table} (gtid VARCHAR(100) CHARACTER SET ascii NOT NULL, entry BIGINT NOT NULL,"
                + " first_change BIGINT NOT NULL, last_change BIGINT NOT NULL, undone_at DATETIME(6) NOT NULL, PRIMARY KEY (gtid, entry))"
                + " ENGINE = InnoDB",
        ];

    public static async Task<UndoRecord> ReadAsync(DbConnection leader, string gtid)
    {
        try
        {
            var rows = await leader.QueryAsync($"SELECT entry, first_change, last_change FROM {Table} WHERE gtid = {Sql.Quoted(gtid)}");
            return new(gtid, hasTable: true, [.. rows.Select(r => (r.Number("entry"), r.Number("first_change"), r.Number("last_change")))]);
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) is UnknownSchema or UnknownTable)
        {
            return new(gtid, hasTable: false, []);
        }
        catch (DbException e) when (IsDenied(e))
        {
            throw Denied();
        }
    }

    /// <summary>Runs statements of <see cref="Creation"/> or <see cref="Adding"/>.</summary>
    public async Task WriteAsync(DbConnection leader, IEnumerable<string> statements)
    {
        try
        {
            foreach (var statement in statements)
            {
                await leader.ExecuteAsync(statement);
            }
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == Duplicate)
        {
            throw new RestoreRefusedException($"another command has undone {gtid} meanwhile; run this one again to see what is left");
        }
        catch (DbException e) when (IsDenied(e))
        {
            throw Denied();
        }
    }

    /// <summary>The changes that are not undone.</summary>
    /// <param name="all">All changes of the transaction.</param>
    public List<T> Remaining<T>(List<T> all)
    {
        var isUndone = new bool[all.Count];
        foreach (var (_, first, last) in entries.Where(entry => entry.First >= 1 && entry.First <= Math.Min(entry.Last, all.Count)))
        {
            isUndone.AsSpan((int)(first - 1)..(int)Math.Min(last, all.Count)).Fill(true);
        }

        return [.. all.Where((_, index) => !isUndone[index])];
    }

    /// <summary>The statements that record some changes as undone.</summary>
    /// <param name="all">All changes of the transaction.</param>
    /// <param name="undone">A part of them, in the same order.</param>
    public IEnumerable<string> Adding<T>(List<T> all, List<T> undone)
        where T : IEquatable<T>
    {
        var next = entries.Select(entry => entry.Entry).DefaultIfEmpty().Max() + 1;
        var rows = Ranges(all, undone).Select(
            (range, n) => FormattableString.Invariant($"({Sql.Quoted(gtid)}, {next + n}, {range.First}, {range.Last}, UTC_TIMESTAMP(6))"));
        return rows.Chunk(1000).Select(
            some => $"INSERT INTO {Table} (gtid, entry, first_change, last_change, undone_at) VALUES {string.Join(", ", some)}");
    }

    private static bool IsDenied(DbException e) => MysqlDriver.ErrorNumber(e) is SchemaDenied or TableDenied;

    private static RestoreRefusedException Denied() => new(
        $"this account may not use the record of what is undone; run GRANT SELECT, INSERT, CREATE ON {Schema}.* for it");

    private static List<(int First, int Last)> Ranges<T>(List<T> all, List<T> some)
        where T : IEquatable<T>
    {
        var ranges = new List<(int First, int Last)>();
        for (int number = 1, found = 0; found < some.Count; number++)
        {
            if (!all[number - 1].Equals(some[found]))
            {
                continue;
            }

            found++;
            if (ranges is [.., var open] && open.Last == number - 1)
            {
                ranges[^1] = (open.First, number);
            }
            else
            {
                ranges.Add((number, number));
            }
        }

        return ranges;
    }
}
