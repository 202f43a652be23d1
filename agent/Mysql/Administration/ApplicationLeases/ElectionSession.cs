using System.Collections.Immutable;
using System.Data.Common;
using System.Net.Security;
using System.Net.Sockets;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>
/// A user's connection to the leader's mysqld, for managing elections. All its errors are <see cref="ElectionException"/>; for those of
/// MySQL the message says what to do.
/// </summary>
public sealed class ElectionSession : IAsyncDisposable
{
    /// <summary>The privileges that an account needs to install elections.</summary>
    internal const string InstallerRights =
        "SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, CREATE VIEW, SHOW VIEW, CREATE ROUTINE, ALTER ROUTINE, EXECUTE";

    private const int SchemaDenied = 1044;
    private const int LoginDenied = 1045;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly DbConnection _connection;
    private readonly string _user;

    private ElectionSession(DbConnection connection, string user)
    {
        _connection = connection;
        _user = user;
    }

    public static async Task<ElectionSession> OpenAsync(
        string host, int port, string user, string password, RemoteCertificateValidationCallback? trust = null)
    {
        var session = new ElectionSession(MysqlDriver.Remote(host, port, user, password, trust), user);
        try
        {
            // On the thread pool, because a driver's asynchronous call may block.
            var opening = Task.Run(() => MysqlDriver.OpenAsync(session._connection));
            await opening.WaitAsync(ConnectTimeout);
            _ = await session.AskAsync(MysqlSession.NewSession);
            return session;
        }
        catch (Exception e)
        {
            await session.DisposeAsync();
            if (IsDriverError(e))
            {
                var isDenied = e is DbException error && MysqlDriver.ErrorNumber(error) == LoginDenied;
                throw new ElectionException(isDenied
                    ? $"the account '{user}' cannot log in: {e.Message}"
                    : $"mysqld on {host}:{port} does not answer: {e.Message}");
            }

            throw;
        }
    }

    /// <summary>The installed version; 0: none, or an installation that was not completed.</summary>
    internal async Task<int> VersionAsync()
    {
        var rows = await AskAsync(
            $"SELECT table_name AS name FROM information_schema.tables WHERE table_schema = '{ElectionSql.Schema}'");
        var tables = rows.Select(r => r.Text("name")).ToList();
        if (tables.Except(["version", "lease", "leaders"]).FirstOrDefault() is { } foreign)
        {
            throw new ElectionException(
                $"the schema {ElectionSql.Schema} already exists and contains another table ({foreign}), so it was not changed: "
                + "move that table to another schema");
        }

        if (!tables.Contains("version"))
        {
            return 0;
        }

        var versions = await AskAsync($"SELECT version FROM {ElectionSql.Schema}.version");
        return versions is [var row] ? (int)row.Number("version") : 0;
    }

    /// <summary>
    /// Installs what is missing or outdated; leases and terms are kept. False: this version was already installed completely.
    /// </summary>
    public async Task<bool> InstallAsync()
    {
        var locking = await AskAsync($"SELECT GET_LOCK('{ElectionSql.Schema}', 10) AS got");
        if (locking[0]["got"] != "1")
        {
            throw new ElectionException("another session is still installing elections: try again later");
        }

        var version = await VersionAsync();
        if (version > ElectionSql.Version)
        {
            throw new ElectionException(
                $"version {version} is installed, and this program supports {ElectionSql.Version}: "
                + "nothing was changed; use a newer mysqlha");
        }

        if (version == ElectionSql.Version && await IsCompleteAsync())
        {
            return false;
        }

        await CheckClockAsync();
        foreach (var statement in ElectionSql.Statements)
        {
            _ = await AskAsync(statement);
        }

        return true;
    }

    public async Task UninstallAsync()
    {
        _ = await VersionAsync(); // throws if the schema contains tables that are not ours
        _ = await AskAsync($"DROP SCHEMA IF EXISTS {ElectionSql.Schema}");
    }

