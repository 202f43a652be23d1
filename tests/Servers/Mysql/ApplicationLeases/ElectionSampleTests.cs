using System.Data.Common;
using System.Text.RegularExpressions;
using MySqlHa.Connections;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.ApplicationLeases;

/// <summary>Tests the sample code in docs/applications/election.md.</summary>
[Collection(ElectionServer.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed partial class ElectionSampleTests(ElectionServer server)
{
    [Fact]
    public async Task The_sample_leads_hands_over_and_stops_by_itself()
    {
        await using var database = new Database(server);
        var lease = TimeSpan.FromSeconds(5);
        var (one, other) = (new Election(database, "sample", "one", lease), new Election(database, "sample", "other", lease));
        await one.CampaignAsync(CancellationToken.None);
        await other.CampaignAsync(CancellationToken.None);
        Assert.Equal((true, false, 1L), (one.Leading, other.Leading, one.Term));
        await Eventually.HoldsAsync("the other candidate takes over", async () =>
        {
            await other.CampaignAsync(CancellationToken.None);
            Assert.False(one.Leading && other.Leading);
            return other.Leading;
        }, seconds: 20);

        Assert.Equal((false, 2L), (one.Leading, other.Term));
    }

    [Fact]
    public void The_documentation_shows_the_class_that_is_tested()
    {
        var shown = CSharp().Match(File.ReadAllText(Path.Combine(Repository.Root, "docs/applications/election.md"))).Groups[1].Value;
        var tested = File.ReadAllText(Path.Combine(Repository.Root, "tests/Servers/Mysql/ApplicationLeases/Election.cs"));
        Assert.Contains(shown.Trim(), tested, StringComparison.Ordinal);
        Assert.Contains("CampaignAsync", shown, StringComparison.Ordinal);
    }

    [GeneratedRegex(@"```csharp\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex CSharp();

    /// <summary>Stands in for the data source of an application's driver.</summary>
    private sealed class Database(ElectionServer server) : DbDataSource
    {
        public override string ConnectionString => "";

        protected override DbConnection CreateDbConnection() => server.Application();

        protected override async ValueTask<DbConnection> OpenDbConnectionAsync(CancellationToken cancellationToken = default)
        {
            var connection = CreateDbConnection();
            await MysqlDriver.OpenAsync(connection);
            return connection;
        }
    }
}
