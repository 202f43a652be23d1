using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Tests.Fixtures.ServerHarness;

/// <summary>Runs single steps that the agent takes only as parts of larger effects.</summary>
internal static class ServerSteps
{
    public static Task<Outcome<Nothing>> SetAcknowledgementsAsync(this LocalServer server, int count, CancellationToken cancellation) =>
        server.InspectAsync(connection => Leading.RequireAcknowledgementsAsync(connection, count), cancellation);

    public static Task<Outcome<Nothing>> CloseToClientsAsync(this LocalServer server, CancellationToken cancellation) =>
        server.ExecuteAsync(Statements.CloseToClients, cancellation);

    public static Task<Outcome<Nothing>> LockOutAsync(this LocalServer server, string user, CancellationToken cancellation) =>
        server.InspectAsync(connection => Leading.LockOutAsync(connection, [user]), cancellation);

    public static Task<Outcome<Nothing>> LetInAsync(this LocalServer server, string user, CancellationToken cancellation) =>
        server.ExecuteAsync(AccountStatements.LockAccounts([user], locked: false), cancellation);

    /// <summary>Returns when all transactions of the set are applied.</summary>
    public static Task<Outcome<Nothing>> WaitForAsync(this LocalServer server, GtidSet set, CancellationToken cancellation) =>
        server.ExecuteAsync(Statements.WaitFor(set, TimeSpan.FromDays(1)), cancellation);

    /// <summary>Demotes the server, and waits for clients' statements until the deadline.</summary>
    public static Task<Outcome<Demoted>> DemoteAsync(this LocalServer server, TimeSpan deadline, CancellationToken cancellation) =>
        server.DemoteAsync(deadline, deadline, cancellation);

    private static Task<Outcome<Nothing>> ExecuteAsync(this LocalServer server, string statement, CancellationToken cancellation) =>
        server.InspectAsync(async connection =>
        {
            await connection.ExecuteAsync(statement);
            return default(Nothing);
        }, cancellation);
}
