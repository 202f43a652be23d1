using MySqlHa.Backups;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

[Trait(Tier.Name, Tier.Nightly)]
public sealed class PreparedXaTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task A_restore_for_a_new_cluster_waits_for_a_decision_about_each_prepared_transaction()
    {
        await using var server = await ArchivedServer.StartAsync(template, 97);
        _ = await server.DoAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        foreach (var id in (int[])[1, 2])
        {
            _ = await server.DoAsync($"XA START '{id}'", $"INSERT shop.orders VALUES ({id})", $"XA END '{id}'", $"XA PREPARE '{id}'");
        }

        var plan = await server.PlanAsync("latest");
        var (archive, directory) = (new ArchiveReader(server.Vault()), Path.Combine(server.Restored, "xa"));
        var (progress, within) = (new Progress<RestoreProgress>(), TestNode.Within(600));
        var undecided = new RestoreRun(archive, MysqldOnThisMachine.Mysqld, directory);
        Assert.Empty(await undecided.VisitAsync(plan, _ => Task.CompletedTask, progress, within));

        var refused = await Assert.ThrowsAsync<RestoreRefusedException>(() => undecided.RunAsync(plan, progress, within));
        Assert.Contains("X'31',X'',1 and X'32',X'',1", refused.Message, StringComparison.Ordinal);
        Assert.True(RestoreRun.CanResume(directory));

        var decided = new RestoreRun(archive, MysqldOnThisMachine.Mysqld, directory)
        {
            PreparedXa = XaDecisions.Parse("commit:32,rollback")!,
        };
        Assert.Equal(2, (await decided.RunAsync(plan, progress, within)).Length);
        var rows = await server.QueryAsync(directory, "SELECT id FROM shop.orders FOR UPDATE NOWAIT");
        Assert.Equal("2", Assert.Single(rows).First);
    }
}
