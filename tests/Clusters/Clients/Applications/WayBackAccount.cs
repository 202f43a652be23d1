using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Tests.Clusters.Failover;
using MySqlHa.Tests.Fixtures.ClusterHarness;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>The one account outside of the members' that may read a leader's binary log.</summary>
internal static class WayBackAccount
{
    public static SandboxStatus.Account Login { get; } = new(LeaderLog.WayBackUser, "Way-back-1");

    public static Task CreateAsync(int leader) => AsAgentAsync(
        leader,
        $"DROP USER IF EXISTS '{Login.User}'; CREATE USER '{Login.User}' IDENTIFIED BY '{Login.Password}';"
        + $" GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO '{Login.User}'");

    public static Task DropAsync(int leader) => AsAgentAsync(leader, $"DROP USER IF EXISTS '{Login.User}'");

    private static async Task AsAgentAsync(int node, string sql)
    {
        await using var connection = (await RewindStoryTests.ConnectAsAgentAsync(SandboxCluster.Node(node).MysqlDirectory)).Connection;
        await connection.ExecuteAsync(sql);
    }
}
