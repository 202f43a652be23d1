using System.Data.Common;

namespace MySqlHa.Replication;

/// <param name="Sessions">The clients that are connected now.</param>
/// <param name="Selects">Their SELECT statements since the last count; null: unknown.</param>
public sealed record ClientCount(int Sessions, long? Selects);

/// <summary>Counts the clients of a server and their reads, without the work of agents and replication.</summary>
public sealed class ClientCounter(ServerAccess access) : IAsyncDisposable
{
    private const string OwnAccounts = "'^mysqlha_(agent$|clone$|r_)'";

    /// <summary>Only Com_select includes prepared statements, and it is not kept by account. So the agents' share is subtracted.</summary>
    private const string Counts =
        $"""
        SHOW GLOBAL STATUS LIKE 'Com_select';
        SELECT @@performance_schema AS counts,
          (SELECT COALESCE(SUM(COUNT_STAR), 0) FROM performance_schema.events_statements_summary_by_user_by_event_name
            WHERE EVENT_NAME = 'statement/sql/select' AND REGEXP_LIKE(USER, {OwnAccounts})) AS own,
          (SELECT COUNT(*) FROM performance_schema.threads
            WHERE NAME = 'thread/sql/one_connection' AND NOT REGEXP_LIKE(PROCESSLIST_USER, {OwnAccounts})) AS sessions
        """;

    private readonly MysqlSession _session = new(access) { Blocks = true };
    private (long Own, long OfClients)? _before;

    /// <summary>Null: the server does not answer, or performance_schema is off.</summary>
    public async Task<ClientCount?> CountAsync(CancellationToken cancellation)
    {
        // While a query hangs, each further one would cost the server a thread.
        if (_session.Abandoned > 0
            || await LocalServer.RunAsync(_session, ReadAsync, cancellation) is not Outcome<(long, Row)>.Done { Value: var (all, row) }
            || !row.Flag("counts"))
        {
            _before = null;
            return null;
        }

        // The two counters are not read at one moment, so their difference may fall a little. If the agents' falls, it was reset.
        var own = row.Number("own");
        var before = own > _before?.Own ? _before?.OfClients : null;
        var now = Math.Max(all - own, before ?? long.MinValue);
        _before = (own, now);
        return new ClientCount((int)row.Number("sessions"), now - before);
    }

    public ValueTask DisposeAsync() => _session.DisposeAsync();

    private static Task<(long All, Row Row)> ReadAsync(DbConnection connection)
    {
        var answers = connection.QueryAll(Counts);
        return Task.FromResult((answers[0][0].Number("Value"), answers[1][0]));
    }
}
