using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>Scheduled events across a change of leader.</summary>
public sealed class EventTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string States = "GROUP_CONCAT(EVENT_NAME, ' ', STATUS ORDER BY EVENT_NAME) FROM information_schema.EVENTS";

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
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
        await leader.ClientDoesAsync(
            "CREATE EVENT shop.stopped ON SCHEDULE EVERY 1 DAY DO DO 1",
            "CREATE EVENT shop.old_name ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1",
            "CREATE EVENT shop.swapped ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1",
            "CREATE PROCEDURE shop.stop() ALTER EVENT STOPPED DISABLE");
        Assert.Equal(0, (await leader.Server.SettleEventsAsync(TestNode.Within(40))).OrThrow());
        Assert.Matches("DISABLE ON REPLICA.*: shop.from_a_follower;", Assert.Single(leader.Server.EventReconciler.TakeNotes()));

        // The leader crashes before it has recorded any of this.
        await leader.ClientDoesAsync(
            "ALTER EVENT shop.was_off ENABLE", "CALL shop.stop()",
            "ALTER EVENT shop.old_name RENAME TO shop.new_name", "ALTER EVENT shop.new_name COMMENT 'ENABLE'",
            "CREATE EVENT IF NOT EXISTS shop.off ON SCHEDULE EVERY 1 DAY DO DO 1",
            "CREATE EVENT IF NOT EXISTS shop.runs ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1",
            "CREATE EVENT IF NOT EXISTS shop.fresh ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1",
            "/*!50106 CREATE*/ /*!50117 DEFINER=`app`@`%`*/ /*!50106 EVENT shop.dumped ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1 */",
            "CREATE EVENT shop.past ON SCHEDULE AT '2020-01-01' ON COMPLETION PRESERVE DO DO 1",
            "CREATE EVENT shop.next ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO ALTER EVENT shop.runs DISABLE",
            "DROP EVENT shop.swapped", "ALTER EVENT shop.next RENAME TO shop.swapped");
        const string Left = "dumped DISABLED,fresh DISABLED,from_a_follower DISABLED,new_name DISABLED,off DISABLED,orphan ENABLED,"
            + "past DISABLED,runs ENABLED,stopped DISABLED,swapped ENABLED,was_off ENABLED";
        Assert.Equal(Left, await leader.ClientReadsAsync(States));

        var all = (await leader.StatusAsync()).Executed;
        _ = (await follower.Server.WaitForAsync(all, TestNode.Within(40))).OrThrow();
        Assert.Equal(0, (await follower.Server.SettleEventsAsync(TestNode.Within(40))).OrThrow());
        await leader.KillAsync();
        await follower.LeadAsync(acknowledgements: 0);
        await follower.AgentDoesAsync("FLUSH BINARY LOGS");
        Assert.Equal(4, (await follower.Server.EnableEventsAsync(TestNode.Within(40))).OrThrow());
        Assert.Equal(Left, await follower.ClientReadsAsync(States));

        // Nothing is committed while nothing changes.
        all = (await follower.StatusAsync()).Executed;
        Assert.Equal(0, (await follower.Server.SettleEventsAsync(TestNode.Within(40))).OrThrow());
        Assert.Equal(all, (await follower.StatusAsync()).Executed);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Events_that_ran_under_release_0_6_keep_running()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        _ = await follower.FollowAsync(leader);

        // What its leader logged: it enabled a dump's event, and listed the disabled ones, also one that had run for the last time.
        await leader.AgentDoesAsync(
            """
            CREATE DATABASE shop;
            CREATE EVENT shop.dumped ON SCHEDULE EVERY 1 DAY DISABLE ON REPLICA DO DO 1; ALTER EVENT shop.dumped ENABLE;
            CREATE EVENT shop.runs ON SCHEDULE EVERY 1 DAY DO DO 1; CREATE EVENT shop.off ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1;
            SET TIMESTAMP = UNIX_TIMESTAMP() - 60;
            CREATE EVENT shop.done ON SCHEDULE AT NOW() + INTERVAL 1 SECOND ON COMPLETION PRESERVE DO DO 1; SET TIMESTAMP = DEFAULT;
            CREATE TABLE mysqlha.disabled_event (event_schema VARCHAR(64), event_name VARCHAR(64), PRIMARY KEY (event_schema, event_name));
            INSERT INTO mysqlha.disabled_event VALUES ('shop', 'off'), ('shop', 'done')
            """);
        _ = (await follower.Server.WaitForAsync((await leader.StatusAsync()).Executed, TestNode.Within(40))).OrThrow();
        await leader.KillAsync();
        await follower.LeadAsync(acknowledgements: 0);
        Assert.Equal(2, (await follower.Server.EnableEventsAsync(TestNode.Within(40))).OrThrow());
        Assert.Equal("done DISABLED,dumped ENABLED,off DISABLED,runs ENABLED", await follower.ClientReadsAsync(States));
    }

    /// <summary>MySQL reads an event's statement in the character set of the session that altered the event last.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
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
