namespace MySqlHa.Model;

/// <summary>The cluster itself has taken a member out of service, and will bring it back.</summary>
public sealed record PlannedWork(NodeId Member, string Text)
{
    /// <summary>Null: there is none on this member.</summary>
    internal static PlannedWork? On(ClusterView view, MemberView member)
    {
        if (member.Rebooting)
        {
            return new PlannedWork(member.Id, $"{member.Name} is rebooting");
        }

        // No other work stops an agent.
        if (MemberAlarms.IsGone(member))
        {
            return null;
        }

        if (view.Rolling is { UnderWay: true, Steps: [.., { EndedAt: null } step] } && step.Node == member.Id)
        {
            return new PlannedWork(member.Id, $"{member.Name} is restarting");
        }

        if (view.Upgrade is { Problem: null } upgrade && upgrade.Changing == member.Id)
        {
            return new PlannedWork(member.Id, $"{member.Name} is changing its version of MySQL");
        }

        if (ClusterAlarms.AwaitsClones(view) && member.Mysqld == MysqldState.Running)
        {
            return new PlannedWork(member.Id, $"{member.Name} waits while the new copy is cloned");
        }

        // A standby follows again before the last voter has its new copy.
        var expectsClone = !member.Voter || view.Standby?.Phase is StandbyPhase.Replacing or StandbyPhase.Following;
        var getsData = expectsClone && member.Mysqld == MysqldState.Cloning;
        return getsData ? new PlannedWork(member.Id, $"{member.Name} is getting its data") : null;
    }
}
