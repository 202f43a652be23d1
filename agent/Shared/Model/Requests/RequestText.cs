using System.Globalization;

namespace MySqlHa.Model;

/// <summary>An operator's request, as it is written on the command line.</summary>
public static class RequestText
{
    private const int LongestChanges = 200;

    public static string Of(OperatorRequest request, Func<NodeId, string> name) => request switch
    {
        SwitchoverRequest wish => $"switchover{To(wish.To, name)}{Clients(wish)}",
        SwitchoverCheckRequest wish => $"switchover{To(wish.To, name)}, dry run",
        PlanSwitchoverRequest plan => $"switchover{To(plan.To, name)} {When(plan)}{(plan.DryRun ? ", dry run" : "")}",
        CancelSwitchoverRequest => "switchover, cancel",
        LinkRequest link => link.ToString(),
        StandbyRequest standby => standby.ToString(),
        UpgradeRequest upgrade => upgrade.ToString(),
        FailoverRequest failover => $"failover{To(failover.To, name)}{(failover.AcceptDataLoss ? ", data loss accepted" : "")}",
        StepDownRequest wish => "step-down" + Clients(wish),
        DrillRequest drill => drill.DryRun ? "drill, dry run" : "drill",
        PauseRequest pause => pause.Paused ? "pause" : "resume",
        ReinitRequest reinit => $"reinit {name(reinit.Node)}{Clients(reinit)}",
        RemoveRequest remove => $"remove {name(remove.Node)}{(remove.DryRun ? ", dry run" : "")}",
        MaintenanceRequest { ForMilliseconds: { } time } work => string.Create(
            CultureInfo.InvariantCulture,
            $"maintenance {name(work.Node)} for {Math.Round(time / 1000.0, 3)} s{(work.Reason is { } why ? $": {why}" : "")}"),
        MaintenanceRequest work => $"maintenance {name(work.Node)}, over",
        VotersRequest voters => string.Create(CultureInfo.InvariantCulture, $"voters {voters.Count}"),
        AddRequest add => string.Create(CultureInfo.InvariantCulture, $"add {add.Host}:{add.Port}{Votes(add.Votes)}"),
        VotingRequest vote => $"add {name(vote.Node)}{Votes(vote.Votes)}",
        ConfigRequest config => "config" + Changes(config) + (config.DryRun ? ", dry run" : ""),
        RestartRequest restart => $"restart {name(restart.Node)}{(restart.InterruptWrites ? ", writes interrupted" : "")}"
            + Clients(restart),
        RollingRequest rolling => $"restart --rolling{(rolling.All ? " --all" : "")}{(rolling.DryRun ? ", dry run" : "")}"
            + Clients(rolling),
        RebootRequest reboot => $"reboot --rolling{(reboot.All ? " --all" : "")}{(reboot.DryRun ? ", dry run" : "")}"
            + (reboot.InterruptWrites ? ", writes interrupted" : "") + Clients(reboot),
        StopRollingRequest => "restart --rolling, cancel",
        AddUserRequest add => $"user add {add.Name} --for {add.For}{(add.Schema is { } schema ? $" --schema {schema}" : "")}"
            + (add.MaxConnections is { } most ? string.Create(CultureInfo.InvariantCulture, $" --max-connections {most}") : ""),
        RemoveUserRequest remove => $"user remove {remove.Name}",
        UserPasswordRequest password => $"user password {password.Name}",
        ListUsersRequest list => list.All ? "user list --all" : "user list",
        RepairUserRequest repair => repair.Password ? "user repair --password" : "user repair",
        RotatePasswordRequest => "user rotate",
        FinishRotationRequest => "user rotate --finish",
        SlowLogRequest slow => $"queries {name(slow.Node)} --slow",
        QueriesRequest queries => $"queries {name(queries.Node)}",
        PastQueriesRequest past => $"queries{(past.Node is { } node ? $" {name(node)}" : "")} of the past",
        CopyHistoryRequest copy => $"the history on {name(copy.Node)}",
        BackupRequest { Name: { } copy } backup => $"backup now {name(backup.Node)} --name {copy}",
        BackupRequest backup => $"backup now {name(backup.Node)}",
        ListBackupsRequest => "backup list",
        KeepKeyRequest => "backup key check",
        VerifyBackupsRequest verify => $"backup verify {name(verify.Node)}",
        CompareRequest compare => $"compare {name(compare.Node)}",
        KillRequest kill => string.Create(CultureInfo.InvariantCulture, $"kill {kill.Session} on {name(kill.Node)}"),
    };

    /// <summary>Whether the request only reads or checks, and changes nothing.</summary>
    public static bool IsDryRun(OperatorRequest request) =>
        request is SwitchoverCheckRequest or PlanSwitchoverRequest { DryRun: true } or DrillRequest { DryRun: true }
            or RemoveRequest { DryRun: true } or ConfigRequest { DryRun: true } or RollingRequest { DryRun: true }
            or RebootRequest { DryRun: true };

    private static string Clients(IInterruptsClients wish) =>
        (wish.WaitMilliseconds is { } time
            ? string.Create(CultureInfo.InvariantCulture, $", clients have {Math.Round(time / 1000.0, 3)} s")
            : "")
        + (wish.WritersOnly ? ", writers only" : "")
        + (wish.Force ? ", clients are ended" : "");

    private static string Votes(bool? votes) => votes switch { true => " --voter", false => " --follower", null => "" };

    /// <summary>A short form of the change, because every snapshot contains the audit trail.</summary>
    private static string Changes(ConfigRequest config)
    {
        var set = config.Set?.Select(s => $" {s.Key}={(SecretText.IsSetting(s.Key) ? "…" : s.Value)}") ?? [];
        var text = string.Concat(set.Concat(config.Unset?.Select(u => $" unset {u}") ?? []));
        return text.Length <= LongestChanges ? text : string.Concat(text.AsSpan(0, LongestChanges), "…");
    }

    private static string To(NodeId? to, Func<NodeId, string> name) => to is { } node ? $" to {name(node)}" : "";

    private static string When(PlanSwitchoverRequest plan) => plan.At is { } at
        ? $"at {at.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture)}"
        : string.Create(CultureInfo.InvariantCulture, $"in {Math.Round((plan.InMilliseconds ?? 0) / 1000.0, 3)} s");
}
