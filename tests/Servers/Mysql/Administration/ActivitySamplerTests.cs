using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Fixtures.BadNight;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>What the history learns from a real server.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class ActivitySamplerTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task Each_kind_of_wait_has_its_holder_and_nothing_shows_a_value_or_makes_a_table_on_disk()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(acknowledgements: 0);
        await using var agent = await node.AgentAsync();
        await using var sampler = new ActivitySampler(TestNode.Access(node.Options));
        await using var night = new BadNight(node.ClientAsync);
        await night.CreateAsync();
        _ = await node.Server.Activity.TakeCountedAsync(agent);
        var tablesOnDisk = await TablesOnDiskAsync(agent);
        Assert.DoesNotContain((await UntilAsync(sampler, _ => true)).Sessions, session => session.User != "app");

        await RowLocksAsync(night, sampler);
        await TableLocksAsync(night, sampler);
        await NamedLocksAsync(night, sampler);
        await night.DeadlockAsync();
        var parties = (await UntilAsync(sampler, sample => sample.Deadlocks == 1)).LastDeadlock;
        Assert.Equal(
            ["DELETE FROM stock WHERE id = ? AND note <> ?", "UPDATE stock SET note = ? WHERE id = ?"],
            parties.Select(party => party.Session.Statement).Order());
        Assert.All(parties, party => Assert.Equal(("app", "night.stock, index PRIMARY"), (party.Session.Account[..3], party.WaitedFor)));
        _ = Assert.Single(parties, party => party.RolledBack);

        await night.LoseIndexAsync(times: 5);
        var counted = await node.Server.Activity.TakeCountedAsync(agent);
        var lookup = Assert.Single(counted.Kinds, kind => IsLookup(kind.Cost.Text));
        Assert.Equal((true, "night", 10, 5), (lookup.IsPrepared, lookup.Cost.Schema, lookup.Cost.Count, lookup.Cost.WithoutIndex));
        Assert.Empty((await node.Server.Activity.TakeCountedAsync(agent)).Kinds);
        Assert.Equal(tablesOnDisk, await TablesOnDiskAsync(agent));
        await ShortWaitsAsync(night, sampler);
    }

    /// <summary>Sessions go from one statement to the next while a sample is taken.</summary>
    private static async Task ShortWaitsAsync(BadNight night, ActivitySampler sampler)
    {
        using var enough = new CancellationTokenSource();
        List<Task> writers = [];
        while (writers.Count < 4)
        {
            writers.Add(WriteAsync(await night.OpenAsync()));
        }

        List<SampledSession> waiters = [];
        _ = await UntilAsync(sampler, sample =>
        {
            waiters.AddRange(sample.Sessions.Where(session => session.State == TimeIn.RowLock));
            return waiters.Count >= 10;
        });
        await enough.CancelAsync();
        await Task.WhenAll(writers);
        Assert.DoesNotContain(waiters, waiter => waiter.Statement is "BEGIN" or "COMMIT" || waiter.Statement.StartsWith("DO"));

        async Task WriteAsync(DbConnection session)
        {
            while (!enough.IsCancellationRequested)
            {
                await session.ExecuteAsync("BEGIN; UPDATE stock SET note = RAND() > 0.5 WHERE id = 1; DO SLEEP(0.01); COMMIT");
            }
        }
    }

    /// <summary>The row is new, so the holder's lock is only implied. One waiter holds a row that a further session wants.</summary>
    private static async Task RowLocksAsync(BadNight night, ActivitySampler sampler)
    {
        var (holder, id) = await night.PileUpAsync(
            $"INSERT INTO stock VALUES (3, '{Secret}')",
            "BEGIN; SELECT * FROM orders WHERE id = 1 FOR UPDATE; DELETE FROM stock WHERE id = 3; COMMIT",
            $"UPDATE stock SET note = '{Secret}' WHERE id = 3");
        _ = await UntilAsync(sampler, sample => sample.Locks is [{ Waiting: 2 }]);
        await night.WaitAsync("SELECT * FROM orders WHERE id = 1 FOR UPDATE");

        var piled = await UntilAsync(sampler, sample => sample is { Locks.Count: 2, LongTransactions.Count: > 0 });

        Assert.Equal([("rows of night.stock", 2), ("rows of night.orders", 1)], piled.Locks.Select(wait => (wait.On, wait.Waiting)));
        var held = Assert.Single(piled.LongTransactions).Session;
        Assert.Equal((id, "INSERT INTO `stock` VALUES (...)", true), (held.Id, held.Statement, held.Idle));
        Assert.All(piled.Locks, wait => Assert.Equal(held, wait.Holder));
        Assert.Equal(3, piled.Sessions.Count(session => session.State == TimeIn.RowLock));
        await night.ReleaseAsync(holder);
    }

    private static async Task TableLocksAsync(BadNight night, ActivitySampler sampler)
    {
        var (holder, id) = await night.PileUpAsync("SELECT * FROM stock", "ALTER TABLE stock ADD more INT");
        _ = await UntilAsync(sampler, sample => sample.Locks.Count == 1);
        await night.WaitAsync("SELECT * FROM stock", "SELECT * FROM stock");

        var wait = (await UntilAsync(sampler, sample => sample.Locks is [{ Waiting: 3 }])).Locks[0];

        Assert.Equal(("the table night.stock", id), (wait.On, wait.Holder?.Id));
        Assert.StartsWith("ALTER TABLE", wait.Waiter.Statement, StringComparison.Ordinal);
        await night.ReleaseAsync(holder);
    }

    private static async Task NamedLocksAsync(BadNight night, ActivitySampler sampler)
    {
        var (holder, id) = await night.PileUpAsync($"DO GET_LOCK('{Secret}', 0)");
        await night.WaitPreparedAsync("DO GET_LOCK(?, 100)");

        var waiting = await UntilAsync(sampler, sample => sample.Locks.Count == 1);

        Assert.Equal(("a named lock", id), (waiting.Locks[0].On, waiting.Locks[0].Holder?.Id));
        var waiter = Assert.Single(waiting.Sessions, session => session.State == TimeIn.NamedLock);
        Assert.True(waiter is { IsPrepared: true, Schema: "night", Milliseconds: > 0 }, waiter.ToString());
        Assert.StartsWith("DOGET_LOCK(", Bare(waiter.Statement), StringComparison.Ordinal);
        await night.ReleaseAsync(holder, "DO RELEASE_ALL_LOCKS(); ROLLBACK");
    }

    private static Task<ActivitySample> UntilAsync(ActivitySampler sampler, Func<ActivitySample, bool> wanted) => Eventually.ReadAsync(
        "the sample shows it",
        async () =>
        {
            var sample = (await sampler.SampleAsync(SampleDepth.Full, TestNode.Within(60))).OrThrow()!;
            object[] all = [.. sample.Sessions, .. sample.Locks, .. sample.LongTransactions, .. sample.LastDeadlock];
            Assert.DoesNotContain(Secret, string.Concat(all), StringComparison.Ordinal);
            return sample;
        },
        wanted,
        every: TimeSpan.FromMilliseconds(200)); // InnoDB renews its list of transactions only after a pause of 0.1 s

    private static async Task<long> TablesOnDiskAsync(DbConnection agent) =>
        (await agent.RowAsync("SHOW GLOBAL STATUS LIKE 'Created_tmp_disk_tables'")).Number("Value");
}
