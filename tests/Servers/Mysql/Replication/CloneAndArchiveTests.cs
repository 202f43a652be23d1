using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

public sealed class CloneAndArchiveTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_diverged_node_archives_its_transactions_and_is_cloned_with_a_new_uuid()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (donor, node) = (nodes[0], nodes[1]);
        await donor.LeadAsync(acknowledgements: 0);
        await donor.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)",
            "INSERT INTO shop.orders VALUES (1)");
        await node.LeadAsync(acknowledgements: 0);
        await node.ClientDoesAsync("CREATE DATABASE stray", "CREATE TABLE stray.t (word TEXT)",
            "INSERT INTO stray.t VALUES ('to be undone')");
        var before = await node.StatusAsync();
        var extra = before.Executed.Minus((await donor.StatusAsync()).Executed);
        Assert.Equal(3, extra.Count);
        await node.KillAsync();

        await ArchiveReadablyAsync(node, extra);

        await node.StartAgainAsync();
        DataDirectory.MarkIncomplete(node.Options.DataDirectory);
        var stages = new ConcurrentQueue<CloneProgress>();
        var account = MysqldTemplate.Accounts.Cloning;
        var order = new CloneOrder(donor.Options.Host, donor.Options.Port, account.User, account.Password);
        var wrong = await node.Server.CloneAsync(order with { Password = "wrong" }, new Reports(stages), TestNode.Within(40));
        _ = Assert.IsType<Outcome<Nothing>.Failed>(wrong);
        Assert.True((await node.StatusAsync()).SuperReadOnly);
        await AssertBusyDonorRefusesAsync(donor, node);
        await EnlargeAsync(donor);
        await CloneWithChangingLimitAsync(node, order, stages);
        var exit = await node.Mysqld.Exited.WaitAsync(TestNode.Within(40));
        Assert.NotEqual(9, exit.Signal);

        DataDirectory.ForgetReplacedData(node.Options.DataDirectory);
        DataDirectory.MarkComplete(node.Options.DataDirectory);
        await node.StartAgainAsync();
        const string Status = "SELECT STATE, ERROR_NO FROM performance_schema.clone_status";
        var result = (await node.Server.InspectAsync(connection => connection.RowAsync(Status), TestNode.Within(40))).OrThrow();
        Assert.Equal(("Completed", 0L), (result.Text("STATE"), result.Number("ERROR_NO")));
        var after = await node.StatusAsync();
        Assert.NotEqual(before.ServerUuid, after.ServerUuid);
        Assert.Equal((await donor.StatusAsync()).Executed, after.Executed);
        _ = await node.FollowAsync(donor);
        await donor.ClientDoesAsync("INSERT INTO shop.orders VALUES (2)");
        var all = (await donor.StatusAsync()).Executed;
        _ = (await node.Server.WaitForAsync(all, TestNode.Within(40))).OrThrow();
        Assert.Equal("2", await node.ClientReadsAsync("COUNT(*) FROM shop.orders"));
        Assert.Equal("0", await node.ClientReadsAsync("COUNT(*) FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = 'stray'"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_cloned_follower_applies_nothing_of_its_former_relay_log()
    {
        await using var nodes = await TestNodes.StartAsync(template, 3);
        var (lost, donor, node) = (nodes[0], nodes[1], nodes[2]);
        await lost.LeadAsync(acknowledgements: 0);
        await lost.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        await CatchUpAsync(donor, lost);
        await donor.LeadAsync(acknowledgements: 0);
        await lost.ClientDoesAsync("INSERT INTO shop.orders VALUES (1)");
        await CatchUpAsync(node, lost);
        await lost.KillAsync();
        await node.KillAsync();
        await node.StartAgainAsync();

        _ = (await node.Server.CloneAsync(From(donor), new Reports([]), TestNode.Within(120))).OrThrow();
        _ = await node.Mysqld.Exited.WaitAsync(TestNode.Within(60));
        DataDirectory.ForgetReplacedData(node.Options.DataDirectory);
        await node.StartAgainAsync();

        await donor.ClientDoesAsync("INSERT INTO shop.orders VALUES (2)");
        await CatchUpAsync(node, donor);
        Assert.Equal("2", await node.ClientReadsAsync("GROUP_CONCAT(id) FROM shop.orders"));

        static async Task CatchUpAsync(TestNode follower, TestNode source)
        {
            _ = (await follower.Server.FollowAsync(follower.OrderTo(source) with { RowsOnly = true }, TestNode.Within(60))).OrThrow();
            _ = (await follower.Server.WaitForAsync((await source.StatusAsync()).Executed, TestNode.Within(60))).OrThrow();
        }
    }

    /// <summary>The old data has a longer redo log than the donor's, and its last pages are in the doublewrite files.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_crash_after_a_clone_restores_no_page_of_the_replaced_data()
    {
        string[] table = ["CREATE DATABASE shop", "CREATE TABLE shop.notes (id INT PRIMARY KEY, text VARBINARY(7000))"];
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (donor, node) = (nodes[0], nodes[1]);
        await donor.LeadAsync(acknowledgements: 0);
        await donor.ClientDoesAsync(table);
        await node.LeadAsync(acknowledgements: 0);
        await node.ClientDoesAsync([.. table, Fill('a'), Fill('b'), Fill('c')]);
        await node.KillAsync();
        await node.StartAgainAsync();

        _ = (await node.Server.CloneAsync(From(donor), new Reports([]), TestNode.Within(120))).OrThrow();
        _ = await node.Mysqld.Exited.WaitAsync(TestNode.Within(60));
        Assert.NotEmpty(DoublewriteFiles());
        DataDirectory.ForgetReplacedData(node.Options.DataDirectory);
        Assert.Empty(DoublewriteFiles()); // whether their pages would do harm depends on when InnoDB writes
        await node.StartAgainAsync();
        await node.LeadAsync(acknowledgements: 0);
        await node.ClientDoesAsync(Fill('n'));
        await node.KillAsync();
        await node.StartAgainAsync();

        await node.AgentDoesAsync("SET GLOBAL offline_mode = OFF");
        Assert.Equal("900 of 900", await node.ClientReadsAsync("CONCAT(SUM(text = REPEAT('n', 7000)), ' of ', COUNT(*)) FROM shop.notes"));

        string[] DoublewriteFiles() => Directory.GetFiles(node.Options.DataDirectory, "*.dblwr");

        static string Fill(char letter) =>
            "REPLACE shop.notes WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 900)"
            + $" SELECT n, REPEAT('{letter}', 7000) FROM r";
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_clone_that_cannot_begin_leaves_the_data_as_it_was()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (donor, node) = (nodes[0], nodes[1]);
        await donor.LeadAsync(acknowledgements: 0);
        await donor.ClientDoesAsync("CREATE DATABASE kept", "CREATE TABLE kept.t (id INT PRIMARY KEY)", "INSERT INTO kept.t VALUES (7)");

        // A server that was cloned before still shows when that clone deleted its data.
        _ = (await node.Server.CloneAsync(From(donor), new Reports([]), TestNode.Within(120))).OrThrow();
        _ = await node.Mysqld.Exited.WaitAsync(TestNode.Within(60));
        DataDirectory.ForgetReplacedData(node.Options.DataDirectory);
        await node.StartAgainAsync();

        var countedAsDropped = new List<string>();
        await node.AgentDoesAsync("SET GLOBAL max_allowed_packet = 1048576");
        Assert.Contains("max_allowed_packet", await FailAsync("a refusal after a clone", From(donor)), StringComparison.Ordinal);
        _ = await FailAsync("another refusal", From(donor));
        await node.AgentDoesAsync("SET GLOBAL max_allowed_packet = DEFAULT");
        await donor.KillAsync();
        _ = await FailAsync("a dead donor", From(donor));
        using var silent = new TcpListener(IPAddress.Parse(From(donor).DonorHost), From(donor).DonorPort);
        silent.Start();
        _ = await FailAsync("a silent donor", From(donor) with { Timeout = TimeSpan.FromSeconds(5) });
        Repository.None(countedAsDropped);

        await node.KillAsync();
        await node.StartAgainAsync();
        await node.AgentDoesAsync("SET GLOBAL offline_mode = OFF");
        Assert.Equal("7", await node.ClientReadsAsync("id FROM kept.t"));

        async Task<string> FailAsync(string cause, CloneOrder order)
        {
            var outcome = await node.Server.CloneAsync(order, new Reports([]), TestNode.Within(60));
            Assert.IsNotType<Outcome<Nothing>.Done>(outcome);
            if (node.Server.CloneDroppedData)
            {
                countedAsDropped.Add($"{cause}: {outcome}");
            }

            return ServerCalls.Sentence(outcome);
        }
    }

    /// <summary>The transaction holds a lock for which MySQL would wait for lock_wait_timeout, which is a year for the agent.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_clone_does_not_wait_for_an_abandoned_XA_transaction()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (donor, node) = (nodes[0], nodes[1]);
        await node.LeadAsync(acknowledgements: 0);
        await node.ClientDoesAsync("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)",
            "XA START 'left'; INSERT INTO shop.orders VALUES (1); XA END 'left'; XA PREPARE 'left'");
        await node.KillAsync();
        await node.StartAgainAsync();

        DataDirectory.MarkIncomplete(node.Options.DataDirectory);
        _ = Assert.IsType<Outcome<Nothing>.Failed>(await node.Server.CloneAsync(From(donor), new Reports([]), TestNode.Within(120)));
        Assert.True(node.Server.CloneDroppedData);
    }

    private static CloneOrder From(TestNode donor) => new(
        donor.Options.Host, donor.Options.Port, MysqldTemplate.Accounts.Cloning.User, MysqldTemplate.Accounts.Cloning.Password);

    /// <summary>That is why a member that is cloned for a base copy is the last choice as a donor.</summary>
    private static async Task AssertBusyDonorRefusesAsync(TestNode donor, TestNode node)
    {
        const int TooManyClones = 3634;
        var folder = Path.Combine(Path.GetDirectoryName(donor.Options.DataDirectory)!, "copy");
        await using var copying = new DataCopying(TestNode.Access(donor.Options), MysqldTemplate.Accounts.Cloning);
        using var enough = new CancellationTokenSource();
        var copy = copying.RunAsync(folder, pace: (_, _) => 1, enough.Token);
        await Eventually.HoldsAsync("the copy has begun", () => Directory.Exists(folder));

        var outcome = await node.Server.CloneAsync(From(donor), new Reports([]), TestNode.Within(60));

        await enough.CancelAsync();
        _ = await copy;
        Assert.Contains($"{TooManyClones}", ServerCalls.Sentence(outcome), StringComparison.Ordinal);
    }

    /// <summary>MySQL lets a clone run freely for about 0.2 s. On a fast machine, an empty server is copied in that time.</summary>
    private static async Task EnlargeAsync(TestNode donor)
    {
        await using var connection = await donor.AgentAsync();
        await connection.ExecuteAsync(
            "SET sql_log_bin = 0; CREATE SCHEMA ballast; CREATE TABLE ballast.t (id INT PRIMARY KEY) AUTOEXTEND_SIZE = 256M");
    }

    /// <summary>At the first limit, the clone would need longer than its deadline.</summary>
    private static async Task CloneWithChangingLimitAsync(TestNode node, CloneOrder order, ConcurrentQueue<CloneProgress> stages)
    {
        const int Limit = 1;
        var limits = new List<int>();
        int Pace(int limit, int speed)
        {
            limits.Add(limit);
            return limits.Count < 3 ? Limit : 0;
        }

        _ = (await node.Server.CloneAsync(order with { Pace = Pace }, new Reports(stages), TestNode.Within(60))).OrThrow();

        Assert.Equal([0, Limit, Limit], limits.Take(3));
        var slowed = stages.Last(progress => progress.IsSlowed);
        Assert.InRange(slowed.DoneBytes, 0, slowed.EstimatedBytes * 3 / 4);
    }

    private static async Task ArchiveReadablyAsync(TestNode node, GtidSet extra)
    {
        var destination = Path.Combine(Path.GetDirectoryName(node.Options.DataDirectory)!, "archive");
        var (directory, manifest) = await BinlogArchive.ArchiveAsync(node.Options.DataDirectory, extra, destination,
            DateTimeOffset.UnixEpoch, TestNode.Within(40));
        Assert.True(manifest.NotFound.IsEmpty, manifest.NotFound.ToString());
        Assert.NotEmpty(manifest.Files);
        Assert.True(File.Exists(Path.Combine(directory, "manifest.json")));
        string[] arguments = ["--no-defaults", "--verbose", "--base64-output=decode-rows", $"--include-gtids={extra}",
            .. manifest.Files.Select(f => Path.Combine(directory, f.Name))];
        var text = await new ProgramCall(MysqldOnThisMachine.Mysqlbinlog, arguments) { Within = TimeSpan.FromSeconds(40) }.RunAsync();
        Assert.Contains("to be undone", text, StringComparison.Ordinal);
        Assert.Equal(3, text.Split("GTID_NEXT= '").Length - 1 - text.Split("GTID_NEXT= 'AUTOMATIC'").Length + 1);
    }

    private sealed class Reports(ConcurrentQueue<CloneProgress> stages) : IProgress<CloneProgress>
    {
        public void Report(CloneProgress value) => stages.Enqueue(value);
    }
}
