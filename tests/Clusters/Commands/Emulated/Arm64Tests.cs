using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Guard;
using MySqlHa.Linux;
using MySqlHa.Machines.Hosts;
using MySqlHa.Model;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Emulated;

/// <summary>
/// Runs the arm64 package's agent under QEMU. The servers and the cluster's guards run natively: QEMU reports a process start time that can
/// differ from the kernel's by a tick, so an agent would consider an emulated guard dead.
/// </summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
[Trait(Lane.Name, Lane.Host)]
public sealed class Arm64Tests(EmulatorFixture fixture, ITestOutputHelper output) : OwnCluster, IClassFixture<EmulatorFixture>
{
    private const double Timeout = 300;

    private static readonly int[] Lasts = [231, 232, 233];

    private readonly List<Process> _processes = [];

    public override async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        await base.DisposeAsync();
    }

    [Fact(Skip = "needs root, x64 and Linux 6.7", SkipUnless = nameof(Has.Emulator), SkipType = typeof(Has))]
    public async Task Three_agents_keep_every_row_through_a_switchover_and_a_killed_leader()
    {
        AddNodes(Lasts);
        var native = Nodes[0].Program;
        Nodes.ForEach(node => Boot(node, native));
        var first = await AllHealthyAsync();
        Assert.All(Nodes, node => Assert.Equal("qemu-aarch64-static", Path.GetFileName(new FileInfo($"/proc/{node.Pid}/exe").LinkTarget)));

        // Through the proxies: epoll's events have a different layout on arm64.
        var (user, password) = first.Account();
        await using var writers = await WritersProbe.StartAsync(
            (last, within) => SqlClient.OpenAsync(MysqlDriver.Remote(AgentNode.Address(last), 6446, user, password), within),
            Lasts,
            first.Last,
            pause: TimeSpan.FromMilliseconds(50),
            nodeOf: connection => SandboxCluster.NodeOfAsync(connection, Lasts, AgentNode.Address),
            timeout: 5);

        var second = Nodes.First(node => node != first);
        var result = await Shell.RunAsync(
            fixture.Program[0], [.. fixture.Program.Skip(1), "switchover", "--to", second.Host], folder: first.Directory);
        Assert.True(result.Good, $"{result.Out}{result.Error}\n{first.Printed}");
        await WrittenAsync(writers, by: last => last == second.Last);
        Assert.Same(second, await AllHealthyAsync());

        await second.KillAsync();
        await WrittenAsync(writers, by: last => last != second.Last);
        Boot(second, native);
        Assert.NotSame(second, await AllHealthyAsync());

        await writers.EveryRowIsEverywhereAsync([.. Nodes.Select(node => node.Host)], user, password);
        output.WriteLine($"{writers.Count} acknowledged rows are on all nodes");
    }

    [Fact(Skip = "needs root, x64 and Linux 6.7", SkipUnless = nameof(Has.Emulator), SkipType = typeof(Has))]
    public async Task A_guard_kills_at_its_deadline_and_not_before()
    {
        var run = Directory.CreateDirectory(Path.Combine(Home, "run")).FullName;
        using var orders = GuardFiles.Orders(run);
        using var signs = GuardFiles.Signs(run);
        var server = Start(["sleep", "3600"]);
        _ = Start([.. fixture.Program, "guard", "--data", Home]);
        var order = new GuardDeadline(BootClock.Now, ProcessName.Of(server.Id), Instant.Never);
        orders.Write(order.Line(BootClock.BootId));
        await Eventually.HoldsAsync(
            "the guard answers", () => GuardStatus.Parse(signs.Read(), BootClock.BootId)?.Covers(order) == true, Timeout);

        order = order with { At = BootClock.Now, FenceAt = BootClock.Now + TimeSpan.FromSeconds(3) };
        orders.Write(order.Line(BootClock.BootId));
        await server.WaitForExitAsync().WaitAsync(TimeSpan.FromSeconds(15));
        Assert.True(order.IsDue(BootClock.Now), "the guard killed before the deadline");
        Assert.Equal(128 + 9, server.ExitCode);
    }

    private void Boot(AgentNode node, IReadOnlyList<string> guard)
    {
        // Code that runs for the first time has to be translated, which may take longer than a short lease.
        node.Configure("guard: service", "timing: wan");
        _ = Directory.CreateDirectory(node.Data);
        _ = Start([.. guard, "guard", "--data", node.Data]);
        node.Program = fixture.Program;
        node.Start();
    }

    private Process Start(string[] words)
    {
        _processes.Add(Process.Start("/bin/sh", ["-c", "exec \"$@\" >/dev/null", "sh", .. words]));
        return _processes[^1];
    }

    /// <summary>Waits until a matching node has acknowledged rows that are sent from now on.</summary>
    private async Task WrittenAsync(WritersProbe writers, Func<int, bool> by)
    {
        var now = Stopwatch.GetTimestamp();
        await Nodes.First(node => node.IsRunning).UntilAsync(
            "the next leader acknowledges rows", () => Task.FromResult(writers.Leaders(now).Intersect(Lasts).Any(by)), Timeout);
        await writers.ProgressAsync(Stopwatch.GetTimestamp(), Timeout);
    }

    /// <summary>Waits until every node reports all nodes healthy, and returns the leader.</summary>
    private async Task<AgentNode> AllHealthyAsync()
    {
        var leader = "";
        foreach (var node in Nodes)
        {
            await node.UntilAsync(
                "all are ok", async () => await HealthyAsync(node) == Nodes.Count && (leader = await node.LeaderAsync()) != "", Timeout);
        }

        return Nodes.Single(node => node.Host == leader);

        static async Task<int> HealthyAsync(AgentNode node) => (await node.ViewAsync()).GetProperty("members").EnumerateArray()
            .Count(member => member.GetProperty("health").GetString() == "ok" && member.GetProperty("role").GetString() != "none");
    }
}
