using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// Makes account statements wait before they write anything. CREATE USER and similar statements first lock the grant tables, in the order
/// of their names, and only then take the lock that each login needs. So a read lock on the first of these tables delays them, and delays
/// no login.
/// </summary>
public sealed class AccountGate(ServerAccess access) : IAsyncDisposable
{
    /// <summary>This statement releases the session's earlier lock first, so statements that wait for that one go ahead.</summary>
    private const string Close = "LOCK TABLES mysql.columns_priv READ";

    private const string Locks =
        """
        SELECT t.PROCESSLIST_ID AS id, t.PROCESSLIST_USER <=> SUBSTRING_INDEX(USER(), '@', 1) AS own, l.LOCK_STATUS = 'PENDING' AS waits,
            CONCAT_WS('@', t.PROCESSLIST_USER, t.PROCESSLIST_HOST) AS account
          FROM performance_schema.metadata_locks l JOIN performance_schema.threads t ON t.THREAD_ID = l.OWNER_THREAD_ID
          WHERE l.OBJECT_TYPE = 'TABLE' AND l.OBJECT_SCHEMA = 'mysql' AND l.OBJECT_NAME = 'columns_priv'
        """;

    /// <summary>The same without performance_schema. MySQL then does not show the table, so the statement's text is matched.</summary>
    private static string Waiting(long holder) => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        SELECT ID AS id, USER = SUBSTRING_INDEX(USER(), '@', 1) AS own, ID <> {holder} AS waits, CONCAT_WS('@', USER, HOST) AS account
          FROM information_schema.PROCESSLIST WHERE ID = {holder} OR (STATE = 'Waiting for table metadata lock' AND REGEXP_LIKE(INFO,
            '^([[:space:]]|/[*]![0-9]*|/[*].*?[*]/)*'
            '(GRANT|REVOKE|(CREATE|ALTER|DROP|RENAME|SET)[[:space:]]+(USER|ROLE|PASSWORD|DEFAULT))', 'in'))
        """);

    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan AfterFailure = TimeSpan.FromMilliseconds(500);
    private readonly Lock _changing = new();
    private CancellationTokenSource? _opens;
    private volatile bool _interrupts;
    private bool _disposed;

    /// <summary>Returns at once. The lock is taken in the background, and again whenever its connection is lost.</summary>
    /// <param name="interrupts">Statements of clients end with error 1317 instead of waiting.</param>
    /// <param name="interrupted">Called for each statement that was ended.</param>
    public void Hold(bool interrupts, Action<Reason> interrupted)
    {
        lock (_changing)
        {
            _interrupts = interrupts;
            if (_opens is null && !_disposed)
            {
                _opens = new CancellationTokenSource();
                _ = HoldAsync(interrupted, _opens.Token);
            }
        }
    }

    public void Open()
    {
        lock (_changing)
        {
            _opens?.Cancel();
            _opens?.Dispose();
            _opens = null;
        }
    }

    public ValueTask DisposeAsync()
    {
        lock (_changing)
        {
            _disposed = true;
        }

        Open();
        return ValueTask.CompletedTask;
    }

    /// <summary>The lock ends with its connection. A session with LOCK TABLES can read no other table, so a second one watches.</summary>
    private async Task HoldAsync(Action<Reason> interrupted, CancellationToken opens)
    {
        while (!opens.IsCancellationRequested)
        {
            await using (MysqlSession holder = new(access), watcher = new(access))
            {
                _ = await Outcomes.RunAsync(holder, async holding =>
                {
                    await holding.ExecuteAsync(Close);
                    // This is not abandoned, because the holder's connection must not be closed while it is in use.
                    return await watcher.UseAsync(WatchAsync, CancellationToken.None);

                    Task<Nothing> WatchAsync(DbConnection watching) =>
                        KeepClosedAsync(holding, watching, interrupted, opens);
                }, opens);
            }

            var pause = Task.Delay(AfterFailure, opens);
            await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// The agent's own account statements have to pass, because a follower may need them to log in. MySQL serves waiting sessions in order,
    /// so those of clients are interrupted first. Returns when the lock is lost.
    /// </summary>
    private async Task<Nothing> KeepClosedAsync(
        DbConnection holding, DbConnection watching, Action<Reason> interrupted, CancellationToken opens)
    {
        var query = await ChooseQueryAsync(holding, watching);
        while (!opens.IsCancellationRequested)
        {
            var locks = await watching.QueryAsync(query);
            if (!locks.Any(IsHolder))
            {
                break;
            }

            var waiting = locks.Where(session => session.Flag("waits")).ToList();
            var agentWaits = waiting.Exists(session => session.Flag("own"));
            var clients = waiting.FindAll(session => !session.Flag("own"));
            if (agentWaits || _interrupts)
            {
                foreach (var client in clients)
                {
                    await Kills.StatementAsync(watching, client.Number("id"));
                    interrupted(Interruption(client));
                }
            }

            // An interrupted statement must be gone before the lock is released, or it could still get it.
            if (agentWaits && clients.Count == 0)
            {
                await holding.ExecuteAsync(Close);
            }
            else
            {
                await Task.Delay(Every, opens);
            }
        }

        return default;
    }

    private static async Task<string> ChooseQueryAsync(DbConnection holding, DbConnection watching)
    {
        var locks = await watching.QueryAsync(Locks);
        if (locks.Any(IsHolder))
        {
            return Locks;
        }

        var holder = await holding.RowAsync("SELECT CONNECTION_ID() AS id");
        return Waiting(holder.Number("id"));
    }

    private static bool IsHolder(Row session) => session.Flag("own") && !session.Flag("waits");

    private static Reason Interruption(Row client)
    {
        var account = PlainText.OneLine(client.Text("account"));
        return new Reason(
            EventCodes.StatementEnded,
            $"an account statement of session {client.Number("id")} of {account} was ended"
            + " before it changed anything: it waited for followers, and kept them from connecting");
    }
}
