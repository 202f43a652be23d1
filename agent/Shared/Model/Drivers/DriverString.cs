namespace MySqlHa.Model;

/// <summary>
/// The connection string of a driver for a cluster with several addresses. All strings use encryption. If the CA certificate of the servers
/// is available, they also verify certificate and host name. PASSWORD stands for the password.
/// </summary>
/// <param name="Name">In lower case, as on the command line.</param>
public sealed record DriverString(string Name, Func<DriverString.Wanted, string> Of)
{
    public const string NodeNote = "mysql2 verifies the CA, but the server's name only if you replace the address by a host name";
    public const string MysqlClientNote = "with mysqlclient 2 or newer add ssl_mode VERIFY_IDENTITY, or it may accept a server without TLS";
    public const string JavaNote = "import each certificate of the CA file into the key store: keytool -importcert -alias NAME -file …";

    public static IReadOnlyList<DriverString> All { get; } =
    [
        new("mysqlconnector", MysqlConnector),
        new("jdbc", Jdbc) { Note = JavaNote },
        new("go", Go) { Note = "your program has to pass the CA file to mysql.RegisterTLSConfig(\"mysqlha\", …)" },
        new("python", Python),
        new("php", Php),
        new("pdo", Pdo),
        new("pymysql", PyMysql),
        new("mysqlclient", MysqlClient) { Note = MysqlClientNote },
        new("ruby", Ruby),
        new("node", Node) { Note = NodeNote },
        new("mysql", Mysql),
    ];

    /// <summary>What it cannot verify, or what else it needs for that; null: nothing.</summary>
    public string? Note { get; init; }

    public static string NodeTls(Wanted wanted) => wanted.Authority is { } ca
        ? $"ssl: {{ ca: require(\"fs\").readFileSync(\"{ca}\"), verifyIdentity: true }}"
        : "ssl: { rejectUnauthorized: false }";

    /// <summary>The account and the first address as named arguments.</summary>
    public static string Named(Wanted wanted, string sign, string user)
    {
        var address = $"host{sign}\"{wanted.Hosts[0]}\", port{sign}{wanted.Port}";
        var account = $"{user}{sign}\"{wanted.User}\", password{sign}\"PASSWORD\"";
        var schema = wanted.Schema.Length > 0 ? $", database{sign}\"{wanted.Schema}\"" : "";
        return $"{address}, {account}{schema}";
    }

    // https://mysqlconnector.net/connection-options/
    private static string MysqlConnector(Wanted w)
    {
        var servers = $"Server={string.Join(',', w.Hosts)};Port={w.Port};Load Balance=FailOver;";
        var schema = w.Schema.Length > 0 ? $"Database={w.Schema};" : "";
        var tls = w.Authority is { } ca ? $"SSL Mode=VerifyFull;SSL CA={ca}" : "SSL Mode=Required";
        return $"{servers}User ID={w.User};Password=PASSWORD;{schema}{tls}";
    }

    // https://dev.mysql.com/doc/connector-j/en/connector-j-config-failover.html
    // It cannot read PEM files: keytool makes the key store.
    private static string Jdbc(Wanted w)
    {
        var addresses = string.Join(',', w.Hosts.Select(host => $"{Bracketed(host)}:{w.Port}"));
        var tls = w.Authority is { } ca
            ? "sslMode=VERIFY_IDENTITY"
                + $"&trustCertificateKeyStoreUrl=file:{Path.ChangeExtension(ca, "p12")}"
                + "&trustCertificateKeyStoreType=PKCS12&trustCertificateKeyStorePassword=changeit"
            : "sslMode=REQUIRED";
        var account = $"user={w.User}&password=PASSWORD";
        return $"jdbc:mysql://{addresses}/{w.Schema}?{account}&{tls}&failOverReadOnly=false";
    }

    // https://github.com/go-sql-driver/mysql#dsn-data-source-name: one address. The application has to register the CA as "mysqlha".
    private static string Go(Wanted w)
    {
        var address = $"{Bracketed(w.Hosts[0])}:{w.Port}";
        var tls = w.Authority is null ? "skip-verify" : "mysqlha";
        return $"{w.User}:PASSWORD@tcp({address})/{w.Schema}?tls={tls}&timeout=3s";
    }

