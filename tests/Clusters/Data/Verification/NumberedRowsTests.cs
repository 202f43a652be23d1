using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Clusters.Verification.RepairCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxCluster;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxProgram;

namespace MySqlHa.Tests.Clusters.Verification;

/// <summary>Results that the log lacks: the ids that an ALTER TABLE gives, and a session's stop words. L leads, F and G follow.</summary>
[Collection(RepairCollection.Name)]
public sealed class NumberedRowsTests(RepairCluster cluster)
{
    private const int UnknownTable = 1146;
    private const string AddsKey = "ALTER TABLE tag ADD id BIGINT AUTO_INCREMENT PRIMARY KEY";
    private const string ModifiesKey = "ALTER TABLE tag ADD id BIGINT; ALTER TABLE tag MODIFY id BIGINT AUTO_INCREMENT PRIMARY KEY";

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Ids_stay_with_their_rows_if_the_leader_is_lost_right_after_it_numbered_them()
    {
        var (l, _, _) = await cluster.RolesAsync();
        await NumberAsync(l, "lost", ModifiesKey);
        Kill(l);

        var next = (await cluster.OtherServingLeaderAsync(l, Patience)).LeaderNumber;
        await cluster.UntilAsync("a write succeeds", async () => await cluster.DoAsync(next, "REPLACE lost.post VALUES (2, 1)") > 0);
        var refused = await Assert.ThrowsAnyAsync<DbException>(() => cluster.ReadAsync(next, Joined("lost")));
        Assert.Equal(UnknownTable, MysqlDriver.ErrorNumber(refused));

        await cluster.StartAsync(l);
        await AllJoinRightAsync("lost");
        await cluster.SqlAsync((await cluster.RolesAsync()).L, "DROP SCHEMA lost");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Port_6447_gives_no_other_ids_right_after_rows_were_numbered()
    {
        var (l, f, _) = await cluster.RolesAsync();
        await NumberAsync(l, "seen", AddsKey);
        string? id = null;
        for (var waited = Stopwatch.StartNew(); id is null && waited.Elapsed.TotalSeconds < Patience;)
        {
            try
            {
                await using var reader = await cluster.ConnectThroughAsync(f, 6447, Patience);
                id = (await reader.QueryAsync("SELECT id FROM seen.tag WHERE name = 'private'")) is [var row] ? row.First : null;
            }
            catch (DbException)
            {
                // The follower has no such column yet, or was withdrawn.
            }
        }

        Assert.Equal("2", id);
        await AllJoinRightAsync("seen");
        await cluster.SqlAsync(l, "DROP SCHEMA seen");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Followers_with_other_ids_serve_no_reader_but_take_over_and_an_operator_may_accept_their_ids()
    {
        var (l, f, _) = await cluster.RolesAsync();
        _ = await CommandAsync("pause");
        await NumberAsync(l, "gone", AddsKey);
        await cluster.UntilAsync("both followers differ", l, view => view.Members.Count(m => m.Defect is { OnlyIds: true }) == 2);
        Kill(l);
        _ = await RunAsync("resume");

        var next = (await cluster.OtherServingLeaderAsync(l, Patience)).LeaderNumber;
        await cluster.UntilEventAsync(next, "table-set-aside", "gone.tag#unproved");
        await cluster.UntilAsync("a write succeeds", async () => await cluster.DoAsync(next, "REPLACE gone.post VALUES (2, 1)") > 0);
        await cluster.SqlAsync(next, "RENAME TABLE gone.`tag#unproved` TO gone.tag");
        await cluster.StartAsync(l);
        await cluster.AllHaveAsync(await cluster.ContentsAsync(next, "gone"), "gone");
        await cluster.UntilAsync("all ids are proved", f, view => view.Members.All(m => m.Checks is { Unproved: null, Held: null }));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_base_copy_follows_new_ids_and_stop_words_and_restores_them()
    {
        using var backups = new TemporaryDirectory();
        await cluster.RecreateAsync("--backup", backups.Path);
        try
        {
            var (l, _, _) = await cluster.RolesAsync();
            await cluster.UntilAsync("there is a base copy", l, view => view.Backups?.Copied is not null);
            await CreateWordsAsync(l);
            await NumberAsync(l, "kept", AddsKey);
            await AllJoinRightAsync("kept");
            await cluster.UntilAsync("all nodes find the word", async () =>
                (await Task.WhenAll(Numbers.Select(n => cluster.ReadAsync(n, Found("words"))))).All(rows => rows is [1]));
            await cluster.UntilAsync("a later base copy is complete", l, view =>
                view.Members.Any(m => m.Checks?.CopyAfter is not null)
                && view.Backups?.Copied >= view.Members.MaxBy(m => (m.Role != MemberRole.Leader, m.Number))!.Checks!.CopyAfter);

            _ = await RunAsync("restore-schema", "kept");
            _ = await RunAsync("restore-schema", "words");
            Assert.Equal([1], await cluster.ReadAsync(l, Joined("kept_restored")));
            Assert.Equal([1], await cluster.ReadAsync(l, Found("words_restored")));
        }
        finally
        {
            await cluster.RecreateAsync();
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_restore_has_the_leaders_stop_words_although_no_follower_has_rebuilt_the_table()
    {
        using var backups = new TemporaryDirectory();
        await cluster.RecreateAsync("--backup", backups.Path);
        try
        {
            var (l, _, _) = await cluster.RolesAsync();
            await cluster.UntilAsync("there is a base copy", l, view => view.Backups?.Copied is not null);
            _ = await CommandAsync("pause");
            await CreateWordsAsync(l);
            var created = DateTimeOffset.UtcNow;
            await cluster.UntilAsync("both followers differ, and the log is archived", l, view =>
                view.Members.Count(m => m.Defect is { OnlyStopWords: true }) == 2 && view.Backups?.ArchivedUntil > created);
            _ = await RunAsync("restore-schema", "words", "--as", "from_log");
            _ = await RunAsync("backup", "now", "--queue");
            await cluster.UntilAsync("a later base copy is complete", l, view => view.Backups?.Copied > created);
            _ = await RunAsync("restore-schema", "words", "--as", "from_copy");

            Assert.Equal([1], await cluster.ReadAsync(l, Found("from_log")));
            Assert.Equal([1], await cluster.ReadAsync(l, Found("from_copy")));
        }
        finally
        {
            await cluster.RecreateAsync();
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Port_6450_refuses_to_number_a_large_table_without_a_key()
    {
        var (l, _, _) = await cluster.RolesAsync();
        await cluster.SqlAsync(l, "CREATE SCHEMA big; USE big; CREATE TABLE tag (n INT); CREATE TABLE small (n INT);"
            + $" INSERT small SELECT n FROM {PlantedDifference.Numbers(1001)}");

        // Followers would need minutes for these rows, so they neither get them nor are repaired.
        _ = await CommandAsync("pause");
        await AsAgentAsync(l, "SET sql_log_bin = 0; USE big; INSERT tag SELECT a.n FROM small a, small b, (SELECT n FROM small LIMIT 5) c");
        await using (var session = await cluster.ConnectThroughAsync(l, 6450, Patience))
        {
            foreach (var statement in (string[])[$"USE big; {AddsKey}", "ALTER TABLE big.tag CHANGE n id SERIAL"])
            {
                var refused = await Assert.ThrowsAnyAsync<DbException>(() => session.ExecuteAsync(statement));
                Assert.Contains("CREATE TABLE t_new LIKE t", refused.Message, StringComparison.Ordinal);
            }

            await session.ExecuteAsync("ALTER TABLE big.small ADD id SERIAL");
            await session.ExecuteAsync("DROP SCHEMA big");
        }

        _ = await CommandAsync("resume");
        await cluster.AllHaveAsync([]);
    }

    private static string Joined(string schema) =>
        $"SELECT name = 'private' FROM {schema}.post JOIN {schema}.tag ON tag.id = post.tag WHERE post.id = 1";

    private static string Found(string schema) => $"SELECT COUNT(*) FROM {schema}.t WHERE MATCH (t) AGAINST ('about' IN BOOLEAN MODE)";

    private Task CreateWordsAsync(int leader) => cluster.SqlAsync(leader, "SET innodb_ft_enable_stopword = OFF; CREATE SCHEMA words;"
        + " CREATE TABLE words.t (id SERIAL, t TEXT, FULLTEXT (t)); INSERT words.t VALUES (1, 'about')");

    private static void Kill(int node) => Node(node).Processes.All.ToList().ForEach(process => Signal.Send(process, Signal.Kill));

    /// <summary>The leader has the two tags in the order of their insertion, and the followers in that of their commits.</summary>
    private async Task NumberAsync(int leader, string schema, string statement)
    {
        await cluster.SqlAsync(leader, $"CREATE SCHEMA {schema}; USE {schema}; CREATE TABLE tag (name CHAR(9));"
            + " CREATE TABLE post (id INT PRIMARY KEY, tag INT)");
        await using var session = await cluster.ConnectAsync(leader, Patience);
        await session.ExecuteAsync($"USE {schema}; BEGIN; INSERT tag VALUES ('public')");
        await cluster.SqlAsync(leader, $"INSERT {schema}.tag VALUES ('private')");
        await session.ExecuteAsync($"COMMIT; {statement}; INSERT post SELECT 1, id FROM tag WHERE name = 'private'");
    }

    private Task AllJoinRightAsync(string schema) => cluster.UntilAsync("the post has its tag on all nodes", async () =>
        (await Task.WhenAll(Numbers.Select(n => cluster.ReadAsync(n, Joined(schema))))).All(rows => rows is [1])
        && (await Node(1).ClusterViewAsync()).Members.All(m => m is { Health: MemberHealth.Ok, Checks.Unproved: null }));
}
