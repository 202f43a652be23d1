using Wanted = MySqlHa.Model.DriverString.Wanted;

namespace MySqlHa.Model;

/// <summary>
/// URLs, and the database settings of frameworks and applications, with the rules of <see cref="DriverString"/>.
/// </summary>
public static class FrameworkSettings
{
    private const string CannotVerify = "it cannot verify the servers: connect it to the socket of a local 'mysqlha proxy', which does";

    public static IReadOnlyList<DriverString> All { get; } =
    [
        Url("url", "mysql", "ssl-mode=REQUIRED", "ssl-mode=VERIFY_IDENTITY&ssl-ca=") with
        {
            Note = "mysql2, Sequelize, Knex and mycli ignore ssl-mode, and then do not verify: name your library as --driver",
        },
        Url("sqlalchemy", "mysql+pymysql", "ssl_check_hostname=false", "ssl_ca="),
        Url("rails", "mysql2", "ssl_mode=required", "ssl_mode=verify_identity&sslca="),
        Url("prisma", "mysql", "sslaccept=accept_invalid_certs", "sslaccept=strict&sslcert="),
        new("django", w => $$$"""
            # For "test --parallel", add to ~/.my.cnf below [mysqldump]: set-gtid-purged=OFF
            DATABASES = {"default": {
                "ENGINE": "django.db.backends.mysql", "HOST": "{{{w.Hosts[0]}}}", "PORT": {{{w.Port}}},
                "USER": "{{{w.User}}}", "PASSWORD": "PASSWORD", "NAME": "{{{w.Schema}}}",
                "OPTIONS": {"ssl": { {{{(w.Authority is { } ca ? $"\"ca\": \"{ca}\"" : "\"ssl\": True")}}} }},
            }}
            """) { Note = DriverString.MysqlClientNote },
        new("laravel", w => $"""
            'mysql' => [
                'driver' => 'mysql', 'host' => '{Host(w)}', 'port' => {w.Port}, 'charset' => 'utf8mb4',
                'username' => '{w.User}', 'password' => 'PASSWORD', 'database' => '{w.Schema}',
                'options' => [PDO::MYSQL_ATTR_SSL_CA => '{w.Authority}', PDO::MYSQL_ATTR_SSL_VERIFY_SERVER_CERT => {Verifies(w)}],
            ],
            """),
        new("spring", Spring) { Note = DriverString.JavaNote },
        new("knex", Knex) { Note = DriverString.NodeNote },
        new("sequelize", Sequelize) { Note = DriverString.NodeNote },
        new("typeorm", TypeOrm) { Note = DriverString.NodeNote },
        new("wordpress", w => $"""
            define('DB_HOST', '{Host(w)}:{w.Port}');
            define('DB_USER', '{w.User}');
            define('DB_PASSWORD', 'PASSWORD');
            define('DB_NAME', '{w.Schema}');
            define('MYSQL_CLIENT_FLAGS', MYSQLI_CLIENT_SSL); // encrypts, but does not verify the server
            """) { Note = CannotVerify },
        new("mediawiki", w => $"""
            $wgDBserver = '{Host(w)}:{w.Port}';
            $wgDBuser = '{w.User}';
            $wgDBpassword = 'PASSWORD';
            $wgDBname = '{w.Schema}';
            $wgDBssl = true; // encrypts, but does not verify the server. The installer's option is --dbssl
            """) { Note = CannotVerify },
        new("gitea", w => $"""
            [database]
            DB_TYPE = mysql
            HOST = {Host(w)}:{w.Port}
            USER = {w.User}
            PASSWD = PASSWORD
            NAME = {w.Schema}
            SSL_MODE = {(w.Authority is { } ca ? $"true\n; Start Gitea with SSL_CERT_FILE={ca}" : "skip-verify")}
            """),
        new("mycli", Mycli),
        new("my.cnf", w => $"""
            [client]
            host={w.Hosts[0]}
            port={w.Port}
            user={w.User}
            password=PASSWORD
            {(w.Authority is { } ca ? $"ssl-ca={ca}\nloose-ssl-mode=VERIFY_IDENTITY" : "loose-ssl-mode=REQUIRED")}
            [client-mariadb]
            ssl-verify-server-cert={(w.Authority is null ? 0 : 1)}
            [mysqldump]
            loose-set-gtid-purged=OFF
            """),
    ];

    private static string Host(Wanted wanted) => DriverString.Bracketed(wanted.Hosts[0]);

    private static string Verifies(Wanted wanted) => wanted.Authority is null ? "false" : "true";

    private static string Script(Wanted wanted, string user) =>
        DriverString.Named(wanted, ": ", user);

    private static string Spring(Wanted wanted)
    {
        var jdbc = DriverString.All.Single(driver => driver.Name == "jdbc");
        return $"spring.datasource.url={jdbc.Of(wanted)}";
    }

    private static string Knex(Wanted wanted)
    {
        var connection = $"{Script(wanted, "user")}, {DriverString.NodeTls(wanted)}";
        return $"knex({{ client: \"mysql2\", connection: {{ {connection} }} }})";
    }

    private static string Sequelize(Wanted wanted)
    {
        var options = $"dialectOptions: {{ {DriverString.NodeTls(wanted)} }}";
        return $"new Sequelize({{ dialect: \"mysql\", {Script(wanted, "username")}, {options} }})";
    }

    private static string TypeOrm(Wanted wanted)
    {
        var tls = DriverString.NodeTls(wanted);
        return $"new DataSource({{ type: \"mysql\", {Script(wanted, "username")}, {tls} }})";
    }

    private static string Mycli(Wanted wanted)
    {
        var login = $"--host={wanted.Hosts[0]} --port={wanted.Port} --user={wanted.User}";
        var tls = wanted.Authority is { } ca ? $"--ssl-ca={ca} --ssl-verify-server-cert" : "--ssl";
        return $"mycli {login} {tls} {wanted.Schema}".TrimEnd();
    }

    /// <param name="encrypting">The query if there is no CA.</param>
    /// <param name="verifying">The query up to the path of the CA.</param>
    private static DriverString Url(string name, string scheme, string encrypting, string verifying)
    {
        return new(name, w => $"{scheme}://{w.User}:PASSWORD@{Host(w)}:{w.Port}/{w.Schema}?{Query(w)}");

        string Query(Wanted w) => w.Authority is { } ca ? verifying + Escaped(ca) : encrypting;
    }

    private static string Escaped(string path) =>
        string.Join('/', path.Split('/').Select(Uri.EscapeDataString));
}
