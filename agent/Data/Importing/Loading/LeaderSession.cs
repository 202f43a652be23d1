using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Packets;
using RefusedException = MySqlHa.Packets.RefusedException;

namespace MySqlHa.Importing;

/// <summary>
/// A session that follows the leader. It does not use the driver, which sends only UTF-8: a dump has raw bytes.
/// It connects at its first use and after each loss, unless it is bound to state that went with the connection. A new connection counts
/// only when the old one has ended on that server, so that no statement is judged or repeated while it still runs.
/// </summary>
public sealed class LeaderSession(FindLeader find, CancellationToken cancellation) : IDisposable
{
    public static readonly Place Leader = new("the leader");

    /// <summary>The id of the collation utf8mb4_0900_ai_ci.</summary>
    private const byte Utf8mb4 = 255;

    /// <summary>Ends a statement that always deadlocks, or that always costs its connection.</summary>
    private const int MaxAttempts = LeaderSearch.MaxAttempts;

    /// <summary>The longest pause after a deadlock grows by this with each attempt. It is random, so that the sessions part.</summary>
    private const int BackOffMilliseconds = 100;

    /// <summary>Includes the 5 s for which a login waits for the end of the previous connection.</summary>
    private static readonly TimeSpan LoginTimeout = 4 * LeaderSearch.Glance;

    private readonly Guid _id = Guid.NewGuid();
    private ServerConnection? _link;
    private DumpSettings? _settings;
    private string? _schema;

    /// <summary>The session has state that a new connection would lack.</summary>
    public bool IsBound { get; set; }

    /// <summary>How often it has connected.</summary>
    public int Connections { get; private set; }

    /// <summary>How long it waits for a leader. Raise it once one was reached: until then, the address may be wrong.</summary>
    public TimeSpan Patience { get; set; } = LeaderSearch.ShortPatience;

    /// <summary>A name as a string, in any character set and SQL mode of the session.</summary>
    internal static string Literal(string name) => $"_utf8mb3 x'{Convert.ToHexString(Encoding.UTF8.GetBytes(name))}'";

    public static bool IsLost(Exception e)
    {
        if (e is not RefusedException { Error: var error })
        {
            return e is IOException or SocketException or AuthenticationException;
        }

        var endsSession = error.Number is SqlError.Offline or SqlError.Shutdown
            or SqlError.Interrupted or SqlError.SessionKilled or SqlError.IdleTooLong;
        return error.SaysReadOnly || endsSession;
    }

