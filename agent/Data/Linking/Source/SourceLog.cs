using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Tables;
using static System.FormattableString;

namespace MySqlHa.Linking;

/// <summary>Finds places in the source's binary log.</summary>
internal static partial class SourceLog
{
    /// <summary>A binary log begins with four magic bytes.</summary>
    private const int FirstEvent = 4;

    public static Task<string> EndStatementAsync(TableReader source) => source.UseAsync(connection =>
    {
        var version = Version.Parse(connection.ServerVersion.Split('-')[0]);
        var hasNewName = version >= new Version(8, 2);
        return Task.FromResult(hasNewName ? "SHOW BINARY LOG STATUS" : "SHOW MASTER STATUS");
    });

    public static LinkPosition PositionIn(Row status) =>
        new(status.Text("File"), status.Number("Position"), NewUuid(), 0);

    public static async Task<LinkPosition> EndAsync(TableReader source) =>
        PositionIn(await source.RowAsync(await EndStatementAsync(source)));

    public static string NewUuid() => Guid.NewGuid().ToString();

    public static string Events(string file, long offset) =>
        Invariant($"SHOW BINLOG EVENTS IN {Sql.Quoted(file)} FROM {offset}");

    /// <summary>
    /// The place of the first transaction that the cluster lacks. The cluster commits in the source's order, so for transactions without
    /// a GTID their number is enough.
    /// </summary>
    public static async Task<LinkPosition> AdvanceAsync(
        TableReader source, LinkPosition known, GtidSet executed)
    {
        var applied = executed.OnlyServer(known.Uuid).Count;
        var counted = known.Counted;
        if (applied < counted)
        {
            throw LinkSessions.Refused("the cluster has lost transactions of the source; run 'mysqlha link start --again'");
        }

        var found = await FindAsync(source, known, CountUntilMissing);
        return found with { Counted = Math.Min(counted, applied) };

        bool CountUntilMissing(GtidSet? gtid)
        {
            if (gtid is not null)
            {
                return !executed.Contains(gtid);
            }

            counted++;
            return counted > applied;
        }
    }

    /// <summary>The place after the transaction that begins here.</summary>
    public static Task<LinkPosition> AfterAsync(TableReader source, LinkPosition start)
    {
        var transactions = 0;
        return FindAsync(source, start, _ =>
        {
            transactions++;
            return transactions > 1;
        });
    }

    /// <summary>MySQL lists the events of a compressed transaction at its end, and without a length. The end has only 32 bits.</summary>
    public static bool IsCompressed(Row found) => (uint)found.Number("End_log_pos") == (uint)found.Number("Pos");

    /// <summary>Null: the event is no statement, or one about the system's tables.</summary>
    public static LoggedStatement? StatementIn(Row found)
    {
        var info = found.Text("Info");
        if (found["Event_type"] is not ("Query" or "Execute_load_query") || info == "BEGIN")
        {
            return null;
        }

        var use = Use().Match(info);
        var schema = use.Groups[1].Value.Replace("``", "`", StringComparison.Ordinal);
        var statement = new LoggedStatement(schema, info[use.Length..]);
        var named = statement.Ddl?.Tables ?? [statement.Target];
        var isAboutSystem = named.All(
            table => table.Name.Length > 0 && !UserSchemas.Include(table.Schema));
        return isAboutSystem ? null : statement;
    }

    /// <summary>The tables that a name may mean. The list of events does not tell its character set.</summary>
    public static IEnumerable<TableName> TablesMatching(TableName written, IEnumerable<TableName> known)
    {
        var text = written.ToString();
        var equal = known
            .Where(table => text.Equals(table.ToString(), StringComparison.OrdinalIgnoreCase))
            .ToList();
        var isCertain = equal.Count > 0 || (Ascii.IsValid(text) && !text.Contains('?'));
        return isCertain ? equal : known.Where(table => !Ascii.IsValid(table.ToString()));
    }

    /// <summary>The first transaction that is wanted, or else the end of the log.</summary>
    /// <param name="isWanted">Gets the GTID of each transaction in turn, or null.</param>
    private static async Task<LinkPosition> FindAsync(TableReader source, LinkPosition known, Func<GtidSet?, bool> isWanted) =>
        await ScanAsync(source, known, await EndAsync(source), e => e.Text("Event_type") switch
        {
            "Anonymous_Gtid" => isWanted(null),
            "Gtid" or "Gtid_tagged_log_event" or "Gtid_tagged" =>
                isWanted(GtidSet.Parse(e.Text("Info").Split('\'')[1])),
            _ => false,
        });

    /// <summary>The place of the first event that is wanted, or else the end.</summary>
    public static async Task<LinkPosition> ScanAsync(
        TableReader source, LinkPosition known, LinkPosition end, Func<Row, bool> isWanted)
    {
        var files = known.File == end.File
            ? [end.File]
            : await source.ColumnAsync("SHOW BINARY LOGS");
        if (!files.Contains(known.File))
        {
            throw LinkSessions.Refused(
                $"the source has purged {known.File}, which the cluster needs;"
                + " let it keep its binary logs longer, and run 'mysqlha link start --again'");
        }

        foreach (var file in files[files.IndexOf(known.File)..(files.IndexOf(end.File) + 1)])
        {
            var start = await source.UseAsync(async connection => await connection
                .StreamAsync(Events(file, file == known.File ? known.Offset : FirstEvent))
                .TakeWhile(e => file != end.File || e.Number("Pos") < end.Offset || IsCompressed(e))
                .FirstOrDefaultAsync(isWanted));
            if (start is not null)
            {
                return known with { File = file, Offset = start.Number("Pos") };
            }
        }

        return known with { File = end.File, Offset = end.Offset };
    }

    [GeneratedRegex(@"\Ause `((?:[^`]|``)*)`; ")]
    private static partial Regex Use();
}
