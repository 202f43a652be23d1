using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>Events about entries of the cluster's Raft log. Every member publishes the same ones.</summary>
internal static class LogAnnouncements
{
    /// <param name="before">The state before the entry was applied.</param>
    public static void Publish(NodeContext node, ClusterState before, ClusterCommand command)
    {
        var state = node.State;
        var epoch = node.CurrentEpoch;
        void Agreed(EventCode code, string text, NodeId? about = null, long of = 0) => node.Out.Agreed(code, text, about, of);
        switch (command)
        {
            case OpenEpoch { Epoch: var open }:
                Agreed(
                    EventCodes.EpochOpened, $"epoch {open.Number}: {node.NameOf(open.Leader)} leads ({open.OpenReason})", open.Leader,
                    open.Number);
                break;
            case HandOver { Next: var next } hand:
                Agreed(
                    EventCodes.HandedOver,
                    $"epoch {hand.Epoch} is handed over, epoch {next.Number}: {node.NameOf(next.Leader)} leads ({hand.Reason})",
                    next.Leader, next.Number);
                break;
            case AbandonPreparation:
                Agreed(
                    EventCodes.PlacementAbandoned,
                    "the followers do not connect to the next leader in time, so the current leader stops first",
                    of: epoch);
                break;
            case CloseEpoch close:
                Agreed(EventCodes.EpochClosed, $"epoch {close.Epoch} is closed: {close.Reason}", state.Current?.Leader, close.Epoch);
                break;
            case EstablishEpoch establish:
                Agreed(EventCodes.EpochEstablished, $"epoch {establish.Epoch} is established", state.Current?.Leader, establish.Epoch);
                break;
            case AdmitMember { Member: var admitted }:
                Agreed(EventCodes.Admitted, $"{node.NameOf(admitted.Id)} is now a member", admitted.Id);
                break;
            case StartLeaving { Departure: var departure }:
                Agreed(
                    EventCodes.Leaving,
                    $"{node.NameOf(departure.Node)} {(departure.Stays ? "will no longer vote" : "is leaving")}: {departure.Reason}",
                    departure.Node);
                break;
            case DropLeaving drop:
                Agreed(EventCodes.LeavingDropped, drop.Reason);
                break;
            case EndLeaving left when state.Removed.TryGetValue(left.Node, out var removed):
                Agreed(EventCodes.Removed, $"{removed.Name} ({removed.Host}) is no longer a member: {removed.Reason}", left.Node);
                break;
            case SetVotersTarget voters:
                Agreed(EventCodes.VotersTarget, $"the cluster will have {voters.Count} voters");
                break;
            case SetMember { Member: { Votes: var votes } member } when before.Members.GetValueOrDefault(member.Id)?.Votes != votes:
                var role = votes switch { true => "vote", false => "follow without a vote", null => "vote as needed" };
                Agreed(EventCodes.VoteWished, $"{node.NameOf(member.Id)} will {role}", member.Id);
                break;
            case NoteRequest { Entry: var asked }:
                var who = asked.Caller.Name == Caller.Ring ? "an operator with the ring's token" : asked.Caller.Name;
                Agreed(EventCodes.Asked, $"{who} ({asked.Caller.From}) asks for: {asked.Request}");
                break;
            case SetLink { Next: var link } when before.Link is not { } old || LinkView.SummaryOf(old) != LinkView.SummaryOf(link):
                Agreed(EventCodes.Link, LinkView.SummaryOf(link));
                break;
            case SetStandby { Next: var standby }
                when before.Standby is not { } was || StandbyView.SummaryOf(was) != StandbyView.SummaryOf(standby):
                Agreed(EventCodes.Standby, StandbyView.SummaryOf(standby) + (standby.CopyCause is { } cause ? $": {cause}" : ""));
                break;
            case SetPaused pause:
                Agreed(pause.Paused ? EventCodes.Paused : EventCodes.Resumed,
                    $"automatic failover is {(pause.Paused ? "paused" : "resumed")}");
                break;
            case StartSwitchover start:
                var to = start.Target is { } target ? node.NameOf(target) : "the best follower";
                Agreed(EventCodes.SwitchoverStarted, $"a switchover to {to} begins: {start.Reason}", start.Target, start.Epoch);
                break;
            case DropSwitchover drop:
                Agreed(EventCodes.SwitchoverDropped, $"the switchover was dropped: {drop.Reason}", of: epoch);
                break;
            case PlanSwitchover { Plan: var plan }:
                Agreed(EventCodes.SwitchoverPlanned, $"{PlanPolicy.Describe(state, plan)} is planned", plan.Target);
                break;
            case DropPlan drop:
                Agreed(EventCodes.PlanDropped, $"{PlanPolicy.Describe(state, drop.Plan)} was dropped: {drop.Reason}", drop.Plan.Target);
                break;
            case BeginMaintenance { Node: var resting, Maintenance: var maintenance }:
                var until = $"{TimeText.Of(maintenance.Until)}{(maintenance.Reason.Length > 0 ? ": " : "")}{maintenance.Reason}";
                Agreed(EventCodes.Maintenance, $"{node.NameOf(resting)} is in maintenance until {until}", resting);
                break;
            case EndMaintenance end:
                Agreed(EventCodes.MaintenanceOver, $"the maintenance of {node.NameOf(end.Node)} is over: {end.Why}", end.Node);
                break;
            case ChangeSettings change:
                Agreed(
                    EventCodes.Configuration,
                    $"the cluster now has version {state.Settings.Version} of the configuration: "
                    + SettingValues.Describe(change.Set, change.Unset));
                break;
            case SetRolling { Text.Length: > 0 } rolling:
                Publish(rolling.Next, rolling.Text);
                break;
            case SetUpgrade upgrade when state.Upgrade != before.Upgrade:
                Agreed(EventCodes.Upgrade, upgrade.Text);
                break;
            case NotePhases note:
                Agreed(EventCodes.Phases, $"epoch {note.Epoch}: {note.Phases}", state.Current?.Leader, note.Epoch);
                break;
        }

        void Publish(RollingRestart next, string text)
        {
            if (next.End is { } end)
            {
                Agreed(end.Outcome == OperatorOutcome.Done ? EventCodes.RollingEnded : EventCodes.RollingStopped, text);
            }
            else if (before.Rolling is not { EndedAt: 0 })
            {
                Agreed(EventCodes.RollingRestart, text);
            }
            else
            {
                Agreed(EventCodes.RollingStep, text, (next.UnderWay ?? before.Rolling.UnderWay)?.Node, epoch);
            }
        }
    }
}
