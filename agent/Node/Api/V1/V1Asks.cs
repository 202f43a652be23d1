using System.Collections.Immutable;
using Microsoft.AspNetCore.Http;
using MySqlHa.Model;
using static MySqlHa.Api.BodyProperty;

namespace MySqlHa.Api;

/// <summary>The operations under <c>/v1</c> that ask the cluster for something.</summary>
internal static class V1Asks
{
    private static readonly BodyProperty DryRun = Flag("dryRun");
    private static readonly BodyProperty Voters = Count with { Fits = Whole(n => n is 3 or 5 or 7) };

    public static readonly ImmutableArray<V1Operation> All =
    [
        Asks(
            "switchover", HttpMethods.Post, "/v1/switchover",
            "Makes another node leader, now or at a planned time; no commit is lost",
            command: "switchover",
            ask: r => r.Switchover,
            body: [ToMember, At, InMilliseconds, DryRun, .. Grace]),
        Asks(
            "cancelSwitchover", HttpMethods.Delete, "/v1/switchover",
            "Cancels the switchover in progress, unless the leader has already handed over; "
            + "else the planned one",
            command: "switchover --cancel",
            ask: r => new CancelSwitchoverRequest(r.SeenEpoch)),
        Asks(
            "failover", HttpMethods.Post, "/v1/failover",
            "Replaces the leader now, without a handover; for a leader that is known to be lost",
            command: "failover",
            ask: r => new FailoverRequest(r.SeenEpoch, r.To, r.AcceptDataLoss),
            body: [ToMember, Flag("acceptDataLoss")]),
        Asks(
            "stepDown", HttpMethods.Post, "/v1/step-down",
            "Makes the leader hand over to the best follower",
            command: "step-down",
            ask: r => new StepDownRequest(r.SeenEpoch, r.WaitMilliseconds, r.Force, r.WritersOnly),
            body: Grace),
        Asks(
            "pause", HttpMethods.Put, "/v1/pause",
            "Switches automatic failover off",
            command: "pause",
            ask: r => new PauseRequest(r.SeenEpoch, Paused: true)),
        Asks(
            "resume", HttpMethods.Delete, "/v1/pause",
            "Switches automatic failover on again",
            command: "resume",
            ask: r => new PauseRequest(r.SeenEpoch, Paused: false)),
        Asks(
            "reinitMember", HttpMethods.Post, "/v1/members/{member}/reinit",
            "Deletes a follower's data and clones it again from another member",
            command: "reinit",
            ask: r => new ReinitRequest(r.SeenEpoch, r.Member, r.WaitMilliseconds, r.Force),
            body: [WaitMilliseconds, Flag("force")]),
        Asks(
            "addMember", HttpMethods.Post, "/v1/members",
            "Adds a node whose agent runs with the ring's key and has no peers configured",
            command: "add",
            ask: r => new AddRequest(
                r.SeenEpoch, r.Address.Address.ToString(), r.Address.Port, r.VotesOrNot),
            body: [Address, VotesOrNot]),
        Asks(
            "setVote", HttpMethods.Put, "/v1/members/{member}/vote",
            "Sets whether a member votes; the number of voters stays the same",
            command: "add --voter",
            ask: r => new VotingRequest(r.SeenEpoch, r.Member, r.Votes),
            body: [Votes]),
        Asks(
            "removeMember", HttpMethods.Delete, "/v1/members/{member}",
            "Removes a member for good; its data is not deleted",
            command: "remove",
            ask: r => new RemoveRequest(r.SeenEpoch, r.Member, r.DryRun),
            body: [DryRun]),
        Asks(
            "beginMaintenance", HttpMethods.Put, "/v1/members/{member}/maintenance",
            "Puts a node into maintenance; if it leads, it hands over first",
            command: "maintenance",
            ask: r => new MaintenanceRequest(r.SeenEpoch, r.Member, r.ForMilliseconds, r.Reason),
            body: [ForMilliseconds, BodyProperty.Reason]),
        Asks(
            "endMaintenance", HttpMethods.Delete, "/v1/members/{member}/maintenance",
            "Ends the maintenance",
            command: "maintenance --end",
            ask: r => new MaintenanceRequest(r.SeenEpoch, r.Member, null, null)),
        Asks(
            "setVoters", HttpMethods.Put, "/v1/voters",
            "Sets the number of voters",
            command: "voters",
            ask: r => new VotersRequest(r.SeenEpoch, r.Count),
            body: [Voters]),
        Asks(
            "changeConfig", HttpMethods.Patch, "/v1/config",
            "Changes settings of mysqld on all nodes: live if possible, "
            + "else at each mysqld's next start",
            command: "config set",
            ask: r => new ConfigRequest(r.SeenEpoch, r.Set, r.Unset, r.IfVersion, r.DryRun),
            body: [Set, Unset, IfVersion, DryRun]),
        Asks(
            "addUser", HttpMethods.Post, "/v1/users",
            "Creates a MySQL account for a tool; the answer contains its password, "
            + "which is not stored anywhere",
            command: "user add",
            ask: r => r.NewUser,
            body: [User, For, Database, MaxConnections]),
        Asks(
            "removeUser", HttpMethods.Delete, "/v1/users",
            "Removes a tool's account, and ends its sessions on every node",
            command: "user remove",
            ask: r => new RemoveUserRequest(r.SeenEpoch, r.Name),
            body: [User]),
        Asks(
            "listUsers", HttpMethods.Post, "/v1/users/list",
            "The tools' accounts on the leader's server, or all that are not the cluster's own",
            command: "user list",
            ask: r => new ListUsersRequest(r.SeenEpoch, r.All),
            body: [Flag("all")]),
        Asks(
            "changeUserPassword", HttpMethods.Post, "/v1/users/password",
            "Generates a new password for a tool's account, and ends its sessions; the answer contains it",
            command: "user password",
            ask: r => new UserPasswordRequest(r.SeenEpoch, r.Name),
            body: [User]),
        Asks(
            "repairUser", HttpMethods.Post, "/v1/users/repair",
            "Restores the application account's rights, and on request the password that is in client.cnf",
            command: "user repair",
            ask: r => r.Repair,
            body: [Flag("password")]),
        Asks(
            "rotatePassword", HttpMethods.Post, "/v1/users/rotate",
            "Gives the application's account a new password, which the answer contains; "
            + "the old one still works",
            command: "user rotate",
            ask: r => new RotatePasswordRequest(r.SeenEpoch)),
        Asks(
            "finishRotation", HttpMethods.Post, "/v1/users/rotate/finish",
            "Ends the application's old password for good",
            command: "user rotate --finish",
            ask: r => new FinishRotationRequest(r.SeenEpoch)),
        Asks(
            "readSlowLog", HttpMethods.Post, "/v1/members/{member}/slow-log",
            "The newest entries of a member's slow query log, with their values",
            command: "queries --slow",
            ask: r => new SlowLogRequest(r.SeenEpoch, r.Member, r.Most) { Since = r.Since, Until = r.Until },
            body: [Most, .. Span]),
        Asks(
            "listPastQueries", HttpMethods.Post, "/v1/queries",
            "The load, statements, lock waits, deadlocks and changes of all members in a span of the last week; by default the last hour",
            command: "queries --since",
            ask: r => new PastQueriesRequest(r.SeenEpoch, r.Since, r.Until, Node: null, r.By, r.Most),
            body: [.. Span, By, Most]),
        Asks(
            "listQueries", HttpMethods.Post, "/v1/members/{member}/queries",
            "The running and the recently most expensive statements of a member's server, "
            + "and its sessions that wait for others",
            command: "queries",
            ask: r => new QueriesRequest(r.SeenEpoch, r.Member, r.By, r.Most),
            body: [By, Most]),
        Asks(
            "killSession", HttpMethods.Post, "/v1/members/{member}/kill",
            "Ends a client's session; its open transaction is rolled back",
            command: "kill-session",
            ask: r => r.Kill,
            body: [Session, Stamp]),
        Asks(
            "makeBackup", HttpMethods.Post, "/v1/members/{member}/backup",
            "Makes a base copy of a member's data now; done when it has begun",
            command: "backup now",
            ask: r => r.Backup,
            body: Backup),
        Asks(
            "listBackups", HttpMethods.Post, "/v1/members/{member}/backups/list",
            "The base copies, and the moments that can be restored; "
            + "the member reads them from their storage",
            command: "backup list",
            ask: r => new ListBackupsRequest(r.SeenEpoch, r.Member)),
        Asks(
            "checkBackupKey", HttpMethods.Post, "/v1/members/{member}/backups/key",
            "Proves that the backup key is kept outside the cluster: "
            + "send the SHA-256 of the decrypted question from the backup list",
            command: "backup key check",
            ask: r => new KeepKeyRequest(r.SeenEpoch, r.Member, r.Answer),
            body: [KeyAnswer]),
        Asks(
            "verifyBackups", HttpMethods.Post, "/v1/members/{member}/backups/verify",
            "Restores the newest backup beside a follower, and compares all tables with its own; "
            + "done when it has begun",
            command: "backup verify",
            ask: r => new VerifyBackupsRequest(r.SeenEpoch, r.Member)),
        Asks(
            "compareMember", HttpMethods.Post, "/v1/members/{member}/compare",
            "Compares a follower's rows and definitions with the leader's; "
            + "ask again with the comparison's id until it is done",
            command: "compare",
            ask: r => r.Compare,
            body: [ObjectName("schema"), ObjectName("table"), Comparison]),
        Asks(
            "restartMember", HttpMethods.Post, "/v1/members/{member}/restart",
            "Restarts the mysqld of a follower; the leader's only if no other node can lead",
            command: "restart-mysqld",
            ask: r => new RestartRequest(
                r.SeenEpoch, r.Member, r.InterruptWrites, r.WaitMilliseconds, r.Force),
            body: [Flag("interruptWrites"), WaitMilliseconds, Flag("force")]),
        Asks(
            "rollingRestart", HttpMethods.Post, "/v1/restart",
            "Starts a rolling restart: one mysqld after another, the leader's last, "
            + "after a switchover",
            command: "restart-mysqld --rolling",
            ask: r => new RollingRequest(
                r.SeenEpoch, r.All, r.DryRun, r.WaitMilliseconds, r.Force, r.WritersOnly),
            body: [Flag("all"), DryRun, .. Grace]),
        Asks(
            "cancelRollingRestart", HttpMethods.Delete, "/v1/restart",
            "Stops the rolling restart after its current step",
            command: "restart-mysqld --rolling --cancel",
            ask: r => new StopRollingRequest(r.SeenEpoch)),
        Asks(
            "rollingReboot", HttpMethods.Post, "/v1/reboot",
            "Starts a rolling reboot of the machines. "
            + "GET and DELETE of /v1/restart show and stop it",
            command: "reboot --rolling",
            ask: r => r.Reboot,
            body: Reboot),
        Asks(
            "link", HttpMethods.Post, "/v1/link",
            "Checks, starts, switches or ends the link to a server outside of the cluster",
            command: "link",
            ask: r => r.Link,
            body: Link),
        Asks(
            "standby", HttpMethods.Post, "/v1/standby",
            "Promotes this standby, makes it rejoin or copy again, or forgets a standby",
            command: "standby",
            ask: r => r.Standby,
            body: Standby),
        Asks(
            "upgrade", HttpMethods.Post, "/v1/upgrade",
            "Checks, starts, finishes or undoes an upgrade of MySQL; done when that has begun",
            command: "upgrade",
            ask: r => r.Upgrade,
            body: Upgrade),
        Asks(
            "drill", HttpMethods.Post, "/v1/drill",
            "Tests a failover: kills the leader's mysqld",
            command: "drill",
            ask: r => new DrillRequest(r.SeenEpoch, r.DryRun),
            body: [DryRun]),
    ];

    private static V1Operation Asks(
        string id,
        string method,
        string path,
        string summary,
        string command,
        Func<V1Request, OperatorRequest> ask,
        BodyProperty[]? body = null)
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
            Body = [SeenEpoch, .. body ?? []],
            Ask = ask,
        };
        return operation.HasMember ? operation with { Problems = V1Operation.NoMember } : operation;
    }
}
