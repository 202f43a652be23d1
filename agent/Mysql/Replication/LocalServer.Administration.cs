using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using static MySqlHa.Connections.Outcomes;

namespace MySqlHa.Replication;

// Work that is not replication: it only gets its connection here. None of it uses the effects connection.
public sealed partial class LocalServer
{
    public AccountGate AccountGate { get; }

    public ServerActivity Activity { get; } = new();

    public RefusedReaders RefusedReaders { get; } = new();

    /// <summary>
    /// Returns the sessions of a leader's clients that have been busy for at least this time, and ends those that <paramref name="ends"/>
    /// selects.
    /// </summary>
    public Task<Outcome<ClientsAtWork>> ClientsAtWorkAsync(
        TimeSpan atLeast, Func<ServerSession, bool> ends, CancellationToken cancellation) =>
        RunAsync(_clients, async connection =>
        {
            var found = await ServerSession.AtWorkAsync(connection, atLeast);
            foreach (var session in found.Where(ends))
            {
                await Kills.SessionAsync(connection, session.Id);
            }

            var commit = await ServerSession.CommittingAsync(connection);
            var appliers = await ServerSession.AppliersAsync(connection, atLeast);
            var prepared = await _branches.ListAsync(connection, atLeast);
            return new ClientsAtWork(found, commit, prepared) { Appliers = appliers };
        }, cancellation);

    /// <summary>The sessions whose work a restart would end. It has a connection of its own, so that it delays no demotion.</summary>
    public Task<Outcome<ImmutableArray<ServerSession>>> BusyClientsAsync(CancellationToken cancellation) =>
        RunAsync(_busy, ServerSession.BusyAsync, cancellation);

    public Task<Outcome<ImmutableArray<OpenRead>>> OpenReadsAsync(CancellationToken cancellation) =>
        RunAsync(_busy, OpenReads.AllAsync, cancellation);

    public Task<Outcome<ImmutableArray<DiskUser>>> DiskUsersAsync(CancellationToken cancellation) =>
        RunAsync(_busy, DiskUser.AllAsync, cancellation);

    /// <summary>Ends the statements of some sessions, and other sessions altogether. It does not wait for their rollbacks.</summary>
    public Task<Outcome<Nothing>> EndClientsAsync(
        IEnumerable<long> statements, IEnumerable<long> sessions, CancellationToken cancellation) =>
        RunAsync(_busy, async connection =>
        {
            foreach (var id in statements)
            {
                await Kills.StatementAsync(connection, id);
            }

            foreach (var id in sessions)
            {
                await Kills.SessionAsync(connection, id);
            }

            return default(Nothing);
        }, cancellation);

    /// <summary>After the error log was moved away, mysqld continues in a new file.</summary>
    public Task<Outcome<Nothing>> ReopenErrorLogAsync(CancellationToken cancellation) =>
        OnOwnConnectionAsync(Statements.ReopenErrorLog, cancellation);

    /// <summary>On a leader: adds missing named time zones, and replaces outdated ones.</summary>
    /// <param name="read">Returns the output of mysql_tzinfo_to_sql; called only if needed.</param>
    public async Task<Outcome<ZonesLoaded>> LoadTimeZonesAsync(ZoneFiles files, Func<Task<string>> read, CancellationToken cancellation)
    {
        await using var session = new MysqlSession(_access); // it works in another schema
        return await RunAsync(session, connection => TimeZones.LoadAsync(connection, files, read), cancellation);
    }

    /// <summary>On a writable server: corrects the accounts. Returns notices for operators.</summary>
    public Task<Outcome<ImmutableArray<Reason>>> FixAccountsAsync(AccountOrder order, CancellationToken cancellation) =>
        OfAsync(() => _accounts.ReconcileAsync(order, cancellation), () => "accounts");

    /// <summary>Called regularly on a leader. See <see cref="LeaderLog"/>.</summary>
    public Task<Outcome<Nothing>> KeepReadersOutAsync(CancellationToken cancellation) => GuardLogAsync(LeaderLog.KeepAsync, cancellation);

    private Task<Outcome<Nothing>> GuardLogAsync(
        Func<DbConnection, SemaphoreSlim, Action<string>, Task> guard, CancellationToken cancellation) =>
        RunAsync(_readers, async connection =>
        {
            await guard(connection, _writing, RefusedReaders.Add);
            return default(Nothing);
        }, cancellation);

    /// <summary>
    /// Deletes the binary logs before this one, and returns the readers that were in the way. It uses a new connection, because the
    /// statement may wait for as long as a commit.
    /// </summary>
    public async Task<Outcome<ImmutableArray<string>>> PurgeLogsAsync(string firstToKeep, bool endsReaders, CancellationToken cancellation)
    {
        await using var aside = new MysqlSession(_access);
        return await RunAsync(aside, connection => LogPurging.RunAsync(connection, firstToKeep, endsReaders), cancellation);
    }

    /// <summary>Called regularly on a leader: ends sessions whose global read lock is older than the limit and blocks a write.</summary>
    public Task<Outcome<ImmutableArray<Reason>>> EndReadLocksAsync(TimeSpan limit, CancellationToken cancellation) =>
        RunAsync(_clients, connection => _readLocks.EndAsync(connection, limit), cancellation);

    /// <summary>Carries out an operator's request on this server.</summary>
    public Task<Outcome<OperatorAnswer>> HandleAsync(ServerRequest request, AccountOrder order, CancellationToken cancellation)
    {
        return OfAsync(AnswerAsync, () => "a request");

        async Task<OperatorAnswer> AnswerAsync()
        {
            if (request is not UserRequest users)
            {
                return await Activity.HandleAsync(_access, request, cancellation);
            }

            var answer = await _accounts.HandleUserAsync(users, order, cancellation);
            _ = await KeepReadersOutAsync(cancellation); // before anybody knows the password
            return answer;
        }
    }

    /// <summary>
    /// Sets global variables, one by one; null: to the compiled default. The result names those that cannot be set while the server runs,
    /// and those that failed.
    /// </summary>
    public Task<Outcome<SettingsOutcome>> ApplySettingsAsync(IReadOnlyDictionary<string, string?> values, CancellationToken cancellation) =>
        RunAsync(_settings, connection => Settings.ApplyAsync(connection, values), cancellation);

    /// <summary>Checks whether the server would accept these settings. Nothing is changed.</summary>
    public Task<Outcome<SettingsOutcome>> CheckSettingsAsync(IReadOnlyDictionary<string, string> values, CancellationToken cancellation) =>
        RunAsync(_settings, connection => Settings.CheckAsync(connection, values), cancellation);

    /// <summary>The names of all schemas.</summary>
    public Task<Outcome<IReadOnlyList<string>>> SchemasAsync(CancellationToken cancellation) =>
        RunAsync<IReadOnlyList<string>>(_slow, async connection =>
        {
            var schemas = await connection.QueryAsync(Statements.Schemas);
            return [.. schemas.Select(row => row.Text("name"))];
        }, cancellation);

    /// <summary>Runs regular work that no effect waits for.</summary>
    public Task<Outcome<T>> InspectAsync<T>(Func<DbConnection, Task<T>> work, CancellationToken life) =>
        RunAsync(_inspections, work, life);
}
