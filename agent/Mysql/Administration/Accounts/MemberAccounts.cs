using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>
/// The accounts with which other members replicate from this server. They are in no binary log: each leader creates them, so no node's
/// history depends on them.
/// </summary>
public static class MemberAccounts
{
    private const int AccessDenied = 1142;

    /// <summary>
    /// Creates missing accounts and unlocks locked ones. With the application's account somebody may have created an account of the same
    /// name before, and would know its password, so such an account is dropped. Returns what prevents an account; empty: nothing.
    /// </summary>
    public static async Task<string> MakeAsync(DbConnection connection, IReadOnlyList<MysqlAccount> accounts)
    {
        Dictionary<string, bool> isLocked;
        try
        {
            var users = accounts.Select(account => account.User);
            var existing = await connection.QueryAsync(AccountStatements.Named(users));
            var ours = existing.Where(r => r.Flag("shielded"));
            isLocked = ours.ToDictionary(r => r.Text("user"), r => r.Flag("locked"));
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == AccessDenied)
        {
            await MakeUnseenAsync(connection, accounts);
            await UnlockAsync(connection, accounts);
            return "";
        }

        var problems = new List<string>();
        foreach (var account in accounts.Where(a => !isLocked.ContainsKey(a.User)))
        {
            var user = AccountStatements.Account(account.User, "%");
            await connection.UnloggedAsync(AccountStatements.Drop(user));
            var defined = await connection.QueryAsync(AccountStatements.DefinedBy(account.User));
            if (defined is [var first, ..])
            {
                problems.Add($"{user} is not created: {first.Text("name")} names it as its definer and would run with its rights."
                    + " Drop that, or change its definer");
                continue;
            }

            await connection.UnloggedAsync([.. BootstrapSql.ReplicationAccount(account)]);
        }

        // Only if needed, because clients' statements wait while an account is changed.
        var mayBeLocked = accounts.Where(a => isLocked.GetValueOrDefault(a.User, true));
        await UnlockAsync(connection, [.. mayBeLocked]);
        return string.Join("; ", problems);
    }

    private static async Task UnlockAsync(DbConnection connection, IReadOnlyList<MysqlAccount> accounts)
    {
        if (accounts.Count > 0)
        {
            var users = accounts.Select(account => account.User);
            await connection.ExecuteAsync(AccountStatements.LockAccounts(users, locked: false));
        }
    }

    /// <summary>
    /// An earlier version created the cluster, and its agent may not read accounts yet. So an existing account gets the member's password.
    /// </summary>
    private static async Task MakeUnseenAsync(DbConnection connection, IReadOnlyList<MysqlAccount> accounts)
    {
        var protects = (await connection.RowAsync(AccountStatements.MayShield)).Number("n") > 0;
        foreach (var account in accounts)
        {
            var shield = Rights.Shield(AccountStatements.Account(account.User, "%"));
            var renew = BootstrapSql.RenewReplicationAccount(account);
            var create = BootstrapSql.ReplicationAccount(account).Where(s => protects || s != shield);
            await connection.UnloggedAsync([renew, .. create]);
        }
    }

    /// <summary>
    /// Runs the statements one after the other, without writing to the binary log. Later statements are logged again, even after an error.
    /// </summary>
    public static async Task UnloggedAsync(this DbConnection connection, params string[] statements)
    {
        await connection.ExecuteAsync("SET SESSION sql_log_bin = 0");
        try
        {
            foreach (var statement in statements)
            {
                await connection.ExecuteAsync(statement);
            }

            await RedoSync.SyncIfSkippedAsync(connection);
        }
        finally
        {
            await connection.ExecuteAsync("SET SESSION sql_log_bin = 1");
        }
    }
}
