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
        void Agreed(string code, string text, NodeId? about = null, long of = 0) => node.Out.Agreed(code, text, about, of);
        switch (command)
        {
            case OpenEpoch { Epoch: var open }:
                Agreed(
                    "epoch-opened", $"epoch {open.Number}: {node.NameOf(open.Leader)} leads ({open.OpenReason})", open.Leader, open.Number);
                break;
            case HandOver { Next: var next } hand:
                Agreed(
                    "handed-over",
                    $"epoch {hand.Epoch} is handed over, epoch {next.Number}: {node.NameOf(next.Leader)} leads ({hand.Reason})",
                    next.Leader, next.Number);
                break;
            case AbandonPreparation:
                Agreed(
                    "placement-abandoned",
                    "the followers do not connect to the next leader in time, so the current leader stops first",
                    of: epoch);
                break;
            case CloseEpoch close:
                Agreed("epoch-closed", $"epoch {close.Epoch} is closed: {close.Reason}", state.Current?.Leader, close.Epoch);
                break;
            case EstablishEpoch establish:
                Agreed("epoch-established", $"epoch {establish.Epoch} is established", state.Current?.Leader, establish.Epoch);
                break;
            case AdmitMember { Member: var admitted }:
                Agreed("admitted", $"{node.NameOf(admitted.Id)} is now a member", admitted.Id);
                break;
            case StartLeaving { Departure: var departure }:
                Agreed(
                    "leaving",
                    $"{node.NameOf(departure.Node)} {(departure.Stays ? "will no longer vote" : "is leaving")}: {departure.Reason}",
                    departure.Node);
                break;
            case DropLeaving drop:
                Agreed("leaving-dropped", drop.Reason);
                break;
            case EndLeaving left when state.Removed.TryGetValue(left.Node, out var removed):
                Agreed("removed", $"{removed.Name} ({removed.Host}) is no longer a member: {removed.Reason}", left.Node);
                break;
            case SetVotersTarget voters:
                Agreed("voters-target", $"the cluster will have {voters.Count} voters");
                break;
            case SetMember { Member: { Votes: var votes } member } when before.Members.GetValueOrDefault(member.Id)?.Votes != votes:
                var role = votes switch { true => "vote", false => "follow without a vote", null => "vote as needed" };
                Agreed("vote-wished", $"{node.NameOf(member.Id)} will {role}", member.Id);
                break;
            case NoteRequest { Entry: var asked }:
                var who = asked.Caller.Name == Caller.Ring ? "an operator with the ring key" : asked.Caller.Name;
                Agreed("asked", $"{who} ({asked.Caller.From}) asks for: {asked.Request}");
                break;
            case SetLink { Next: var link } when before.Link is not { } old || LinkView.SummaryOf(old) != LinkView.SummaryOf(link):
                Agreed("link", LinkView.SummaryOf(link));
                break;
            case SetStandby { Next: var standby }
                when before.Standby is not { } was || StandbyView.SummaryOf(was) != StandbyView.SummaryOf(standby):
                Agreed("standby", StandbyView.SummaryOf(standby) + (standby.CopyCause is { } cause ? $": {cause}" : ""));
                break;
            case SetPaused pause:
                Agreed(pause.Paused ? "paused" : "resumed", $"automatic failover is {(pause.Paused ? "paused" : "resumed")}");
                break;
            case StartSwitchover start:
                var to = start.Target is { } target ? node.NameOf(target) : "the best follower";
                Agreed("switchover-started", $"a switchover to {to} begins: {start.Reason}", start.Target, start.Epoch);
                break;
            case DropSwitchover drop:
                Agreed("switchover-dropped", $"the switchover was dropped: {drop.Reason}", of: epoch);
                break;
            case PlanSwitchover { Plan: var plan }:
                Agreed("switchover-planned", $"{PlanPolicy.Describe(state, plan)} is planned", plan.Target);
                break;
            case DropPlan drop:
                Agreed("plan-dropped", $"{PlanPolicy.Describe(state, drop.Plan)} was dropped: {drop.Reason}", drop.Plan.Target);
                break;
            case BeginMaintenance { Node: var resting, Maintenance: var maintenance }:
                var until = $"{TimeText.Of(maintenance.Until)}{(maintenance.Reason.Length > 0 ? ": " : "")}{maintenance.Reason}";
                Agreed("maintenance", $"{node.NameOf(resting)} is in maintenance until {until}", resting);
                break;
            case EndMaintenance end:
                Agreed("maintenance-over", $"the maintenance of {node.NameOf(end.Node)} is over: {end.Why}", end.Node);
                break;
            case ChangeSettings change:
                Agreed(
                    "configuration",
                    $"the cluster now has version {state.Settings.Version} of the configuration: "
                    + SettingValues.Describe(change.Set, change.Unset));
                break;
            case SetRolling { Text.Length: > 0 } rolling:
                Publish(rolling.Next, rolling.Text);
                break;
            case SetUpgrade upgrade when state.Upgrade != before.Upgrade:
                Agreed("upgrade", upgrade.Text);
                break;
            case NotePhases note:
                Agreed("phases", $"epoch {note.Epoch}: {note.Phases}", state.Current?.Leader, note.Epoch);
                break;
        }

        void Publish(RollingRestart next, string text)
        {
            if (next.End is { } end)
            {
                Agreed(end.Outcome == OperatorOutcome.Done ? "rolling-ended" : "rolling-stopped", text);
            }
            else if (before.Rolling is not { EndedAt: 0 })
            {
                Agreed("rolling-restart", text);
            }
            else
            {
                Agreed("rolling-step", text, (next.UnderWay ?? before.Rolling.UnderWay)?.Node, epoch);
            }
        }
    }
}
