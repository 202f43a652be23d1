using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// Tools' accounts, created on the leader and replicated. Each has its purpose as an attribute, and SYSTEM_USER, which only the cluster
/// grants.
/// </summary>
internal static class ToolAccounts
{
    private const string All =
        """
        SELECT u.User AS user, u.Host AS host, u.account_locked AS locked, u.max_user_connections AS connections,
            JSON_UNQUOTE(JSON_EXTRACT(u.User_attributes, '$.metadata.mysqlha.for')) AS purpose,
            JSON_UNQUOTE(JSON_EXTRACT(u.User_attributes, '$.metadata.mysqlha.schema')) AS `schema`,
            EXISTS (SELECT 1 FROM mysql.global_grants g WHERE g.USER = u.User AND g.HOST = u.Host AND g.PRIV = 'SYSTEM_USER') AS shielded
          FROM mysql.user u
        """;

    private const string ForAnyHost = $"{All} WHERE u.Host = '%'";

    public static async Task<ImmutableArray<UserView>> ListAsync(DbConnection connection) =>
        Sorted((await connection.QueryAsync(ForAnyHost)).Where(IsOurs).Select(row => ViewOf(row, row.Text("purpose"), row["schema"])));

    public static async Task<OperatorAnswer> AnswerListAsync(DbConnection connection, bool all, string? application)
    {
        var users = await ListAsync(connection);
        var text = string.Create(CultureInfo.InvariantCulture, $"{users.Length} accounts of tools");
        if (all)
        {
            var others = from row in await connection.QueryAsync(All)
                         where !IsOurs(row) && !IsSystems(row)
                         select ViewOf(row, (row.Text("user"), row.Text("host")) == (application, "%") ? "application" : "sql", null);
            var count = users.Length;
            users = Sorted([.. users, .. others]);
            text += string.Create(CultureInfo.InvariantCulture, $", and {users.Length - count} others");
        }

        return Done(RequestCodes.Users, text) with { Users = users };
    }

    /// <summary>Restores the account in client.cnf. A client may have replaced its password because that has leaked.</summary>
    public static async Task<OperatorAnswer> RepairAsync(DbConnection connection, MysqlAccount application, bool resetsPassword)
    {
        await RequireAcknowledgementsAsync(connection);
        var name = application.User;
        var user = AccountStatements.Account(name, "%");
        var keepsPassword = !resetsPassword && await connection.QueryAsync(AccountStatements.Named([name])) is [_];
        var statements = keepsPassword
            ? [$"ALTER USER {user} ACCOUNT UNLOCK", .. Rights.Application(user)]
            : BootstrapSql.ApplicationAccount(application);
        foreach (var statement in statements)
        {
            await connection.ExecuteAsync(statement);
        }

        await AllowInspectingAsync(connection, name, always: true);
        var text = keepsPassword
            ? $"the account {Shown(name)} has its rights again, and keeps its password."
                + " If that in client.cnf is refused, run 'mysqlha user rotate'"
            : $"the account {Shown(name)} has its rights and the password in client.cnf again";
        return Done(RequestCodes.UserRepaired, text) with { User = name };
    }

    /// <summary>In a cluster of an earlier version, the agent can grant these rights after the next start of its mysqld.</summary>
    /// <param name="always">Also if the account seems to have them.</param>
    public static async Task AllowInspectingAsync(DbConnection connection, string application, bool always)
    {
        var answer = await connection.QueryAsync(AccountStatements.MayInspect(application));
        if (answer is [var row] && (always || !row.Flag("granted")))
        {
            var grants = Rights.Inspecting(AccountStatements.Account(application, "%"));
            await connection.ExecuteAsync(string.Join("; ", grants));
        }
    }

    /// <summary>The account is locked until it has all its rights, so that an incomplete one is recognised and created again.</summary>
    public static async Task<OperatorAnswer> AddAsync(DbConnection connection, AddUserRequest add, string password)
    {
        var wrong = UserRules.AgainstName(add.Name) ?? UserRules.AgainstSchema(add.Schema, add.For);
        if (wrong is not null)
        {
            return Refused(RequestCodes.BadUser, wrong);
        }

        await RequireAcknowledgementsAsync(connection);
        var user = AccountStatements.Account(add.Name, "%");
        var all = await connection.QueryAsync(ForAnyHost);
        if (all.FirstOrDefault(r => r.Text("user") == add.Name) is { } there)
        {
            var isIncomplete = IsOurs(there) && there.Text("locked") == "Y";
            if (!isIncomplete)
            {
                var purpose = IsOurs(there) ? $", for {there.Text("purpose")}" : "";
                return Refused(RequestCodes.UserExists, $"there is an account {Shown(add.Name)} already{purpose}; nothing was changed");
            }

            await connection.ExecuteAsync(AccountStatements.Drop(user));
        }

        if (await connection.QueryAsync(AccountStatements.DefinedBy(add.Name)) is [var first, ..])
        {
            return Refused(
                RequestCodes.UserIsDefiner,
                $"{first.Text("name")} names {Shown(add.Name)} as its definer and would run with its rights; choose another name");
        }

        var marks = new Dictionary<string, ToolMark> { ["mysqlha"] = new(add.For, add.Schema) };
        var mark = JsonSerializer.Serialize(marks, ToolJson.Default.DictionaryStringToolMark);
        var limit = string.Create(CultureInfo.InvariantCulture, $"WITH MAX_USER_CONNECTIONS {add.MaxConnections ?? 0}");
        await connection.ExecuteAsync(
            $"CREATE USER {user} IDENTIFIED BY {Sql.Quoted(password)} {limit} PASSWORD EXPIRE NEVER ACCOUNT LOCK"
            + $" ATTRIBUTE {Sql.Quoted(mark)}");
        foreach (var statement in StatementsOf(add, user))
        {
            await connection.ExecuteAsync(statement);
        }

        await connection.ExecuteAsync($"ALTER USER {user} ACCOUNT UNLOCK");
        var text = $"the account {Shown(add.Name)} for {add.For} was created; it may {UserRules.RightsOf(add.For, add.Schema)}";
        return Done(RequestCodes.UserAdded, text) with
        {
            User = add.Name,
            Password = password,
            ToolLogins = await DigestAsync(connection),
        };
    }

