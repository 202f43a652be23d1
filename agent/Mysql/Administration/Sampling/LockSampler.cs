using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// Finds who holds the locks for which clients wait. It asks only about the longest waiter of each table: data_lock_waits has a row for
/// each pair in a queue, data_locks one for each locked row, and InnoDB stands still while it lists them. Its calls block the thread.
/// </summary>
internal sealed class LockSampler
{
    private const int MostTables = 5;
    private const int LongestChain = 4;

    private const string Transactions =
        "SELECT trx_id AS trx, trx_mysql_thread_id AS id, trx_requested_lock_id AS wants FROM information_schema.INNODB_TRX";

    private const string Pending =
        """
        SELECT OWNER_THREAD_ID AS thread, OBJECT_TYPE AS kind, OBJECT_SCHEMA AS db, OBJECT_NAME AS name, LOCK_TYPE AS mode
          FROM performance_schema.metadata_locks WHERE LOCK_STATUS = 'PENDING'
        """;

    private readonly Dictionary<long, string> _tables = [];

    /// <summary>Tables may be renamed, and finding one reads a row for each.</summary>
    public void ForgetNames() => _tables.Clear();

    /// <summary>Also gives the waiting sessions their state, which MySQL does not show for row locks.</summary>
    public List<SampledLock> OfRows(DbConnection connection, List<SampledSession> sessions)
    {
        var transactions = connection.QueryAll(Transactions)[0];
        var waiting = transactions.Where(trx => trx["wants"] is not null).DistinctBy(trx => trx["id"])
            .ToDictionary(trx => trx.Number("id"));
        var goneOn = GoneOn(connection, sessions.Where(session => waiting.ContainsKey(session.Id)));
        var waiters = new List<SampledSession>();
        for (var i = 0; i < sessions.Count; i++)
        {
            if (sessions[i].State is not null && waiting.ContainsKey(sessions[i].Id) && !goneOn.Contains(sessions[i].Id))
            {
                sessions[i] = sessions[i] with { State = TimeIn.RowLock };
                waiters.Add(sessions[i]);
            }
        }

        var byId = transactions.DistinctBy(trx => trx["trx"]).ToDictionary(trx => trx.Text("trx"));
        var tables = waiters.GroupBy(waiter => SpaceOf(waiting[waiter.Id].Text("wants")));
        return
        [
            .. from same in tables.OrderByDescending(same => same.Count()).Take(MostTables)
               let longest = same.MaxBy(waiter => waiter.Milliseconds)!
               let holder = RowHolder(connection, waiting[longest.Id], byId)
               select new SampledLock($"rows of {TableOf(connection, same.Key)}", holder, longest.ToPast(), same.Count()),
        ];
    }

    /// <summary>Locks of tables, schemas and the server, and those of GET_LOCK.</summary>
    public static List<SampledLock> OfObjects(DbConnection connection, List<SampledSession> sessions)
    {
        var pending = connection.QueryAll(Pending)[0];
        var waiting = pending.Select(wait => wait.Number("thread")).ToHashSet();
        var clients = sessions.Where(session => session.State is not null).ToDictionary(session => session.Thread);
        var found = new List<SampledLock>();
        var objects = pending.GroupBy(wait => (wait["kind"], wait["db"], wait["name"]));
        foreach (var same in objects.OrderByDescending(same => same.Count()).Take(MostTables))
        {
            var waiters = same.Select(wait => clients.GetValueOrDefault(wait.Number("thread"))).OfType<SampledSession>().ToList();
            if (waiters.MaxBy(waiter => waiter.Milliseconds) is not { } longest)
            {
                continue;
            }

            // Readers queue behind an ALTER that waits too, so the holder may conflict only with that one's mode.
            var ofEachMode = string.Join(", ", same.DistinctBy(wait => wait["mode"]).Select(wait => wait.Number("thread")));
            var holders = connection.QueryAll(
                $"SELECT h.OWNER_THREAD_ID AS thread FROM {MetadataLocks.Conflicts} AND w.OWNER_THREAD_ID IN ({ofEachMode})"
                + " AND w.OWNER_THREAD_ID <> h.OWNER_THREAD_ID")[0];
            var root = holders.Select(holder => holder.Number("thread")).OrderBy(waiting.Contains).FirstOrDefault();
            found.Add(new SampledLock(NameOf(same.First()), Session(connection, "THREAD_ID", root), longest.ToPast(), waiters.Count));
        }

        return found;
    }

