using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>Gives the side that is to take the writes the accounts of the other. Its fields last as long as this leader.</summary>
internal sealed class AccountHandover
{
    private readonly HashSet<string> _namedLosses = [];
    private string? _mark;

    /// <summary>Before a switch. A loss that nothing has named yet refuses it once.</summary>
    public async Task<(LinkRecord Link, List<SourceAccount> Accounts)> ToClusterAsync(
        LinkSessions both, LinkRecord link, ServerProfile source)
    {
        _mark = await SourceAccount.MarkAsync(both.Source, withLocks: false);
        var accounts = await SourceAccount.ReadAllAsync(both.Source);
        var plan = await AccountPlan.ReadAsync(both, source, accounts);
        var all = plan.Losses.Select(loss => (Loss: loss, Sum: AccountCopy.Sum(both, loss))).ToList();

        // An older agent has kept no list.
        _namedLosses.UnionWith(link.NamedLosses ?? all.Select(one => one.Sum));
        var unnamed = all.FindAll(one => !_namedLosses.Contains(one.Sum));
        if (unnamed.Count > 0)
        {
            _namedLosses.UnionWith(unnamed.Select(one => one.Sum));
            var sentences = AccountPlan.Sentences(unnamed.Select(one => one.Loss), "that is new since the link began");
            throw LinkSessions.Refused($"{string.Join("; ", sentences)}. To accept that, switch again");
        }

        var copied = await AccountCopy.RunAsync(both, source, accounts, plan, link.Accounts);
        if (copied.Where(one => one.Value == AccountCopy.Outdated).Select(one => one.Key).ToList() is [_, ..] incomplete)
        {
            throw LinkSessions.Refused($"{NewNames.List(incomplete)} have rights on objects that the cluster lacks; try again");
        }

        var handed = (await SourceAccount.ReadAllAsync(both.Cluster)).Where(account => copied.ContainsKey(account.Name));
        var next = link with
        {
            Accounts = copied,
            NamedLosses = [.. all.Select(one => one.Sum)],
            Handed = handed.ToImmutableSortedDictionary(account => account.Name, account => AccountReturn.SumsOf(both, account)),
        };
        return (next, accounts);
    }

    /// <summary>Before the way back. Returns the accounts to unlock, and what stays behind.</summary>
    public async Task<(List<string> Unlocked, List<string> Notes)> ToSourceAsync(LinkSessions both, LinkRecord link)
    {
        _mark = await SourceAccount.MarkAsync(both.Cluster, withLocks: true);
        return await AccountReturn.RunAsync(both, link);
    }

    /// <summary>Call it when no client can write any more.</summary>
    public async Task RequireUnchangedAsync(TableReader drained, bool isCluster)
    {
        if (await SourceAccount.MarkAsync(drained, withLocks: isCluster) != _mark)
        {
            throw LinkSessions.Refused("an account or a right has just changed; try again");
        }
    }
}
