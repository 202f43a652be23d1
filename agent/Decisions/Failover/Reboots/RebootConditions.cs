using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R23: which machines are due for a reboot, and what forbids or delays one.</summary>
public static class RebootConditions
{
    /// <summary>The members to reboot: followers by their addresses, then the leader.</summary>
    public static ImmutableArray<NodeId> Order(ControllerInput input, RollingRestart rolling)
    {
        var members = MemberOrder.ByAddress(input.State.Members.Values)
            .Select(m => m.Id)
            .Except(rolling.Done);
        return [.. members.Where(IsDue).OrderBy(m => m == input.State.Current?.Leader)];

        bool IsDue(NodeId member)
        {
            var machine = input.ReportOf(member)?.Machine;
            return rolling.Reboot!.InWindow
                ? DueSince(machine, input.WallClock) is not null
                : rolling.All || machine?.Need is not null;
        }
    }

    /// <summary>
    /// When the open window of a machine that needs a reboot began; null: it is not due. A need that is younger than the window waits for
    /// the next one, so no machine is rebooted twice in a window.
    /// </summary>
    public static long? DueSince(MachineReport? machine, long wallClock)
    {
        if (machine is not { CanReboot: true, Need: { } need, Window: { } text }
            || !MaintenanceWindow.TryParse(text, out var window, out _))
        {
            return null;
        }

        var opened = window.OpenSince(DateTimeOffset.FromUnixTimeMilliseconds(wallClock));
        return need.Since < opened ? opened.Value.ToUnixTimeMilliseconds() : null;
    }

    /// <summary>Every reason why this rolling reboot cannot begin; empty: it can.</summary>
    public static ImmutableArray<Reason> AgainstBeginning(
        ControllerInput input, RollingRestart rolling)
    {
        if (RollingPolicy.AgainstBeginning(input) is { } busy)
        {
            return [busy];
        }

        var general = AgainstAny(input).ToImmutableArray();
        return general.IsEmpty
            ? [.. Order(input, rolling).SelectMany(node => Lasting(input, rolling, node))]
            : general;
    }

    /// <summary>Every reason why the others cannot carry on without this node now; empty: they can.</summary>
    public static ImmutableArray<Reason> Against(
        ControllerInput input, RollingRestart rolling, NodeId node)
    {
        if (!input.Rules.RebootOnlyWhenSafe)
        {
            return [];
        }

        var asRestart =
            SettingsPolicy.RestartRefusals(input, node, interruptWrites: LeadsAlone(input, node));
        var all = AgainstAny(input).Concat(asRestart).Concat(Lasting(input, rolling, node));
        return [.. all.DistinctBy(r => r.Code)];
    }

    /// <summary>A member that is not heard may not have survived the same updates.</summary>
    public static IEnumerable<Reason> AgainstAny(ControllerInput input)
    {
        var silent = input.State.Members.Keys
            .Where(m => HasNotReportedMachine(input.ReportOf(m)))
            .Select(m =>
                new Reason(
                    ReasonCodes.NotHeard, $"{input.NameOf(m)} is not heard; start it or remove it first"));
        Reason[] leaving = input.State.Leaving is null
            ? []
            : [new Reason(ReasonCodes.Leaving, "the members are being changed; wait for the end")];
        return [.. silent, .. leaving, .. SettingsPolicy.Paused(input)];
    }

    /// <summary>Work that a reboot or a switchover would make the cluster begin again; null: none is running.</summary>
    public static string? RunningWork(ControllerInput input) =>
        input.Rules.RebootAwaitsWork
            ? input.Reports.Values.Select(r => WorkOf(input, r))
                .FirstOrDefault(work => work is not null)
            : null;

    public static bool LeadsAlone(ControllerInput input, NodeId node) =>
        input.Voters.Count == 1 && input.State.Current?.Leader == node;

    private static bool HasNotReportedMachine(MemberReport? report) =>
        report is null or { Machine: null };

    private static string? WorkOf(ControllerInput input, MemberReport report)
    {
        var name = RollingSteps.Short(input.State, report.Node);
        var link = input.State.Link;
        var linkWorks = LinkPolicy.IsChanging(link)
            || link?.Phase == LinkPhase.Copying
            || report.Link is { Compared: < 1, Problem: null };
        return report switch
        {
            _ when linkWorks => "a step of the link",
            _ when input.State.Standby?.Phase is StandbyPhase.Copying or StandbyPhase.Replacing => "the copy of the primary's data",
            _ when input.State.Standby?.Phase is StandbyPhase.Closing or StandbyPhase.Promoting => "a promotion",
            { Machine.BacksUp: true } => $"a backup, proof or rehearsal on {name}",
            { Mysqld: MysqldState.Cloning } => $"the clone of {name}",
            { Repairing: true } => $"the repair of {name}",
            _ => null,
        };
    }

    private static IEnumerable<Reason> Lasting(
        ControllerInput input, RollingRestart rolling, NodeId node)
    {
        var name = input.NameOf(node);
        if (input.ReportOf(node) is { Machine.CanReboot: false })
        {
            yield return new Reason(
                RequestCodes.CannotReboot,
                $"the agent of {name} cannot reboot its machine;"
                    + " run it with the package's systemd unit");
        }

        if (input.State.Maintenance.ContainsKey(node))
        {
            yield return new Reason(ReasonCodes.Maintenance, $"{name} is in maintenance; end that first");
        }

        if (LeadsAlone(input, node) && !rolling.Reboot!.InterruptWrites)
        {
            yield return new Reason(
                RequestCodes.LeadsAlone,
                $"{name} is the only voter, so its reboot stops all writes;"
                    + " use --interrupt-writes if you accept that");
        }
    }
}
