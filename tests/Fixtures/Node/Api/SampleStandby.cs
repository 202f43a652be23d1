using MySqlHa.Model;

namespace MySqlHa.Tests.Fixtures.Api;

/// <summary>Gives a sample view a role beside another cluster.</summary>
internal static class SampleStandby
{
    /// <summary>A cluster that is copying makes its first copy.</summary>
    public static ClusterView In(this ClusterView view, StandbyPhase phase, string? problem = null)
    {
        var writes = phase == StandbyPhase.Primary;
        var hasData = phase != StandbyPhase.Copying;
        var status = new StandbyStatus("bbbbbbbb22")
        {
            Until = hasData ? DateTimeOffset.FromUnixTimeMilliseconds(1_800_000_000_250) : null,
            Idle = hasData,
            Problem = problem,
        };
        return view with
        {
            LeaderWritable = writes,
            LeaderServes = true,
            Members = [.. view.Members.Select(m => m with { Writable = m.Writable && writes })],
            Standby = new StandbyView(phase, "aaaaaaaa11", ReadOnly: !writes, "its role")
            {
                HasData = hasData,
                HasPassword = hasData,
                Standbys = [status],
                Problem = problem,
            },
        };
    }
}
