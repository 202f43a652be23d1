using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Administration;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>Copies the source's accounts with their passwords, and with no more rights than the application's account has.</summary>
internal static class AccountCopy
{
    private const int UnknownSchema = 1049;
    private const int UnknownColumn = 1054;
    private const int UnknownTable = 1146;
    private const int UnknownRoutine = 1305;
    private const int UnknownRole = 3523;

    /// <summary>A checksum only has to show a change, and each one is in the replicated record.</summary>
    private const int SumBytes = 8;

    /// <summary>MySQL keeps grants on tables, columns and routines that were dropped. A role may be one that is not copied.</summary>
    private static readonly int[] ObjectIsGone = [UnknownSchema, UnknownColumn, UnknownTable, UnknownRoutine, UnknownRole];

    public static Task<List<string>> PluginsAsync(TableReader cluster) =>
        cluster.ColumnAsync(
            "SELECT PLUGIN_NAME FROM information_schema.PLUGINS WHERE PLUGIN_STATUS = 'ACTIVE'");

    /// <summary>Replaces the accounts that have changed since the last copy, and returns the new checksums.</summary>
    public static async Task<ImmutableSortedDictionary<string, string>> RunAsync(
        LinkSessions both,
        ServerProfile source,
        List<SourceAccount> accounts,
        ImmutableSortedDictionary<string, string> before)
    {
        var plugins = await PluginsAsync(both.Cluster);
        var obstacles = SourceCheck.AccountObstacles(
            accounts, plugins, both.Node.ClientUser, source);
        if (obstacles.Count > 0)
        {
            throw LinkSessions.Refused(string.Join("; ", obstacles));
        }

        var wanted = await WantedAsync(both, source, accounts, plugins);
        var changed = wanted.FindAll(
            account => before.GetValueOrDefault(account.Name) != account.Sum);
        if (changed.Exists(account => account.IsLocked))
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
        await ReplaceAsync(both.Cluster, gone, changed);
        return wanted.ToImmutableSortedDictionary(account => account.Name, account => account.Sum);
    }

    /// <summary>Roles come before the accounts that have them as defaults.</summary>
    private static async Task<List<WantedAccount>> WantedAsync(
        LinkSessions both, ServerProfile source, List<SourceAccount> accounts, List<string> plugins)
    {
        var schemas = source["partial_revokes"] == "ON"
            ? null
            : await both.Source.ColumnAsync($"{Statements.Schemas} ORDER BY 1");
        var copied = accounts
            .Where(a => a.IsCopied)
            .OrderBy(a => a.Create.Contains(" DEFAULT ROLE ", StringComparison.Ordinal));
        var wanted = new List<WantedAccount>();
        foreach (var account in copied)
        {
            var name = account.Name;
            var create = plugins.Contains(account.Plugin) ? account.Create : $"CREATE ROLE {name}";
            var grants = account.Grants.SelectMany(line => GrantsFor(name, line, schemas)).ToList();
            if (source.ActivatesAllRoles)
            {
                grants.Add($"SET DEFAULT ROLE ALL TO {name}");
            }

            var sum = Sum(both, grants.Append(create));
            wanted.Add(new WantedAccount(name, account.IsLocked, create, grants, sum));
        }

        return wanted;
    }

    private static IEnumerable<string> GrantsFor(string account, string line, List<string>? schemas)
    {
        if (Grant.Read(line) is { } grant)
        {
            return grant.For(account, schemas);
        }

        var grantsRoles = line.StartsWith("GRANT `", StringComparison.Ordinal);
        return grantsRoles ? [line] : [];
    }

    private static async Task ReplaceAsync(
        TableReader cluster, IEnumerable<string> gone, List<WantedAccount> changed)
    {
        foreach (var name in gone.Concat(changed.Select(account => account.Name)))
        {
            _ = await cluster.RunAsync($"DROP USER IF EXISTS {name}");
        }

        foreach (var account in changed)
        {
            _ = await cluster.RunAsync(account.Create);
        }

        foreach (var grant in changed.SelectMany(account => account.Grants))
        {
            _ = await cluster.TryAsync(grant, ObjectIsGone);
        }
    }

    /// <summary>With a key, so that no password can be guessed from it.</summary>
    private static string Sum(LinkSessions both, IEnumerable<string> statements)
    {
        var key = Encoding.UTF8.GetBytes(both.Node.OnSource.Password);
        var text = Encoding.UTF8.GetBytes(string.Join('\n', statements));
        return Convert.ToHexStringLower(HMACSHA256.HashData(key, text), 0, SumBytes);
    }

    private sealed record WantedAccount(
        string Name, bool IsLocked, string Create, List<string> Grants, string Sum);
}
