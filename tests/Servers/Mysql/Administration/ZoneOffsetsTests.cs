using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

public sealed class ZoneOffsetsTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    /// <summary>Phoenix and Denver differ only in summer, Seoul and Tokyo only in the past. Dublin's rules count from its summer.</summary>
    private static readonly string[] Zones =
    [
        "UTC", "-03:30", "Asia/Tokyo", "Asia/Seoul", "America/Denver", "America/Phoenix", "Europe/Dublin", "Europe/Berlin",
        "Australia/Lord_Howe", "Africa/Casablanca",
    ];

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_server_fits_only_the_zone_that_it_was_given_and_a_server_in_the_found_zone_is_equal()
    {
        await using var node = await TestNode.StartAsync(template, 87);
        foreach (var zone in Zones)
        {
            var offsets = await MeasureAsync(node, zone);

            Assert.Equal([zone], Zones.Where(offsets.Fits));
            Assert.True(ServerZone.IsKnown(offsets.Name()!), zone);
            Assert.Equal(offsets, await MeasureAsync(node, offsets.Name()!));
        }
    }

    private static async Task<ZoneOffsets> MeasureAsync(TestNode node, string zone)
    {
        await node.KillAsync();
        node.Options = node.Options with { Settings = node.Options.Settings.SetItem(SettingsRecord.ZoneKey, zone) };
        await node.StartAgainAsync();
        await using var server = await node.AgentAsync();
        return ZoneOffsets.Of(await server.RowAsync(ZoneOffsets.OfSystem));
    }
}
