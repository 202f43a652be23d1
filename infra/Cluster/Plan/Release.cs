using System.Security.Cryptography;
using System.Text;

namespace MySqlHa.Infra.Plan;

/// <summary>What one node is to run: an agent, its configuration, its units. A node runs one release at a time.</summary>
/// <param name="Id">12 hex digits; the same content gives the same id.</param>
/// <param name="MysqldId">The hash of the settings that mysqld reads only at startup.</param>
internal sealed record Release(
    string Id, string MysqldId, string Version, string AgentYaml, string AgentUnit, string GuardUnit, string FenceUnit)
{
    /// <summary>The oldest agent that shares a ring with the one of these sources, and has the commands of the steps.</summary>
    internal static Version OldestAgent { get; } = new(0, 6, 0);

    public static Release Of(ClusterPlan plan, PlannedNode node, string version)
    {
        // The sources may be checked out with CRLF, but Linux needs LF.
        var (unit, guard, fence) = (Units.Agent, Units.Guard, Units.Fence);
        return new Release(
            Hash(version, Plan.AgentYaml.WithoutVoters(plan, node), unit, guard, fence),
            Hash(Plan.AgentYaml.MysqldPart(plan.Settings)),
            version,
            Plan.AgentYaml.Render(plan, node),
            unit,
            guard,
            fence);
    }

    /// <summary>12 hex digits.</summary>
    internal static string Hash(params string[] parts) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))))[..12];
}
