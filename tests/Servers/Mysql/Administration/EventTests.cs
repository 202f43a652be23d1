using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>Scheduled events across a change of leader.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class EventTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string States = "GROUP_CONCAT(EVENT_NAME, ' ', STATUS ORDER BY EVENT_NAME) FROM information_schema.EVENTS";

    [Fact]
    public async Task After_a_leader_change_events_keep_their_enabled_state()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        _ = await follower.FollowAsync(leader);
        await leader.ClientDoesAsync(
            "CREATE DATABASE shop",
            "CREATE EVENT shop.runs ON SCHEDULE EVERY 1 DAY DO DO 1",
            "CREATE EVENT shop.off ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1",
            "CREATE EVENT shop.was_off ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1",
            "CREATE USER gone@'%'",
            "CREATE DEFINER = gone@'%' EVENT shop.orphan ON SCHEDULE EVERY 1 DAY DO DO 1",
            "CREATE EVENT shop.from_a_follower ON SCHEDULE EVERY 1 DAY DISABLE ON REPLICA DO DO 1");
        await leader.AgentDoesAsync("DROP USER gone@'%'");
        Assert.Equal(1, (await leader.Server.SettleEventsAsync(TestNode.Within(40))).OrThrow());
        await leader.ClientDoesAsync("ALTER EVENT shop.was_off ENABLE");
        Assert.Equal(0, (await leader.Server.SettleEventsAsync(TestNode.Within(40))).OrThrow());
        const string Left = "from_a_follower ENABLED,off DISABLED,orphan ENABLED,runs ENABLED,was_off ENABLED";
        Assert.Equal(Left, await leader.ClientReadsAsync(States));

        var all = (await leader.StatusAsync()).Executed;
        _ = (await follower.Server.WaitForAsync(all, TestNode.Within(40))).OrThrow();
        Assert.Equal(0, (await follower.Server.SettleEventsAsync(TestNode.Within(40))).OrThrow());
        await leader.KillAsync();
        await follower.LeadAsync(acknowledgements: 0);
        Assert.Equal(4, (await follower.Server.EnableEventsAsync(TestNode.Within(40))).OrThrow());
        Assert.Equal(Left, await follower.ClientReadsAsync(States));
    }

    /// <summary>MySQL reads an event's statement in the character set of the session that altered the event last.</summary>
    [Fact]
    public async Task After_a_leader_change_events_keep_their_character_sets()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        _ = await follower.FollowAsync(leader);
        const string Latin = "SET character_set_client = latin1, collation_connection = latin1_german1_ci";
        await leader.ClientDoesAsync(
            "CREATE DATABASE shop",
            "CREATE EVENT shop.`ä` ON SCHEDULE EVERY 1 DAY DO DO 'é'",
            "SET NAMES utf8mb4 COLLATE utf8mb4_bin",
            "CREATE EVENT shop.binary_words ON SCHEDULE EVERY 1 DAY DO DO 'é'",
            "CREATE EVENT shop.off ON SCHEDULE EVERY 1 DAY DISABLE DO DO 'é'",
            $"{Latin}; CREATE EVENT shop.latin ON SCHEDULE EVERY 1 DAY DO DO 'é'");
        const string Made = "GROUP_CONCAT(EVENT_NAME, ' ', STATUS, ' ', CHARACTER_SET_CLIENT, ' ', COLLATION_CONNECTION"
            + " ORDER BY EVENT_NAME) FROM information_schema.EVENTS";
        var made = await leader.ClientReadsAsync(Made);
        Assert.Contains("latin ENABLED latin1 latin1_german1_ci", made, StringComparison.Ordinal);
        Assert.Equal(0, (await leader.Server.SettleEventsAsync(TestNode.Within(40))).OrThrow()); // records disabled events

        var all = (await leader.StatusAsync()).Executed;
        _ = (await follower.Server.WaitForAsync(all, TestNode.Within(40))).OrThrow();
        await leader.KillAsync();
        await follower.LeadAsync(acknowledgements: 0);
        Assert.Equal(3, (await follower.Server.EnableEventsAsync(TestNode.Within(40))).OrThrow());
        Assert.Equal(made, await follower.ClientReadsAsync(Made));
        Assert.Equal(0, (await follower.Server.EnableEventsAsync(TestNode.Within(40))).OrThrow());
    }
}
