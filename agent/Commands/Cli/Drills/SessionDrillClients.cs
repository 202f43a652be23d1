using System.Collections.Concurrent;
using System.Data.Common;
using System.Globalization;
using System.Net.Security;
using MySqlHa.Connections;

namespace MySqlHa.Cli;

/// <summary>
/// Clients of the session proxies that never repeat a command. Each keeps one connection, and replaces it only if it was closed. They mix
/// autocommit and transactions, as text and as prepared statements.
/// </summary>
/// <param name="nodes">The servers. The table is created and read without a proxy.</param>
/// <param name="port">The port of the session proxy on each of these hosts.</param>
public sealed class SessionDrillClients(
    IReadOnlyList<(string Host, int Port)> nodes,
    int port,
    string user,
    string password,
    int count = 64,
    RemoteCertificateValidationCallback? trust = null)
    : DrillClients(nodes, user, password, trust)
{
    // Twice the time for which a proxy waits for a leader by default.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly DbConnection?[] _connections = new DbConnection?[count];
    private readonly ConcurrentQueue<SessionWrite> _writes = [];
    private int _failedLogins;
    private string? _firstError;

    public override int Count => _connections.Length;

    /// <summary>The average pause between two writes of one client.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Also opens all connections, spread over the nodes.</summary>
    public override async Task PrepareAsync((string Host, int Port) leader)
    {
        await base.PrepareAsync(leader);
        await Parallel.ForAsync(0, Count, async (client, _) =>
        {
            try
            {
                _connections[client] = await ConnectAsync((HostOf(client), port), Patience);
            }
            catch (Exception e) when (IsDriverError(e))
            {
                throw new DrillClientsException(
                    $"a login at {HostOf(client)}:{port} failed ({e.Message}): "
                    + "check that the session proxy runs there, that its port is "
                    + "open to this machine, "
                    + $"and that mysqld has room for {Count} more connections");
            }
        });
    }

    /// <summary>Waits for the answers to the writes under way, and closes the connections.</summary>
    public override async Task StopAsync()
    {
        await base.StopAsync();
        for (var client = 0; client < Count; client++)
        {
            Close(client);
        }
    }

    /// <summary>Compares every answer with the leader's rows. Valid once the clients are stopped.</summary>
    public async Task<SessionAnswers> CompareAsync((string Host, int Port) leader) =>
        SessionAnswers.Of(_writes, await ReadIdsAsync(leader), _failedLogins, _firstError);

    private protected override async Task WriteAsync(int client)
    {
        var node = client;
        for (var turn = client; !IsStopped; turn++)
        {
            // The pause comes first, so that each connection is used once more after the stop was asked for.
            await Task.Delay(Interval * 2 * Random.Shared.NextDouble());
            try
            {
                _connections[client] ??= await ConnectAsync((HostOf(node), port), Patience);
            }
            catch (Exception e) when (IsDriverError(e))
            {
                _ = Interlocked.Increment(ref _failedLogins);
                _firstError ??= $"login at {HostOf(node)}: {e.Message}";
                node++;
                continue;
            }

            await WriteOnceAsync(client, inTransaction: turn % 2 == 0, prepared: turn % 4 < 2);
        }
    }

    private async Task WriteOnceAsync(int client, bool inTransaction, bool prepared)
    {
        var connection = _connections[client]!;
        var id = NextId();
        var write = new SessionWrite(id, inTransaction, CommitSent: !inTransaction, WriteAnswer.Ok);
        try
        {
            if (inTransaction)
            {
                await connection.ExecuteAsync("BEGIN").WaitAsync(Patience);
                await InsertAsync(connection, write.Id, prepared).WaitAsync(Patience);
                await InsertAsync(connection, -write.Id, prepared).WaitAsync(Patience);
                write = write with { CommitSent = true };
                await connection.ExecuteAsync("COMMIT").WaitAsync(Patience);
                Acknowledge(-write.Id, client);
            }
            else
            {
                await InsertAsync(connection, write.Id, prepared).WaitAsync(Patience);
            }

            Acknowledge(write.Id, client);
        }
        catch (Exception e) when (IsDriverError(e))
        {
            write = write with { Answer = await AnswerOfAsync(e, connection) };
            if (write.Answer is WriteAnswer.Closed or WriteAnswer.OtherError)
            {
                _firstError ??= $"{connection.DataSource}: {e.Message}";
                Close(client);
            }
            else if (write.Answer == WriteAnswer.RolledBack)
            {
                // The proxy refuses all SQL until the lost transaction is ended. The next write notices a closed connection.
                _ = await TryRollBackAsync(connection);
            }
        }

        _writes.Enqueue(write);
    }

    private static async Task<WriteAnswer> AnswerOfAsync(Exception error, DbConnection connection)
    {
        var number = error is DbException refusal ? MysqlDriver.ErrorNumber(refusal) : 0;
        if (number == 1213)
        {
            return WriteAnswer.RolledBack;
        }

        if (number == 1180 && error.Message.Contains("was committed", StringComparison.Ordinal))
        {
            return WriteAnswer.Committed;
        }

        var isClosed = error is not TimeoutException && await IsClosedAsync(connection);
        return isClosed ? WriteAnswer.Closed : WriteAnswer.OtherError;
    }

    // An error may be the last packet of a connection, and the driver does not know that yet.
    private static async Task<bool> IsClosedAsync(DbConnection connection) =>
        await TryRollBackAsync(connection) is not (null or TimeoutException);

    /// <summary>Returns the error; null: there was none.</summary>
    private static async Task<Exception?> TryRollBackAsync(DbConnection connection)
    {
        try
        {
            await connection.ExecuteAsync("ROLLBACK").WaitAsync(Patience);
            return null;
        }
        catch (Exception e) when (IsDriverError(e))
        {
            return e;
        }
    }

    private static async Task InsertAsync(DbConnection connection, long id, bool prepared)
    {
        await using var command = connection.CreateCommand();
        var value = prepared ? "?" : id.ToString(CultureInfo.InvariantCulture);
        command.CommandText = $"INSERT INTO {Schema}.probe (id) VALUES ({value})";
        if (prepared)
        {
            var parameter = command.CreateParameter();
            parameter.Value = id;
            _ = command.Parameters.Add(parameter);
            // The driver prepares a text once for each connection, so the statement has to survive every change of leader.
            await command.PrepareAsync();
        }

        _ = await command.ExecuteNonQueryAsync();
    }

    private string HostOf(int node) => Nodes[node % Nodes.Count].Host;

    private void Close(int client) => Abandon(Interlocked.Exchange(ref _connections[client], null));
}
