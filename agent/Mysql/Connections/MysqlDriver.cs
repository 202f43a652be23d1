using System.Data.Common;
using System.Net.Security;
using System.Net.Sockets;
using MySqlConnector;

namespace MySqlHa.Connections;

/// <summary>The only file that names a client driver. All other code uses System.Data.Common.</summary>
public static class MysqlDriver
{
    /// <summary>
    /// A connection (not yet open) over the server's Unix socket. MySqlConnector needs TLS even there: without it, it requests a public key
    /// to encrypt the password, mysqld takes that request for the password, and the login fails unless it is cached.
    /// </summary>
    public static DbConnection Local(string socket, string user, string password)
    {
        var text = Common(user, password);
        text.Server = socket;
        text.ConnectionProtocol = MySqlConnectionProtocol.UnixSocket;
        text.SslMode = MySqlSslMode.Preferred;
        return new MySqlConnection(text.ConnectionString);
    }

    /// <summary>A connection (not yet open) over TCP, always encrypted.</summary>
    /// <param name="trust">Verifies the server; null: it is not verified.</param>
    public static DbConnection Remote(
        string host, int port, string user, string password, RemoteCertificateValidationCallback? trust = null)
    {
        var text = Common(user, password);
        text.Server = host;
        text.Port = (uint)port;
        text.Keepalive = 10; // seconds; otherwise a query to a lost host waits for hours
        text.SslMode = MySqlSslMode.Required;
        return new MySqlConnection(text.ConnectionString) { RemoteCertificateValidationCallback = trust };
    }

    /// <summary>A connection that is not yet open.</summary>
    public static DbConnection To(ServerAccess access) => access.Remote is var (host, port)
        ? Remote(host, port, access.User, access.Password, access.Trust)
        : Local(access.Socket, access.User, access.Password);

    /// <summary>Gives a connection that is not open another destination.</summary>
    internal static void Redirect(DbConnection connection, ServerAccess access)
    {
        using var other = To(access);
        connection.ConnectionString = other.ConnectionString;
    }

    /// <summary>Opens a connection, also after a failure: the driver opens only closed ones, and a broken one is not closed.</summary>
    public static async Task OpenAsync(DbConnection connection)
    {
        await connection.CloseAsync();
        await connection.OpenAsync();
    }

    /// <summary>The same, but it blocks the thread.</summary>
    internal static void Open(DbConnection connection)
    {
        connection.Close();
        connection.Open();
    }

    /// <summary>MySQL's error number; 0: the error is not from the server.</summary>
    public static int ErrorNumber(DbException e) => e is MySqlException mysql ? mysql.Number : 0;

    /// <summary>Whether the driver throws this for an error of the server or the connection.</summary>
    public static bool IsFailure(Exception e) =>
        e is DbException or IOException or SocketException or TimeoutException;

    private static MySqlConnectionStringBuilder Common(string user, string password) => new()
    {
        UserID = user,
        Password = password,
        Pooling = false,
        ConnectionTimeout = 10,
        DefaultCommandTimeout = 0, // a deadline is the caller's: the driver's own would send KILL QUERY
        AllowPublicKeyRetrieval = true,
        AllowUserVariables = true, // an @ in a statement is the server's business
    };
}
