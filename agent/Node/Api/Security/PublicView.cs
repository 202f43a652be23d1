using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// What <see cref="AccessOptions.CensusOnly"/> leaves for callers without a token: members, roles and health. It lists what is shown, so
/// a new property of the view stays hidden. No sentence is shown, because sentences name versions, accounts, tables and operators.
/// </summary>
internal static class PublicView
{
    public static ClusterView Of(ClusterView view) => new()
    {
        ServiceGroup = view.ServiceGroup,
        Self = view.Self,
        ClusterId = view.ClusterId,
        Election = view.Election,
        Term = view.Term,
        Controller = view.Controller,
        AppliedIndex = view.AppliedIndex,
        Epoch = view.Epoch,
        EpochOpen = view.EpochOpen,
        Established = view.Established,
        Leader = view.Leader,
        LeaderWritable = view.LeaderWritable,
        LeaderServes = view.LeaderServes,
        SessionsStarting = view.SessionsStarting,
        Standby = view.Standby is { } standby ? Of(standby) : null,
        Ackers = view.Ackers,
        AcksNeeded = view.AcksNeeded,
        AckersVersion = view.AckersVersion,
        VotersExpected = view.VotersExpected,
        VotersTarget = view.VotersTarget,
        Paused = view.Paused,
        Switchover = view.Switchover.Length > 0 ? "in progress" : "",
        Reasons = Of(view.Reasons),
        Members = [.. view.Members.Select(Of)],
    };

    /// <summary>Each code stands in for its sentence.</summary>
    public static ImmutableArray<Reason> Of(ImmutableArray<Reason> reasons) =>
        [.. reasons.Select(reason => reason with { Text = reason.Code })];

    private static StandbyView Of(StandbyView standby) => new(
        standby.Phase, standby.Primary, standby.ReadOnly, Alarm.Standby)
    {
        HasData = standby.HasData,
        HasPassword = standby.HasPassword,
        Problem = standby.Problem is null ? null : Alarm.Standby,
    };

    private static MemberView Of(MemberView member) => new()
    {
        Number = member.Number,
        Id = member.Id,
        Name = member.Name,
        Address = member.Address,
        Liveness = member.Liveness,
        Voter = member.Voter,
        Standing = member.Standing,
        Role = member.Role,
        Health = member.Health,
        ReportAgeSeconds = member.ReportAgeSeconds,
        Mysqld = member.Mysqld,
        ServerUuid = member.ServerUuid,
        LagSeconds = member.LagSeconds,
        Executed = member.Executed,
        Received = member.Received,
        Epoch = member.Epoch,
        Writable = member.Writable,
        Readable = member.Readable,
        ReceiverRunning = member.ReceiverRunning,
        ApplierRunning = member.ApplierRunning,
        Acker = member.Acker,
        Problems = Of(member.Problems),
        NeedsReboot = member.NeedsReboot is { } need ? new RebootNeed(need.Since, "") : null,
    };
}
