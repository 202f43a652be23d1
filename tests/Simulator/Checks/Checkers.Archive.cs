namespace MySqlHa.Tests.Simulator;

internal sealed partial class Checkers
{
    /// <summary>A backup contains every acknowledged commit and no undone one.</summary>
    private void ArchivedAsCommitted()
    {
        if (world.Nodes.FirstOrDefault(n => ActsAsLeader(n) && !n.Mysqld.Offline) is { } leader
            && world.Archive.WhyIncomplete(leader, _acknowledged.Keys) is { } why)
        {
            Fail("ArchivedAsCommitted", why);
        }
    }
}
