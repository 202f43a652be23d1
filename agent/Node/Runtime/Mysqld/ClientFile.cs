using MySqlHa.Connections;

namespace MySqlHa.Runtime;

/// <summary>
/// Writes the option file with the login of the application's account, for people and scripts: <c>mysql --defaults-extra-file=…</c>. Mode
/// 0600.
/// </summary>
internal static class ClientFile
{
    /// <summary>The CA file beside it.</summary>
    public const string Authority = "ca.pem";

    /// <summary>
    /// MySQL's client verifies whenever it has a CA, and each client complains about the other's option for that. Its error does not name a
    /// missing CA file, but that of the include does.
    /// </summary>
    /// <param name="rotation">Tells which of several nodes' files is the newest; null: this is the first password.</param>
    public static void Write(string path, MysqlAccount account, long? rotation = null)
    {
        var authority = AuthorityBeside(path);
        var quoted = authority.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
        var text = $"""
            [client]
            user={account.User}
            password={account.Password}
            # If you copy this file, copy {Authority} too, and correct its path in both places.
            ssl-ca="{quoted}"
            [client-mariadb]
            ssl-verify-server-cert=1
            !include {authority}

            """;
        NodeCertificate.Write(path, text + (rotation is null ? "" : $"# rotation {rotation}\n"));
    }

    /// <summary>Readers of PEM skip the first line, and readers of option files the rest.</summary>
    /// <param name="path">That of the option file.</param>
    public static void WriteAuthority(string path, string pem) => NodeCertificate.Write(AuthorityBeside(path), $"[mysqlha-ca]\n{pem}");

    private static string AuthorityBeside(string path) => Path.Combine(Path.GetDirectoryName(Path.GetFullPath(path))!, Authority);
}
