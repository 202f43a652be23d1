using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>
/// Prepares restored data of a cluster for the next one. Users' data and accounts stay as they were. What only the former cluster could use
/// is removed: its own accounts, whose passwords nobody knows, and its schema.
/// </summary>
public static class RestoredData
{
    /// <summary>An attribute of the former cluster's application account, which the next cluster may take over under this name.</summary>
    internal const string Mark = "mysqlha_restored";

    /// <summary>
    /// Applications use terms as fencing tokens, so no term may be repeated, and the former cluster may have continued to count.
    /// </summary>
    private const string RaiseTerms =
        $"UPDATE {BootstrapSql.ElectionSchema}.lease SET term = term + 1000000, holder = NULL, closing = FALSE";

    private const string HasTerms =
        "SELECT COUNT(*) AS n FROM information_schema.TABLES"
        + $" WHERE TABLE_SCHEMA = '{BootstrapSql.ElectionSchema}' AND TABLE_NAME = 'lease'";

    /// <summary>The last one is the account of this session.</summary>
    private const string OwnAccounts =
        """
        SELECT User AS user, Host AS host FROM mysql.user WHERE User LIKE 'mysqlha\\_%'
          ORDER BY User = SUBSTRING_INDEX(CURRENT_USER(), '@', 1)
        """;

    /// <summary>Only the cluster grants ROLE_ADMIN, and no other account has it without SYSTEM_USER.</summary>
    private const string ApplicationAccounts =
        """
        SELECT g.USER AS user, g.HOST AS host FROM mysql.global_grants g
          WHERE g.PRIV = 'ROLE_ADMIN' AND g.HOST = '%' AND g.USER NOT LIKE 'mysqlha\\_%' AND NOT EXISTS
            (SELECT 1 FROM mysql.global_grants s WHERE s.USER = g.USER AND s.HOST = g.HOST AND s.PRIV = 'SYSTEM_USER')
        """;

    public static async Task<ImmutableArray<string>> SettleAsync(DbConnection connection)
    {
        var notes = ImmutableArray.CreateBuilder<string>();
        try
        {
            // The list of disabled events is in the schema that is removed.
            _ = await new EventReconciler().SettleAsync(connection);
        }
        catch (RefusedException e)
        {
            notes.Add(e.Message);
        }

        _ = await RaiseTermsAsync(connection);
        await connection.ExecuteAsync("DROP SCHEMA IF EXISTS mysqlha");
        foreach (var row in await connection.QueryAsync(ApplicationAccounts))
        {
            var account = AccountStatements.Account(row);
            await connection.ExecuteAsync($"ALTER USER {account} ATTRIBUTE '{{\"{Mark}\": true}}'");
        }

        await connection.ExecuteAsync("SET GLOBAL innodb_flush_log_at_trx_commit = 1");
        foreach (var row in await connection.QueryAsync(OwnAccounts))
        {
            await connection.ExecuteAsync(AccountStatements.Drop(AccountStatements.Account(row)));
        }

        return notes.ToImmutable();
    }

    /// <summary>
    /// The primary's log goes on to change its schema, its events, prepared transactions and the agent's account, so they stay. Only the
    /// accounts of its nodes and of this session are dropped.
    /// </summary>
    public static async Task<ImmutableArray<string>> SettleForStandbyAsync(DbConnection connection, IReadOnlyList<string> own)
    {
        var former = (await connection.QueryAsync(OwnAccounts))
            .Where(row => row.Text("user").Split('_') is [_, "r" or "restore", _])
            .Select(row => AccountStatements.Drop(AccountStatements.Account(row)))
            .ToList();
        foreach (var statement in former.SkipLast(1).Concat(own).Append(former[^1]))
        {
            await connection.ExecuteAsync(statement);
        }

        return [];
    }

    public static async Task<Nothing> RaiseTermsAsync(DbConnection connection)
    {
        if ((await connection.RowAsync(HasTerms)).Number("n") > 0)
        {
            await connection.ExecuteAsync(RaiseTerms);
        }

        return default;
    }

    /// <summary>As XA ROLLBACK expects it: both parts in hex, and the format number.</summary>
    public static string Branch(Row row)
    {
        var hex = row.Text("data")["0x".Length..];
        var split = (int)row.Number("gtrid_length") * 2;
        var format = row.Number("formatID").ToString(CultureInfo.InvariantCulture);
        return $"X'{hex[..split]}',X'{hex[split..]}',{format}";
    }
}
