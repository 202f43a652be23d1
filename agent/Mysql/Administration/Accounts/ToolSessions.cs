using System.Collections.Immutable;
using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>
/// Ends the sessions of tools' accounts that were removed or got a new password. MySQL leaves them open, and a follower learns of the
/// change only through its applier. One instance serves one life of a server.
/// </summary>
/// <param name="known">The <see cref="Logins"/> of the last check; null: there was none.</param>
public sealed class ToolSessions(ImmutableSortedSet<string>? known)
{
    private const string LoggingIn = "unauthenticated user";
    private const int DigestLength = 16;

    /// <summary>The hash is salted, so an account that is created again has another one.</summary>
    private const string Query =
        """
        SELECT CONCAT(LEFT(SHA2(u.authentication_string, 256), 16), ' ', u.User) AS login
          FROM mysql.global_grants g JOIN mysql.user u ON u.User = g.USER AND u.Host = g.HOST
          WHERE g.PRIV = 'SYSTEM_USER' AND g.HOST = '%' AND JSON_CONTAINS_PATH(u.User_attributes, 'one', '$.metadata.mysqlha.for')
        """;

    /// <summary>An anonymous account takes sessions under any name.</summary>
    private const string WithoutAccount =
        $"""
        SELECT DISTINCT USER FROM information_schema.PROCESSLIST WHERE USER NOT IN ('system user', 'event_scheduler', '{LoggingIn}')
          AND CAST(USER AS BINARY) NOT IN (SELECT CAST(User AS BINARY) FROM mysql.user) AND USER NOT LIKE 'mysqlha\\_%'
          AND NOT EXISTS (SELECT 1 FROM mysql.user WHERE User = '')
        """;

    /// <summary>Less than 'user add' waits for a node. After a longer pause, an account may have had passwords that no check saw.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    /// <summary>For each account, the newest connection that may have logged in before its change.</summary>
    private readonly Dictionary<string, long> _revoked = [];
    private long? _checkedAt;

    /// <summary>Each tool's password, as a digest, and its name. No session has an earlier one.</summary>
    public ImmutableSortedSet<string>? Logins { get; private set; } = known;

    /// <summary>Servers with the same accounts and passwords have the same digest.</summary>
    public static string DigestOf(IEnumerable<string> logins) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', logins))))[..DigestLength];

    public static async Task<ImmutableSortedSet<string>> ReadLoginsAsync(DbConnection connection) =>
        (await connection.QueryAsync(Query)).Select(row => row.First).ToImmutableSortedSet(StringComparer.Ordinal);

    public async Task<Nothing> EndRevokedAsync(DbConnection connection)
    {
        var logins = await ReadLoginsAsync(connection);
        var changed = Logins?.Except(logins) ?? [];
        var users = new List<string>();
        if (_checkedAt is not { } last || Stopwatch.GetElapsedTime(last) > LongestPause)
        {
            changed = Logins?.SymmetricExcept(logins) ?? [];
            users.AddRange((await connection.QueryAsync(WithoutAccount)).Select(row => row.First));
        }

        users.AddRange(changed.Select(login => login.Split(' ', 2)[^1]));
        if (users.Count > 0)
        {
            var newest = (await connection.RowAsync("SELECT MAX(ID) AS id FROM information_schema.PROCESSLIST")).Number("id");
            users.ForEach(user => _revoked[user] = newest);
        }

        foreach (var (user, newest) in _revoked.ToList())
        {
            // A login that began before the change can still succeed, so the account is kept until such logins have ended.
            var isLoggingIn = await connection.QueryAsync(SessionsOf(LoggingIn, newest)) is [_, ..];
            _ = await Kills.AllAsync(connection, SessionsOf(user, newest));
            if (!isLoggingIn)
            {
                _ = _revoked.Remove(user);
            }
        }

        (Logins, _checkedAt) = (logins, Stopwatch.GetTimestamp());
        return default;
    }

    /// <summary>A session that was killed can take long to roll back, and has no client any more.</summary>
    private static string SessionsOf(string user, long newest) => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        SELECT ID AS id FROM information_schema.PROCESSLIST WHERE CAST(USER AS BINARY) = {Sql.Quoted(user)} AND ID <= {newest}
          AND NOT (COMMAND = 'Killed' AND ID IN (SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX))
        """);
}
