using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using MySqlHa.Infra;
using MySqlHa.Machines.Engine;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Infra.Cli;
using MySqlHa.Tests.Support;
using Pulumi;
using Xunit;
using Plan = MySqlHa.Infra.Plan;

namespace MySqlHa.Tests.Machines;

/// <summary>The README's commands under Pulumi's own CLI on booted machines: for a new stack, and for those of releases.</summary>
[Collection("machines")]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class PulumiOnMachinesTests : IAsyncLifetime
{
    private const BindingFlags DoNotWrap = BindingFlags.DoNotWrapExceptions | BindingFlags.Public | BindingFlags.Instance;
    private const string MysqldStart = "cut -d ' ' -f 1,22 $(grep -lsx mysqld /proc/[0-9]*/comm | sed s/comm/stat/)";

    private readonly StackFixture _fixture = new();
    private readonly TemporaryDirectory _release = new();
    private Type _program = typeof(ClusterStack);
    private StateFile _state = null!;

    public static bool CanRun => Has.Machines && Has.Releases && Has.PulumiCli;

    public ValueTask InitializeAsync() => _fixture.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        await _fixture.ExplainFailureAsync();
        await _fixture.DisposeAsync();
        _release.Dispose();
    }

    [Fact(Skip = "needs machines, Pulumi and git's whole history", SkipUnless = nameof(CanRun))]
    public async Task A_new_stack_is_closed_survives_its_leader_and_is_destroyed()
    {
        await using var pulumi = await StartAsync(Repository.Root);
        await UpAsync(pulumi);
        await _fixture.AssertClosedAsync();
        var leader = _fixture.At(await pulumi.RunAsync("stack output leaderIp"));

        await using var writer = await RowWriter.StartAsync(_fixture);
        await AwaitRowsAsync(writer);
        await leader.PowerOffAsync();
        await AwaitRowsAsync(writer);
        await writer.NothingIsLostAsync(atLeast: 100);

        _ = await pulumi.RunAsync("destroy --yes");
        Assert.Empty(_fixture.Machines);
    }

    [Theory(Skip = "needs machines, Pulumi and git's whole history", SkipUnless = nameof(CanRun))]
    [InlineData("0.6.0", false)]
    [InlineData("0.4.0", true)]
    public async Task The_stack_of_a_release_is_upgraded_under_writes_and_keeps_every_row(string version, bool mustStop)
    {
        var commit = Repository.Lines("tests/Clusters/Node/Rolling/releases").Select(l => l.Split(' ')).Single(l => l[0] == version)[1];
        _program = await ReleasedProgram.BuildAsync(commit, _release);
        await using var pulumi = await StartAsync(_release.Path);
        _ = await pulumi.RunAsync("config set agentArchive", await AgentPackage.OfReleaseAsync(version, commit, _release.Path));
        await UpAsync(pulumi);
        await using var writer = await RowWriter.StartAsync(_fixture);
        await AwaitRowsAsync(writer);
        var servers = await ServersAsync();

        _program = typeof(ClusterStack);
        _ = await pulumi.RunAsync("config rm-all agentArchive sshFrom censusFrom");
        if (mustStop)
        {
            var state = await pulumi.RunAsync("stack export");
            Assert.Contains("acceptInterruption is not set", await pulumi.RefusedAsync("up --yes"), StringComparison.Ordinal);
            Assert.Equal(state, await pulumi.RunAsync("stack export"));
            await AssertMachineRefusesAsync(accepts: "false", "pulumi config set acceptInterruption true");
            _ = await _fixture.ExecAsync(_fixture.Leader(), "sudo mysqlha pause");
            await AssertMachineRefusesAsync(accepts: "true", "the cluster is paused");
            _ = await _fixture.ExecAsync(_fixture.Leader(), "sudo mysqlha resume");
            _ = await pulumi.RunAsync("config set acceptInterruption true");
        }

        await UpAsync(pulumi);
        await AwaitRowsAsync(writer);
        await writer.NothingIsLostAsync(atLeast: 100);
        await _fixture.AssertClosedAsync();
        Assert.Equal(mustStop ? [] : servers, (await ServersAsync()).Intersect(servers));
        foreach (var machine in _fixture.Machines)
        {
            Assert.Contains(Repository.Version, await _fixture.ExecAsync(machine, "mysqlha version"), StringComparison.Ordinal);
            Assert.Equal("enabled", await _fixture.ExecAsync(machine, "systemctl is-enabled mysqlha"));
        }

        _ = await pulumi.RunAsync("config set acceptInterruption false");
        await UpAsync(pulumi);
        Assert.Empty(await pulumi.StepsAsync());
    }

    private static Task AwaitRowsAsync(RowWriter writer)
    {
        var wanted = writer.Count + 50;
        return Eventually.ReadAsync("more rows are acknowledged", () => Task.FromResult(writer.Count), count => count >= wanted, 60);
    }

    /// <summary>Each machine checks by itself before any node is stopped.</summary>
    private async Task AssertMachineRefusesAsync(string accepts, string reason)
    {
        var keys = new Dictionary<string, string> { ["acceptInterruption"] = accepts, ["network"] = $"{_fixture.Network}" };
        var plan = Plan.ClusterPlan.Of(Plan.SettingsReader.Read("dev", "eu-central-1", keys));
        var node = plan.Nodes.Single(one => one.Name == _fixture.Leader().Record.Name);
        var stage = Plan.Steps.Stage(plan, node, Plan.Release.Of(plan, node, "new"));
        var result = await _fixture.SshAsync(_fixture.Leader(), Plan.Shell.Runner, stage);
        Assert.False(result.Good);
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
    }

    /// <summary>Each node's mysqld, with its process id and start time.</summary>
    private async Task<string[]> ServersAsync() => await Task.WhenAll(_fixture.Machines.Select(async machine =>
        $"{machine.Record.Name} {await _fixture.ExecAsync(machine, MysqldStart)}"));

    private async Task UpAsync(PulumiCli pulumi)
    {
        _ = await pulumi.RunAsync("up --yes");
        _state.SetOutputs(JsonNode.Parse(await pulumi.RunAsync("stack output --json --show-secrets"))!.AsObject());
    }

    /// <summary>Sets only what this host needs in place of AWS, and lets the test's clients in.</summary>
    private async Task<PulumiCli> StartAsync(string project)
    {
        var root = new MachineRoot(Repository.Root);
        await root.InstallToolsAsync();
        _ = Directory.CreateDirectory(_fixture.Place.Home);
        await new MachineNetwork(_fixture.Place).UpAsync(_fixture.Network);
        _state = _fixture.State;
        var providers = Providers.All(
            _fixture.Place, root, $"{_fixture.Network}", new Dictionary<string, MachineFault>(), new EngineLog(TextWriter.Null));
        var services = new ServiceCollection().AddTransient(_ => (Stack)Activator.CreateInstance(_program, DoNotWrap, null, null, null)!);
        var pulumi = await PulumiCli.StartAsync(
            new ProviderService(providers, _state, (token, given) => ProviderCalls.Answer(token, given, _state)),
            () => Deployment.RunAsync<Stack>(services.BuildServiceProvider()),
            project);
        var isX64 = RuntimeInformation.OSArchitecture == Architecture.X64;
        string[] settings =
        [
            $"network={_fixture.Network}", "dataGb=10", "backup.to=none", $"clientsFrom[0]={MachineNetwork.Gateway(_fixture.Network)}/32",
            $"architecture={(isX64 ? "x64" : "arm64")}", $"instanceType={(isX64 ? "t3" : "t4g")}.small",
        ];
        _ = await pulumi.RunAsync("config set-all --path", [.. settings.Select(setting => $"--plaintext={setting}")]);
        return pulumi;
    }
}
