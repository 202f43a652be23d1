using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>What one account of the source gets in the cluster, and what it will lack.</summary>
internal sealed record PlannedAccount(SourceAccount Source)
{
    public List<Grant> Grants { get; } = [];

    public List<(string Name, bool IsGrantable)> Roles { get; } = [];

    /// <summary>They give the new account its global rights, and limit them.</summary>
    public List<string> First { get; } = [];

    /// <summary>They give it its other rights, and its roles.</summary>
    public List<string> Statements { get; } = [];

    public List<string> Losses { get; } = [];
}

/// <summary>The rights of the source's accounts in the cluster: never more than they had, or than an application may have.</summary>
internal sealed class AccountPlan
{
    private readonly HashSet<string> _copied;
    private readonly SchemaRights _onSchemas;
    private readonly ServerProfile _source;
    private readonly HashSet<(string?, string?, string, string?)> _objects;

    private AccountPlan(HashSet<string> copied, SchemaRights onSchemas, ServerProfile source, IEnumerable<Right> objects) =>
        (_copied, _onSchemas, _source, _objects) = (copied, onSchemas, source, [.. objects.Select(KeyOf)]);

    public List<PlannedAccount> Accounts { get; } = [];

    /// <summary>What each account will lack, in words.</summary>
    public List<(string Account, string Loss)> Losses { get; } = [];

    public static async Task<AccountPlan> ReadAsync(LinkSessions both, ServerProfile source, List<SourceAccount> accounts)
    {
        accounts = WithMandatoryRoles(accounts, source["mandatory_roles"]);
        var schemas = await both.Source.ColumnAsync($"{Statements.Schemas} WHERE SCHEMA_NAME <> 'information_schema' ORDER BY 1");
        var rows = await both.Source.RunAsync("SELECT Host, Db FROM mysql.db WHERE User = ''");
        var anonymous = rows.Select(row => (Host: row.Text("Host"), Pattern: row.Text("Db"))).ToList();
        var onSchemas = new SchemaRights(accounts, schemas, anonymous, hasPatterns: source["partial_revokes"] != "ON");

        // As a role, the cluster's own account would give more than its namesake on the source.
        var (own, copied) = (both.Node.ClientUser, accounts.FindAll(account => account.IsCopied));
        var roles = copied.Where(account => account.User != own).Select(account => account.Name).ToHashSet();
        var plan = new AccountPlan(roles, onSchemas, source, await ObjectsAsync(both.Source, accounts));
        foreach (var planned in copied.Select(plan.For))
        {
            plan.Accounts.Add(planned);
            plan.Losses.AddRange(planned.Losses.Distinct().Select(loss => (planned.Source.Name, loss)));
            var losesPassword = planned.Source.User == own && planned.Source.SecondHash.Length > 0;
            plan.Losses.AddRange(losesPassword ? [(planned.Source.Name, "its second password")] : []);
        }

        plan.Losses.AddRange(anonymous.Select(row => ("every account", $"the rights of anonymous accounts on {row.Pattern}")));
        return plan;
    }

    /// <summary>One sentence for each account, or several.</summary>
    public static List<string> Sentences(IEnumerable<(string Account, string Loss)> losses, string remedy)
    {
        var sentences = new List<string>();
        foreach (var ofAccount in losses.GroupBy(one => one.Account, one => one.Loss))
        {
            SourceCheck.Add(sentences, ofAccount, $"in the cluster {ofAccount.Key} will lack", remedy);
        }

        return sentences;
    }

    /// <summary>The cluster has no such setting, so each account that is no role gets them by name.</summary>
    private static List<SourceAccount> WithMandatoryRoles(List<SourceAccount> accounts, string setting)
    {
        var listed = setting.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(role => role.Split('@').Select(part => part.Trim('`', '\'', '"')).ToList())
            .Select(parts => AccountStatements.Account(parts[0], parts.Count > 1 ? parts[1] : "%"))
            .ToList();
        var roles = accounts.SelectMany(account => account.Roles).Select(role => role.Name).Concat(listed).ToHashSet();
        return accounts.ConvertAll(account => roles.Contains(account.Name)
            ? account
            : account with { Roles = [.. account.Roles.UnionBy(listed.Select(role => (Name: role, false)), role => role.Name)] });
    }

    /// <summary>Those of the tables, columns and routines in the grants that exist. MySQL keeps the rights on others.</summary>
    private static async Task<IEnumerable<Right>> ObjectsAsync(TableReader source, List<SourceAccount> accounts)
    {
        var named = accounts.SelectMany(account => account.Grants).SelectMany(grant => grant.All).Where(right => right.Object is not null);
        var found = new List<Right>();
        foreach (var inSchema in named.GroupBy(right => right.Schema!))
        {
            string Among(string kind, Func<Right, bool> which) => $"WHERE {kind}_SCHEMA = {Sql.Quoted(inSchema.Key)} AND {kind}_NAME IN"
                + $" ({string.Join(", ", inSchema.Where(which).Select(right => Sql.Quoted(right.Object!)).Append("''").Distinct())})";
            var answers = await source.UseAsync(c => c.QueryAllAsync(
                $"""
                SELECT TABLE_NAME, '' AS kind, NULL AS part FROM information_schema.TABLES {Among("TABLE", right => right.Kind == "")};
                SELECT TABLE_NAME, '' AS kind, COLUMN_NAME AS part FROM information_schema.COLUMNS
                  {Among("TABLE", right => right.Column is not null)};
                SELECT ROUTINE_NAME, CONCAT(ROUTINE_TYPE, ' ') AS kind, NULL AS part FROM information_schema.ROUTINES
                  {Among("ROUTINE", right => right.Kind != "")}
                """));
            found.AddRange(answers.SelectMany(rows => rows).Select(
                row => new Right("", inSchema.Key, row.First, row.Text("kind"), row["part"])));
        }

        return found;
    }

