using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>An account or a role of the source.</summary>
/// <param name="Create">It contains the hash of the password.</param>
internal sealed record SourceAccount(
    string User, string Host, string Plugin, bool IsLocked, string Create, List<string> Grants)
{
    /// <summary>A pattern for the users of MySQL, RDS and the link themselves. They are neither copied nor locked.</summary>
    public const string Internal =
        "^(mysql[.].*|mysqlha[_-].*|rds(admin|repladmin.*|proxyadmin|topmgr|writeforwarduser)|system user|event_scheduler)$";

    private static readonly string[] Harmless =
        ["USAGE", "PROCESS", "REPLICATION SLAVE", "REPLICATION CLIENT"];

    /// <summary>The hash of the password, in hexadecimal digits.</summary>
    public string Hash { get; private init; } = "";

    public string Name => AccountStatements.Account(User, Host);

    /// <summary>The cluster has a root of its own, and an account without a name would lock its members out.</summary>
    public bool IsCopied => User.Length > 0 && (User, Host) != ("root", "localhost");

    public bool IsSystemUser => Has("SYSTEM_USER");

    /// <summary>Readers are locked too, so that none is left with old data. Replicas go on.</summary>
    public bool MustBeLocked => !IsLocked && !(IsCopied && Grants.TrueForAll(IsHarmless));

    /// <summary>
    /// Whether its password may open the cluster's account of the same name. That gives no more rights only to an account that can change
    /// every other one, like the master user of RDS.
    /// </summary>
    public bool CanBeMerged(List<SourceAccount> all) =>
        this is { Host: "%", Plugin: "caching_sha2_password", IsLocked: false, Hash.Length: > 0 }
        && all.Exists(a => a.Has("CREATE USER") && (a == this || HasRole(a)));

    public static async Task<IEnumerable<string>> NamesAsync(TableReader server, string where)
    {
        var rows = await server.RunAsync(List(where));
        return rows.Select(row => AccountStatements.Account(row.Text("User"), row.Text("Host")));
    }

    public static async Task<List<SourceAccount>> ReadAllAsync(TableReader source)
    {
        var all = new List<SourceAccount>();
        var rows = await source.RunAsync(
            $"SET SESSION print_identified_with_as_hex = ON; {List("TRUE")}");
        foreach (var row in rows)
        {
            var user = row.Text("User");
            var host = row.Text("Host");
            var name = AccountStatements.Account(user, host);
            var shown = await source.UseAsync(
                c => c.QueryAllAsync($"SHOW CREATE USER {name}; SHOW GRANTS FOR {name}"));
            var create = shown[0][0].First;
            var grants = shown[1].Select(grant => grant.First).ToList();
            var isLocked = row["account_locked"] == "Y";
            all.Add(new SourceAccount(user, host, row.Text("plugin"), isLocked, create, grants)
            {
                Hash = row.Text("hash"),
            });
        }

        return all;
    }

    public override string ToString() => Name;

    private bool Has(string privilege) =>
        Grants.Exists(g => Grant.Read(g)?.Privileges.Contains(privilege) == true);

    private static bool IsHarmless(string line) =>
        Grant.Read(line) is { } grant && grant.Privileges.All(one => Harmless.Contains(one));

    private bool HasRole(SourceAccount role)
    {
        var name = $"{Sql.Name(role.User)}@{Sql.Name(role.Host)}";
        var roles = Grants.Where(line => line.StartsWith("GRANT `", StringComparison.Ordinal));
        return roles.Any(line => line.Contains(name, StringComparison.Ordinal));
    }

    private static string List(string where) => "SELECT User, Host, plugin, account_locked, HEX(authentication_string) AS hash"
        + $" FROM mysql.user WHERE User NOT REGEXP '{Internal}' AND {where} ORDER BY 1, 2";
}
