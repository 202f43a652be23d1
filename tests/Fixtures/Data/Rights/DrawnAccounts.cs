namespace MySqlHa.Tests.Fixtures.GeneratedRights;

/// <summary>A name and a password that a client may try.</summary>
internal sealed record Login(string User, string Password);

/// <summary>The accounts, roles, rights and definers of one seed. All seeds share <see cref="Schemas"/>.</summary>
internal sealed class DrawnAccounts
{
    /// <summary>The locked account to which probes pass rights on.</summary>
    public const string Sink = "sink";

    public static readonly string[] Schemas = ["shop", "shop_a", "shop_ledger", "shopxa", "other"];

    /// <summary>The last one matches the nodes.</summary>
    private static readonly string[] Hosts = ["%", "%", "%", "127.9.%", "127.9.0.1", "127.9.0.0/255.255.255.0", "127.0.%"];

    private static readonly string[] Patterns =
        [@"shop\_%", "shop%", "sh%", "s%r", "%", "%a", "shop_a", @"shop\_a", @"shop\_ledger", "shop__", "shop", "shopxa", "other"];

    private static readonly string[] OnTables = ["SELECT", "INSERT", "UPDATE", "DELETE"];
    private static readonly string[] OnSchemas = [.. OnTables, "EXECUTE"];
    private static readonly string[] OnServer = ["USAGE", "PROCESS", "RELOAD", "XA_RECOVER_ADMIN"];
    private static readonly string[] Columns = ["a", "b", "gone", "renamed"];

    private readonly Random _random;
    private readonly List<(string User, string Name)> _accounts = [];

    /// <summary>MySQL confuses partial revokes with the rights that another account of that name has on the schema.</summary>
    private readonly List<string> _afterRevokes = [];

    /// <param name="isLiteral">The server has partial_revokes, and so no patterns.</param>
    public DrawnAccounts(int seed, bool isLiteral)
        : this($"g{seed}x", seed)
    {
        var roles = Enumerable.Range(0, _random.Next(3)).Select(n => $"{Prefix}r{n}").ToList();
        foreach (var (n, role) in roles.Index())
        {
            Statements.Add($"CREATE ROLE {role}");
            DrawRights(role, isLiteral);
            Statements.AddRange(n > 0 && OneIn(3) ? [$"GRANT {roles[0]} TO {role}"] : []);
        }

        foreach (var user in (string[])[$"{Prefix}a", $"{Prefix}b"])
        {
            foreach (var host in _random.GetItems(Hosts, _random.Next(1, 3)).Distinct())
            {
                var name = DrawAccount(user, host);
                DrawRights(name, isLiteral);
                DrawRoles(name, roles);
            }
        }

        Statements.AddRange(_afterRevokes);
        Code = ($"other.{Prefix}f", Any(Schemas));
        Statements.Add($"CREATE DEFINER = {Any(_accounts).Name} FUNCTION {Code.Value.Name}() RETURNS INT READS SQL DATA"
            + $" RETURN (SELECT COUNT(a) FROM {Code.Value.Reads}.t)");
        Statements.Add($"GRANT EXECUTE ON FUNCTION {Code.Value.Name} TO {Any(_accounts).Name}");
    }

    private DrawnAccounts(string prefix, int seed) => (Prefix, _random) = (prefix, new Random(seed));

    public static string[] Before { get; } =
    [
        $"CREATE USER {Sink} ACCOUNT LOCK", "CREATE ROLE mysqlha_uncopied", "CREATE USER maker ACCOUNT LOCK",
        .. Schemas.SelectMany(schema => (string[])
        [
            $"CREATE SCHEMA {schema}", $"CREATE TABLE {schema}.t (id INT PRIMARY KEY, a INT, b INT, gone INT, renamed INT)",
            $"CREATE TABLE {schema}.was (id INT PRIMARY KEY)", $"CREATE DEFINER = maker PROCEDURE {schema}.p() SQL SECURITY INVOKER DO 1",
        ]),
    ];

    /// <summary>MySQL keeps the rights on what these remove.</summary>
    public static string[] After { get; } =
    [
        .. Schemas.Select(schema => $"ALTER TABLE {schema}.t DROP gone, RENAME COLUMN renamed TO c; DROP TABLE {schema}.was"),
    ];

    /// <summary>Each name of an account or a role begins with it.</summary>
    public string Prefix { get; }

    public List<string> Statements { get; } = [];

    public List<Login> Logins { get; } = [];

    /// <summary>A function with a drawn definer, and the schema that it reads.</summary>
    public (string Name, string Reads)? Code { get; }

    /// <summary>False: every right can be kept, so naming a loss does not excuse it.</summary>
    public bool MayLose { get; private init; } = true;

