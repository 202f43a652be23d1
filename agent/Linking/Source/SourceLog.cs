using MySqlHa.Model;
using MySqlHa.Replication;
using static System.FormattableString;

namespace MySqlHa.Linking;

/// <summary>Finds places in the source's binary log.</summary>
internal static class SourceLog
{
    private const int FirstEvent = 4;

    public static Task<string> EndStatementAsync(TableReader source) => source.UseAsync(connection => Task.FromResult(
        Version.Parse(connection.ServerVersion.Split('-')[0]) >= new Version(8, 2) ? "SHOW BINARY LOG STATUS" : "SHOW MASTER STATUS"));

    public static LinkPosition PositionIn(Row status) => new(status.Text("File"), status.Number("Position"), NewUuid(), 0);

    public static async Task<LinkPosition> EndAsync(TableReader source) =>
        PositionIn(await source.RowAsync(await EndStatementAsync(source)));

    public static string NewUuid() => Guid.NewGuid().ToString();

    public static string Events(string file, long offset) => Invariant($"SHOW BINLOG EVENTS IN {Sql.Quoted(file)} FROM {offset}");

    /// <summary>
    /// The place of the first transaction that the cluster lacks. The cluster commits in the source's order, so for transactions without
    /// a GTID their number is enough.
    /// </summary>
    public static async Task<LinkPosition> AdvanceAsync(TableReader source, LinkPosition known, GtidSet executed)
    {
        var (applied, counted) = (executed.OnlyServer(known.Uuid).Count, known.Counted);
        if (applied < counted)
        {
            throw LinkSessions.Refused("the cluster has lost transactions of the source; run 'mysqlha link start --again'");
        }

        var found = await FindAsync(source, known, gtid => gtid is null ? ++counted > applied : !executed.Contains(gtid));
        return found with { Counted = Math.Min(counted, applied) };
    }

    /// <summary>The place after the transaction that begins here.</summary>
    public static Task<LinkPosition> AfterAsync(TableReader source, LinkPosition start)
    {
        var seen = 0;
        return FindAsync(source, start, _ => ++seen > 1);
    }

    /// <summary>The first transaction that is wanted, or else the end of the log.</summary>
    /// <param name="isWanted">Gets the GTID of each transaction in turn, or null.</param>
    private static async Task<LinkPosition> FindAsync(TableReader source, LinkPosition known, Func<GtidSet?, bool> isWanted)
    {
        var end = await EndAsync(source);
        var files = await source.ColumnAsync("SHOW BINARY LOGS");
        if (!files.Contains(known.File))
        {
            throw LinkSessions.Refused($"the source has purged {known.File}, which the cluster needs; let it keep its binary logs longer,"
                + " and run 'mysqlha link start --again'");
        }

        foreach (var file in files[files.IndexOf(known.File)..(files.IndexOf(end.File) + 1)])
        {
            var start = await source.UseAsync(async connection => await connection
                .StreamAsync(Events(file, file == known.File ? known.Offset : FirstEvent))
                .TakeWhile(e => file != end.File || e.Number("Pos") < end.Offset)
                .FirstOrDefaultAsync(e => e.Text("Event_type") switch
                {
                    "Anonymous_Gtid" => isWanted(null),
                    "Gtid" or "Gtid_tagged_log_event" or "Gtid_tagged" => isWanted(GtidSet.Parse(e.Text("Info").Split('\'')[1])),
                    _ => false,
                }));
            if (start is not null)
            {
                return known with { File = file, Offset = start.Number("Pos") };
            }
        }

        return known with { File = end.File, Offset = end.Offset };
    }
}