    // https://dev.mysql.com/doc/connector-python/en/connector-python-connectargs.html
    private static string Python(Wanted w)
    {
        var schema = w.Schema.Length > 0 ? $"database=\"{w.Schema}\", " : "";
        var tls = w.Authority is { } ca
            ? $"ssl_ca=\"{ca}\", ssl_verify_cert=True, ssl_verify_identity=True, "
            : "";
        var servers = w.Hosts.Select(host => $"{{\"host\": \"{host}\", \"port\": {w.Port}}}");
        return $"mysql.connector.connect(user=\"{w.User}\", password=\"PASSWORD\", "
            + $"{schema}{tls}failover=[{string.Join(", ", servers)}])";
    }

    // https://www.php.net/manual/en/mysqli.real-connect.php: one address
    private static string Php(Wanted w)
    {
        var login = $"\"{w.Hosts[0]}\", \"{w.User}\", \"PASSWORD\", \"{w.Schema}\", {w.Port}, null";
        if (w.Authority is { } ca)
        {
            return $"$db = mysqli_init(); mysqli_ssl_set($db, null, null, \"{ca}\", null, null); "
                + $"mysqli_real_connect($db, {login}, MYSQLI_CLIENT_SSL)";
        }

        return $"mysqli_real_connect($db = mysqli_init(), {login}, "
            + "MYSQLI_CLIENT_SSL | MYSQLI_CLIENT_SSL_DONT_VERIFY_SERVER_CERT)";
    }

    // https://www.php.net/manual/en/pdo-mysql.constants.php: one address. It encrypts if a CA is set, even an empty one.
    private static string Pdo(Wanted w)
    {
        var schema = w.Schema.Length > 0 ? $";dbname={w.Schema}" : "";
        var source = $"mysql:host={w.Hosts[0]};port={w.Port}{schema}";
        var check = w.Authority is null ? ", PDO::MYSQL_ATTR_SSL_VERIFY_SERVER_CERT => false" : "";
        var tls = $"PDO::MYSQL_ATTR_SSL_CA => \"{w.Authority}\"{check}";
        return $"new PDO(\"{source}\", \"{w.User}\", \"PASSWORD\", [{tls}])";
    }

    // https://pymysql.readthedocs.io/en/latest/modules/connections.html: one address
    private static string PyMysql(Wanted w)
    {
        var tls = w.Authority is { } ca ? $"\"ca\": \"{ca}\"" : "\"check_hostname\": False";
        return $"pymysql.connect({Named(w, "=", "user")}, ssl={{{tls}}})";
    }

    // https://mysqlclient.readthedocs.io/user_guide.html: one address. Django: ssl in OPTIONS.
    private static string MysqlClient(Wanted w)
    {
        var tls = w.Authority is { } ca ? $"\"ca\": \"{ca}\"" : "\"ssl\": True";
        return $"MySQLdb.connect({Named(w, "=", "user")}, ssl={{{tls}}})";
    }

    // https://github.com/brianmario/mysql2#connection-options: one address
    private static string Ruby(Wanted w)
    {
        var mode = w.Authority is { } ca ? $":verify_identity, sslca: \"{ca}\"" : ":required";
        return $"Mysql2::Client.new({Named(w, ": ", "username")}, ssl_mode: {mode})";
    }

    // https://sidorares.github.io/node-mysql2/docs/documentation/ssl: one address
    private static string Node(Wanted w) =>
        $"mysql2.createPool({{ {Named(w, ": ", "user")}, {NodeTls(w)} }})";

    private static string Mysql(Wanted w)
    {
        var login = $"--host={w.Hosts[0]} --port={w.Port} --user={w.User} --password";
        var mode = w.Authority is { } ca ? $"VERIFY_IDENTITY --ssl-ca={ca}" : "REQUIRED";
        return $"mysql {login} --ssl-mode={mode} {w.Schema}".TrimEnd();
    }

    public static string Bracketed(string host) =>
        host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;

    /// <param name="Schema">Empty: none.</param>
    /// <param name="Authority">PEM file with the CA of the servers' certificates; null: nothing is verified.</param>
    public sealed record Wanted(
        IReadOnlyList<string> Hosts,
        int Port,
        string User,
        string Schema,
        string? Authority = null);
}
