using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>Changed time zone files. A zone is written as "Name=N", and is N hours ahead of UTC.</summary>
public sealed class ZoneUpdateTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_server_keeps_a_used_zone_until_it_restarts_and_says_so_even_if_it_was_down_at_the_change()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(0);
        _ = await LoadAsync(leader, "2026a", "Used=1 Unused=1 posix/Used=1");
        Assert.Equal("1 - -", await HoursAsync(leader, "Used Legacy posix/Used"));
        _ = await LoadAsync(leader, "2026a", "Used=1 Unused=1 Legacy=5");
        Assert.Equal("5", await HoursAsync(leader, "Legacy"));
        await CatchUpAsync();
        Assert.Null(await ChangedAtAsync(leader));
        Assert.Null(await ChangedAtAsync(follower));

        await follower.KillAsync();
        _ = await LoadAsync(leader, "2026b", "Used=2 Unused=2");
        Assert.Equal("1 2 5", await HoursAsync(leader, "Used Unused Legacy"));
        var changed = Assert.NotNull(await ChangedAtAsync(leader));

        await follower.StartAgainAsync();
        Assert.Equal("1", await HoursAsync(follower, "Used"));
        await CatchUpAsync();
        Assert.Equal("1 2", await HoursAsync(follower, "Used Unused"));
        Assert.Equal(changed, await ChangedAtAsync(follower));

        await follower.KillAsync();
        await follower.StartAgainAsync();
        Assert.Equal("2", await HoursAsync(follower, "Used"));
        Assert.Null(await ChangedAtAsync(follower));

        async Task CatchUpAsync()
        {
            _ = await follower.FollowAsync(leader);
            _ = (await follower.Server.WaitForAsync((await leader.StatusAsync()).Executed, TestNode.Within(40))).OrThrow();
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Only_a_newer_release_replaces_a_zone_and_the_zone_is_never_missing()
    {
        await using var node = await LeaderAsync();
        _ = await LoadAsync(node, "2026a", "A=1");
        _ = await LoadAsync(node, "2026c", "A=1");
        foreach (var release in (string[])["2026b", "2026c", "2025z", ""])
        {
            Assert.Equal(0, (await LoadAsync(node, release, "A=2")).Replaced);
        }

        // The load stops after it has replaced A.
        await using var blocker = await node.AgentAsync();
        await blocker.ExecuteAsync("DO GET_LOCK('load', 0)");
        var script = Script("A=3 B=4") + "DO GET_LOCK('load', 60);";
        var loading = node.Server.LoadTimeZonesAsync(new ZoneFiles("2026d", "d"), () => Task.FromResult(script), TestNode.Within(60));
        _ = await node.UntilAsync("the load waits", async _ =>
            !(await blocker.QueryAsync("SELECT 1 FROM information_schema.PROCESSLIST WHERE STATE = 'User lock'")).IsEmpty);
        Assert.Equal("1", await HoursAsync(node, "A"));
        await blocker.ExecuteAsync("DO RELEASE_LOCK('load')");
        Assert.Equal(1, (await loading).OrThrow().Replaced);
        Assert.Equal("2", await node.ClientReadsAsync("COUNT(*) FROM mysql.time_zone_transition_type"));
    }

    [Theory]
    [InlineData(false, "2 3 7 9 1", "Edited")]
    [InlineData(true, "1 3 7 9 1", "Differs Edited")]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Zones_of_an_earlier_agent_are_updated_and_those_of_the_owner_stay(bool adopted, string hours, string kept)
    {
        await using var node = await LeaderAsync();
        await node.AgentDoesAsync($"USE mysql; {Script("Differs=1 Own=9 Edited=1 Equal=1")}"
            + "INSERT INTO time_zone_name VALUES ('Alias', @time_zone_id)");
        await node.ClientDoesAsync("CREATE USER shop", "GRANT INSERT ON *.* TO shop");
        if (adopted)
        {
            await node.AgentDoesAsync("CREATE USER admin; GRANT INSERT ON *.* TO admin");
        }

        _ = await LoadAsync(node, "2026a", "Differs=2 Equal=1 Edited=1");
        await node.AgentDoesAsync(
            "SELECT Time_zone_id INTO @id FROM mysql.time_zone_name WHERE Name = 'Edited';"
            + "UPDATE mysql.time_zone_transition_type SET Offset = 25200 WHERE Time_zone_id = @id");
        var loaded = await LoadAsync(node, "2026b", "Differs=2 Equal=3 Edited=3");

        Assert.Equal(hours, await HoursAsync(node, "Differs Equal Edited Own Alias"));
        Assert.Equal(kept, string.Join(' ', loaded.Kept));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task This_machines_zones_are_read_once_and_a_release_with_equal_rules_replaces_none()
    {
        await using var node = await LeaderAsync();
        var files = NamedTimeZones.Identify();
        var all = NamedTimeZones.ReadAll(node.Options.Command, files);
        var reads = 0;

        Assert.InRange((await LoadAllAsync(files)).Added, 400, 700);
        Assert.Equal(ZonesLoaded.None, await LoadAllAsync(files));
        Assert.Equal(1, reads);
        Assert.Equal(ZonesLoaded.None, await LoadAllAsync(new ZoneFiles("2999a", "later")));
        Assert.Equal(2, reads);

        async Task<ZonesLoaded> LoadAllAsync(ZoneFiles these) =>
            (await node.Server.LoadTimeZonesAsync(these, Read, TestNode.Within(120))).OrThrow();

        Task<string> Read()
        {
            reads++;
            return Task.FromResult(all);
        }
    }

    [Fact(Skip = "needs tzdata", SkipUnless = nameof(Has.Tzdata), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public void Files_are_not_read_while_a_package_replaces_them()
    {
        using var folder = new TemporaryDirectory();
        File.Copy($"{NamedTimeZones.Folder}/UTC", folder.File("UTC"));
        File.WriteAllText(folder.File("tzdata.zi"), "# version 2026b-dirty\n");
        var before = NamedTimeZones.Identify(folder.Path);
        Assert.Equal("2026b", before.Release);

        File.Copy(folder.File("UTC"), folder.File("CET.dpkg-new"));
        Assert.Empty(Read(NamedTimeZones.Identify(folder.Path)));
        File.Move(folder.File("CET.dpkg-new"), folder.File("CET"));
        Assert.Empty(Read(before));
        Assert.Equal(["CET", "UTC"], Read(NamedTimeZones.Identify(folder.Path)));

        string[] Read(ZoneFiles files) =>
            [.. ZoneScript.Parse(NamedTimeZones.ReadAll(MysqldOnThisMachine.Mysqld, files, folder.Path)).Select(zone => zone.Name)];
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public void Any_zones_are_parsed_with_digests_that_differ_exactly_if_their_rules_do()
    {
        var random = new Random(1);
        var written = Enumerable.Range(0, 300)
            .Select(_ => (Name: "Z" + random.GetString("aZ09/_+-()", random.Next(30)), Hours: random.Next(-12, 13))).ToList();
        var script = Script(string.Join(' ', written.Select(zone => $"{zone.Name}={zone.Hours}")));

        var parsed = ZoneScript.Parse(script);

        Assert.Equal(written.Select(zone => zone.Name), parsed.Select(zone => zone.Name));
        Assert.Equal(
            written.Select(zone => written.FindIndex(other => other.Hours == zone.Hours)),
            parsed.Select(zone => parsed.FindIndex(other => other.Digest == zone.Digest)));
    }

    private static async Task<ZonesLoaded> LoadAsync(TestNode node, string release, string zones) => (await node.Server.LoadTimeZonesAsync(
        new ZoneFiles(release, release + zones), () => Task.FromResult(Script(zones)), TestNode.Within(60))).OrThrow();

    private static async Task<DateTimeOffset?> ChangedAtAsync(TestNode node) =>
        (await node.Server.InspectAsync(TimeZones.ReplacedSinceStartAsync, TestNode.Within(40))).OrThrow();

    private static async Task<string> HoursAsync(TestNode node, string zones)
    {
        var hours = zones.Split(' ').Select(zone => $"IFNULL(HOUR(CONVERT_TZ('2026-01-01', '+00:00', '{zone}')), '-')");
        await using var connection = await node.AgentAsync();
        return (await connection.RowAsync($"SELECT CONCAT_WS(' ', {string.Join(", ", hours)})")).First;
    }

    /// <summary>In the output format of mysql_tzinfo_to_sql.</summary>
    private static string Script(string zones) => string.Concat(zones.Split(' ').Select(zone => zone.Split('=')).Select(zone => $"""
        INSERT INTO time_zone (Use_leap_seconds) VALUES ('N');
        SET @time_zone_id= LAST_INSERT_ID();
        INSERT INTO time_zone_name (Name, Time_zone_id) VALUES ('{zone[0]}', @time_zone_id);
        INSERT INTO time_zone_transition_type (Time_zone_id, Transition_type_id, Offset, Is_DST, Abbreviation) VALUES
         (@time_zone_id, 0, {int.Parse(zone[1], System.Globalization.CultureInfo.InvariantCulture) * 3600}, 0, 'X')
        ;

        """));

    private async Task<TestNode> LeaderAsync()
    {
        var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(0);
        return node;
    }
}
