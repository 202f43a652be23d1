using MySqlHa.Replication;

namespace MySqlHa.Linking;

/// <summary>An account or a role of the source.</summary>
/// <param name="Create">It contains the hash of the password.</param>
internal sealed record SourceAccount(string User, string Host, string Plugin, bool IsLocked, string Create, List<string> Grants)
{
    /// <summary>A pattern for the users of MySQL, RDS and the link themselves. They are neither copied nor locked.</summary>
    public const string Internal =
        "^(mysql[.].*|mysqlha[_-].*|rds(admin|repladmin.*|proxyadmin|writeforwarduser)|system user|event_scheduler)$";

    private static readonly string[] Harmless = ["USAGE", "PROCESS", "REPLICATION SLAVE", "REPLICATION CLIENT"];

    public string Name => AccountStatements.Account(User, Host);

    /// <summary>The cluster has a root of its own, and an account without a name would lock its members out.</summary>
    public bool IsCopied => User.Length > 0 && (User, Host) != ("root", "localhost");

    public bool IsSystemUser => Grants.Exists(g => Grant.Read(g)?.Privileges.Contains("SYSTEM_USER") == true);

    /// <summary>Readers are locked too, so that none is left with old data. Replicas go on.</summary>
    public bool MustBeLocked =>
        !IsLocked && !(IsCopied && Grants.TrueForAll(g => Grant.Read(g)?.Privileges.All(p => Harmless.Contains(p)) == true));

    public static async Task<IEnumerable<string>> NamesAsync(TableReader server, string where) =>
        (await server.RunAsync(List(where))).Select(r => AccountStatements.Account(r.Text("User"), r.Text("Host")));

    public static async Task<List<SourceAccount>> ReadAllAsync(TableReader source)
    {
        var all = new List<SourceAccount>();
        foreach (var row in await source.RunAsync($"SET SESSION print_identified_with_as_hex = ON; {List("TRUE")}"))
        {
            var name = AccountStatements.Account(row.Text("User"), row.Text("Host"));
            var shown = await source.UseAsync(c => c.QueryAllAsync($"SHOW CREATE USER {name}; SHOW GRANTS FOR {name}"));
            all.Add(new SourceAccount(
                row.Text("User"), row.Text("Host"), row.Text("plugin"), row["account_locked"] == "Y", shown[0][0].First,
                [.. shown[1].Select(r => r.First)]));
        }

        return all;
    }

    public override string ToString() => Name;

    private static string List(string where) =>
        $"SELECT User, Host, plugin, account_locked FROM mysql.user WHERE User NOT REGEXP '{Internal}' AND {where} ORDER BY 1, 2";
}
