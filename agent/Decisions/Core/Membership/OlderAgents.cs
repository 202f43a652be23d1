using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>
/// Members whose agents are too old to share a ring with this one. They would misread or ignore what the log orders, so only gossip is
/// exchanged with them. To both sides that is a partition, which loses no acknowledged commit.
/// </summary>
internal sealed class OlderAgents(NodeState node)
{
    private const string Step = "stop all agents, install the new version on every node, and start them all"
        + " (docs/operation/upgrade-agent.md)";

    private readonly SortedDictionary<NodeId, string> _versions = [];

    public IEnumerable<Reason> Reasons =>
        from member in _versions.Keys
        where node.IsMember(member) || node.WaitsForTheLog
        from problem in ProblemsOf(member)
        select problem with { Text = $"{node.NameOf(member)} {problem.Text}" };

    public bool Has(NodeId member) => _versions.ContainsKey(member);

    public IEnumerable<Reason> ProblemsOf(NodeId member) => _versions.TryGetValue(member, out var version)
        ? [new Reason(ReasonCodes.OlderAgent, $"runs agent {version}, which is too old to share a ring with this one; {Step}")]
        : [];

    /// <summary>Whether a message is ignored. Each report decides anew, so a member counts again when it is upgraded.</summary>
    public bool Ignores(NodeId from, PeerMessage message)
    {
        if (message is ReportFrame { Report: var report } && report.Node == from && report.ClusterId == node.Local.ClusterId)
        {
            if (report.Understands >= MemberReport.Oldest || !node.Options.Rules.ShunOlderAgents)
            {
                _ = _versions.Remove(from);
            }
            else
            {
                _versions[from] = report.AgentVersion;
                node.Reports.Forget(from);
            }
        }

        return Has(from);
    }
}
