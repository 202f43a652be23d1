using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Clusters.Acceptance;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Sandbox;

/// <summary>
/// Tests a fresh git clone, without any other file of this checkout: the README's sandbox, and the component that <c>pulumi package add</c>
/// runs.
/// </summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
[Trait(Lane.Name, Lane.Host)]
public sealed class GitAddressTests : IAsyncLifetime
{
    private const string BaseIp = "127.0.0.91";

    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("mha-clone-");

    private string Clone => Path.Combine(_home.FullName, "MySqlHaStack");

    public async ValueTask InitializeAsync() => _ = await Shell.MustAsync("git", "clone", "-q", $"file://{Repository.Root}", Clone);

    public async ValueTask DisposeAsync()
    {
        if (Directory.Exists(Path.Combine(Clone, ".sandbox", BaseIp)))
        {
            _ = await SandboxAsync("down");
        }

        _home.Delete(recursive: true);
    }

    [Fact(Skip = "needs a git clone", SkipUnless = nameof(Has.Git), SkipType = typeof(Has))]
    public async Task A_clone_makes_a_cluster_that_replaces_its_leader_and_keeps_its_rows()
    {
        Assert.Contains("to write:", await SandboxAsync("up"), StringComparison.Ordinal);
        _ = await SqlAsync("CREATE DATABASE shop; CREATE TABLE shop.a (id INT PRIMARY KEY); INSERT shop.a VALUES (7)");
        _ = await SandboxAsync("kill", "leader", "--machine");
        // Until its lease is over, the others still name the lost node.
        string[] ask = ["mysql", "--base-ip", BaseIp, "leader", "--", "-e", "DO 0"];
        await Eventually.HoldsAsync(
            "another node leads", async () => (await RunAsync(Path.Combine(Clone, "sandbox"), ask)).Good, seconds: 60);
        Assert.Equal("7", (await SqlAsync("INSERT shop.a VALUES (8); SELECT MIN(id) FROM shop.a")).Trim());
    }

    [Fact(Skip = "needs a git clone", SkipUnless = nameof(Has.Git), SkipType = typeof(Has))]
    public async Task A_clone_serves_the_component_as_pulumi_starts_it()
    {
        _ = await MustAsync(Path.Combine(Clone, "tools", "packages"));
        // The language host builds the project beside that file, and runs it. The real SDK would need an engine; the stand-in names what
        // it would serve.
        foreach (var folder in new[] { "infra/Plugin", "." })
        {
            Assert.Equal("runtime: dotnet", (await File.ReadAllTextAsync(Path.Combine(Clone, folder, "PulumiPlugin.yaml"))).Trim());
            var served = await MustAsync("dotnet", "run", "--project", folder, "--property:PulumiPackages=double");
            Assert.Equal("mysqlha:index:MySqlCluster", served.Trim());
        }
    }

    private Task<string> SqlAsync(string sql) => SandboxAsync("mysql", "leader", "--", "-N", "-e", sql);

    private Task<string> SandboxAsync(string command, params string[] words) =>
        MustAsync(Path.Combine(Clone, "sandbox"), [command, "--base-ip", BaseIp, .. words]);

    private Task<ShellResult> RunAsync(string program, string[] words) =>
        Shell.RunAsync("env", ["-u", TestedAgent.Variable, "-u", "MYSQLHA_SANDBOX_HOME", program, .. words], folder: Clone);

    private async Task<string> MustAsync(string program, params string[] words)
    {
        var result = await RunAsync(program, words);
        Assert.True(result.Good, $"{program} {string.Join(' ', words)}: {result.Out}{result.Error}");
        return result.Out;
    }
}
