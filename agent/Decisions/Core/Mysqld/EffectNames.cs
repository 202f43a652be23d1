using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>What an effect does, for messages: "cloning this node failed: …".</summary>
internal static class EffectNames
{
    public static readonly Reason SlowCleanup = new(
        ReasonCodes.Unknown,
        "the cleanup after the change of leader is slow; clients do not wait for it, and the agent tries again, so do nothing");

    public static string Of(Effect effect) => effect switch
    {
        InitialiseData => "creating the data directory",
        StartMysqld => "starting mysqld",
        RewindBinlog => "removing unacknowledged transactions from the binary log",
        CloseData => "closing the data for another version",
        ReadOwnLog => "reading the binary log",
        ProbeMysqld => "reading the server's status",
        StopReceiving => "stopping the receiver",
        DropRelayLog => "deleting the relay log",
        ReceiveCommits => "receiving the last commits from another follower",
        FollowSource => "following the leader",
        AwaitApplied => "waiting for the applier",
        PromoteServer => "becoming the leader",
        ForgetSource => "removing the former source",
        RequireAcks => "switching semi-synchronous replication on",
        SetAccess => "setting the replication accounts",
        StartApplier => "starting the applier",
        OpenServerToClients => "letting clients in",
        DemoteServer => "becoming read-only",
        ReseedServer => "cloning this node",
        RepairTables => "repairing tables",
        InstallCopy => "taking the new copy",
        DiscardData => "giving up the data directory",
        _ => "an operation on mysqld",
    };

    /// <summary>What the status shows while this effect is under way; empty: it is too short to be shown.</summary>
    public static string Activity(Effect? effect) => effect switch
    {
        ReseedServer r => $"cloning from {r.Donor.Address.Host}",
        RepairTables => "repairing tables",
        InitialiseData { Adopt: true } => "taking over existing data",
        InitialiseData => "creating the data directory",
        CloseData => "closing the data for another version",
        RewindBinlog => "removing unacknowledged transactions",
        StartMysqld => "starting mysqld",
        _ => "",
    };

    /// <summary>The failure of an effect as the status shows it. One without a known outcome gets its purpose and advice.</summary>
    public static Reason? ProblemOf(Effect effect, Reason? failure) => failure switch
    {
        null => null,
        _ when !failure.Is(ReasonCodes.Unknown) => failure,
        _ when effect is ForgetSource => SlowCleanup,
        _ => failure with { Text = $"{Of(effect)}: {failure.Text.TrimEnd('.')}. If this stays, check the node's load and disk" },
    };
}
