using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Linking;

/// <summary><see cref="SourceCheckTests"/> runs a few seeds in the full tier.</summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class GeneratedRightsTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const int SeedsOfOneLink = 100;

    [Fact]
    public Task Rights_on_patterns_move_or_are_named() => MoveAsync(MysqldOnThisMachine.Mysqld, isLiteral: false);

    [Fact]
    public Task Rights_with_partial_revokes_move_or_are_named() => MoveAsync(MysqldOnThisMachine.Mysqld, isLiteral: true);

    [Fact(Skip = "needs micromamba", SkipUnless = nameof(Has.Mysql80), SkipType = typeof(Has))]
    public Task Rights_of_MySQL_8_0_move_or_are_named() => MoveAsync(Programs.Mysql80!, isLiteral: false);

    private async Task MoveAsync(string mysqld, bool isLiteral)
    {
        var first = Scale.Seed % 20_000 * 10_000;
        var count = Scale.Number("TEST_RIGHTS") ?? Scale.Of(nightly: 100, soak: 2000);
        foreach (var seeds in Enumerable.Range(first, count).Chunk(SeedsOfOneLink))
        {
            await using var source = new OldServer { BindAddress = template.NodeOptions(167).Host };
            await source.StartAsync(mysqld, isRds: false, gtids: false, $"--partial-revokes={(isLiteral ? "ON" : "OFF")}");
            await using var cluster = await TestNode.StartAsync(template, 166);
            await cluster.LeadAsync(0);
            using var link = new LinkedServer(cluster, source);
            await new RightsMove(source, cluster, link).RunAsync(seeds, isLiteral);
        }
    }
}
