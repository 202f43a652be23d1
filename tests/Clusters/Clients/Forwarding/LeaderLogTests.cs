using System.Text.Json;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Clusters.Sessions;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Forwarding;

[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class LeaderLogTests(SandboxCluster cluster) : SessionStory(cluster)
{
    private const int Refused = 1227;
    private const string User = "log_reader";

    [Fact]
    public async Task A_reader_of_the_log_is_served_by_followers_and_refused_by_each_leader_which_names_port_6451()
    {
        using var added = JsonDocument.Parse(await MysqlhaAsync("user", "add", User, "--for", "cdc", "--json"));
        var password = added.RootElement.GetProperty("password").GetString()!;
        try
        {
            Assert.Equal((Refused, Refused), (await TryAsync(Leader, 3306), await TryAsync(Leader, 6446)));
            var former = Leader;
            var number = (Status.LeaderNumber % 3) + 1;
            var next = SandboxCluster.AddressOf(number);
            await Eventually.HoldsAsync("the follower has the account", async () =>
                await Cluster.ReadAsync(number, $"SELECT COUNT(*) FROM mysql.user WHERE User = '{User}' AND Repl_slave_priv = 'Y'") is [1]);
            using var reader = await LogReader.LogInAsync(next, 3306, User, password);
            Assert.Equal(0, await reader.BeginAsync());
            var reading = reader.ReadToEndAsync("from the new leader");

            await SwitchOverWithAsync(next);
            await Admin.DoAsync("INSERT t (v) VALUES ('from the new leader')");

            Assert.False(await reading.WaitAsync(TimeSpan.FromSeconds(60)));
            Assert.Equal((Refused, 0, 0), (await TryAsync(next, 3306), await TryAsync(former, 3306), await TryAsync(next, 6451)));
            await Eventually.HoldsAsync("status names the reader and its port", async () =>
                (await MysqlhaProgram.RunAsync("status")).Output.Split('\n').Any(line =>
                    line.Contains($"{User}@", StringComparison.Ordinal) && line.Contains("port 6451", StringComparison.Ordinal)));
        }
        finally
        {
            _ = await MysqlhaAsync("user", "remove", User, "--yes");
        }

        Task<int> TryAsync(string node, int port) => LogReader.TryAsync(node, port, User, password);
    }
}
