using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.Fuzz;

namespace MySqlHa.Tests.Units.Fuzz;

/// <summary>The readers that interpret the statements of a binary log. They check no sums, so each mutation reaches them.</summary>
internal static class StatementLogTargets
{
    private const string Log = "binlog.000001";
    private static readonly Guid Server = Guid.Parse("11111111-aaaa-11ef-8000-000000000001");

    private static readonly byte[] Tables = Logged(
        "CREATE TABLE IF NOT EXISTS a (v INT) ENGINE = MERGE", "CREATE TABLE b LIKE a", "RENAME TABLE b TO t.c",
        "ALTER TABLE c ADD id INT AUTO_INCREMENT PRIMARY KEY, RENAME d", "TRUNCATE a", "DROP TABLE a, d", "DROP SCHEMA t");

    private static readonly byte[] Scheduled = Logged(
        "CREATE DEFINER = `a`@`%` EVENT IF NOT EXISTS e ON SCHEDULE EVERY 1 DAY DISABLE ON REPLICA DO DELETE FROM a",
        "ALTER EVENT t.e RENAME TO t.f ENABLE", "DROP EVENT IF EXISTS f");

    public static readonly IReadOnlyList<FuzzTarget> All =
    [
        new("replayed numberings", [Tables], bytes => Numbering().ReadReplayed(bytes), _ => false),
        FileTargets.OnDisk("logged numberings", Log, [Tables], ReadNumberings, e => e is SupervisionException),
        FileTargets.OnDisk("logged events", Log, [Scheduled], path => _ = new EventLog().After([new FileInfo(path)], GtidSet.Empty))
            with { Slowness = 10 },
    ];

    private static NumberingLog Numbering() => new(new Numberings(NumberingState.Unknown with { Keyless = [] }));

    /// <summary>The second call resumes where the first has ended.</summary>
    private static void ReadNumberings(string path)
    {
        var (log, position) = (Numbering(), new BinlogPosition(Path.GetDirectoryName(path)!));
        log.ReadNew(position, leads: () => false);
        log.ReadNew(position, leads: () => true);
    }

    private static byte[] Logged(params string[] statements)
    {
        var log = new LogWriter().Head(Server, 3);
        foreach (var (index, statement) in statements.Index())
        {
            _ = log.Definition(Server, 4 + index, statement).Rows(Server, 1 + index, "tag", size: 4);
        }

        return log.ToBytes();
    }
}
