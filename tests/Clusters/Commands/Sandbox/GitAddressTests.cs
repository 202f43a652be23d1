using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Clusters.Stories;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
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
    public async Task A_clone_makes_a_cluster_that_imports_a_site_and_keeps_all_rows_through_a_lost_leader()
    {
        Assert.SkipUnless(Has.ApplicationExtras, "needs tools/fetch-applications --extras");
        using var terminal = new Terminal();
        await using var old = new OldServer();
        await old.StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, gtids: true);
        var dump = await WordPressDump.MakeAsync(old, terminal);

        var job = new MainJob(SandboxAsync);
        Assert.Contains("to write:", await job.RunAsync("up"), StringComparison.Ordinal);
        await job.ImportAndLoseLeaderAsync(dump);
    }

    [Fact(Skip = "needs a git clone", SkipUnless = nameof(Has.Git), SkipType = typeof(Has))]
    public async Task A_clone_serves_the_component_as_pulumi_starts_it()
    {
        _ = await MustAsync(Path.Combine(Clone, "tools", "packages"));
        // The language host builds the project beside that file, and runs it. The real SDK would need an engine; the stand-in names what
        // it would serve.
        Assert.Equal("runtime: dotnet", (await File.ReadAllTextAsync(Path.Combine(Clone, "infra/Plugin/PulumiPlugin.yaml"))).Trim());
        var served = await MustAsync("dotnet", "run", "--project", "infra/Plugin", "--property:PulumiPackages=double");
        Assert.Equal("mysqlha:index:MySqlCluster", served.Trim());
    }

    private async Task<(int Exit, string Output, string Errors)> SandboxAsync(params string[] words)
    {
        var result = await RunAsync(Path.Combine(Clone, "sandbox"), [words[0], "--base-ip", BaseIp, .. words[1..]]);
        return (result.ExitCode, result.Out, result.Error);
    }

    private Task<ShellResult> RunAsync(string program, string[] words) =>
        Shell.RunAsync("env", ["-u", TestedAgent.Variable, "-u", "MYSQLHA_SANDBOX_HOME", program, .. words], folder: Clone);

    private async Task<string> MustAsync(string program, params string[] words)
    {
        var result = await RunAsync(program, words);
        Assert.True(result.Good, $"{program} {string.Join(' ', words)}: {result.Out}{result.Error}");
        return result.Out;
    }
}
