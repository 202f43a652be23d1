using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>Makes the stamps of one server's sessions. Each server numbers its sessions from 1 at each start.</summary>
/// <param name="life">The server, and the second of its start.</param>
internal sealed class SessionStamps(string life)
{
    /// <summary>MySQL computes both numbers from the start of the statement, so their difference is exact.</summary>
    private const string Query =
        """
        SELECT CONCAT(@@server_uuid, ' ', UNIX_TIMESTAMP() - CAST(VARIABLE_VALUE AS SIGNED)) FROM performance_schema.global_status
          WHERE VARIABLE_NAME = 'Uptime'
        """;

    private const int Bytes = 3;

    public static async Task<SessionStamps> ReadAsync(DbConnection connection) => new((await connection.RowAsync(Query)).First);

    /// <param name="user">A connection can change its account.</param>
    public string Of(long id, string user)
    {
        var session = string.Create(CultureInfo.InvariantCulture, $"{life} {id} {user}");
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(session)).AsSpan(..Bytes));
    }
}
