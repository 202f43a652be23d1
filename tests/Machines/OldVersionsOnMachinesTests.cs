using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>A new stack from an old configuration, as in an emergency.</summary>
[Collection("machines")]
[TestMethodOrderer(typeof(StoryOrder))]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class OldVersionsOnMachinesTests(StackFixture fixture) : IClassFixture<StackFixture>, IAsyncDisposable
{
    public static bool CanRun => Has.Machines && Has.Releases;

    public ValueTask DisposeAsync() => fixture.ExplainFailureAsync();

    [Fact(Skip = "needs machines and git's whole history", SkipUnless = nameof(CanRun))]
    [Step(1)]
    public async Task A_released_agent_and_a_dropped_MySQL_give_a_node_and_a_warning()
    {
        using var folder = new TemporaryDirectory();
        var release = Repository.Lines("tests/Clusters/Node/Rolling/releases").Last(line => line.Length > 0).Split(' ');
        var packages = Path.Combine(Programs.Tool("machine-root --where")!, "var/cache/apt/archives");
        var offered = Path.GetFileName(Directory.GetFiles(packages, "mysql-server-core_*")[0]).Split('_')[1];
        var dropped = $"{string.Join('.', offered.Split('.')[..2])}.0-0";
        var (good, told) = await fixture.UpAsync(new Dictionary<string, string>
        {
            ["nodes"] = "1",
            ["agentArchive"] = await AgentPackage.OfReleaseAsync(release[0], release[1], folder.Path),
            ["mysqlVersion"] = dropped,
        });
        Assert.True(good, told);

        await using var connection = await fixture.ConnectToLeaderAsync();
        var real = connection.ServerVersion;
        Assert.Contains($"node1: running MySQL {real}", told, StringComparison.Ordinal);
        Assert.StartsWith($"mysqlVersion is {dropped}, but the nodes run {real}", fixture.Output("mysqlUpdate"), StringComparison.Ordinal);
        Assert.Contains(release[0], await fixture.ExecAsync(fixture.Leader(), "mysqlha version"), StringComparison.Ordinal);
        _ = await SqlClient.DoAsync(connection, "CREATE DATABASE kept", within: 10);
    }

    [Fact(Skip = "needs machines and git's whole history", SkipUnless = nameof(CanRun))]
    [Step(2)]
    public async Task A_rollout_repairs_the_files_that_a_power_cut_has_emptied()
    {
        const string Files = "/etc/mysqlha/ring.key /etc/mysqlha/agent.yaml /opt/mysqlha/fence /etc/systemd/system/mysqlha*.service";
        using var folder = new TemporaryDirectory();
        var machine = fixture.Leader();
        var before = await fixture.ExecAsync(machine, $"sudo sha256sum {Files}");
        _ = await fixture.ExecAsync(machine, $"sudo truncate -s 0 {Files}");
        await machine.PowerOffAsync();

        var package = await AgentPackage.OfStackAsync(folder.Path);
        var (good, told) = await fixture.UpAsync(new Dictionary<string, string> { ["agentArchive"] = package });
        Assert.True(good, told);
        Assert.Equal(before, await fixture.ExecAsync(machine, $"sudo sha256sum {Files}"));
        await using var connection = await fixture.ConnectToLeaderAsync();
        _ = await SqlClient.DoAsync(connection, "CREATE TABLE kept.t (id INT PRIMARY KEY)", within: 10);
    }
}