    /// <summary>The sessions that have ended their statement since it was read, so that another one may be the one that waits.</summary>
    private static HashSet<long> GoneOn(DbConnection connection, IEnumerable<SampledSession> waiters)
    {
        var young = waiters.Where(session => session.Milliseconds < 1000).ToDictionary(session => session.Id);
        var now = young.Count == 0 ? [] : SampledSessions.Read(connection, $"PROCESSLIST_ID IN ({string.Join(", ", young.Keys)})");
        var same = now.Where(one => (one.Number, one.Statement) == (young[one.Id].Number, young[one.Id].Statement));
        return [.. young.Keys.Except(same.Select(one => one.Id))];
    }

    /// <summary>The id of a row's lock ends with tablespace, page, row and lock. Null: it is a lock of a whole table.</summary>
    private static long? SpaceOf(string lockId) =>
        lockId.Split(':') is [_, .., var space, _, _, _] && long.TryParse(space, CultureInfo.InvariantCulture, out var id) ? id : null;

    /// <summary>The name of a lock of GET_LOCK is a value.</summary>
    private static string NameOf(Row wait) => wait.Text("kind") switch
    {
        "USER LEVEL LOCK" or "LOCKING SERVICE" => "a named lock",
        "GLOBAL" or "COMMIT" => "the global read lock",
        "BACKUP LOCK" => "the backup lock",
        var kind => $"the {kind.ToLowerInvariant()} {string.Join('.', new[] { wait["db"], wait["name"] }.OfType<string>())}",
    };

    /// <summary>By its transaction, because MySQL names the waiter's thread as the holder of a row that was just inserted.</summary>
    private static PastSession? RowHolder(DbConnection connection, Row waiter, Dictionary<string, Row> transactions)
    {
        Row? holder = null;
        for (var step = 0; step < LongestChain && (holder ?? waiter)["wants"] is not null; step++)
        {
            var blockers = connection.QueryAll(
                "SELECT BLOCKING_ENGINE_TRANSACTION_ID AS trx FROM performance_schema.data_lock_waits"
                + $" WHERE REQUESTING_ENGINE_TRANSACTION_ID = {(holder ?? waiter).Text("trx")} AND ENGINE = 'INNODB'")[0];
            var known = blockers.Select(blocker => transactions.GetValueOrDefault(blocker.Text("trx"))).OfType<Row>();
            if (known.MinBy(trx => trx["wants"] is not null) is not { } next)
            {
                break;
            }

            holder = next;
        }

        return holder?.Number("id") switch
        {
            null => null,
            0 => new PastSession(0, "a prepared XA transaction", "", Idle: true),
            { } id => Session(connection, "PROCESSLIST_ID", id),
        };
    }

    private static PastSession? Session(DbConnection connection, string column, long id) =>
        SampledSessions.Read(connection, $"{column} = {id}").FirstOrDefault()?.ToPast();

    private string TableOf(DbConnection connection, long? space)
    {
        const string Unknown = "a table";
        if (space is not { } id)
        {
            return Unknown;
        }

        if (!_tables.TryGetValue(id, out var table))
        {
            var found = connection.QueryAll($"SELECT NAME FROM information_schema.INNODB_TABLESPACES_BRIEF WHERE SPACE = {id}")[0];
            table = found is [var row] ? row.First.Split("#p#")[0].Replace('/', '.') : Unknown;
            _tables[id] = table;
        }

        return table;
    }
}