    public static async Task<OperatorAnswer> RemoveAsync(DbConnection connection, string name)
    {
        await RequireAcknowledgementsAsync(connection);
        if (await MissingAsync(connection, name) is { } missing)
        {
            return missing;
        }

        await connection.ExecuteAsync(AccountStatements.Drop(AccountStatements.Account(name, "%")));
        var text = $"the account {Shown(name)} was removed";
        return Done(RequestCodes.UserRemoved, text) with { User = name, ToolLogins = await DigestAsync(connection) };
    }

    public static async Task<OperatorAnswer> ChangePasswordAsync(DbConnection connection, string name, string password)
    {
        await RequireAcknowledgementsAsync(connection);
        if (await MissingAsync(connection, name) is { } missing)
        {
            return missing;
        }

        var user = AccountStatements.Account(name, "%");
        await connection.ExecuteAsync($"ALTER USER {user} IDENTIFIED BY {Sql.Quoted(password)}");
        var text = $"the account {Shown(name)} has a new password; the old one is refused";
        return Done(RequestCodes.UserPassword, text) with { User = name, Password = password, ToolLogins = await DigestAsync(connection) };
    }

    /// <summary>The statements that grant an account the privileges for its tool.</summary>
    internal static IEnumerable<string> StatementsOf(AddUserRequest add, string user)
    {
        var rights = add.For switch
        {
            UserRules.Exporter => Rights.Exporter(user),
            UserRules.ChangeReader => Rights.ChangeReader(user),
            UserRules.SchemaChange => Rights.SchemaChange(user),
            UserRules.Backup => Rights.Backup(user),
            UserRules.Operator => Rights.Operator(user),
            UserRules.Reader => Rights.Reader(user, add.Schema),
            _ => throw new RefusedException(
                RefusalReason.Unfit, $"there are no accounts for {add.For}; allowed: {string.Join(", ", UserRules.Purposes)}"),
        };
        List<string> statements = [Rights.Shield(user), .. rights];
        if (add is { Schema: { } schema, For: not UserRules.Reader })
        {
            var isExporter = add.For == UserRules.Exporter;
            statements.Add(isExporter ? Rights.Procedures(user, schema) : Rights.Schema(user, schema));
        }

        return statements;
    }

    /// <summary>
    /// While a statement about accounts waits for its acknowledgement, nobody can log in, not even a follower that could acknowledge it.
    /// </summary>
    internal static async Task RequireAcknowledgementsAsync(DbConnection connection)
    {
        var seen = await connection.RowAsync(AccountStatements.State);
        if (seen.Number("rights") < Rights.Version)
        {
            throw new RefusedException(RefusalReason.NotInForce, "the cluster's accounts still have the rights of an earlier version: "
                + "restart each mysqld once (mysqlha restart-mysqld --rolling --all), or try again in a moment");
        }

        if (!seen.Flag("acknowledged"))
        {
            throw new RefusedException(RefusalReason.SessionsWait, "commits wait: too few followers are attached; nothing was changed");
        }
    }

    private static async Task<OperatorAnswer?> MissingAsync(DbConnection connection, string name)
    {
        var all = await ListAsync(connection);
        if (all.Any(user => user.Name == name))
        {
            return null;
        }

        var there = all.IsEmpty ? "none" : string.Join(", ", all.Select(u => Shown(u.Name)));
        return Refused(
            RequestCodes.NoSuchUser,
            $"no tool has an account {Shown(name)}; there are: {there}."
            + " For the application's password use 'mysqlha user rotate'");
    }

    private static async Task<string> DigestAsync(DbConnection connection) =>
        ToolSessions.DigestOf(await ToolSessions.ReadLoginsAsync(connection));

    private static bool IsOurs(Row row) => row["purpose"] is not null && row.Flag("shielded") && row.Text("host") == "%";

    /// <summary>An account of the cluster, or of MySQL itself.</summary>
    private static bool IsSystems(Row row) => row.Text("user").StartsWith("mysqlha_", StringComparison.Ordinal)
        ? row.Flag("shielded")
        : row.Text("user") is "mysql.infoschema" or "mysql.session" or "mysql.sys" && row.Text("host") == "localhost";

    private static UserView ViewOf(Row row, string purpose, string? schema) => new(row.Text("user"), purpose, schema)
    {
        Host = row.Text("host") is var host and not "%" ? host : null,
        MaxConnections = row.Number("connections") is var most and > 0 ? (int)Math.Min(most, int.MaxValue) : null,
        Locked = row.Text("locked") == "Y",
    };

    private static ImmutableArray<UserView> Sorted(IEnumerable<UserView> users) =>
        [.. users.OrderBy(user => user.Name, StringComparer.Ordinal).ThenBy(user => user.Host, StringComparer.Ordinal)];

    private static string Shown(string name) => $"'{PlainText.OneLine(name)}'";

    private static OperatorAnswer Done(ReasonCode code, string text) =>
        new(OperatorOutcome.Done, new Reason(code, text));

    private static OperatorAnswer Refused(ReasonCode code, string text) =>
        new(OperatorOutcome.Refused, new Reason(code, text));
}
