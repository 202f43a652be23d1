using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// Rotates the application's password. It is derived from the cluster's secret and a salt. The salt is an attribute of the agent's account,
/// which no client can change. One statement sets both, so they agree on every follower and clone, and after every crash.
/// </summary>
/// <param name="Rotation">Null: the password was never rotated.</param>
/// <param name="Salt">Empty: the account has the cluster's first password.</param>
public sealed record ApplicationPassword(PasswordRotation? Rotation, string Salt)
{
    public const string Query =
        """
        SELECT User_attributes->>'$.metadata.rotation.number' AS number, User_attributes->>'$.metadata.rotation.salt' AS salt,
            User_attributes->>'$.metadata.rotation.finished' AS finished
          FROM mysql.user WHERE User = SUBSTRING_INDEX(CURRENT_USER(), '@', 1) AND Host = 'localhost'
        """;

    private const int ContradictsHistory = 3638;

    public static ApplicationPassword Of(Row row) =>
        new(row["number"] is null ? null : new PasswordRotation(row.Number("number"), row.Text("finished") == "true"), row.Text("salt"));

    /// <summary>For data that a new cluster takes over: nothing remains of a former cluster's rotation.</summary>
    public static string Reset(ClusterAccounts accounts) => Alter(accounts, "DISCARD OLD PASSWORD", "null");

    public static async Task<MysqlAccount> CurrentAsync(DbConnection connection, AccountOrder order) =>
        Of(await connection.RowAsync(Query)).AccountOf(order);

    /// <summary>MySQL keeps only two passwords, so a repeated request returns the same one and does not push the old one out.</summary>
    public static async Task<OperatorAnswer> RotateAsync(DbConnection connection, AccountOrder order)
    {
        await ToolAccounts.RequireAcknowledgementsAsync(connection);
        var state = Of(await connection.RowAsync(Query));
        var begins = state.Rotation is not { Finished: false };
        if (begins)
        {
            var (number, salt) = ((state.Rotation?.Number ?? 0) + 1, RandomNumberGenerator.GetHexString(32));
            state = new ApplicationPassword(new PasswordRotation(number, Finished: false), salt);
            await connection.ExecuteAsync(Alter(
                order.Accounts, $"IDENTIFIED BY {Sql.Quoted(state.AccountOf(order).Password)} RETAIN CURRENT PASSWORD",
                string.Create(CultureInfo.InvariantCulture, $$"""{"number": {{number}}, "salt": "{{salt}}", "finished": false}""")));
        }

        var (user, password) = state.AccountOf(order);
        return new OperatorAnswer(OperatorOutcome.Done, new Reason(
            "password-rotating",
            $"the account '{user}' {(begins ? "has" : "already has")} a new password, and the old one still works."
            + " Give the new one to all clients and let them reconnect, then run 'mysqlha user rotate --finish'"))
        {
            User = user,
            Password = password,
            Rotation = state.Rotation,
        };
    }

    /// <summary>Accepts another server's password as the old one of a rotation. The cluster's own password stays.</summary>
    /// <param name="hash">Of caching_sha2_password, in hexadecimal digits.</param>
    public static async Task<Nothing> AdmitAsync(DbConnection connection, string user, string agent, string hash)
    {
        const string Set = "IDENTIFIED WITH caching_sha2_password AS 0x";
        var (account, number) = (AccountStatements.Account(user, "%"), (Of(await connection.RowAsync(Query)).Rotation?.Number ?? 0) + 1);
        var own = await connection.RowAsync(
            $"SELECT HEX(authentication_string) FROM mysql.user WHERE User = {Sql.Quoted(user)} AND Host = '%'");
        await connection.ExecuteAsync($"ALTER USER {account} {Set}{hash}, {account} {Set}{own.First} RETAIN CURRENT PASSWORD,"
            + Noted(agent, string.Create(CultureInfo.InvariantCulture, $$"""{"number": {{number}}, "finished": false}""")));
        return default;
    }

    public static async Task<OperatorAnswer> FinishAsync(DbConnection connection, AccountOrder order)
    {
        await ToolAccounts.RequireAcknowledgementsAsync(connection);
        if (Of(await connection.RowAsync(Query)) is not { Rotation: { } rotation } state)
        {
            return new OperatorAnswer(
                OperatorOutcome.Refused, new Reason("no-rotation", "the password was never rotated; run 'mysqlha user rotate' first"));
        }

        var (user, password) = state.AccountOf(order);
        if (rotation.Finished)
        {
            return Finished("the last rotation is finished already, so nothing was changed; 'mysqlha user rotate' begins another one");
        }

        try
        {
            // A client may have set another password meanwhile, also the old one.
            await connection.ExecuteAsync($"ALTER USER {AccountStatements.Account(user, "%")} IDENTIFIED BY {Sql.Quoted(password)}");
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == ContradictsHistory)
        {
            // password_history refuses to set the current password again.
        }

        await connection.ExecuteAsync(Alter(order.Accounts, "DISCARD OLD PASSWORD", """{"finished": true}"""));
        return Finished($"the old password of '{user}' is refused from now on."
            + " Sessions that logged in with it stay open, but do not move to another leader");

        OperatorAnswer Finished(string text) => new(OperatorOutcome.Done, new Reason("password-rotated", text))
        {
            User = user,
            Rotation = rotation with { Finished = true },
        };
    }

    public MysqlAccount AccountOf(AccountOrder order) =>
        Salt.Length == 0 ? order.Accounts.Application! : order.Accounts.Application! with { Password = order.SaltedPassword(Salt) };

    /// <summary>MySQL merges the attribute into those of both accounts. The application's copy is never read.</summary>
    private static string Alter(ClusterAccounts accounts, string change, string rotation) =>
        $"ALTER USER {AccountStatements.Account(accounts.Application!.User, "%")} {change},{Noted(accounts.Agent.User, rotation)}";

    private static string Noted(string agent, string rotation) =>
        $" {AccountStatements.Account(agent, "localhost")} ATTRIBUTE '{{\"rotation\": {rotation}}}'";
}
