using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>
/// Carries to the source what has happened to its accounts in the cluster: new names, passwords and options, locks, and drops. The link's
/// account cannot grant or revoke there, so a revoked right refuses the way back, and a new one is named. Each statement may be repeated.
/// </summary>
internal sealed class AccountReturn(LinkSessions both, LinkRecord link, Dictionary<string, SourceAccount> cluster)
{
    private readonly string _own = AccountStatements.Account(both.Node.ClientUser, "%");

    /// <summary>What <see cref="LinkRecord.Handed"/> keeps of an account of the cluster.</summary>
    public static string SumsOf(LinkSessions both, SourceAccount account) => $"{LoginSum(both, account)} {RightsSum(both, account)}";

    /// <summary>Returns the accounts to unlock, and what stays behind.</summary>
    public static async Task<(List<string> Unlocked, List<string> Notes)> RunAsync(LinkSessions both, LinkRecord link)
    {
        var cluster = (await SourceAccount.ReadAllAsync(both.Cluster)).Where(account => account.IsCopied);
        return await new AccountReturn(both, link, cluster.ToDictionary(account => account.Name)).RunAsync();
    }

    private static string LoginSum(LinkSessions both, SourceAccount account) =>
        AccountCopy.Sum(both, [account.Alter(isLocked: false), account.SecondHash]);

    private static string RightsSum(LinkSessions both, SourceAccount account) => AccountCopy.Sum(both, account.Lines);

    /// <summary>Those rights that are not among the held ones, nor part of a wider one.</summary>
    private static IEnumerable<Right> Beyond(List<Grant> asked, List<Grant> held)
    {
        var granted = held.Where(grant => !grant.Revokes).SelectMany(grant => grant.All).ToHashSet();
        var revoked = held.Where(grant => grant.Revokes).SelectMany(grant => grant.All).ToHashSet();
        var has = asked.ToLookup(grant => grant.Revokes);
        var global = has[false].SelectMany(grant => grant.All).Where(right => right.Schema is null).Select(right => right.Privilege);
        var unrestricted = revoked.Except(has[true].SelectMany(grant => grant.All))
            .Where(right => UserSchemas.Include(right.Schema!) && global.Contains(right.Privilege));
        return has[false].SelectMany(grant => grant.All).Concat(unrestricted).Where(right => !IsHeld(right));

        bool IsHeld(Right right)
        {
            var onSchema = new Right(right.Privilege, right.Schema);
            return granted.Overlaps([right, right with { Column = null }, onSchema])
                || (granted.Contains(new Right(right.Privilege, null)) && !revoked.Contains(onSchema));
        }
    }

    private async Task<(List<string> Unlocked, List<string> Notes)> RunAsync()
    {
        var source = await SourceAccount.ReadAllAsync(both.Source);
        await both.FenceAsync();
        if (await RenameAsync(source))
        {
            source = await SourceAccount.ReadAllAsync(both.Source);
        }

        var dropped = source.FindAll(account => link.Accounts.ContainsKey(account.Name) && !cluster.ContainsKey(account.Name));
        RequireNoSuccessor(source, dropped);
        var plan = await AccountPlan.ReadAsync(both, await ServerProfile.ReadAsync(both.Source), source);
        var shared = plan.Accounts.FindAll(planned => cluster.ContainsKey(planned.Source.Name));
        var changed = shared.FindAll(planned => planned.Source.Name != _own && !WasHanded(planned.Source.Name, RightsSum));
        RequireNoRevoke(changed, dropped.ConvertAll(account => account.Name));

        foreach (var account in dropped)
        {
            await AlterAsync(account, $"DROP USER {account.Name}");
        }

        foreach (var account in shared.Select(planned => planned.Source))
        {
            await CarryLoginAsync(account, cluster[account.Name]);
        }

        var open = shared.Select(planned => planned.Source).Where(account => !cluster[account.Name].IsLocked && !account.StaysOpen);
        var notCopied = link.Locks!.Accounts.Where(name => !link.Accounts.ContainsKey(name) && !cluster.ContainsKey(name));
        var stillOpen = link.Locks.Accounts.Where(name => cluster.GetValueOrDefault(name) is { IsLocked: false });
        return ([.. notCopied.Union(stillOpen).Union(open.Select(account => account.Name))], Notes(source, dropped, changed));
    }

    /// <summary>A salted hash is unique, so it shows which account has a new name.</summary>
    private async Task<bool> RenameAsync(List<SourceAccount> source)
    {
        var names = source.Select(account => account.Name).ToHashSet();
        var added = cluster.Values.Where(account => !names.Contains(account.Name) && account.Name != _own)
            .ToLookup(account => account.Hash);
        var gone = source.Where(account => link.Accounts.ContainsKey(account.Name) && !cluster.ContainsKey(account.Name));
        var hasRenamed = false;
        foreach (var same in gone.Where(account => account.Hash.Length > 0).GroupBy(account => account.Hash))
        {
            if (same.ToList() is [var before] && added[same.Key].ToList() is [var now])
            {
                await AlterAsync(before, $"RENAME USER {before.Name} TO {now.Name}");
                hasRenamed = true;
            }
        }

        return hasRenamed;
    }

