using MySqlHa.Backups;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

/// <summary>The cluster is lost while its leader archives a backlog of several objects.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class BacklogTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task An_archive_that_ends_within_a_backlog_promises_only_the_commits_that_it_has()
    {
        await using var server = await ArchivedServer.StartAsync(template, 78);
        _ = await server.DoAsync("CREATE DATABASE shop", "CREATE TABLE shop.large (id INT PRIMARY KEY AUTO_INCREMENT, bytes LONGBLOB)");
        var before = await server.LastObjectAsync();
        var commits = new List<(DateTimeOffset At, MySqlHa.Model.GtidSet All)>();
        foreach (var share in (double[])[0.4, 0.4, 0.4, 1.2, 0.1]) // of an object; the fourth transaction is archived in parts
        {
            await server.Node.ClientDoesAsync(
                $"INSERT shop.large (bytes) VALUES (REPEAT('x', {(long)(LogObjectFormat.MaxBytes * share)}))");
            commits.Add((DateTimeOffset.UtcNow, (await server.Node.StatusAsync()).Executed));
        }

        _ = await server.ArchiveAsync();
        var afterAll = RestorePoint.TextOf(commits[^1].At);
        Assert.Equal(commits[^1].All, (await server.PlanAsync(afterAll)).Transactions);

        var removed = 0;
        for (; await server.LastObjectAsync() is var last && last != before; removed++)
        {
            File.Delete(Path.Combine(server.Store, ArchivedServer.Cluster, last));
            _ = await Assert.ThrowsAsync<RestoreRefusedException>(() => server.PlanAsync(afterAll));
            var latest = await server.PlanAsync("latest");
            Assert.All(commits.Where(c => c.At <= latest.ArchiveEnds), c => Assert.True(latest.Transactions.Contains(c.All)));
            var listed = await ArchiveEnd.FindAsync(server.Vault(), 1, CancellationToken.None);
            Assert.Equal(latest.ArchiveEnds, listed!.Until);
        }

        Assert.Equal(5, removed);
    }
}
