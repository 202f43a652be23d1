using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// On a leader: the clients that a switchover would interrupt. It waits for them, or ends them, as the operator requested.
/// </summary>
internal sealed class LeaderClients(NodeState node, SwitchoverProgress switchovers, HostConditions host) : NodePart
{
    private readonly ClientTracker _watch = new(node.Timing, node.Options.Rules);
    private readonly EffectSlot _probing = new(node.Effects);
    private int _switchovers;

    /// <summary>The busy sessions at the last check, longest first.</summary>
    public ImmutableArray<ClientSession> Sessions => _watch.Sessions;

    /// <summary>The index of the switchover for which no client is in the way; 0: none.</summary>
    public long ClearFor => Uncompared is not null ? 0
        : node.Options.ControllerRules.WaitForClients ? _watch.ClearFor : switchovers.Index;

    /// <summary>R17: each check of the clients also reads which tables they have altered, so this is as current as its result.</summary>
    private string? Uncompared => host.Checks is { Altered.IsEmpty: false } checks
        && node.Options.ControllerRules.CompareBeforeSwitchover
        && node.Local.Defect is not { Damaged: true } && switchovers.Current is { Clients.Force: false, Target: var next }
            ? Soundness.Uncompared(
                checks, node.Reports.Fresh.Values.Where(r => r.Node != node.Self && r.RoleEpoch > 0 && r.Node == (next ?? r.Node)),
                    node.State)
            : null;

    public string ProblemFor(Switchover switchover) => Uncompared is { } why
        && node.Now - switchovers.Since >= switchover.Clients.Timeout
        ? $"{why}; try again later, or skip the comparison with --force"
        : _watch.Problem(node.Now, switchover, switchovers.Since);

    public override void Advance()
    {
        if (_switchovers != switchovers.Begun)
        {
            _switchovers = switchovers.Begun;
            _watch.Hurry();
        }

        if (node.Mysqld is not { State: MysqldState.Running, Role: MysqldRole.Leading, Status.Writable: true })
        {
            _probing.Abandon();
            _watch.Forget();
            return;
        }

        var switchover = switchovers.Current;
        if (switchover is null && (node.Mysqld.Busy || switchovers.EndedLately))
        {
            return; // the leader changes, or has just changed: clients come first
        }

        if (_watch.Watch(node.Now, switchover, switchovers.Index, switchovers.Since, _probing.IsBusy) is { } look)
        {
            var index = switchover is null ? 0 : switchovers.Index;
            _probing.Begin(
                look with { Ends = look.Ends && node.Options.Rules.EndClientsOnRequest },
                (found, _) => Found(look, index, found ?? ClientsFound.None));
        }
    }

    private void Found(ProbeClients asked, long index, ClientsFound found)
    {
        var before = (_watch.ClearFor, _watch.Sessions);
        var commitsEnd = node.State.Current is { } open
            && open.Ackers.Select(node.Reports.Fresh.GetValueOrDefault).OfType<MemberReport>()
                .Count(r => SwitchoverPreparation.ReceivesFromLeader(node.State, r)) >= open.AcksNeeded;
        _watch.Found(node.Now, asked.Grace, index, found, commitsEnd);
        if (asked.Ends)
        {
            node.Out.SessionsEnded(found.Sessions.Where(asked.Grace.WaitsFor), "an operator forced the switchover");
        }

        if (_watch.LongCommit is { } large)
        {
            node.Out.Event(EventCodes.LargeCommit, large.ToString());
        }

        if (before.ClearFor != _watch.ClearFor || !before.Sessions.Select(s => s.Id).SequenceEqual(_watch.Sessions.Select(s => s.Id)))
        {
            node.ReportSoon();
        }
    }
}
