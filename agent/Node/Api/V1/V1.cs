using System.Collections.Immutable;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>All operations under <c>/v1</c>. Published paths and names never change.</summary>
internal static class V1
{
    private static readonly BodyProperty Seen = BodyProperty.SeenEpoch;
    private static readonly BodyProperty DryRun = BodyProperty.Flag("dryRun");
    private static readonly BodyProperty Count =
        BodyProperty.Count with { Fits = e => e.ValueKind == JsonValueKind.Number && e.TryGetInt32(out var count) && count is 3 or 5 or 7 };
    private static readonly Dictionary<int, string> NoMember =
        new() { [404] = "no-such-member: no member has this name, or more than one" };

    public static readonly ImmutableArray<V1Operation> All =
    [
        Query("getCluster", "/v1/cluster", "Everything that this node knows about the cluster", nameof(ClusterView), "status",
            (desk, context) => context.JsonAsync(CheckedView.Of(desk.Port), ViewJson.Default.ClusterView)),
        Query("listMembers", "/v1/members", "The members", nameof(MemberView) + "[]", "census",
            (desk, context) => context.JsonAsync(desk.Port.View.Members, ViewJson.Default.ImmutableArrayMemberView)),
        Query("getMember", "/v1/members/{member}", "One member", nameof(MemberView), "role",
            (desk, context) => desk.MemberAsync(context, member => context.JsonAsync(member, ViewJson.Default.MemberView)))
            with { Problems = NoMember },
        Query("listServices", "/v1/services", "The service groups of the ring, as reported by gossip", nameof(GroupView) + "[]",
            "services", (desk, context) => context.JsonAsync(desk.Port.View.Groups, ViewJson.Default.ImmutableArrayGroupView)),
        Query("getHistory", "/v1/history", "The epochs, oldest first: leader, time, and reason for the change", nameof(EpochView) + "[]",
            "history", (desk, context) => context.JsonAsync(desk.Port.View.History, ViewJson.Default.ImmutableArrayEpochView)),
        Query("getExplanation", "/v1/explain", "Who leads and why, and what would happen if the leader failed now", nameof(Explanation),
            "explain", ExplainEndpoint.AnswerAsync) with
            {
                AlsoAs = ["text/plain"],
                Problems = new Dictionary<int, string> { [503] = "not-founded: this node is not in a cluster yet" },
            },
        Query("getAudit", "/v1/audit", "The requests of operators, oldest first: who, when, from where, and the result",
            nameof(AuditView) + "[]", "history",
            (desk, context) => context.JsonAsync(desk.Port.View.Audit, ViewJson.Default.ImmutableArrayAuditView)),
        Query("getConfig", "/v1/config", "The settings of mysqld for all nodes, and how far each node has applied them",
            nameof(ConfigurationView), "config",
            (desk, context) =>
                context.JsonAsync(desk.Port.View.Configuration ?? new ConfigurationView(), ViewJson.Default.ConfigurationView)),
        Query("getRollingRestart", "/v1/restart", "The rolling restart in progress, or the last one: its steps and its result",
            nameof(RollingView), "restart-mysqld --rolling",
            (desk, context) => context.JsonAsync(desk.Port.View.Rolling ?? new RollingView(), ViewJson.Default.RollingView)),
        Query(
            "getTrends", "/v1/trends", "Load and space in the last hour, day or week, as seen by this node",
            nameof(Trend) + "[]", null, TrendsEndpoint.AnswerAsync) with { Query = [TrendsEndpoint.Range] },
        Query("getConnect", "/v1/connect", "The name of the application's account, and the CA certificate that verifies the servers",
            nameof(ConnectView), null, (desk, context) => context.JsonAsync(desk.Options.Connect(), ViewJson.Default.ConnectView)),
        Query("getEvents", "/v1/events", "Events, as this node learned of them: the stored ones, or a continuous stream",
            nameof(ClusterEvent) + "[]", null, (desk, context) => desk.Events.AnswerAsync(context)) with
            {
                Query =
                [
                    new V1Parameter("after", "Only events with a greater id; for streams, the header Last-Event-ID does the same",
                        """{"type":"integer","minimum":0}"""),
                ],
                AlsoAs = [EventsEndpoint.Stream],
                Problems = new Dictionary<int, string> { [503] = "too-many-streams: this node cannot serve more streams now" },
            },
        Query("getOpenApi", "/v1/openapi.json", "The OpenAPI description of this API", null, null,
            (_, context) => context.BytesAsync(OpenApiDocument.Bytes, "application/json; charset=utf-8"))
            with { Need = Need.Nothing },
        Asks("switchover", HttpMethods.Post, "/v1/switchover", "Makes another node leader, now or at a planned time; no commit is lost",
            "switchover",
            a => (a.At ?? (object?)a.InMilliseconds) is null
                ? a.DryRun
                    ? new SwitchoverCheckRequest(a.SeenEpoch, a.To)
                    : new SwitchoverRequest(a.SeenEpoch, a.To, a.WaitMilliseconds, a.Force, a.WritersOnly)
                : a.At is null || a.InMilliseconds is null
                    ? new PlanSwitchoverRequest(a.SeenEpoch, a.To, a.At, a.InMilliseconds, a.DryRun)
                    : throw new FormatException("a planned switchover needs one of the properties 'at' and 'inMilliseconds', and not both"),
            [BodyProperty.ToMember, BodyProperty.At, BodyProperty.InMilliseconds, DryRun, .. BodyProperty.Grace]),
        Asks("cancelSwitchover", HttpMethods.Delete, "/v1/switchover",
            "Cancels the switchover in progress, unless the leader has already handed over; else the planned one", "switchover --cancel",
            a => new CancelSwitchoverRequest(a.SeenEpoch)),
        Asks("failover", HttpMethods.Post, "/v1/failover",
            "Replaces the leader now, without a handover; for a leader that is known to be lost", "failover",
            a => new FailoverRequest(a.SeenEpoch, a.To, a.AcceptDataLoss), BodyProperty.ToMember, BodyProperty.Flag("acceptDataLoss")),
        Asks("stepDown", HttpMethods.Post, "/v1/step-down", "Makes the leader hand over to the best follower", "step-down",
            a => new StepDownRequest(a.SeenEpoch, a.WaitMilliseconds, a.Force, a.WritersOnly), BodyProperty.Grace),
        Asks("pause", HttpMethods.Put, "/v1/pause", "Switches automatic failover off", "pause",
            a => new PauseRequest(a.SeenEpoch, Paused: true)),
        Asks("resume", HttpMethods.Delete, "/v1/pause", "Switches automatic failover on again", "resume",
            a => new PauseRequest(a.SeenEpoch, Paused: false)),
        Asks("reinitMember", HttpMethods.Post, "/v1/members/{member}/reinit",
            "Deletes a follower's data and clones it again from another member", "reinit",
            a => new ReinitRequest(a.SeenEpoch, a.Member, a.WaitMilliseconds, a.Force),
            BodyProperty.WaitMilliseconds, BodyProperty.Flag("force")),
        Asks("addMember", HttpMethods.Post, "/v1/members", "Adds a node whose agent runs with the ring's key and has no peers configured",
            "add",
            a => new AddRequest(a.SeenEpoch, a.Address.Address.ToString(), a.Address.Port, a.VotesOrNot),
            BodyProperty.Address, BodyProperty.VotesOrNot),
        Asks("setVote", HttpMethods.Put, "/v1/members/{member}/vote", "Sets whether a member votes; the number of voters stays the same",
            "add --voter",
            a => new VotingRequest(a.SeenEpoch, a.Member, a.Votes), BodyProperty.Votes),
        Asks("removeMember", HttpMethods.Delete, "/v1/members/{member}", "Removes a member for good; its data is not deleted", "remove",
            a => new RemoveRequest(a.SeenEpoch, a.Member, a.DryRun), DryRun),
        Asks("beginMaintenance", HttpMethods.Put, "/v1/members/{member}/maintenance",
            "Puts a node into maintenance; if it leads, it hands over first", "maintenance",
            a => new MaintenanceRequest(a.SeenEpoch, a.Member, a.ForMilliseconds, a.Reason),
            BodyProperty.ForMilliseconds, BodyProperty.Reason),
        Asks("endMaintenance", HttpMethods.Delete, "/v1/members/{member}/maintenance", "Ends the maintenance", "maintenance --end",
            a => new MaintenanceRequest(a.SeenEpoch, a.Member, null, null)),
        Asks("setVoters", HttpMethods.Put, "/v1/voters", "Sets the number of voters", "voters",
            a => new VotersRequest(a.SeenEpoch, a.Count), Count),
        Asks("changeConfig", HttpMethods.Patch, "/v1/config",
            "Changes settings of mysqld on all nodes: live if possible, else at each mysqld's next start", "config set",
            a => new ConfigRequest(a.SeenEpoch, a.Set, a.Unset, a.IfVersion, a.DryRun),
            BodyProperty.Set, BodyProperty.Unset, BodyProperty.IfVersion, DryRun),
        Asks("addUser", HttpMethods.Post, "/v1/users",
            "Creates a MySQL account for a tool; the answer contains its password, which is not stored anywhere",
            "user add", a => a.NewUser, BodyProperty.User, BodyProperty.For, BodyProperty.Database),
        Asks("removeUser", HttpMethods.Delete, "/v1/users", "Removes a tool's account", "user remove",
            a => new RemoveUserRequest(a.SeenEpoch, a.Name), BodyProperty.User),
        Asks("listUsers", HttpMethods.Post, "/v1/users/list", "The tools' accounts on the leader's server", "user list",
            a => new ListUsersRequest(a.SeenEpoch)),
        Asks("changeUserPassword", HttpMethods.Post, "/v1/users/password",
            "Generates a new password for a tool's account; the answer contains it",
            "user password", a => new UserPasswordRequest(a.SeenEpoch, a.Name), BodyProperty.User),
        Asks("repairUser", HttpMethods.Post, "/v1/users/repair",
            "Restores the application account's rights and the password that is in client.cnf",
            "user repair", a => new RepairUserRequest(a.SeenEpoch)),
        Asks("rotatePassword", HttpMethods.Post, "/v1/users/rotate",
            "Gives the application's account a new password, which the answer contains; the old one still works",
            "user rotate", a => new RotatePasswordRequest(a.SeenEpoch)),
        Asks("finishRotation", HttpMethods.Post, "/v1/users/rotate/finish", "Ends the application's old password for good",
            "user rotate --finish", a => new FinishRotationRequest(a.SeenEpoch)),
        Asks("readSlowLog", HttpMethods.Post, "/v1/members/{member}/slow-log",
            "The newest entries of a member's slow query log, with their values",
            "queries --slow", a => new SlowLogRequest(a.SeenEpoch, a.Member, a.Most), BodyProperty.Most),
        Asks("listQueries", HttpMethods.Post, "/v1/members/{member}/queries",
            "The running and the recently most expensive statements of a member's server, and its sessions that wait for others",
            "queries", a => new QueriesRequest(a.SeenEpoch, a.Member, a.By, a.Most), BodyProperty.By, BodyProperty.Most),
        Asks("killSession", HttpMethods.Post, "/v1/members/{member}/kill", "Ends a client's session; its open transaction is rolled back",
            "kill-session",
            a => new KillRequest(a.SeenEpoch, a.Member, a.Session), BodyProperty.Session),
        Asks("makeBackup", HttpMethods.Post, "/v1/members/{member}/backup",
            "Makes a base copy of a member's data now; done when it has begun", "backup now",
            a => new BackupRequest(a.SeenEpoch, a.Member)),
        Asks("listBackups", HttpMethods.Post, "/v1/members/{member}/backups/list",
            "The base copies, and the moments that can be restored; the member reads them from their storage", "backup list",
            a => new ListBackupsRequest(a.SeenEpoch, a.Member)),
        Asks("checkBackupKey", HttpMethods.Post, "/v1/members/{member}/backups/key",
            "Proves that the backup key is kept outside the cluster: send the SHA-256 of the decrypted question from the backup list",
            "backup key check", a => new KeepKeyRequest(a.SeenEpoch, a.Member, a.Answer), BodyProperty.KeyAnswer),
        Asks("verifyBackups", HttpMethods.Post, "/v1/members/{member}/backups/verify",
            "Restores the newest backup beside a follower, and compares all tables with its own; done when it has begun", "backup verify",
            a => new VerifyBackupsRequest(a.SeenEpoch, a.Member)),
        Asks("compareMember", HttpMethods.Post, "/v1/members/{member}/compare",
            "Compares a follower's rows and definitions with the leader's; ask again with the comparison's id until it is done", "compare",
            a => a.Compare, BodyProperty.ObjectName("schema"), BodyProperty.ObjectName("table"), BodyProperty.Comparison),
        Asks("restartMember", HttpMethods.Post, "/v1/members/{member}/restart",
            "Restarts the mysqld of a follower; the leader's only if no other node can lead", "restart-mysqld",
            a => new RestartRequest(a.SeenEpoch, a.Member, a.InterruptWrites, a.WaitMilliseconds, a.Force),
            BodyProperty.Flag("interruptWrites"), BodyProperty.WaitMilliseconds, BodyProperty.Flag("force")),
        Asks("rollingRestart", HttpMethods.Post, "/v1/restart",
            "Starts a rolling restart: one mysqld after another, the leader's last, after a switchover", "restart-mysqld --rolling",
            a => new RollingRequest(a.SeenEpoch, a.All, a.DryRun, a.WaitMilliseconds, a.Force, a.WritersOnly),
            [BodyProperty.Flag("all"), DryRun, .. BodyProperty.Grace]),
        Asks("cancelRollingRestart", HttpMethods.Delete, "/v1/restart", "Stops the rolling restart after its current step",
            "restart-mysqld --rolling --cancel", a => new StopRollingRequest(a.SeenEpoch)),
        Asks("rollingReboot", HttpMethods.Post, "/v1/reboot",
            "Starts a rolling reboot of the machines. GET and DELETE of /v1/restart show and stop it", "reboot --rolling",
            a => a.Reboot, BodyProperty.Reboot),
        Asks("link", HttpMethods.Post, "/v1/link", "Checks, starts, switches or ends the link to a server outside of the cluster",
            "link", a => a.Link, BodyProperty.Link),
        Asks("standby", HttpMethods.Post, "/v1/standby", "Promotes this standby, makes it rejoin or copy again, or forgets a standby",
            "standby", a => a.Standby, BodyProperty.Standby),
        Asks("upgrade", HttpMethods.Post, "/v1/upgrade", "Checks, starts, finishes or undoes an upgrade of MySQL; done when that has begun",
            "upgrade", a => a.Upgrade, BodyProperty.Upgrade),
        Asks("drill", HttpMethods.Post, "/v1/drill", "Tests a failover: kills the leader's mysqld", "drill",
            a => new DrillRequest(a.SeenEpoch, a.DryRun), DryRun),
    ];

    private static V1Operation Query(
        string id, string path, string summary, string? answer, string? command, Func<V1Endpoints, HttpContext, Task> look) => new()
        {
            Id = id,
            Method = HttpMethods.Get,
            Path = path,
            Summary = summary,
            Answer = answer,
            Command = command,
            Read = look,
        };

    private static V1Operation Asks(
        string id,
        string method,
        string path,
        string summary,
        string command,
        Func<V1Request, OperatorRequest> ask,
        params BodyProperty[] body)
    {
        var operation = new V1Operation
        {
            Id = id,
            Method = method,
            Path = path,
            Summary = summary,
            Command = command,
            Need = Need.CheckedByHandler,
            Answer = nameof(OperatorAnswer),
            Body = [Seen, .. body],
            Ask = ask,
        };
        return operation.HasMember ? operation with { Problems = NoMember } : operation;
    }
}