    private static (string?, string?, string, string?) KeyOf(Right right) =>
        (right.Schema, right.Kind == "" ? right.Object : right.Object?.ToUpperInvariant(), right.Kind, right.Column?.ToUpperInvariant());

    private static bool IsAllowed(Right right) => right.Schema is null
        ? right.Privilege == Right.GrantOption || Rights.OfApplications.Contains(right.Privilege)
        : UserSchemas.Include(right.Schema)
            || (right.Schema, right.Privilege) is ("performance_schema", "SELECT") or ("sys", "SELECT" or "EXECUTE");

    private PlannedAccount For(SourceAccount account)
    {
        var planned = new PlannedAccount(account);
        var lost = _onSchemas.Lost(account).ToList();
        foreach (var grant in account.Grants.Where(grant => grant.Schema is null))
        {
            lost.AddRange(AddGlobal(planned, grant));
        }

        foreach (var revoke in account.Grants.Where(grant => grant.Revokes && UserSchemas.Include(grant.Schema!)))
        {
            Add(planned, revoke);
        }

        var onObjects = account.Grants.Where(grant => grant.On.Object is not null).Select(grant => grant.All);
        foreach (var rights in _onSchemas.Kept(account).GroupBy(right => right.Schema).Concat(onObjects))
        {
            var isKept = rights.OrderBy(right => right.Listed, StringComparer.Ordinal)
                .ToLookup(right => IsAllowed(right) && CanGrant(right));
            lost.AddRange(isKept[false]);
            AddOnObject(planned, Grant.Of([.. isKept[true]]));
        }

        planned.Losses.AddRange(Right.Describe(lost));
        planned.Losses.AddRange(_onSchemas.Patterns(account).Select(pattern => $"rights on new schemas that match {pattern}"));
        var isProxy = account.Lines.Exists(line => line.StartsWith("GRANT PROXY ON ", StringComparison.Ordinal));
        planned.Losses.AddRange(isProxy ? ["PROXY"] : []);
        AddRoles(planned);
        return planned;
    }

    /// <summary>A table that does not exist can have rights, but no column or routine can.</summary>
    private bool CanGrant(Right right) => right is { Kind: "", Column: null } || _objects.Contains(KeyOf(right));

    private static void Add(PlannedAccount planned, Grant grant)
    {
        planned.Grants.Add(grant);
        (grant.Schema is null || grant.Revokes ? planned.First : planned.Statements).Add(grant.ToSql(planned.Source.Name));
    }

    /// <summary>Returns what is lost.</summary>
    private static IEnumerable<Right> AddGlobal(PlannedAccount planned, Grant grant)
    {
        var kept = grant with { Rights = grant.Rights.FindAll(IsAllowed) };
        if (kept.Rights.Count > 0 || grant.All.Contains(grant.On))
        {
            Add(planned, kept);
            planned.First.AddRange(Rights.Restrictions(planned.Source.Name, kept.Privileges));
        }

        // The source may have its own restrictions in the schemas of the system.
        var revoked = planned.Source.Grants.Where(one => one.Revokes).SelectMany(one => one.Rights).ToList();
        var inMysql = kept.Privileges.Intersect(Rights.OnData).Select(privilege => new Right(privilege, "mysql"));
        var readers = revoked.Where(
            right => !UserSchemas.Include(right.Schema!) && IsAllowed(right) && kept.Privileges.Contains(right.Privilege));
        planned.First.AddRange(readers.Select(right => (Grant.Of([right])! with { Revokes = true }).ToSql(planned.Source.Name)));
        return [.. grant.Rights.Except(kept.Rights), .. inMysql.Except(revoked)];
    }

    private void AddOnObject(PlannedAccount planned, Grant? grant)
    {
        if (grant is null)
        {
            return;
        }

        // MySQL grants rights on a missing table only together with CREATE.
        var create = grant.On with { Privilege = "CREATE" };
        var borrows = grant.On.Object is not null && !_objects.Contains(KeyOf(grant.On)) && !grant.Rights.Contains(create);
        if (!borrows)
        {
            Add(planned, grant);
            return;
        }

        planned.Grants.Add(grant);
        planned.Statements.Add((grant with { Rights = [create, .. grant.Rights] }).ToSql(planned.Source.Name));
        planned.Statements.Add(new Grant(Revokes: true, [create], grant.On, IsGrantable: false).ToSql(planned.Source.Name));
    }

    private void AddRoles(PlannedAccount planned)
    {
        var account = planned.Source;
        var isCopied = account.Roles.ToLookup(role => _copied.Contains(role.Name));
        planned.Roles.AddRange(isCopied[true]);
        planned.Losses.AddRange(isCopied[false].Select(role => $"the role {role.Name}"));
        planned.Statements.AddRange(
            planned.Roles.Select(role => $"GRANT {role.Name} TO {account.Name}{(role.IsGrantable ? " WITH ADMIN OPTION" : "")}"));
        var defaults = planned.Roles.Select(role => role.Name)
            .Where(role => _source.ActivatesAllRoles || account.DefaultRoles.Contains(role));
        if (string.Join(", ", defaults) is { Length: > 0 } listed)
        {
            planned.Statements.Add($"SET DEFAULT ROLE {listed} TO {account.Name}");
        }
    }
}
