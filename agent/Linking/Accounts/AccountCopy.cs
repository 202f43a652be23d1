using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>Copies the source's accounts with their passwords, and with no more rights than the application's account has.</summary>
internal static class AccountCopy
{
    /// <summary>MySQL keeps grants on tables, columns and routines that were dropped. A role may be one that is not copied.</summary>
    private static readonly int[] ObjectIsGone = [1049, 1054, 1146, 1305, 3523];

    public static Task<List<string>> PluginsAsync(TableReader cluster) =>
        cluster.ColumnAsync("SELECT PLUGIN_NAME FROM information_schema.PLUGINS WHERE PLUGIN_STATUS = 'ACTIVE'");

    /// <summary>Replaces the accounts that have changed since the last copy, and returns the new checksums.</summary>
    public static async Task<ImmutableSortedDictionary<string, string>> RunAsync(
        LinkSessions both, ServerProfile source, List<SourceAccount> accounts, ImmutableSortedDictionary<string, string> before)
    {
        var plugins = await PluginsAsync(both.Cluster);
        if (SourceCheck.AccountObstacles(accounts, plugins, both.Node.ClientUser, source) is { Count: > 0 } obstacles)
        {
            throw LinkSessions.Refused(string.Join("; ", obstacles));
        }

        var schemas = source["partial_revokes"] == "ON" ? null : await both.Source.ColumnAsync($"{Statements.Schemas} ORDER BY 1");
        var wanted = (
            from account in accounts
            where account.IsCopied
            orderby account.Create.Contains(" DEFAULT ROLE ", StringComparison.Ordinal)
            let create = plugins.Contains(account.Plugin) ? account.Create : $"CREATE ROLE {account.Name}"
            let grants = account.Grants.SelectMany(line => Grant.Read(line)?.For(account.Name, schemas)
                ?? (line.StartsWith("GRANT `", StringComparison.Ordinal) ? [line] : []))
                .Concat(source.ActivatesAllRoles ? [$"SET DEFAULT ROLE ALL TO {account.Name}"] : []).ToList()
            select (account.Name, account.IsLocked, Create: create, Grants: grants, Sum: Sum(both, grants.Append(create)))).ToList();
        var changed = wanted.FindAll(a => before.GetValueOrDefault(a.Name) != a.Sum);
        changed = changed.Exists(a => a.IsLocked) ? [.. wanted] : changed; // its users lose a role that is dropped
        var own = AccountStatements.Account(both.Node.ClientUser, "%");
        _ = changed.RemoveAll(a => a.Name == own);
        if (accounts.Find(a => a.Name == own) is { } merged)
        {
            _ = await both.Cluster.UseAsync(c => ApplicationPassword.AdmitAsync(c, merged.User, both.Node.Agent.User, merged.Hash));
        }

        foreach (var statement in before.Keys.Except([own, .. wanted.Select(a => a.Name)]).Concat(changed.Select(a => a.Name))
            .Select(name => $"DROP USER IF EXISTS {name}").Concat(changed.Select(a => a.Create)))
        {
            _ = await both.Cluster.RunAsync(statement);
        }

        foreach (var grant in changed.SelectMany(a => a.Grants))
        {
            _ = await both.Cluster.TryAsync(grant, ObjectIsGone);
        }

        return wanted.ToImmutableSortedDictionary(a => a.Name, a => a.Sum);
    }

    /// <summary>With a key, so that no password can be guessed from it.</summary>
    private static string Sum(LinkSessions both, IEnumerable<string> statements) => Convert.ToHexStringLower(
        HMACSHA256.HashData(Encoding.UTF8.GetBytes(both.Node.OnSource.Password), Encoding.UTF8.GetBytes(string.Join('\n', statements))), 0,
        8);
}
