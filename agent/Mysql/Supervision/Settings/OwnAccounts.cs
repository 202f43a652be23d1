using MySqlHa.Linux;

namespace MySqlHa.Supervision;

/// <summary>
/// Statements about the cluster's own accounts for each start of mysqld. Rules for users (password expiry, a limit of connections per
/// user) must not lock an agent or a follower out, and a new version of the agent may need more rights in an older cluster. mysqld reads
/// them as its init_file, before it accepts connections.
/// </summary>
internal static class OwnAccounts
{
    /// <summary>0 in password_lifetime is never; 0 in max_user_connections would be the server's own limit.</summary>
    private const string Text =
        """
        SET SESSION sql_log_bin = 0, sql_log_off = 1;
        UPDATE mysql.user SET password_lifetime = 0, max_user_connections = 65535 WHERE user LIKE 'mysqlha\_%';
        FLUSH PRIVILEGES;

        """;

    /// <summary>Writes the file; returns its line for my.cnf.</summary>
    public static string Write(MysqldOptions options, string timeZone = "")
    {
        var path = Path.Combine(options.RunDirectory, "start.sql");
        SecretFile.Write(path, Text + string.Concat(options.StartStatements.Select(s => $"{s};\n")) + ClassicHashing.Install + timeZone);
        return $"init_file = {path}\n";
    }
}
