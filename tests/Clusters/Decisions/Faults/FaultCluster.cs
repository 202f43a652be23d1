using System.Data.Common;
using System.Diagnostics;
using System.Text.Json;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using static MySqlHa.Tests.Fixtures.ClusterHarness.SandboxProgram;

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
                _disks[node] = new LoopDisk(Node(node).Data);
            }
        }

        await base.InitializeAsync();
        if (NodeClock.SkipReason is null)
        {
            // "up" starts all nodes with the same environment, but each needs its own clock.
            await RunAsync("down", "--keep-data");
            foreach (var node in Numbers)
            {
                _clocks[node] = new NodeClock(Path.Combine(Node(node).Directory, "clock"));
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
        UnblockAppliers();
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
                    await Node(node).KillAsync();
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
        _ = await RunAsync("start", $"{node}", "--no-wait"); // thaws it, and waits until it answers
    }

    /// <summary>Starts a dead agent that has its own clock, and does not wait for it.</summary>
    internal void Launch(int node)
    {
        if (Node(node).Processes.Agents.Count == 0 && _clocks.TryGetValue(node, out var clock))
        {
            var start = new ProcessStartInfo("/bin/sh") { WorkingDirectory = Node(node).Directory };
            var program = OtherAgent ?? TestedAgent.OfSandbox;
            foreach (var word in (string[])["-c", "log=$1; shift; exec setsid env \"$@\" </dev/null >>\"$log\" 2>&1", "sh",
                Node(node).LogFile, .. InItsBoot(node), .. clock.Environment, program, "agent", "--config",
                Node(node).ConfigFile])
            {
                start.ArgumentList.Add(word);
            }

            Process.Start(start)!.Dispose();
        }
    }

    internal override async Task RestartAsync(int node)
    {
        var agents = Node(node).Processes.Agents;
        foreach (var agent in agents)
        {
            _ = Signal.Send(agent, Signal.Terminate);
        }

        await ClusterNode.UntilEndedAsync(agents);
        await StartAsync(node);
    }

    /// <summary>
    /// These nodes stop at the same moment, lose what they have not synced, and have another boot id at their next start.
    /// </summary>
    internal void CutPower(params int[] nodes)
    {
        Array.ForEach(nodes, node => Node(node).SendSignal(Signal.Stop, agent: true, mysqld: true, guard: true));
        foreach (var node in nodes)
        {
            Disk(node).CutPower();
            Node(node).SendSignal(Signal.Kill, agent: true, mysqld: true, guard: true);
            File.WriteAllText(Path.Combine(Node(node).Directory, "boot-id"), $"{Guid.NewGuid()}\n");
        }
    }

    internal static void SignalProxy(int node, int signal)
    {
        foreach (var proxy in Node(node).Processes.Proxies)
        {
            _ = Signal.Send(proxy, signal);
        }
    }

    /// <summary>Waits until the other nodes report the leader of a later epoch. Polls rapidly so that the caller can act in time.</summary>
    internal static async Task<int> SuccessorAsync(int leader, long epoch, double within)
    {
        var successor = 0;
        await ReactionAsync($"a node replaces node {leader}", within, IsReportedAsync, every: TimeSpan.FromMilliseconds(2));
        return successor;

        async Task<bool> IsReportedAsync()
        {
            foreach (var node in Numbers.Where(n => n != leader))
            {
                successor = await TryViewAsync(node) is { } view ? LeaderAfter(epoch, view) : 0;
                if (successor > 0)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Waits for a reaction that a fault builds on. This is no assertion: an earlier fault of a storm may prevent it.</summary>
    internal static async Task ReactionAsync(string what, double within, Func<Task<bool>> condition, TimeSpan? every = null)
    {
        if (!await Eventually.HoldsInTimeAsync(condition, within, every))
        {
            throw new TimeoutException($"not within {within} s: {what}");
        }
    }

    /// <summary>Waits until a requested clone is running.</summary>
    internal static Task CloningAsync(int node) => ReactionAsync($"node {node} clones", within: 60, async () =>
        await TryViewAsync(node) is { } view
        && Member(view, view.GetProperty("self").GetString()).GetProperty("mysqld").ValueEquals("cloning"));

    /// <summary>The table that is written to, for <see cref="BlockApplierAsync"/>.</summary>
    internal string LockedTable { get; set; } = "t.probe";

    /// <summary>
    /// Locks the writers' table on this follower until <see cref="HealAsync"/> or <see cref="UnblockAppliers"/>.
    /// The applier blocks, while the receiver keeps acknowledging.
    /// </summary>
    internal async Task BlockApplierAsync(int follower)
    {
        var connection = await ConnectAsync(follower, within: 5);
        _ = await SqlClient.DoAsync(connection, $"LOCK TABLES {LockedTable} READ", within: 5);
        _holds.Add(connection);
    }

    internal void UnblockAppliers()
    {
        _holds.ForEach(h => SqlClient.Abandon(h));
        _holds.Clear();
    }

    /// <summary>Sets a node's clock, and returns when both its mysqld and its agent use it.</summary>
    internal async Task SetClockAsync(int node, TimeSpan offset)
    {
        _clocks[node].Shift(offset);
        await ReactionAsync($"the clock of node {node} is set", within: 10, IsSetAsync, every: TimeSpan.FromMilliseconds(100));

        async Task<bool> IsSetAsync() => Near(await MysqldTimeAsync(node), offset) && Near(await AgentTimeAsync(node), offset);
    }

    /// <summary>The node's mount namespace must keep no other node's disk mounted, or that could not be repaired.</summary>
    private static string[] InItsBoot(int node) => !File.Exists(Path.Combine(Node(node).Directory, "boot-id")) ? [] :
    [
        "unshare", "--mount", "sh", "-c",
        string.Concat(Numbers.Where(n => n != node).Select(n => $"umount --lazy ../node{n}/data; "))
            + "mount --bind boot-id /proc/sys/kernel/random/boot_id && exec env \"$@\"",
        "sh",
    ];

    /// <summary>Null: the agent does not answer.</summary>
    private static async Task<JsonElement?> TryViewAsync(int node)
    {
        try
        {
            return await Node(node).ViewAsync();
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return null;
        }
    }

    /// <summary>0: the view names no leader of a later epoch.</summary>
    private static int LeaderAfter(long epoch, JsonElement view)
    {
        if (view.GetProperty("epoch").GetInt64() <= epoch || !view.TryGetProperty("leader", out var id))
        {
            return 0;
        }

        var leader = Member(view, id.GetString());
        var host = leader.ValueKind == JsonValueKind.Object ? leader.GetProperty("address").GetProperty("host").GetString() : null;
        return Numbers.FirstOrDefault(node => AddressOf(node) == host);
    }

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
}
