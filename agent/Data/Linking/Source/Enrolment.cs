using System.Data.Common;
using System.Net;
using System.Net.Sockets;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>The only use of the administrator's account: to check the source, and to create the link's own account there.</summary>
internal static class Enrolment
{
    private static readonly string[] Useful =
    [
        "CONNECTION_ADMIN", "SYSTEM_USER", "SET_USER_ID", "SET_ANY_DEFINER", "REPLICATION_SLAVE_ADMIN", "SYSTEM_VARIABLES_ADMIN", "RELOAD",
        "CREATE TEMPORARY TABLES", "XA_RECOVER_ADMIN",
    ];

    /// <summary>The record is null unless the request starts a link, and nothing is in its way.</summary>
    public static async Task<LinkResult> RunAsync(
        ILinkNode node, LinkRequest request, LongWork<TableFindings> tableChecks, CancellationToken cancellation)
    {
        var login = LinkLogin.Read(request.From)
            ?? throw LinkSessions.Refused($"the source is not named; use {LinkLogin.Allowed}");
        await using var cluster = new TableReader(node.Agent, cancellation);

        // Before the source is asked: after a move it is locked or gone, and the stack repeats this request.
        var isCheck = request.Action == LinkAction.Check;
        var content = isCheck ? [] : await SourceCheck.ContentAsync(cluster);
        if (content.Count > 0)
        {
            var notEmpty = new Reason(RequestCodes.NotEmpty, SourceCheck.NotEmpty(content));
            return new() { Answer = new OperatorAnswer(OperatorOutcome.Refused, notEmpty) };
        }

        var address = await ResolveAsync(login.Host, null, cancellation);
        var source = new LinkSource(login.Host, login.Port, address, "", request.Ca);
        var administrator = new MysqlAccount(login.User, request.Password ?? "");
        await using var both = new LinkSessions(node, source, administrator, cancellation);
        var facts = await LoginAsync(both, source);
        var clusterFacts = await ServerProfile.ReadAsync(both.Cluster);
        var check = new SourceCheck(both, facts, clusterFacts);
        var findings = await check.RunAsync(
            isVerified: request.Ca is not null, () => tableChecks.JoinAsync((facts["server_uuid"], login.User), CheckTablesAsync));
        if (!findings.Obstacles.IsEmpty)
        {
            return Answer(
                OperatorOutcome.Refused,
                new Reason(RequestCodes.Link, $"{source} cannot be linked; remove the obstacles"));
        }

        if (isCheck)
        {
            var result = $"The check found no obstacle to copying {source}. Nothing was changed";
            return Answer(OperatorOutcome.Done, new Reason(RequestCodes.Link, result));
        }

        await CreateAccountAsync(both, facts, request.Password);
        return Answer(OperatorOutcome.Done, new Reason(RequestCodes.Link, "")) with
        {
            Link = new LinkRecord(source with { ServerUuid = facts["server_uuid"] }) { NamedLosses = [.. check.NamedLosses] },
        };

        async Task<TableFindings> CheckTablesAsync(Action<string> begin, CancellationToken stop)
        {
            await using var own = new LinkSessions(node, source, administrator, stop);
            var found = await new SourceTableCheck(own.Source, begin).RunAsync(facts, clusterFacts);
            found.Notes.AddRange(await new UncopiedState(own, begin).NotesAsync(facts, clusterFacts));
            return found;
        }

        LinkResult Answer(OperatorOutcome outcome, Reason reason) =>
            new() { Answer = new OperatorAnswer(outcome, reason) { Findings = findings } };
    }

    /// <param name="known">It is returned as long as the name has it.</param>
    public static async Task<string> ResolveAsync(
        string host, string? known, CancellationToken cancellation)
    {
        try
        {
            var all = await Dns.GetHostAddressesAsync(host, cancellation);
            return all.OrderBy(a => a.ToString() != known)
                .ThenBy(a => a.AddressFamily)
                .First()
                .ToString();
        }
        catch (Exception e)
            when (e is SocketException or ArgumentException or InvalidOperationException)
        {
            throw LinkSessions.Refused($"the leader cannot resolve '{host}'; check the name");
        }
    }

    /// <summary>The administrator's password stays valid for it, so that a person can unlock the source without the cluster.</summary>
    private static async Task CreateAccountAsync(
        LinkSessions both, ServerProfile source, string? adminPassword)
    {
        var user = AccountStatements.Account(both.Node.OnSource.User, "%");
        var own = Sql.Quoted(both.Node.OnSource.Password);
        var retained = string.IsNullOrEmpty(adminPassword) ? own : Sql.Quoted(adminPassword);
        var account = $"{user} IDENTIFIED WITH caching_sha2_password BY {retained}"
            + " REQUIRE SSL PASSWORD EXPIRE NEVER PASSWORD HISTORY 0"
            + " PASSWORD REUSE INTERVAL 0 DAY ACCOUNT UNLOCK";
        var privileges = SourceCheck.Needed.Concat(Useful.Where(source.MayGrant));
        _ = await both.Source.RunAsync(
            $"CREATE USER IF NOT EXISTS {account}; ALTER USER {account};"
            + $" ALTER USER {user} IDENTIFIED BY {own} RETAIN CURRENT PASSWORD;"
            + $" GRANT {string.Join(", ", privileges)} ON *.* TO {user}");
    }

    private static async Task<ServerProfile> LoginAsync(LinkSessions both, LinkSource source)
    {
        try
        {
            return await ServerProfile.ReadAsync(both.Source);
        }
        catch (DbException e)
        {
            var cause = Quoted.Of(e.GetBaseException().Message);
            throw LinkSessions.Refused(
                $"the leader cannot use {source} ({cause}); check that it is MySQL 8.0 or newer"
                + " with TLS, that the nodes can reach it, the password, and --source-ca");
        }
    }
}