    /// <summary>Cases from public reports about other programs.</summary>
    public static DrawnAccounts Reported()
    {
        var known = new DrawnAccounts("known", 0) { MayLose = false };
        known.Statements.AddRange(
            "CREATE USER knownwide IDENTIFIED BY 'w', knowncol IDENTIFIED BY 'c', knowntwo IDENTIFIED BY 'old'",
            @"GRANT ALL ON `shop\_%`.* TO knownwide", @"GRANT SELECT ON `shop\_ledger`.* TO knownwide",
            "GRANT SELECT (id, a, gone), INSERT ON shop.t TO knowncol", "GRANT SELECT ON shop.was TO knowncol",
            "ALTER USER knowntwo IDENTIFIED BY 'new' RETAIN CURRENT PASSWORD",
            "CREATE ROLE knownrole", "GRANT SELECT ON other.* TO knownrole", "GRANT knownrole, mysqlha_uncopied TO knowntwo",
            "SET DEFAULT ROLE ALL TO knowntwo", "CREATE USER knownnodes@'127.0.0._' IDENTIFIED BY 'n'");
        known.Logins.AddRange(new("knownwide", "w"), new("knowncol", "c"), new("knowntwo", "old"), new("knowntwo", "new"));
        known.Logins.Add(new("knownnodes", "n")); // its host matches a proxy, and no client
        return known;
    }

    /// <summary>What administrators do to logins later. It adds the new passwords to <see cref="Logins"/>.</summary>
    public List<string> DrawChanges()
    {
        var changes = new List<string>();
        foreach (var (user, name) in _accounts)
        {
            var isDefiner = Statements.Exists(s => s.StartsWith($"CREATE DEFINER = {name} ", StringComparison.Ordinal));
            changes.AddRange(_random.Next(7) switch
            {
                0 when !isDefiner => [$"DROP USER {name}"],
                1 => [$"ALTER USER {name} ACCOUNT LOCK"],
                2 => [$"ALTER USER {name} IDENTIFIED BY '{NewPassword(user)}'"],
                3 => [$"ALTER USER {name} IDENTIFIED BY '{NewPassword(user)}' RETAIN CURRENT PASSWORD"],
                4 => [$"ALTER USER {name} DISCARD OLD PASSWORD"],
                _ => [],
            });
        }

        return changes;
    }

    private string DrawAccount(string user, string host)
    {
        var name = $"'{user}'@'{host}'";
        _accounts.Add((user, name));
        Statements.Add($"CREATE USER {name} IDENTIFIED BY '{NewPassword(user)}'");
        Statements.AddRange(OneIn(4) ? [$"ALTER USER {name} IDENTIFIED BY '{NewPassword(user)}' RETAIN CURRENT PASSWORD"] : []);
        Statements.AddRange(_random.Next(24) switch
        {
            0 => [$"ALTER USER {name} ACCOUNT LOCK"],
            1 => [$"ALTER USER {name} PASSWORD EXPIRE"],
            2 =>
            [
                "UPDATE mysql.user SET password_lifetime = 9, password_last_changed = NOW() - INTERVAL 10 DAY"
                + $" WHERE User = '{user}' AND Host = '{host}'; FLUSH PRIVILEGES",
            ],
            _ => [],
        });
        return name;
    }

    private void DrawRoles(string name, List<string> roles)
    {
        var granted = roles.FindAll(_ => OneIn(2));
        if (granted.Count > 0)
        {
            Statements.Add($"GRANT {string.Join(", ", granted)}{(OneIn(4) ? ", mysqlha_uncopied" : "")} TO {name}");
            Statements.Add($"SET DEFAULT ROLE {Any(["NONE", "ALL", granted[0]])} TO {name}");
        }
    }

    private void DrawRights(string name, bool isLiteral)
    {
        var revoked = new List<string>();
        if (OneIn(isLiteral ? 2 : 6))
        {
            var global = Some(OnSchemas);
            Statements.Add($"GRANT {string.Join(", ", global)} ON *.* TO {name}{Option()}");
            revoked.AddRange(Schemas.Where(_ => isLiteral && OneIn(3)));
            Statements.AddRange(revoked.Select(schema => $"REVOKE {Any(global)} ON {schema}.* FROM {name}"));
        }

        Statements.AddRange(OneIn(8) ? [$"GRANT {Any(OnServer)} ON *.* TO {name}{Option()}"] : []);
        for (var left = _random.Next(1, 6); left > 0; left--)
        {
            var schema = Any(Schemas);
            var what = _random.Next(revoked.Contains(schema) && name.Contains("@'1", StringComparison.Ordinal) ? 4 : 9) switch
            {
                0 => $"{string.Join(", ", Some(OnTables))} ON {schema}.{Any(["t", "t", "was"])}",
                1 or 2 => $"{Any(["SELECT", "UPDATE"])} ({string.Join(", ", Some(Columns))}), {Any(["INSERT", "DELETE"])} ON {schema}.t",
                3 => $"EXECUTE ON PROCEDURE {schema}.p",
                _ => $"{(OneIn(4) ? "ALL" : string.Join(", ", Some(OnSchemas)))} ON `{(isLiteral ? schema : Any(Patterns))}`.*",
            };
            _afterRevokes.Add($"GRANT {what} TO {name}{Option()}");
        }
    }

    private string NewPassword(string user)
    {
        Logins.Add(new Login(user, $"p{Logins.Count}"));
        return Logins[^1].Password;
    }

    private string Option() => OneIn(5) ? " WITH GRANT OPTION" : "";

    private bool OneIn(int cases) => _random.Next(cases) == 0;

    private T Any<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];

    private List<string> Some(string[] items) => [.. _random.GetItems(items, _random.Next(1, 4)).Distinct()];
}
