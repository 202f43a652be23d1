using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Linking;

/// <summary>What <c>link check</c> and <c>link start</c> find on a source. A new check gets a row here.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class SourceCheckTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    /// <summary>A statement on the source, a part of the obstacle that it causes, and the statement that removes it.</summary>
    private static readonly (string Cause, string Obstacle, string Remedy)[] Rows =
    [
        ("SET GLOBAL binlog_format = STATEMENT", "set binlog_format=ROW", "SET GLOBAL binlog_format = ROW"),
        ("SET GLOBAL read_only = ON", "the source is read-only", "SET GLOBAL read_only = OFF"),
        ("CREATE TABLE s.plain (id INT PRIMARY KEY) ENGINE = MyISAM", "s.plain", "DROP TABLE s.plain"),
    ];

    [Fact]
    public async Task Each_obstacle_is_named_alone_and_is_gone_after_its_remedy_and_then_drawn_rights_move()
    {
        await using var source = new OldServer { BindAddress = template.NodeOptions(159).Host };
        await source.StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, gtids: false);
        await source.DoAsync("CREATE SCHEMA s");
        await using var cluster = await TestNode.StartAsync(template, 158);
        await cluster.LeadAsync(0);
        using var link = new LinkedServer(cluster, source);

        foreach (var (cause, obstacle, remedy) in Rows)
        {
            await source.DoAsync(cause);
            var findings = await link.StartAsync();
            Assert.Contains(obstacle, Assert.Single(findings.Obstacles), StringComparison.Ordinal);
            await source.DoAsync(remedy);
        }

        // This begins with a check that finds no obstacle.
        await new RightsMove(source, cluster, link).RunAsync(Enumerable.Range(0, 6), isLiteral: false);
    }
}
