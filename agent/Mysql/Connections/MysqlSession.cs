using System.Data.Common;

namespace MySqlHa.Connections;

/// <summary>
/// One connection to a server for one purpose. It is opened when first needed, and again after it broke, and does one thing at a
/// time. When a caller's deadline passes, the call returns at once, and the connection is abandoned: the server may never answer, and the
/// connection is closed when it does.
/// </summary>
public sealed class MysqlSession(ServerAccess access) : IAsyncDisposable
{
    private const int TooManyConnections = 1040;

    /// <summary>
    /// For each new session: backslashes escape, whatever the server's mode; an idle connection is kept for a year; and no limit for
    /// applications delays the agent.
    /// </summary>
    public const string NewSession =
        "SET SESSION sql_mode = 'STRICT_TRANS_TABLES', wait_timeout = 31536000, lock_wait_timeout = 31536000, autocommit = 1,"
        + " max_execution_time = 0, sql_big_selects = 1, sql_select_limit = 18446744073709551615, sql_safe_updates = 0,"
        + " transaction_read_only = 0, transaction_isolation = 'REPEATABLE-READ', long_query_time = 31536000";

    private readonly SemaphoreSlim _turn = new(1);
    private DbConnection? _connection;
    private DbConnection? _last; // also when it was abandoned
    private bool _disposed;
    private int _abandoned;

    /// <summary>The beginning of the last statement.</summary>
    public string LastSql => _last?.LastSql() ?? "";

    /// <summary>Runs once on each new connection before any work.</summary>
    public Func<DbConnection, Task> OnOpen { get; init; } = _ => Task.CompletedTask;

    /// <summary>
    /// The work uses only calls that block its thread, and so does the login. Then the kernel wakes that thread for each answer. After one
    /// asynchronous call, .NET would pass all later answers through its event thread and the thread pool.
    /// </summary>
    public bool Blocks { get; init; }

    /// <summary>How many abandoned connections the server has not released yet. Each costs it a thread.</summary>
    public int Abandoned => Volatile.Read(ref _abandoned);

    /// <summary>Throws DbException, OperationCanceledException (the work may still take place), and whatever the work throws.</summary>
    public async Task<T> UseAsync<T>(Func<DbConnection, Task<T>> work, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation);
        try
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            _connection ??= MysqlDriver.To(access);
            _last = _connection;
            var connection = _connection;
            // Runs on the thread pool, because a driver's "async" call that blocks would hold the caller past its deadline.
            var running = Task.Run(() => OpenAndWorkAsync(connection, work), CancellationToken.None);
            try
            {
                return await running.WaitAsync(cancellation);
            }
            catch (Exception e) when (e is not OperationCanceledException || !running.IsCompleted)
            {
                if (!running.IsCompleted)
                {
                    Abandon(connection, running);
                }
                else if (e is DbException && !IsServersAnswer(e))
                {
                    _connection = null;
                    Close(connection);
                }

                throw;
            }
        }
        finally
        {
            _ = _turn.Release();
        }
    }

    /// <summary>
    /// Whether the server sent this error and the connection is still usable. Any other error means that the connection is broken.
    /// </summary>
    public static bool IsServersAnswer(Exception e)
    {
        if (e is not DbException error)
        {
            return false;
        }

        // Errors from 1000 to 1999 and from 3000 are the server's, those from 2000 to 2999 the client's.
        var number = MysqlDriver.ErrorNumber(error);
        var isServers = number is (>= 1001 and < 2000) or >= 3000;
        var endsConnection = number
            is 1040 or 1041 or 1042 or 1043 or 1044 or 1045 or 1053 or 1077 or 1079 or 1129 or 1130
            or 1152 or 1153 or 1158 or 1159 or 1160 or 1161 or 1184 or 1203 or 1226 or 1927
            or 3032 or 3169 or 4031;
        return isServers && !endsConnection;
    }

    public async ValueTask DisposeAsync()
    {
        await _turn.WaitAsync();
        _disposed = true;
        if (_connection is { } connection)
        {
            _connection = null;
            Close(connection);
        }

        _ = _turn.Release();
    }

    private async Task<T> OpenAndWorkAsync<T>(DbConnection connection, Func<DbConnection, Task<T>> work)
    {
        if (connection.State != System.Data.ConnectionState.Open)
        {
            await LogInAsync(connection);
            await InitialiseAsync(connection);
        }

        return await work(connection);
    }

    private async Task LogInAsync(DbConnection connection)
    {
        try
        {
            await OpenAsync(connection);
        }
        catch (DbException e)
            when (MysqlDriver.ErrorNumber(e) == TooManyConnections && access.AdminPort() is { } port)
        {
            var administrative = access with { Remote = (ServerAccess.AdminHost, port) };
            MysqlDriver.Redirect(connection, administrative);
            await OpenAsync(connection);
        }
    }

    private async Task InitialiseAsync(DbConnection connection)
    {
        try
        {
            var settings = access.IsUnlogged ? $"{NewSession}, sql_log_off = 1" : NewSession;
            if (Blocks)
            {
                _ = connection.QueryAll(settings);
            }
            else
            {
                await connection.ExecuteAsync(settings);
            }

            await OnOpen(connection);
        }
        catch
        {
            // Otherwise the next call would treat the open connection as initialised.
            await connection.CloseAsync();
            throw;
        }
    }

    private Task OpenAsync(DbConnection connection)
    {
        if (!Blocks)
        {
            return MysqlDriver.OpenAsync(connection);
        }

        MysqlDriver.Open(connection);
        return Task.CompletedTask;
    }

    private void Abandon(DbConnection connection, Task running)
    {
        _connection = null;
        _ = Interlocked.Increment(ref _abandoned);
        _ = running.ContinueWith(_ => CloseAbandoned(connection), TaskScheduler.Default);
    }

    private void CloseAbandoned(DbConnection connection)
    {
        _ = Interlocked.Decrement(ref _abandoned);
        connection.Dispose();
    }

    // Closing a connection may block if the server hangs.
    private static void Close(DbConnection connection) => _ = Task.Run(connection.Dispose);
}