    /// <param name="service">Null: all services, ordered by name.</param>
    public async Task<IReadOnlyList<ServiceLease>> StatusAsync(string? service)
    {
        var which = service is null ? "" : $" WHERE service = CONVERT({Sql.Quoted(service)} USING utf8mb4)";
        // The same rule as in the procedure _look: a lease from another server, or with more time left than its length, starts again.
        var rows = await AskAsync(
            "SELECT service, IF(anew OR left_ms > 0, holder, NULL) AS leader, term, lease_ms, "
            + "GREATEST(0, IF(anew, lease_ms, left_ms)) AS left_ms, closing + 0 AS closing, anew + 0 AS anew, "
            + "DATE_FORMAT(elected_utc, '%Y-%m-%dT%H:%i:%s.%fZ') AS elected FROM (SELECT leaders.*, "
            + "holder IS NOT NULL AND (server <> @@server_uuid OR left_ms > lease_ms) AS anew "
            + $"FROM {ElectionSql.Schema}.leaders{which}) AS judged ORDER BY service");
        return [.. rows.Select(LeaseOf)];

        static ServiceLease LeaseOf(Row row) => new(
            row.Text("service"), row["leader"], row.Number("term"), row.Number("lease_ms"),
            row.Number("left_ms"), row.Flag("closing"), row.Flag("anew"), row["elected"]);
    }

    public async Task<ForcedLeader> ForceAsync(string service, string candidate, TimeSpan lease)
    {
        var milliseconds = (long)lease.TotalMilliseconds;
        var call = $"force_leader({Sql.Quoted(service)}, {Sql.Quoted(candidate)}, {milliseconds})";
        var row = (await CallAsync(call))[0];
        return new ForcedLeader(
            row.Text("service"), row.Text("leader"), row.Number("term"),
            row["former"], row.Number("former_left_ms"));
    }

    public Task ReelectAsync(string service) => CallAsync($"reelect({Sql.Quoted(service)})");

    public Task ResignAsync(string service, string candidate, long term) =>
        CallAsync($"resign({Sql.Quoted(service)}, {Sql.Quoted(candidate)}, {term})");

    // Not awaited, because closing a connection to a server that hangs may block.
    public ValueTask DisposeAsync()
    {
        _ = Task.Run(_connection.Dispose);
        return ValueTask.CompletedTask;
    }

    private Task<ImmutableArray<Row>> CallAsync(string call) =>
        AskAsync($"CALL {ElectionSql.Schema}.{call}");

    private async Task<bool> IsCompleteAsync()
    {
        var routines = await AskAsync(
            $"SELECT routine_name AS name FROM information_schema.routines WHERE routine_schema = '{ElectionSql.Schema}'");
        var installed = routines.Select(r => r.Text("name")).Order();
        return installed.SequenceEqual(ElectionSql.Procedures.Order());
    }

    // The procedures read the clock from the time in UUID(). If a server's UUID() has no correct time, they would not work there.
    private async Task CheckClockAsync()
    {
        const string Clock = "CAST(CONV(SUBSTR(HEX(UUID_TO_BIN(UUID(), 1)), 2, 15), 16, 10) AS SIGNED) DIV 10 - 12219292800000000";
        const string Apart = $"SELECT CAST(ABS(({Clock}) DIV 1000000 - UNIX_TIMESTAMP()) AS SIGNED) AS apart";
        var apart = (await AskAsync(Apart))[0].Number("apart");
        if (apart > 2)
        {
            throw new ElectionException(
                $"this server's UUID() does not contain the current time: it is {apart} s from its clock; nothing was installed");
        }
    }

    private async Task<ImmutableArray<Row>> AskAsync(string sql)
    {
        try
        {
            var answers = await Task.Run(() => _connection.QueryAllAsync(sql)).WaitAsync(Timeout);
            return answers.Length == 0 ? [] : answers[0];
        }
        catch (DbException e)
            when (MysqlSession.IsServersAnswer(e) || MysqlDriver.ErrorNumber(e) == SchemaDenied)
        {
            throw new ElectionException(DescribeError(e, MysqlDriver.ErrorNumber(e)));
        }
        catch (Exception e) when (IsDriverError(e))
        {
            throw new ElectionException($"the leader's mysqld did not answer the request: {e.Message}", unknown: true);
        }
    }

    private string DescribeError(DbException e, int number) => number switch
    {
        1049 or 1146 or 1305 => $"elections are not installed here ({e.Message}): run mysqlha election install",
        1044 or 1142 or 1143 or 1227 or 1370 => $"the account '{_user}' lacks a privilege ({number}: {e.Message}): grant "
            + $"{InstallerRights} on {ElectionSql.Schema}.* to install elections, or EXECUTE and SELECT to use them",
        1290 or 1836 => $"mysqld is read-only: it is no longer the leader, or not yet ({e.Message})",
        1644 => e.Message,
        _ => $"mysqld refused: {e.Message}",
    };

    private static bool IsDriverError(Exception e) => e
        is DbException or TimeoutException or IOException or SocketException
        or InvalidOperationException or NullReferenceException;
}
