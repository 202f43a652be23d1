using System.Globalization;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Fixtures.ServerHarness.ServerThreads;

namespace MySqlHa.Tests.Servers.Supervision;

[Trait(Tier.Name, Tier.Full)]
public sealed class ApplierThreadsTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task The_threads_of_each_start_of_the_applier_run_as_batch_work_until_a_change_waits_for_them()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        var (threads, pid) = (new ApplierThreads(), follower.Mysqld.Pid);
        await leader.LeadAsync(acknowledgements: 0);
        _ = await follower.FollowAsync(leader);
        for (var start = 0; start < 2; start++)
        {
            // No status shows the applier as stopped in between.
            await follower.AgentDoesAsync("STOP REPLICA SQL_THREAD; START REPLICA SQL_THREAD");
            await leader.ClientDoesAsync($"CREATE DATABASE d{start}");
            _ = (await follower.Server.WaitForAsync((await leader.StatusAsync()).Executed, TestNode.Within(40))).OrThrow();
            Assert.Empty(BatchThreads(pid));

            await threads.Update(pid, applierRuns: true, awaited: false);

            var appliers = await follower.ClientReadsAsync(
                "GROUP_CONCAT(THREAD_OS_ID) FROM performance_schema.threads"
                + " WHERE NAME IN ('thread/sql/replica_sql', 'thread/sql/replica_worker')");
            Assert.Equal(appliers.Split(',').Select(id => int.Parse(id, CultureInfo.InvariantCulture)).Order(), BatchThreads(pid).Order());
        }

        await threads.Update(pid, applierRuns: true, awaited: true);
        Assert.Empty(BatchThreads(pid));
    }
}
