using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tables;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups.Restoring;

/// <summary>A replay enters the next leader's binary log in its middle, at lower sequence numbers than those of the log before.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class LogSeamTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Theory]
    [InlineData("AUTOMATIC")]
    [InlineData("AUTOMATIC:tagged")]
    public async Task Dependent_transactions_after_a_change_of_leader_are_replayed_in_order(string firstGtid)
    {
        await using var server = await ArchivedServer.StartAsync(template, 76);
        await using var next = await TestNode.StartAsync(template, 77);
        _ = await next.FollowAsync(server.Node, acknowledge: false);
        _ = await server.DoAsync("CREATE DATABASE shop", "CREATE TABLE shop.n (id INT PRIMARY KEY, n INT)", "INSERT shop.n VALUES (1, 0)");
        await CountAsync(300);
        await next.AgentDoesAsync("FLUSH LOCAL BINARY LOGS");
        await CountAsync(70); // a tagged event needs two bytes for this sequence number

        await next.AgentDoesAsync("STOP REPLICA");
        await next.LeadAsync(0);
        server.Lead(2, next);
        await next.ClientDoesAsync($"SET gtid_next = '{firstGtid}'", "UPDATE shop.n SET n = n + 1");
        for (var i = 0; i < 12; i++)
        {
            await next.ClientDoesAsync(
                $"CREATE TABLE shop.t{i} (id INT PRIMARY KEY)", $"INSERT shop.t{i} VALUES (1), (2)", $"DELETE FROM shop.t{i} WHERE id = 1",
                $"UPDATE shop.t{i} SET id = 3", "UPDATE shop.n SET n = n + 1");
        }

        _ = await server.ArchiveAsync();
        var (directory, _) = await server.RestoreAsync(await server.PlanAsync("latest"), batchLength: 1 << 30);
        var tables = string.Concat(Enumerable.Range(0, 12).Select(i => $" UNION ALL SELECT id FROM shop.t{i}"));
        var rows = await server.QueryAsync(directory, $"SELECT n FROM shop.n{tables}");
        Assert.Equal(["383", .. Enumerable.Repeat("3", 12)], rows.Select(row => row.Text("n")));

        async Task CountAsync(int times)
        {
            var all = await server.DoAsync([.. Enumerable.Repeat("UPDATE shop.n SET n = n + 1", times)]);
            _ = await next.UntilAsync("the follower has applied the updates", status => status.Executed.Contains(all));
        }
    }

    [Fact]
    public async Task Commits_from_before_and_after_a_restart_are_replayed_and_numbered_rows_are_named()
    {
        const int Commits = 300;
        await using var server = await ArchivedServer.StartAsync(template, 78);
        string[] counting = [.. Enumerable.Repeat("UPDATE shop.n SET n = n + 1", Commits)];
        await server.Node.ClientDoesAsync(["CREATE DATABASE shop", "CREATE TABLE shop.n (n INT)", "INSERT shop.n VALUES (0)", .. counting]);
        await server.Node.KillAsync();
        await server.Node.StartAgainAsync();
        await server.Node.LeadAsync(0);
        server.Lead(2);
        var before = await server.DoAsync(counting);
        var numbering = (await server.DoAsync("ALTER TABLE shop.n ADD id SERIAL")).Minus(before);
        server.Lead(3);
        before = await server.DoAsync(counting[0], "CREATE TABLE shop.m (n INT)");
        var later = (await server.DoAsync("ALTER TABLE shop.m ADD id SERIAL")).Minus(before);

        var plan = await server.PlanAsync("latest");
        var (directory, _) = await server.RestoreAsync(plan, batchLength: 1 << 30);

        Assert.Equal((Commits * 2) + 1, (await server.QueryAsync(directory, "SELECT n FROM shop.`n#unproved`"))[0].Number("n"));
        Assert.Equal(new NumberedRows("shop.m", later), plan.Numbered);
        Assert.Contains(plan.Notes, note => note.Contains("numbers the rows of shop.n", StringComparison.Ordinal));
        Assert.Contains(plan.Notes, note => note.Contains("numbers the rows of shop.m", StringComparison.Ordinal));
        Assert.Null((await server.PlanAsync($"{numbering}", before: true)).Numbered);
    }

    [Fact]
    public async Task A_restore_gives_a_table_the_recorded_stop_words_or_names_it()
    {
        await using var server = await ArchivedServer.StartAsync(template, 78);
        server.StopWords =
        [
            new(new TableName("shop", "t"), StopWords.Describe(isEnabled: false, "")),
            new(new TableName("shop", "u"), StopWords.Describe(isEnabled: true, "shop/dropped")),
        ];
        _ = await server.DoAsync(
            "CREATE DATABASE shop", "CREATE TABLE shop.t (t TEXT, FULLTEXT (t))", "CREATE TABLE shop.u LIKE shop.t",
            "INSERT shop.t VALUES ('about')");

        var (directory, notes) = await server.RestoreAsync(await server.PlanAsync("latest"));

        _ = Assert.Single(await server.QueryAsync(directory, "SELECT t FROM shop.t WHERE MATCH (t) AGAINST ('about' IN BOOLEAN MODE)"));
        var named = Assert.Single(notes, note => note.Contains("stop words", StringComparison.Ordinal));
        Assert.StartsWith("shop.u has other stop words", named, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_sets_aside_each_table_whose_rows_it_may_have_numbered_in_another_order()
    {
        await using var server = await ArchivedServer.StartAsync(template, 78);
        string[] tables = ["added", "modified", "keyed", "vacant"];
        var before = await server.DoAsync([
            "CREATE DATABASE shop", .. tables.Select(table => $"CREATE TABLE shop.{table} (n INT)"),
            .. tables[..3].Select(table => $"INSERT shop.{table} VALUES (1), (2)"), "ALTER TABLE shop.keyed ADD PRIMARY KEY (n)"]);
        var after = await server.DoAsync(
            "ALTER TABLE shop.added ADD id SERIAL", "ALTER TABLE shop.modified ADD id INT",
            "ALTER TABLE shop.modified MODIFY id INT AUTO_INCREMENT PRIMARY KEY", "RENAME TABLE shop.modified TO shop.renamed",
            "ALTER TABLE shop.keyed MODIFY n INT AUTO_INCREMENT", "ALTER TABLE shop.vacant ADD id SERIAL");
        var (source, second) = after.Minus(before).Each().ElementAt(1);

        var (_, between) = await server.RestoreAsync(await server.PlanAsync($"{source}:{second}"));
        var (directory, _) = await server.RestoreAsync(await server.PlanAsync("latest"));

        var named = Assert.Single(between, note => note.Contains(UnprovedTable.Mark, StringComparison.Ordinal));
        Assert.StartsWith("shop.added is restored as shop.added#unproved", named, StringComparison.Ordinal);
        Assert.Equal(
            ["added#unproved", "keyed", "renamed#unproved", "vacant"],
            (await server.QueryAsync(directory, "SHOW TABLES FROM shop")).Select(row => row.First));
        server.AcceptsNewIds = true;
        var (accepted, _) = await server.RestoreAsync(await server.PlanAsync("latest"));
        var kept = await server.QueryAsync(accepted, "SHOW TABLES FROM shop");
        Assert.Equal(["added", "keyed", "renamed", "vacant"], kept.Select(row => row.First));
        var schema = new SchemaRestore(new SchemaOrder("shop", ["added"], "back"), null!, new Progress<RestoreProgress>());
        schema.RequireSameIds([new TableName("shop", "renamed"), new TableName("other", "added")]);
        _ = Assert.Throws<RestoreFailedException>(() => schema.RequireSameIds([new TableName("shop", "added")]));
    }
}
