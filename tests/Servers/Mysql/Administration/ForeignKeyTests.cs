using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Backups.Restoring;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>Foreign keys act from the first statement after a start of mysqld.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class ForeignKeyTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private readonly RelatedTables _tables = new();

    [Fact]
    public async Task Loaded_keys_act_at_once_also_beside_broken_tables_and_after_changes_of_their_tables()
    {
        await using var node = await TestNode.StartAsync(template, 141);
        await node.LeadAsync(0);
        await node.ClientDoesAsync(
            RelatedTables.Create, "CREATE SCHEMA a", "SET foreign_key_checks = 0",
            "CREATE TABLE a.t (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES a.gone (id), FOREIGN KEY (id) REFERENCES gone.t (id))",
            "CREATE TABLE a.lost (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES a.t (id))");
        node.Mysqld.ShutDown();
        _ = await node.Mysqld.Exited;
        File.Delete(Path.Combine(node.Options.DataDirectory, "a", "lost.ibd"));
        await node.StartAgainAsync();

        var broken = (await ForeignKeys.LoadAsync(TestNode.Access(node.Options), TestNode.Within(60))).OrThrow();
        Assert.Equal("a.lost (error 1812)", Assert.Single(broken));
        await node.LeadAsync(0);
        await KeysActAsync("the start");

        Func<string, string>[] changes =
        [
            table => $"FLUSH LOCAL TABLES {table}",
            table => $"ALTER TABLE {table} ADD v INT, ALGORITHM = INSTANT",
            table => $"ALTER TABLE {table} FORCE, ALGORITHM = INPLACE",
            table => $"ALTER TABLE {table} DROP v, ALGORITHM = COPY",
            table => $"RENAME TABLE {table} TO a.moved, a.moved TO {table}",
        ];
        foreach (var change in changes)
        {
            await node.ClientDoesAsync([.. RelatedTables.Chains.Select(c => change(c.Parent))]);
            await KeysActAsync(change("parent"));
            await node.ClientDoesAsync([.. RelatedTables.Chains.Select(c => change(c.Child))]);
            await KeysActAsync(change("child"));
        }

        await node.ClientDoesAsync(["SET foreign_key_checks = 0", .. RelatedTables.Chains.Select(c => Replace(c.Parent))]);
        await KeysActAsync("the parents were replaced");

        static string Replace(string table) =>
            $"CREATE TABLE a.next LIKE {table}; INSERT a.next TABLE {table}; DROP TABLE {table}; RENAME TABLE a.next TO {table}";

        async Task KeysActAsync(string after)
        {
            await _tables.ChangeParentsAsync(node.ClientAsync);
            var orphans = await node.ClientReadsAsync($"({RelatedTables.Orphans})");
            Assert.True(orphans.Length == 0, $"orphans after {after}: {orphans}");
        }
    }

    /// <summary>Proofs of backups and restores of a schema replay the log in the same way.</summary>
    [Fact]
    public async Task A_restore_replays_the_cascades_in_tables_of_its_base_copy()
    {
        await using var server = await ArchivedServer.StartAsync(template, 142);
        _ = await server.DoAsync(RelatedTables.Create);
        var before = await server.PlanAsync("latest");
        await server.CopyAsync((await server.RestoreAsync(before, batchLength: 1 << 30)).Directory, "second", before.Transactions);
        await _tables.ChangeParentsAsync(server.Node.ClientAsync);
        _ = await server.ArchiveAsync();

        var plan = await server.PlanAsync("latest");
        Assert.Equal("second", plan.Copy.Id);
        Assert.False(plan.Replayed.IsEmpty);
        var (directory, _) = await server.RestoreAsync(plan, batchLength: 1 << 30);
        Assert.Equal("", (await server.QueryAsync(directory, RelatedTables.Orphans))[0].First);
    }
}