    /// <summary>Runs work, and again after a deadlock or on the next leader. Throws <see cref="ImportException"/>.</summary>
    public async Task<T> RetryAsync<T>(Place place, Func<Task<T>> work)
    {
        var deaths = 0;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                if (_link is null)
                {
                    await ConnectAsync();
                }

                return await work();
            }
            catch (Exception e) when (IsLost(e))
            {
                var server = _link?.Target;
                Dispose();
                cancellation.ThrowIfCancellationRequested();
                deaths += server is { } lost && await LeaderSearch.HasDiedAsync(lost.Host, lost.Port, cancellation) ? 1 : 0;
                if (IsBound || attempt >= MaxAttempts || deaths >= LeaderSearch.MaxDeaths)
                {
                    throw Remedies.Uncertain(place);
                }
            }
            catch (RefusedException e)
                when (e.Error.Number is LockErrors.Deadlock or LockErrors.Timeout && attempt < MaxAttempts)
            {
                await Task.Delay(Random.Shared.Next(BackOffMilliseconds * attempt), cancellation);
            }
            catch (RefusedException e)
            {
                throw Remedies.For(e.Error, place);
            }
        }
    }

    /// <summary>Runs a statement of the import's own that may be repeated.</summary>
    public Task<Result> AskAsync(string sql) => RetryAsync(Leader, () => OwnAsync(sql));

    public async Task<Result> OwnAsync(string sql)
    {
        if (!Ascii.IsValid(sql))
        {
            await UseAsync(DumpSettings.Default);
        }

        return await SendAsync(Encoding.UTF8.GetBytes(sql));
    }

    public async Task<long> CountAsync(TableName table)
    {
        var count = await OwnAsync($"SELECT COUNT(*) FROM {Sql.Name(table)}");
        return long.Parse(count.Text(0), provider: null);
    }

    public Task<KnownColumn[]> ColumnsAsync(Place place, TableName table) => RetryAsync(place, async () =>
    {
        var shown = await OwnAsync($"SHOW COLUMNS FROM {Sql.Name(table)}");
        var columns = shown.Rows.Select((_, row) => new KnownColumn(
            Name: shown.Text(0, row),
            Type: shown.Text(1, row),
            IsKey: shown.Text(3, row) == "PRI",
            Extra: shown.Text(5, row)));
        return columns.ToArray();
    });

    public async Task UseAsync(DumpSettings settings)
    {
        if (settings.Schema is { } schema && schema != _schema)
        {
            _ = await OwnAsync($"USE {Sql.Name(schema)}");
        }

        _schema = settings.Schema; // a statement without one may drop the current schema
        if (settings != _settings)
        {
            _ = await OwnAsync(settings.ToSql());
            _settings = settings;
        }
    }

    /// <summary>Lets the server parse a statement.</summary>
    public Task PrepareAsync(ReadOnlyMemory<byte> sql) => SendAsync(sql, onlyParse: true);

    public async Task<Result> SendAsync(ReadOnlyMemory<byte> sql, bool onlyParse = false)
    {
        var link = _link!;
        await using var abort = cancellation.Register(link.Wire.Abort);
        var answer = onlyParse ? link.ParseAsync(sql) : link.QueryAsync(sql);
        await find.WatchAsync((link.Target.Host, link.Target.Port), answer, link.Wire.Abort, cancellation);
        return await answer;
    }

    public void Dispose()
    {
        _link?.Dispose();
        _link = null;
        _settings = null;
        _schema = null;
    }

    private async Task ConnectAsync()
    {
        var why = "no server accepts writes";
        if (!await find.ReachAsync(Patience, IsReadyAsync, cancellation))
        {
            throw new ImportException(
                Leader,
                $"it cannot be reached: {why}; see 'mysqlha explain', and check the way to its MySQL port");
        }

        Connections++;

        async Task<bool> IsReadyAsync(ServerAccess access)
        {
            try
            {
                if (await LoginAsync(access))
                {
                    return true;
                }
            }
            catch (AuthenticationException) when (Connections == 0)
            {
                Dispose();
                throw new ImportException(
                    Leader, "its certificate is not the cluster's; check --ring-key or --ca, and who has its address");
            }
            catch (Exception e) when (IsLost(e) || e is OperationCanceledException or AuthenticationException)
            {
                why = e.Message;
            }
            catch (RefusedException e)
            {
                Dispose();
                throw Remedies.For(e.Error, Leader);
            }

            Dispose();
            return false;
        }
    }

    private async Task<bool> LoginAsync(ServerAccess access)
    {
        var (host, port) = access.Remote!.Value;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(LoginTimeout);
        _link = await ServerConnection.OpenAsync(
            new RouteTarget(default, host, host, port), limit.Token);
        await using var abort = limit.Token.Register(_link.Wire.Abort);
        var user = Encoding.UTF8.GetBytes(access.User);
        _ = await _link.LoginAsync(
            new LoginRequest(Capabilities.OfProxy, Utf8mb4, user, [], [], [], []),
            new Credential(Encoding.UTF8.GetBytes(access.Password)),
            new SslClientAuthenticationOptions
            {
                TargetHost = host,
                CertificateChainPolicy = new()
                {
                    RevocationMode = X509RevocationMode.NoCheck,
                    DisableCertificateDownloads = true,
                },
                RemoteCertificateValidationCallback = access.Trust ?? ((_, shown, _, _) => shown is not null),
            });
        _ = await OwnAsync(
            "SET NAMES utf8mb4, autocommit = ON, completion_type = 0, sql_notes = OFF,"
            + " max_execution_time = 0, wait_timeout = 86400,"
            + " lc_messages = 'en_US',"
            + " transaction_isolation = 'READ-COMMITTED', default_tmp_storage_engine = InnoDB");

        // The lock is free once the previous connection has ended on this server, with its statement.
        var ready = await OwnAsync(
            $"SELECT NOT @@read_only AND GET_LOCK('mysqlha-import-{_id:N}', 5)");
        return ready.Text(0) == "1";
    }
}
