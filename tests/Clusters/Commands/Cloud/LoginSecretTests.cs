using System.Text.Json;
using MySqlHa.Cloud;
using MySqlHa.Connections;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Cloud;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Cloud;

/// <summary>Runs <c>mysqlha aws-watch</c> for real nodes. MySQL judges the login that it stores.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class LoginSecretTests(SandboxCluster cluster)
{
    [Fact]
    public async Task The_stored_login_works_after_a_switchover_and_a_finished_rotation()
    {
        await using var aws = new LoopbackAws();
        await aws.StartAsync();
        var first = await StoreAndLogInAsync(aws);

        _ = await StackAlarms.OfSandbox.QuietDuringAsync(SandboxProgram.RunAsync("switchover"));
        _ = await cluster.HealthyAsync(within: 60);
        _ = await SandboxProgram.RunAsync("user", "rotate");
        _ = await SandboxProgram.RunAsync("user", "rotate", "--finish");

        Assert.True(first != await StoreAndLogInAsync(aws), "the secret still has the first password");
    }

    private static async Task WatchAsync(LoopbackAws aws, int node)
    {
        using var folder = new TemporaryDirectory();
        var host = SandboxCluster.AddressOf(node);
        var data = Path.Combine(SandboxCluster.Node(node).Directory, "data");
        var settings = new WatchSettings("eu-central-1", $"node{node}", data, folder.Path, "shop", Login: new("arn", host));
        await File.WriteAllTextAsync(folder.File("watch.json"), JsonSerializer.Serialize(settings, WatchJson.Default.WatchSettings));
        var ran = await Shell.RunAsync("env",
        [
            $"AWS_ENDPOINT_URL={aws.Address}", "AWS_EC2_METADATA_DISABLED=true", "AWS_ACCESS_KEY_ID=a", "AWS_SECRET_ACCESS_KEY=b",
            $"MYSQLHA_SANDBOX_HOME={SandboxCluster.Home}", $"HOME={folder.Path}", "no_proxy=127.0.0.1",
            .. TestedAgent.Command, "aws-watch", folder.File("watch.json"), "--address", host,
        ]);
        Assert.True(ran.Good, $"{ran}");
        Assert.Equal(("1", "1"), (aws.Metrics["Leader"], aws.Metrics["Reporting"]));
    }

    private async Task<string> StoreAndLogInAsync(LoopbackAws aws)
    {
        var leader = (await cluster.ReadyAsync(within: 120)).LeaderNumber;
        foreach (var node in SandboxCluster.Numbers)
        {
            await WatchAsync(aws, node);
        }

        var login = aws.Login!;
        var password = $"{login["password"]}";
        await using var client = await SqlClient.OpenAsync(
            MysqlDriver.Remote($"{login["host"]}", (int)login["port"]!, $"{login["username"]}", password), within: 30);
        Assert.Equal(leader, await SandboxCluster.NodeOfAsync(client));
        return password;
    }
}
