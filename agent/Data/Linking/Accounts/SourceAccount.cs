using System.Text;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.SqlText;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>An account or a role of the source, or its counterpart in the cluster.</summary>
/// <param name="Create">It contains the hash of the password, and no default roles.</param>
/// <param name="Lines">Of SHOW GRANTS.</param>
internal sealed record SourceAccount(
    string User, string Host, string Plugin, bool IsLocked, string Create, List<string> Lines)
{
    /// <summary>A pattern for the users of MySQL, RDS and the link themselves. They are neither copied nor locked.</summary>
    public const string Internal =
        "^(mysql[.].*|mysqlha[_-].*|rds(admin|repladmin.*|proxyadmin|topmgr|writeforwarduser)|system user|event_scheduler)$";

    private const string Facts =
        """
        User, Host, plugin, account_locked, HEX(authentication_string) AS hash,
          HEX(User_attributes->>'$.additional_password') AS second, password_expired = 'Y' OR COALESCE(password_last_changed
            + INTERVAL NULLIF(COALESCE(password_lifetime, @@default_password_lifetime), 0) DAY < NOW(), FALSE) AS expired
        """;

    private static readonly string[] Harmless = ["PROCESS", "REPLICATION SLAVE", "REPLICATION CLIENT"];

    /// <summary>The hash of the password, in hexadecimal digits.</summary>
    public string Hash { get; private init; } = "";

    /// <summary>That of a retained password; empty: there is none.</summary>
    public string SecondHash { get; private init; } = "";

    /// <summary>By a statement, or by its age.</summary>
    public bool IsExpired { get; private init; }

    public List<string> DefaultRoles { get; private init; } = [];

    public List<Grant> Grants { get; } = [.. Lines.Select(Grant.Read).OfType<Grant>()];

    public List<(string Name, bool IsGrantable)> Roles { get; init; } =
    [
        .. Lines.SelectMany(
            line => Grant.Roles(line).Select(role => (role, line.EndsWith(" WITH ADMIN OPTION", StringComparison.Ordinal)))),
    ];

    public string Name { get; } = AccountStatements.Account(User, Host);

    /// <summary>The cluster has a root of its own, and an account without a name would lock its members out.</summary>
    public bool IsCopied => User.Length > 0 && (User, Host) != ("root", "localhost");

    public bool IsSystemUser => Has("SYSTEM_USER");

    /// <summary>Readers are locked too, so that none is left with old data. Replicas go on.</summary>
    public bool StaysOpen => IsCopied && Lines.Count == Grants.Count && Grants.TrueForAll(g => !g.Privileges.Except(Harmless).Any());

    public bool MustBeLocked => !IsLocked && !StaysOpen;

    /// <summary>
    /// Whether its password may open the cluster's account of the same name. That gives no more rights only to an account that can change
    /// every other one, like the master user of RDS.
    /// </summary>
    public bool CanBeMerged(List<SourceAccount> all) =>
        this is { Host: "%", Plugin: "caching_sha2_password", IsLocked: false, Hash.Length: > 0 }
        && all.Exists(a => a.Has("CREATE USER") && (a == this || Roles.Exists(role => role.Name == a.Name)));

    public static async Task<IEnumerable<string>> NamesAsync(TableReader server, string where)
    {
        var rows = await server.RunAsync(List("User, Host", where));
        return rows.Select(row => AccountStatements.Account(row.Text("User"), row.Text("Host")));
    }

    public static async Task<List<SourceAccount>> ReadAllAsync(TableReader server)
    {
        const int AtOnce = 100;
        var all = new List<SourceAccount>();
        var rows = await server.RunAsync($"SET SESSION print_identified_with_as_hex = ON; {List(Facts, "TRUE")}");
        foreach (var some in rows.Chunk(AtOnce))
        {
            var names = some.Select(row => AccountStatements.Account(row.Text("User"), row.Text("Host")));
            var shown = await server.UseAsync(
                c => c.QueryAllAsync(string.Join("; ", names.Select(name => $"SHOW CREATE USER {name}; SHOW GRANTS FOR {name}"))));
            all.AddRange(some.Zip(shown.Chunk(2), (row, own) => Of(row, own[0][0].First, [.. own[1].Select(line => line.First)])));
        }

        return all;
    }

    /// <summary>A checksum of all accounts and rights, which one round trip gives. Locks count only if that is asked for.</summary>
    public static async Task<string> MarkAsync(TableReader server, bool withLocks)
    {
        const string Privileges = "Select Insert Update Delete Create Drop Process Grant References Index Alter Create_tmp_table"
            + " Lock_tables Execute Repl_client Create_view Show_view Create_routine Alter_routine Create_user Event Trigger";
        var columns = string.Join(", ", Privileges.Split(' ').Select(name => $"{name}_priv"));
        var row = "CONCAT_WS(' ', HEX(User), HEX(Host), HEX(authentication_string), HEX(User_attributes), password_expired, ssl_type,"
            + $" {columns}, {(withLocks ? "account_locked" : "''")})";
        var tables = "db tables_priv columns_priv procs_priv global_grants role_edges default_roles".Split(' ');
        var sums = await server.UseAsync(c => c.QueryAllAsync(
            $"SELECT SUM(CRC32({row})) AS Checksum FROM mysql.user WHERE User NOT REGEXP '{Internal}';"
            + $" CHECKSUM TABLE mysql.{string.Join(", mysql.", tables)}"));
        return string.Join(' ', sums.SelectMany(rows => rows).Select(sum => sum.Text("Checksum")));
    }

    /// <summary>The statements that give an existing account of this name exactly these passwords.</summary>
    public IEnumerable<string> SetPasswords()
    {
        string As(string hash) => $"{Name} IDENTIFIED WITH {Sql.Quoted(Plugin)} AS {(hash.Length > 0 ? $"0x{hash}" : "''")}";
        yield return SecondHash.Length > 0
            ? $"ALTER USER {As(SecondHash)}, {As(Hash)} RETAIN CURRENT PASSWORD"
            : $"ALTER USER {As(Hash)}, {Name} DISCARD OLD PASSWORD";
        if (IsExpired)
        {
            yield return $"ALTER USER {Name} PASSWORD EXPIRE";
        }
    }

    /// <summary>The statement that gives an existing account this password and these options.</summary>
    public string Alter(bool isLocked)
    {
        var t = new SqlTokens(Create);
        t.Replace(0, "ALTER");
        t.Replace(t.Find("ACCOUNT") + 1, isLocked ? "LOCK" : "UNLOCK");
        return t.ToString();
    }

    public override string ToString() => Name;

    /// <summary>Default roles are set apart, because one that is not copied would fail the statement.</summary>
    private static SourceAccount Of(Row row, string create, List<string> lines)
    {
        var t = new SqlTokens(create);
        var (roles, end) = (t.Find("ROLE"), t.Find("REQUIRE"));
        var listed = roles < end ? Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(create)[t.StartOf(roles + 1)..t.StartOf(end)]) : "";
        var defaults = Grant.Roles($"GRANT {listed}TO ").ToList();
        t.Remove(roles - 1, end);
        return new SourceAccount(row.Text("User"), row.Text("Host"), row.Text("plugin"), row["account_locked"] == "Y", t.ToString(), lines)
        {
            Hash = row.Text("hash"), SecondHash = row.Text("second"), IsExpired = row.Flag("expired"), DefaultRoles = defaults,
        };
    }

    private bool Has(string privilege) => Grants.Exists(grant => grant.Privileges.Contains(privilege));

    private static string List(string columns, string where) =>
        $"SELECT {columns} FROM mysql.user WHERE User NOT REGEXP '{Internal}' AND {where} ORDER BY 1, 2";
}
