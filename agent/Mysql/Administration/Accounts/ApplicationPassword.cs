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

    public static ApplicationPassword Of(Row row)
    {
        var rotation = row["number"] is null
            ? null
            : new PasswordRotation(row.Number("number"), Finished: row.Text("finished") == "true");
        return new ApplicationPassword(rotation, row.Text("salt"));
    }

    /// <summary>For data that a new cluster takes over: nothing remains of a former cluster's rotation.</summary>
    public static string Reset(ClusterAccounts accounts) =>
        Alter(accounts, "DISCARD OLD PASSWORD", "null");

    internal static async Task<MysqlAccount> CurrentAsync(DbConnection connection, AccountOrder order) =>
        (await ReadAsync(connection)).AccountOf(order);

    /// <summary>MySQL keeps only two passwords, so a repeated request returns the same one and does not push the old one out.</summary>
    public static async Task<OperatorAnswer> RotateAsync(DbConnection connection, AccountOrder order)
    {
        await ToolAccounts.RequireAcknowledgementsAsync(connection);
        var state = await ReadAsync(connection);
        var begins = state.Rotation is not { Finished: false };
        if (begins)
        {
            var number = state.NextNumber();
            var salt = RandomNumberGenerator.GetHexString(32);
            state = new ApplicationPassword(new PasswordRotation(number, Finished: false), salt);
            var next = Sql.Quoted(state.AccountOf(order).Password);
            var change = $"IDENTIFIED BY {next} RETAIN CURRENT PASSWORD";
            var rotation = string.Create(
                CultureInfo.InvariantCulture,
                $$"""{"number": {{number}}, "salt": "{{salt}}", "finished": false}""");
            await connection.ExecuteAsync(Alter(order.Accounts, change, rotation));
        }

        var (user, password) = state.AccountOf(order);
        var has = begins ? "has" : "already has";
        var text = $"the account '{user}' {has} a new password, and the old one still works."
            + " Give the new one to all clients and let them reconnect,"
            + " then run 'mysqlha user rotate --finish'";
        return new OperatorAnswer(OperatorOutcome.Done, new Reason(RequestCodes.PasswordRotating, text))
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
        var account = AccountStatements.Account(user, "%");
        var number = (await ReadAsync(connection)).NextNumber();
        var own = await connection.RowAsync(
            $"SELECT HEX(authentication_string) FROM mysql.user WHERE User = {Sql.Quoted(user)} AND Host = '%'");
        var change = $"{account} {Set}{hash}, {account} {Set}{own.First} RETAIN CURRENT PASSWORD";
        var rotation = string.Create(
            CultureInfo.InvariantCulture, $$"""{"number": {{number}}, "finished": false}""");
        await connection.ExecuteAsync($"ALTER USER {change},{Noted(agent, rotation)}");
        return default;
    }

    public static async Task<OperatorAnswer> FinishAsync(DbConnection connection, AccountOrder order)
    {
        await ToolAccounts.RequireAcknowledgementsAsync(connection);
        var state = await ReadAsync(connection);
        if (state.Rotation is not { } rotation)
        {
            return new OperatorAnswer(
                OperatorOutcome.Refused,
                new Reason(RequestCodes.NoRotation, "the password was never rotated; run 'mysqlha user rotate' first"));
        }

        var (user, password) = state.AccountOf(order);
        if (rotation.Finished)
        {
            return Finished("the last rotation is finished already, so nothing was changed; 'mysqlha user rotate' begins another one");
        }

        try
        {
            // A client may have set another password meanwhile, also the old one.
            var account = AccountStatements.Account(user, "%");
            await connection.ExecuteAsync($"ALTER USER {account} IDENTIFIED BY {Sql.Quoted(password)}");
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == ContradictsHistory)
        {
            // password_history refuses to set the current password again.
        }

        var finish = Alter(order.Accounts, "DISCARD OLD PASSWORD", """{"finished": true}""");
        await connection.ExecuteAsync(finish);
        return Finished($"the old password of '{user}' is refused from now on."
            + " Sessions that logged in with it stay open, but do not move to another leader");

        OperatorAnswer Finished(string text) => new(OperatorOutcome.Done, new Reason(RequestCodes.PasswordRotated, text))
        {
            User = user,
            Rotation = rotation with { Finished = true },
        };
    }

    public MysqlAccount AccountOf(AccountOrder order)
    {
        var first = order.Accounts.Application!;
        return Salt.Length == 0 ? first : first with { Password = order.SaltedPassword(Salt) };
    }

    private static async Task<ApplicationPassword> ReadAsync(DbConnection connection) =>
        Of(await connection.RowAsync(Query));

    private long NextNumber() => (Rotation?.Number ?? 0) + 1;

    /// <summary>MySQL merges the attribute into those of both accounts. The application's copy is never read.</summary>
    private static string Alter(ClusterAccounts accounts, string change, string rotation)
    {
        var application = AccountStatements.Account(accounts.Application!.User, "%");
        return $"ALTER USER {application} {change},{Noted(accounts.Agent.User, rotation)}";
    }

    private static string Noted(string agent, string rotation) =>
        $" {AccountStatements.Account(agent, "localhost")} ATTRIBUTE '{{\"rotation\": {rotation}}}'";
}
