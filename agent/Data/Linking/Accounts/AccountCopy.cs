using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>Copies the source's accounts with their passwords, and with the rights of <see cref="AccountPlan"/>.</summary>
internal static class AccountCopy
{
    /// <summary>In place of a checksum: the account has to be copied again.</summary>
    public const string Outdated = "";

    private const int UnknownSchema = 1049;
    private const int UnknownColumn = 1054;
    private const int UnknownTable = 1146;
    private const int UnknownRoutine = 1305;

    /// <summary>A checksum only has to show a change, and each one is in the replicated record.</summary>
    private const int SumBytes = 8;

    /// <summary>The source may have objects that the cluster does not have yet.</summary>
    private static readonly int[] ObjectIsMissing = [UnknownSchema, UnknownColumn, UnknownTable, UnknownRoutine];

    public static Task<List<string>> PluginsAsync(TableReader cluster) =>
        cluster.ColumnAsync(
            "SELECT PLUGIN_NAME FROM information_schema.PLUGINS WHERE PLUGIN_STATUS = 'ACTIVE'");

    /// <summary>Replaces the accounts that have changed since the last copy, and returns the new checksums.</summary>
    public static async Task<ImmutableSortedDictionary<string, string>> RunAsync(
        LinkSessions both, ServerProfile source, List<SourceAccount> accounts, AccountPlan plan,
        ImmutableSortedDictionary<string, string> before)
    {
        var plugins = await PluginsAsync(both.Cluster);
        var obstacles = SourceCheck.AccountObstacles(
            accounts, plugins, both.Node.ClientUser, source);
        if (obstacles.Count > 0)
        {
            throw LinkSessions.Refused(string.Join("; ", obstacles));
        }

        // A GRANT takes the rights of a wider host for the account's own, and fails if they contradict its partial revokes.
        var narrowFirst = plan.Accounts.OrderByDescending(planned => SchemaRights.Rank(planned.Source.Host));
        var wanted = narrowFirst.Select(planned => Wanted(both, planned, plugins)).ToList();
        var users = wanted.Where(account => before.GetValueOrDefault(account.Name) != account.Sum).Select(one => one.User).ToHashSet();
        var changed = wanted.FindAll(account => users.Contains(account.User));
        var roles = plan.Accounts.SelectMany(account => account.Roles).Select(role => role.Name).ToHashSet();
        if (changed.Exists(account => roles.Contains(account.Name)))
        {
            changed = [.. wanted]; // its users lose a role that is dropped
        }

        // The cluster's own account is never dropped. It only gets a second password.
        var own = AccountStatements.Account(both.Node.ClientUser, "%");
        _ = changed.RemoveAll(account => account.Name == own);
        if (accounts.Find(account => account.Name == own) is { } merged)
        {
            _ = await both.Cluster.UseAsync(
                c => ApplicationPassword.AdmitAsync(c, merged.User, both.Node.Agent.User, merged.Hash));
        }

        var gone = before.Keys.Except([own, .. wanted.Select(account => account.Name)]);
        var incomplete = await ReplaceAsync(both.Cluster, gone, changed);
        return wanted.ToImmutableSortedDictionary(one => one.Name, one => incomplete.Contains(one.Name) ? Outdated : one.Sum);
    }

    /// <summary>What <see cref="LinkRecord.NamedLosses"/> keeps of a loss.</summary>
    public static string Sum(LinkSessions both, (string Account, string Loss) loss) => Sum(both, [loss.Account, loss.Loss]);

    /// <summary>With a key, so that no password can be guessed from it.</summary>
    public static string Sum(LinkSessions both, IEnumerable<string> statements)
    {
        var key = Encoding.UTF8.GetBytes(both.Node.OnSource.Password);
        var text = Encoding.UTF8.GetBytes(string.Join('\n', statements));
        return Convert.ToHexStringLower(HMACSHA256.HashData(key, text), 0, SumBytes);
    }

    private static WantedAccount Wanted(LinkSessions both, PlannedAccount planned, List<string> plugins)
    {
        var account = planned.Source;
        var needsMore = account.SecondHash.Length > 0 || (account.IsExpired && account.Hash.Length > 0);
        List<string> create = plugins.Contains(account.Plugin)
            ? [account.Create, .. needsMore ? account.SetPasswords() : []]
            : [$"CREATE ROLE {account.Name}"];
        create.AddRange(planned.First);
        return new WantedAccount(account.User, account.Name, create, planned.Statements, Sum(both, planned.Statements.Concat(create)));
    }

    /// <summary>Returns the accounts that have not got all their rights.</summary>
    private static async Task<HashSet<string>> ReplaceAsync(
        TableReader cluster, IEnumerable<string> gone, List<WantedAccount> changed)
    {
        foreach (var name in gone.Concat(changed.Select(account => account.Name)))
        {
            _ = await cluster.RunAsync($"DROP USER IF EXISTS {name}");
        }

        // MySQL refuses a partial revoke while any account of that user has the right on the schema. So they are all replaced together.
        foreach (var statement in changed.SelectMany(account => account.Create))
        {
            _ = await cluster.RunAsync(statement);
        }

        var incomplete = new HashSet<string>();
        foreach (var (name, grant) in changed.SelectMany(account => account.Grants.Select(grant => (account.Name, grant))))
        {
            if (!await cluster.TryAsync(grant, ObjectIsMissing))
            {
                _ = incomplete.Add(name);
            }
        }

        return incomplete;
    }

    private sealed record WantedAccount(string User, string Name, List<string> Create, List<string> Grants, string Sum);
}
