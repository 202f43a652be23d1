using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>R24: keeps one flush in force where it is configured and proved, and reports why it is not.</summary>
internal sealed class FlushJob(AgentOptions options, MysqldHost host, LoopPort loop, Action<OneFlushState?> report)
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);

    public async Task<string> CheckAsync()
    {
        if (!options.OneFlush && !host.Flushes.MayBeInForce)
        {
            return "";
        }

        var state = new OneFlushState(InForce: false, "mysqld neither leads nor follows");
        if (host.Server is not null && loop.View is { } view)
        {
            // A change of leader does not wait for the syncs of a switch.
            var isSettled = view is { Established: true } && view.Member(view.Self) is { Role: not MemberRole.None };
            var obstacle = isSettled || host.Flushes.MayBeInForce ? Obstacle(view, loop.BeganWithData()) : state.Reason;
            state = await host.Flushes.SetAsync(options.OneFlush ? obstacle : "it is switched off");
        }

        report(options.OneFlush ? state : null);
        return "";
    }

    /// <summary>The next agent may be an older one, or the machine may shut down. After a failure the note protects the data.</summary>
    public async Task StopAsync()
    {
        if (host.Flushes.MayBeInForce && host.Server is not null)
        {
            Task switching = host.Flushes.SetAsync("the agent stops");
            await switching.WaitAsync(StopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Null: the cluster allows one flush.</summary>
    internal static string? Obstacle(ClusterView view, bool beganWithData) => view switch
    {
        _ when view.Members.Count(member => member.IsMember()) < 2 => "a single node has no donor if a replay fails",
        _ when beganWithData => "the cluster began with existing data",
        { Link: not null } => "the cluster has a link",
        { Standby.ReadOnly: true } => "the cluster is a standby",
        { Upgrade.Phase: UpgradePhase.Rolling or UpgradePhase.Finishing or UpgradePhase.Returning } => "MySQL is being upgraded",
        _ when view.Member(view.Self)?.Defect is not null => "the node has a defect",
        _ => null,
    };
}
