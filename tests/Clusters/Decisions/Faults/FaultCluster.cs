using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>
/// The sandbox cluster with more ways to inject faults. Each node has its own disk and wall clock if this machine supports that, single
/// packets can be dropped, and a signal reaches a process within a millisecond.
/// </summary>
public sealed class FaultCluster : SandboxCluster
{
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(2) };
    private readonly Dictionary<int, LoopDisk> _disks = [];
    private readonly Dictionary<int, NodeClock> _clocks = [];
    private readonly List<DbConnection> _holds = [];

    internal PacketRules Packets { get; } = new();

    /// <summary>The program with which dead agents are started; null: that of the sandbox.</summary>
    internal string? OtherAgent { get; set; }

    protected override bool CanBeRecreated => false; // its disks and clocks are repaired instead

    public override async ValueTask InitializeAsync()
    {
        LoopDisk.UnmountLeftovers(Path.Combine(Home, BaseIp));
        await BuildAsync();
        await RunAsync("down");
        if (LoopDisk.SkipReason is null)
        {
            foreach (var node in Numbers)
            {
                _disks[node] = new LoopDisk(Path.Combine(FolderOf(node), "data"));
            }
        }

        await base.InitializeAsync();
        if (NodeClock.SkipReason is null)
        {
            // "up" starts all nodes with the same environment, but each needs its own clock.
            await RunAsync("down", "--keep-data");
            foreach (var node in Numbers)
            {
                _clocks[node] = new NodeClock(Path.Combine(FolderOf(node), "clock"));
                await StartAsync(node);
            }

            _ = await HealthyAsync(within: 90);
        }
    }

    public override async ValueTask DisposeAsync()
    {
        await HealAsync();
        await RunAsync("down", "--keep-data");
        foreach (var disk in _disks.Values)
        {
            disk.Dispose();
        }

        await base.DisposeAsync();
        foreach (var clock in _clocks.Values)
        {
            clock.Dispose();
        }
    }

    internal LoopDisk Disk(int node) => _disks[node];

    internal void DelayEachSyncOfSlowDisks()
    {
        foreach (var disk in _disks.Values)
        {
            disk.DelayEachSyncIfSlow();
        }
    }

    internal override async Task HealAsync()
    {
        _holds.ForEach(h => Abandon(h));
        _holds.Clear();
        foreach (var node in Numbers)
        {
            SignalProxy(node, Signal.Continue);
        }

        foreach (var clock in _clocks.Values)
        {
            clock.Shift(TimeSpan.Zero);
        }

        foreach (var (node, disk) in _disks)
        {
            disk.ClearFaults();
            if (disk.Broken)
            {
                // The first scan can miss a process that was in the middle of an exec when its agent was killed.
                await Eventually.HoldsAsync("nothing runs on the disk", async () =>
                {
                    await KillNodeAsync(node);
                    return disk.TryUnmount();
                });
                disk.Repair();
            }
        }

        if (Has.Partitions)
        {
            await Packets.ClearAsync();
        }
    }

    /// <summary>Starts an agent as the sandbox does, but with the node's own clock.</summary>
    internal override async Task StartAsync(int node)
    {
        if (IsRunning(node))
        {
            return;
        }

        Launch(node);
        _ = await RunAsync("start", $"{node}"); // thaws it, and waits until it answers
    }

    /// <summary>Starts a dead agent that has its own clock, and does not wait for it.</summary>
    internal void Launch(int node)
    {
        if (Processes(node).Agents.Count == 0 && _clocks.TryGetValue(node, out var clock))
        {
            var start = new ProcessStartInfo("/bin/sh") { WorkingDirectory = FolderOf(node) };
            var program = OtherAgent ?? TestedAgent.OfSandbox;
            foreach (var word in (string[])["-c", "log=$1; shift; exec setsid env \"$@\" </dev/null >>\"$log\" 2>&1", "sh",
                Path.Combine(FolderOf(node), "agent.log"), .. InItsBoot(node), .. clock.Environment, program, "agent", "--config",
                Path.Combine(FolderOf(node), "agent.yaml")])
            {
                start.ArgumentList.Add(word);
            }

            Process.Start(start)!.Dispose();
        }
    }

    internal override async Task RestartAsync(int node)
    {
        var agents = Processes(node).Agents;
        foreach (var agent in agents)
        {
            _ = Signal.Send(agent, Signal.Terminate);
        }

        await WaitForExitAsync(agents, within: 10);
        await StartAsync(node);
    }

    /// <summary>
    /// These nodes stop at the same moment, lose what they have not synced, and have another boot id at their next start.
    /// </summary>
    internal void CutPower(params int[] nodes)
    {
        Array.ForEach(nodes, node => SendSignal(node, Signal.Stop, agent: true, mysqld: true, guard: true));
        foreach (var node in nodes)
        {
            Disk(node).CutPower();
            SendSignal(node, Signal.Kill, agent: true, mysqld: true, guard: true);
            File.WriteAllText(Path.Combine(FolderOf(node), "boot-id"), $"{Guid.NewGuid()}\n");
        }
    }

    /// <summary>Signals the node's processes directly, without the delay of a command.</summary>
    internal void SendSignal(int node, int signal, bool agent = false, bool mysqld = false, bool guard = false)
    {
        var processes = Processes(node);
        foreach (var process in (IEnumerable<LiveProcess>)[
            .. agent ? processes.Agents : [], .. guard ? processes.Guards : [], .. mysqld ? processes.Mysqlds : [],
            .. agent && mysqld ? processes.Proxies : []])
        {
            _ = Signal.Send(process, signal);
        }
    }

    internal static void SignalProxy(int node, int signal)
    {
        foreach (var proxy in Processes(node).Proxies)
        {
            _ = Signal.Send(proxy, signal);
        }
    }

    /// <summary>Waits until the other nodes report the leader of a later epoch. Polls rapidly so that the caller can act in time.</summary>
    internal async Task<int> SuccessorAsync(int leader, long epoch, double within)
    {
        var since = Stopwatch.GetTimestamp();
        while (true)
        {
            foreach (var node in Numbers.Where(n => n != leader))
            {
                try
                {
                    var view = await ViewAsync(node);
                    if (view.GetProperty("epoch").GetInt64() > epoch && view.TryGetProperty("leader", out var id)
                        && Member(view, id.GetString()) is { ValueKind: JsonValueKind.Object } member
                        && member.GetProperty("address").GetProperty("host").GetString() is var host
                        && Numbers.FirstOrDefault(n => AddressOf(n) == host) is > 0 and var found)
                    {
                        return found;
                    }
                }
                catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
                {
                    // Another one may answer.
                }
            }

            RequireTimeLeft(since, within, $"a node replaces node {leader}");
            await Task.Delay(2);
        }
    }

    /// <summary>Waits for a reaction of the cluster that a fault builds on.</summary>
    internal static async Task ReactionAsync(string what, double within, Func<Task<bool>> condition)
    {
        var since = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            RequireTimeLeft(since, within, what);
            await Task.Delay(10);
        }
    }

    /// <summary>This is no assertion, because an earlier fault of a storm may prevent the reaction.</summary>
    private static void RequireTimeLeft(long since, double within, string what)
    {
        if (Stopwatch.GetElapsedTime(since).TotalSeconds >= within)
        {
            throw new TimeoutException($"not within {within} s: {what}");
        }
    }

    /// <summary>Waits until a requested clone is running.</summary>
    internal Task CloningAsync(int node) => ReactionAsync($"node {node} clones", within: 60, async () =>
    {
        try
        {
            var view = await ViewAsync(node);
            return Member(view, view.GetProperty("self").GetString()).GetProperty("mysqld").ValueEquals("cloning");
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    });

    /// <summary>The table that is written to, for <see cref="BlockApplierAsync"/>.</summary>
    internal string LockedTable { get; set; } = "t.probe";

    /// <summary>
    /// Locks the writers' table on this follower until <see cref="HealAsync"/> or <see cref="UnblockAppliers"/>.
    /// The applier blocks, while the receiver keeps acknowledging.
    /// </summary>
    internal async Task BlockApplierAsync(int follower)
    {
        var connection = await ConnectAsync(follower, within: 5);
        _ = await DoAsync(connection, $"LOCK TABLES {LockedTable} READ", within: 5);
        _holds.Add(connection);
    }

    internal void UnblockAppliers()
    {
        _holds.ForEach(h => Abandon(h));
        _holds.Clear();
    }

    /// <summary>Sets a node's clock, and returns when both its mysqld and its agent use it.</summary>
    internal async Task SetClockAsync(int node, TimeSpan offset)
    {
        _clocks[node].Shift(offset);
        var since = Stopwatch.GetTimestamp();
        while (!Near(await MysqldTimeAsync(node), offset) || !Near(await AgentTimeAsync(node), offset))
        {
            RequireTimeLeft(since, 10, $"the clock of node {node} is set");
            await Task.Delay(100);
        }
    }

    /// <summary>The node's mount namespace must keep no other node's disk mounted, or that could not be repaired.</summary>
    private static string[] InItsBoot(int node) => !File.Exists(Path.Combine(FolderOf(node), "boot-id")) ? [] :
    [
        "unshare", "--mount", "sh", "-c",
        string.Concat(Numbers.Where(n => n != node).Select(n => $"umount --lazy ../node{n}/data; "))
            + "mount --bind boot-id /proc/sys/kernel/random/boot_id && exec env \"$@\"",
        "sh",
    ];

    private static JsonElement Member(JsonElement view, string? id) =>
        view.GetProperty("members").EnumerateArray().FirstOrDefault(m => m.GetProperty("id").GetString() == id);

    private static bool Near(DateTimeOffset? reported, TimeSpan offset) =>
        reported is { } time && (time - DateTimeOffset.UtcNow - offset).Duration() < TimeSpan.FromSeconds(30);

    private async Task<DateTimeOffset?> MysqldTimeAsync(int node) =>
        DateTimeOffset.FromUnixTimeSeconds((await ReadAsync(node, "SELECT UNIX_TIMESTAMP()"))[0]);

    private async Task<DateTimeOffset?> AgentTimeAsync(int node)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri($"http://{AddressOf(node)}:9631/health"));
        using var answer = await Http.SendAsync(request);
        return answer.Headers.Date;
    }

    /// <summary>Kills all processes of a node and waits until they have exited.</summary>
    internal async Task KillNodeAsync(int node)
    {
        for (var left = Processes(node).All.ToList(); left.Count > 0; left = [.. Processes(node).All])
        {
            left.ForEach(p => Signal.Send(p, Signal.Kill));
            await WaitForExitAsync(left, within: 10);
        }
    }

    private static async Task WaitForExitAsync(IReadOnlyList<LiveProcess> processes, double within)
    {
        var since = Stopwatch.GetTimestamp();
        while (processes.Any(p => p.Alive))
        {
            RequireTimeLeft(since, within, "the processes end");
            await Task.Delay(20);
        }
    }

    private static NodeProcesses Processes(int node) => NodeProcesses.Of(SandboxPlace.At(BaseIp, Home).Nodes[node - 1]);

    internal static string FolderOf(int node) =>
        Path.Combine(Home, BaseIp, string.Create(CultureInfo.InvariantCulture, $"node{node}"));
}
