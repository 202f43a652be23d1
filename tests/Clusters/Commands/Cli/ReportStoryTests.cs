using System.IO.Compression;
using System.Text.Json;
using MySqlHa.Linux;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Clusters.Sessions;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Cli;

/// <summary><c>mysqlha report</c> on a cluster whose logs have values of rows.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class ReportStoryTests(SandboxCluster cluster) : SessionStory(cluster)
{
    private const string Planted = "PLANTED";

    [Fact]
    public async Task A_report_has_the_logs_of_all_nodes_but_no_secret_and_no_value()
    {
        using var folder = new TemporaryDirectory();
        await Admin.DoAsync("CREATE TABLE planted (v VARCHAR(40) PRIMARY KEY)");
        await Admin.DoAsync($"INSERT INTO planted VALUES ('O''{Planted}\\n{Planted}')");
        await Admin.DoAsync("CREATE EVENT plants ON SCHEDULE AT NOW() DO INSERT INTO planted SELECT v FROM planted");
        var log = Path.Combine(DataOf(Status.LeaderNumber), "mysqld.log");
        await Eventually.HoldsAsync("mysqld logs the value", () => File.ReadAllText(log).Contains(Planted, StringComparison.Ordinal));
        using var added = JsonDocument.Parse(await MysqlhaAsync("user", "add", "reporter", "--for", "reader", "--json"));
        _ = await MysqlhaAsync("user", "remove", "reporter", "--yes");

        _ = await MysqlhaAsync("report", "--since", "2h", "--out", folder.File("report.zip"));

        await ZipFile.ExtractToDirectoryAsync(folder.File("report.zip"), folder.File("out"));
        string Read(string name) => File.ReadAllText(Path.Combine(folder.File("out"), name));
        foreach (var node in SandboxCluster.Numbers)
        {
            Assert.Contains("started (pid", Read($"{node}-node{node}/agent.log"), StringComparison.Ordinal);
            Assert.Contains("ready for connections", Read($"{node}-node{node}/mysqld.log"), StringComparison.Ordinal);
            Assert.Contains("gtid_mode = ON", Read($"{node}-node{node}/my.cnf"), StringComparison.Ordinal);
            Assert.Contains("user add reporter", Read($"{node}-node{node}/events.json"), StringComparison.Ordinal);
        }

        var all = string.Concat(Directory.GetFiles(folder.File("out"), "*", SearchOption.AllDirectories).Select(File.ReadAllText));
        Assert.Contains($"[{Schema}.plants]", all, StringComparison.Ordinal);
        using var local = JsonDocument.Parse(DurableFile.ReadChecked(Path.Combine(DataOf(1), "state/local.json")));
        string[] secrets =
        [
            Planted, App.Password, added.RootElement.GetProperty("password").GetString()!, "PRIVATE KEY", "MYSQLHA-RING-KEY", "mhr_",
            local.RootElement.GetProperty("clusterSecret").GetString()!,
        ];
        Assert.All(secrets, secret => Assert.DoesNotContain(secret, all, StringComparison.Ordinal));
    }
}