    /// <summary>Its clients would be left without any account.</summary>
    private void RequireNoSuccessor(List<SourceAccount> source, List<SourceAccount> dropped)
    {
        var added = cluster.Values.ExceptBy(source.Select(account => account.Name), account => account.Name).ToLookup(one => one.User);
        if (dropped.SelectMany(gone => added[gone.User].Select(now => $"{gone} TO {now}")).ToList() is [_, ..] pairs)
        {
            throw LinkSessions.Refused(
                $"the cluster has replaced accounts by others of the same user; on the source, run RENAME USER {NewNames.List(pairs)}");
        }
    }

    /// <summary>An account that stays locked does no harm, unless it is a role.</summary>
    private void RequireNoRevoke(List<PlannedAccount> changed, List<string> dropped)
    {
        var roles = cluster.Values.SelectMany(account => account.Roles).Select(role => role.Name).ToHashSet();
        var found = new List<string>();
        foreach (var planned in changed)
        {
            var now = cluster[planned.Source.Name];
            var lostRoles = planned.Roles.Select(role => role.Name).Except(now.Roles.Select(role => role.Name)).Except(dropped);
            var revoked = Right.Describe(Beyond(planned.Grants, now.Grants)).Concat(lostRoles.Select(role => $"the role {role}")).ToList();
            var isInUse = !now.IsLocked || roles.Contains(now.Name);
            found.AddRange(revoked.Count > 0 && isInUse ? [$"{now.Name} ({NewNames.List(revoked)})"] : []);
        }

        if (found.Count > 0)
        {
            throw LinkSessions.Refused(
                $"on the source these would get back rights that they have lost in the cluster: {NewNames.List(found)};"
                + " revoke them there too, or in the cluster lock the account, drop the role, or grant them again");
        }
    }

    private async Task CarryLoginAsync(SourceAccount there, SourceAccount here)
    {
        // Without a checksum, the passwords themselves tell. The cluster's own account has the source's as its second.
        var isOwn = here.Name == _own;
        var differs = isOwn
            ? there.Hash != here.Hash && there.Hash != here.SecondHash
            : (there.Hash, there.SecondHash) != (here.Hash, here.SecondHash);
        var hasChanged = link.Handed?.ContainsKey(here.Name) == true ? !WasHanded(here.Name, LoginSum) : differs;
        var isLocked = there.IsLocked || here.IsLocked;
        if (hasChanged && here is not { IsLocked: true, Hash: "" })
        {
            await AlterAsync(there, isOwn ? [.. here.SetPasswords()] : [here.Alter(isLocked), .. here.SetPasswords()]);
        }

        await AlterAsync(there, isLocked && !there.IsLocked ? [$"ALTER USER {there.Name} ACCOUNT LOCK"] : []);
    }

    private bool WasHanded(string name, Func<LinkSessions, SourceAccount, string> sum) =>
        link.Handed?.GetValueOrDefault(name)?.Split(' ').Contains(sum(both, cluster[name])) == true;

    private async Task AlterAsync(SourceAccount account, params string[] statements)
    {
        try
        {
            foreach (var statement in statements)
            {
                _ = await both.Source.RunAsync(statement);
            }
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            // The server's text may quote the statement, with its hash.
            throw LinkSessions.Refused(
                $"the source refuses the cluster's change of {account.Name} with error {MysqlDriver.ErrorNumber(e)};"
                + " drop that account on the source, and create it again after the way back");
        }
    }

    private List<string> Notes(List<SourceAccount> source, List<SourceAccount> dropped, List<PlannedAccount> changed)
    {
        var notes = new List<string>();
        var added = cluster.Keys.Except(source.Select(account => account.Name)).Except([_own]);
        SourceCheck.Add(notes, added, "these accounts exist only in the cluster", "create those that you need on the source");
        SourceCheck.Add(
            notes, dropped.Select(account => account.Name), "these accounts are dropped on the source", "the cluster no longer had them");
        foreach (var planned in changed)
        {
            var now = cluster[planned.Source.Name];
            var roles = now.Roles.Except(planned.Roles).Select(role => $"the role {role.Name}");
            var gained = Right.Describe(Beyond(now.Grants, planned.Grants)).Concat(roles);
            SourceCheck.Add(notes, gained, $"on the source {now.Name} lacks", "grant that there");
        }

        return notes;
    }
}
