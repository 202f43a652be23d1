namespace MySqlHa.Cli;

/// <summary>
/// The connection string of a driver for a cluster with several addresses. All strings use encryption. If the CA certificate of the servers
/// is available, they also verify certificate and host name. PASSWORD stands for the password.
/// </summary>
/// <param name="Name">In lower case, as on the command line.</param>
internal sealed record DriverString(string Name, Func<DriverString.Wanted, string> Of)
{
    public static IReadOnlyList<DriverString> All { get; } =
    [
        // https://mysqlconnector.net/connection-options/
        new("mysqlconnector", w =>
            $"Server={string.Join(',', w.Hosts)};Port={w.Port};Load Balance=FailOver;User ID={w.User};Password=PASSWORD;"
            + (w.Schema.Length > 0 ? $"Database={w.Schema};" : "")
            + (w.Authority is { } ca ? $"SSL Mode=VerifyFull;SSL CA={ca}" : "SSL Mode=Required")),

        // https://dev.mysql.com/doc/connector-j/en/connector-j-config-failover.html
        // It cannot read PEM files: keytool makes the key store.
        new("jdbc", w => $"jdbc:mysql://{Addresses(w)}/{w.Schema}?user={w.User}&password=PASSWORD&"
            + (w.Authority is { } ca
                ? $"sslMode=VERIFY_IDENTITY&trustCertificateKeyStoreUrl=file:{Path.ChangeExtension(ca, "p12")}"
                    + "&trustCertificateKeyStoreType=PKCS12&trustCertificateKeyStorePassword=changeit"
                : "sslMode=REQUIRED")
            + "&failOverReadOnly=false"),

        // https://github.com/go-sql-driver/mysql#dsn-data-source-name: one address. The application has to register the CA as "mysqlha".
        new("go", w => $"{w.User}:PASSWORD@tcp({Bracketed(w.Hosts[0])}:{w.Port})/{w.Schema}"
            + $"?tls={(w.Authority is null ? "skip-verify" : "mysqlha")}&timeout=3s"),

        // https://dev.mysql.com/doc/connector-python/en/connector-python-connectargs.html
        new("python", w => $"mysql.connector.connect(user=\"{w.User}\", password=\"PASSWORD\", "
            + (w.Schema.Length > 0 ? $"database=\"{w.Schema}\", " : "")
            + (w.Authority is { } ca ? $"ssl_ca=\"{ca}\", ssl_verify_cert=True, ssl_verify_identity=True, " : "")
            + $"failover=[{string.Join(", ", w.Hosts.Select(h => $"{{\"host\": \"{h}\", \"port\": {w.Port}}}"))}])"),

        // https://www.php.net/manual/en/mysqli.real-connect.php: one address
        new("php", w => (w.Authority is { } ca ? $"$db = mysqli_init(); mysqli_ssl_set($db, null, null, \"{ca}\", null, null); " : "")
            + $"mysqli_real_connect({(w.Authority is null ? "$db = mysqli_init()" : "$db")}, \"{w.Hosts[0]}\", \"{w.User}\", \"PASSWORD\", "
            + $"\"{w.Schema}\", {w.Port}, null, MYSQLI_CLIENT_SSL"
            + (w.Authority is null ? " | MYSQLI_CLIENT_SSL_DONT_VERIFY_SERVER_CERT)" : ")")),

        // https://www.php.net/manual/en/pdo-mysql.constants.php: one address. It encrypts if a CA is set, even an empty one.
        new("pdo", w => $"new PDO(\"mysql:host={w.Hosts[0]};port={w.Port}{(w.Schema.Length > 0 ? $";dbname={w.Schema}" : "")}\", "
            + $"\"{w.User}\", \"PASSWORD\", [PDO::MYSQL_ATTR_SSL_CA => \"{w.Authority}\""
            + (w.Authority is null ? ", PDO::MYSQL_ATTR_SSL_VERIFY_SERVER_CERT => false])" : "])")),

        // https://pymysql.readthedocs.io/en/latest/modules/connections.html: one address
        new("pymysql", w => $"pymysql.connect({Named(w, "=", "user")}, "
            + (w.Authority is { } ca ? $"ssl={{\"ca\": \"{ca}\"}})" : "ssl={\"check_hostname\": False})")),

        // https://mysqlclient.readthedocs.io/user_guide.html: one address. Django: ssl in OPTIONS.
        new("mysqlclient", w => $"MySQLdb.connect({Named(w, "=", "user")}, "
            + (w.Authority is { } ca ? $"ssl={{\"ca\": \"{ca}\"}})" : "ssl={\"ssl\": True})")),

        // https://github.com/brianmario/mysql2#connection-options: one address
        new("ruby", w => $"Mysql2::Client.new({Named(w, ": ", "username")}, "
            + (w.Authority is { } ca ? $"ssl_mode: :verify_identity, sslca: \"{ca}\")" : "ssl_mode: :required)")),

        // https://sidorares.github.io/node-mysql2/docs/documentation/ssl: one address
        new("node", w => $"mysql2.createPool({{ host: \"{w.Hosts[0]}\", port: {w.Port}, user: \"{w.User}\", password: \"PASSWORD\", "
            + (w.Schema.Length > 0 ? $"database: \"{w.Schema}\", " : "") + NodeTls(w) + " })"),
        new("mysql", w => ($"mysql --host={w.Hosts[0]} --port={w.Port} --user={w.User} --password "
            + (w.Authority is { } ca ? $"--ssl-mode=VERIFY_IDENTITY --ssl-ca={ca} " : "--ssl-mode=REQUIRED ") + w.Schema).TrimEnd()),
    ];

    public static string NodeTls(Wanted wanted) => wanted.Authority is { } ca
        ? $"ssl: {{ ca: require(\"fs\").readFileSync(\"{ca}\"), verifyIdentity: true }}"
        : "ssl: { rejectUnauthorized: false }";

    /// <summary>The account and the first address as named arguments.</summary>
    public static string Named(Wanted wanted, string sign, string user) =>
        $"host{sign}\"{wanted.Hosts[0]}\", port{sign}{wanted.Port}, {user}{sign}\"{wanted.User}\", password{sign}\"PASSWORD\""
        + (wanted.Schema.Length > 0 ? $", database{sign}\"{wanted.Schema}\"" : "");

    private static string Addresses(Wanted wanted) => string.Join(',', wanted.Hosts.Select(h => $"{Bracketed(h)}:{wanted.Port}"));

    public static string Bracketed(string host) => host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;

    /// <param name="Schema">Empty: none.</param>
    /// <param name="Authority">PEM file with the CA of the servers' certificates; null: nothing is verified.</param>
    public sealed record Wanted(IReadOnlyList<string> Hosts, int Port, string User, string Schema, string? Authority = null);
}
