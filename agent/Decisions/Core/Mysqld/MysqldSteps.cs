using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>Begins the main step on mysqld, and keeps what other parts have to know of it.</summary>
internal sealed class MysqldSteps(NodeState node)
{
    /// <summary>Transactions that the leader seems to lack, and for which the next step waits; empty: none are known.</summary>
    public GtidSet Surplus { get; set; } = GtidSet.Empty;

    /// <summary>The progress of a long effect, as text; empty: none is under way.</summary>
    public string Activity { get; set; } = "";

    /// <summary>Kills mysqld at once, even while another effect is under way. False: there is nothing to kill.</summary>
    public bool Kill(Reason why)
    {
        if (!node.Mysqld.CanBeKilled)
        {
            return false;
        }

        node.Out.Event(EventCodes.Fence, $"the agent is killing mysqld: {why.Text}");
        Begin(new KillMysqld(why));
        return true;
    }

    /// <summary>Always returns true, for callers that report that something changed.</summary>
    public bool Begin(Effect effect)
    {
        node.Mysqld.Started(node.Effects.Begin(effect), node.Now);
        Activity = node.Mysqld.Activity;
        node.ReportSoon();
        return true;
    }
}
