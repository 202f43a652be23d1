using Wanted = MySqlHa.Cli.DriverString.Wanted;

namespace MySqlHa.Cli;

/// <summary>
/// URLs, and the database settings of frameworks and applications, with the rules of <see cref="DriverString"/>.
/// </summary>
internal static class FrameworkSettings
{
    public static IReadOnlyList<DriverString> All { get; } =
    [
        new("url", w => Url(w, "mysql", w.Authority is null ? "ssl-mode=REQUIRED" : $"ssl-mode=VERIFY_IDENTITY&ssl-ca={Ca(w)}")),
        new("sqlalchemy", w => Url(w, "mysql+pymysql", w.Authority is null ? "ssl_check_hostname=false" : $"ssl_ca={Ca(w)}")),
        new("rails", w => Url(w, "mysql2", w.Authority is null ? "ssl_mode=required" : $"ssl_mode=verify_identity&sslca={Ca(w)}")),
        new("prisma", w => Url(w, "mysql", w.Authority is null ? "sslaccept=accept_invalid_certs" : $"sslaccept=strict&sslcert={Ca(w)}")),
        new("django", w => $$$"""
            # For "test --parallel", add to ~/.my.cnf below [mysqldump]: set-gtid-purged=OFF
            DATABASES = {"default": {
                "ENGINE": "django.db.backends.mysql", "HOST": "{{{w.Hosts[0]}}}", "PORT": {{{w.Port}}},
                "USER": "{{{w.User}}}", "PASSWORD": "PASSWORD", "NAME": "{{{w.Schema}}}",
                "OPTIONS": {"ssl": { {{{(w.Authority is { } ca ? $"\"ca\": \"{ca}\"" : "\"ssl\": True")}}} }},
            }}
            """),
        new("laravel", w => $"""
            'mysql' => [
                'driver' => 'mysql', 'host' => '{Host(w)}', 'port' => {w.Port}, 'charset' => 'utf8mb4',
                'username' => '{w.User}', 'password' => 'PASSWORD', 'database' => '{w.Schema}',
                'options' => [PDO::MYSQL_ATTR_SSL_CA => '{w.Authority}', PDO::MYSQL_ATTR_SSL_VERIFY_SERVER_CERT => {Verifies(w)}],
            ],
            """),
        new("spring", w => $"spring.datasource.url={DriverString.All.Single(d => d.Name == "jdbc").Of(w)}"),
        new("knex", w => $"knex({{ client: \"mysql2\", connection: {{ {Script(w, "user")}, {DriverString.NodeTls(w)} }} }})"),
        new("sequelize", w =>
            $"new Sequelize({{ dialect: \"mysql\", {Script(w, "username")}, dialectOptions: {{ {DriverString.NodeTls(w)} }} }})"),
        new("typeorm", w => $"new DataSource({{ type: \"mysql\", {Script(w, "username")}, {DriverString.NodeTls(w)} }})"),
        new("wordpress", w => $"""
            define('DB_HOST', '{Host(w)}:{w.Port}');
            define('DB_USER', '{w.User}');
            define('DB_PASSWORD', 'PASSWORD');
            define('DB_NAME', '{w.Schema}');
            define('MYSQL_CLIENT_FLAGS', MYSQLI_CLIENT_SSL); // encrypts, but does not verify the server
            """),
        new("mediawiki", w => $"""
            $wgDBserver = '{Host(w)}:{w.Port}';
            $wgDBuser = '{w.User}';
            $wgDBpassword = 'PASSWORD';
            $wgDBname = '{w.Schema}';
            $wgDBssl = true; // encrypts, but does not verify the server. The installer's option is --dbssl
            """),
        new("gitea", w => $"""
            [database]
            DB_TYPE = mysql
            HOST = {Host(w)}:{w.Port}
            USER = {w.User}
            PASSWD = PASSWORD
            NAME = {w.Schema}
            SSL_MODE = {(w.Authority is { } ca ? $"true\n; Start Gitea with SSL_CERT_FILE={ca}" : "skip-verify")}
            """),
        new("mycli", w => ($"mycli --host={w.Hosts[0]} --port={w.Port} --user={w.User} "
            + (w.Authority is { } ca ? $"--ssl-ca={ca} --ssl-verify-server-cert " : "--ssl ") + w.Schema).TrimEnd()),
        new("my.cnf", w => $"""
            [client]
            host={w.Hosts[0]}
            port={w.Port}
            user={w.User}
            password=PASSWORD
            {(w.Authority is { } ca ? $"ssl-ca={ca}\nloose-ssl-mode=VERIFY_IDENTITY" : "loose-ssl-mode=REQUIRED")}
            [mysqldump]
            loose-set-gtid-purged=OFF
            """),
    ];

    private static string Host(Wanted wanted) => DriverString.Bracketed(wanted.Hosts[0]);

    private static string Verifies(Wanted wanted) => wanted.Authority is null ? "false" : "true";

    private static string Script(Wanted wanted, string user) => DriverString.Named(wanted, ": ", user);

    private static string Ca(Wanted wanted) => string.Join('/', wanted.Authority!.Split('/').Select(Uri.EscapeDataString));

    private static string Url(Wanted wanted, string scheme, string query) =>
        $"{scheme}://{wanted.User}:PASSWORD@{Host(wanted)}:{wanted.Port}/{wanted.Schema}?{query}";
}
