using System.Data.Common;
using System.Net.Sockets;
using MySqlHa.Connections;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>Calls of the driver with deadlines, for servers that may hang.</summary>
internal static class SqlClient
{
    /// <summary>Whether the driver may throw this when a server refuses, hangs or goes away.</summary>
    internal static bool IsFailure(Exception e) =>
        e is DbException or TimeoutException or IOException or SocketException or InvalidOperationException or NullReferenceException;

    /// <summary>Opens a connection, or abandons it after the given number of seconds.</summary>
    internal static async Task<DbConnection> OpenAsync(DbConnection connection, double within)
    {
        var opening = MysqlDriver.OpenAsync(connection);
        try
        {
            await opening.WaitAsync(TimeSpan.FromSeconds(within));
            return connection;
        }
        catch
        {
            Abandon(connection, opening);
            throw;
        }
    }

    internal static async Task<int> DoAsync(DbConnection connection, string sql, double within)
    {
        var command = connection.CreateCommand();
#pragma warning disable CA2100 // the tests' own statements
        command.CommandText = sql;
#pragma warning restore CA2100
        // On a thread of its own: a driver's asynchronous call may block.
        return await Task.Run(command.ExecuteNonQuery).WaitAsync(TimeSpan.FromSeconds(within));
    }

    /// <summary>Closes a connection in the background, after its pending operation ends.</summary>
    internal static void Abandon(DbConnection connection, Task? busy = null) =>
        _ = Task.Run(async () =>
        {
            try
            {
                await (busy ?? Task.CompletedTask);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // The caller already knows about the failure.
            }

            try
            {
                await connection.DisposeAsync();
            }
            catch (Exception e) when (e is DbException or IOException or InvalidOperationException or NullReferenceException)
            {
                // There is no caller to report this to.
            }
        });
}
