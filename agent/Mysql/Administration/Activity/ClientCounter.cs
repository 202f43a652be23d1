using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <param name="Sessions">The clients that are connected now.</param>
/// <param name="Rows">The rows that clients got since the last count; null: unknown.</param>
public sealed record ClientCount(int Sessions, long? Rows);

/// <summary>Counts the clients of a server and their reads, without the work of agents and replication.</summary>
public sealed class ClientCounter(ServerAccess access) : IAsyncDisposable
{
    private const string OwnAccounts = "'^mysqlha_(agent$|clone$|r_|link_)'";

    /// <summary>
    /// Rows and not statements, because MySQL does not tell by account which prepared statements were reads. The summary is read by its
    /// key, because each of its rows costs a visit of all threads.
    /// </summary>
    private const string Counts =
        $"""
        SELECT @@performance_schema AS counts,
          (SELECT COALESCE(SUM(s.SUM_ROWS_SENT), 0) FROM performance_schema.users u
            STRAIGHT_JOIN (SELECT 'statement/sql/select' AS kind UNION SELECT 'statement/com/Execute' UNION SELECT 'statement/sp/stmt'
              UNION SELECT 'statement/sql/execute_sql' UNION SELECT 'statement/com/Fetch') k
            STRAIGHT_JOIN performance_schema.events_statements_summary_by_user_by_event_name s
              ON s.USER = u.USER AND s.EVENT_NAME = k.kind
            WHERE NOT REGEXP_LIKE(u.USER, {OwnAccounts})) AS sent,
          (SELECT COUNT(*) FROM performance_schema.threads
            WHERE NAME = 'thread/sql/one_connection' AND NOT REGEXP_LIKE(PROCESSLIST_USER, {OwnAccounts})) AS sessions
        """;

    private readonly MysqlSession _session = new(access) { Blocks = true };
    private long? _sent;

    /// <summary>Null: the server does not answer, or performance_schema is off.</summary>
    public async Task<ClientCount?> CountAsync(CancellationToken cancellation)
    {
        var before = _sent;
        _sent = null;
        // While a query hangs, each further one would cost the server a thread.
        if (_session.Abandoned > 0)
        {
            return null;
        }

        var read = await Outcomes.RunAsync(
            _session, connection => Task.FromResult(connection.QueryAll(Counts)[0][0]), cancellation);
        if (read is not Outcome<Row>.Done { Value: var row } || !row.Flag("counts"))
        {
            return null;
        }

        _sent = row.Number("sent");
        var rows = _sent >= before ? _sent - before : null;
        return new ClientCount((int)row.Number("sessions"), rows);
    }

    public ValueTask DisposeAsync() => _session.DisposeAsync();
}
