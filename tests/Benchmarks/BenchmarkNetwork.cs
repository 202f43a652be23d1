using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using MySqlHa.Machines.Hosts;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// Three hosts on one bridge, each a network namespace with one address; the client is outside, on the bridge. Every measured system runs
/// on these hosts, so all get the same failures and partitions. The addresses are in the range reserved for benchmarks.
/// </summary>
internal class BenchmarkNetwork : IAsyncDisposable
{
    /// <summary>The bridge's name. Each host's namespace and link append the host's number to it.</summary>
    private const string Name = "habench";
    private const string Prefix = "198.18.101";

    public static IReadOnlyList<int> Numbers { get; } = [1, 2, 3];

    /// <summary>The agent's program on the hosts.</summary>
    public virtual string Agent => BenchmarkPlan.Agent;

    public static string Address(int node) =>
        BenchmarkPlan.Machines.Count > 0 ? BenchmarkPlan.Machines[node - 1].Split('@')[^1] : $"{Prefix}.{Digits(node)}";

    /// <summary>The namespace of a host, as ip knows it.</summary>
    public static string Host(int node) => Name + Digits(node);

    /// <summary>Recreates the network, and kills any processes left by an earlier run.</summary>
    public static async Task<BenchmarkNetwork> UpAsync()
    {
        Assert.True(Environment.IsPrivilegedProcess, "the benchmark makes network namespaces, which needs root");
        var network = new BenchmarkNetwork();
        await network.DisposeAsync();
        await IpAsync("link", "add", Name, "type", "bridge");
        await IpAsync("address", "add", $"{Prefix}.254/24", "dev", Name);
        await IpAsync("link", "set", Name, "up");
        foreach (var node in Numbers)
        {
            await IpAsync("netns", "add", Host(node));
            await IpAsync("link", "add", Host(node), "type", "veth", "peer", "name", "eth0", "netns", Host(node));
            await IpAsync("-n", Host(node), "link", "set", "lo", "up");
            await IpAsync("-n", Host(node), "address", "add", $"{Address(node)}/24", "dev", "eth0");
            await IpAsync("-n", Host(node), "link", "set", "eth0", "up");
            await IpAsync("link", "set", Host(node), "master", Name, "up");
        }

        return network;
    }

    /// <summary>Takes the host's link down, so that packets are dropped silently.</summary>
    public Task CutAsync(int node) => IpAsync("link", "set", Host(node), "down");

    public virtual Task HealAsync(int node) => IpAsync("link", "set", Host(node), "up");

    /// <summary>Opens something from an additional client address, then silently removes that address.</summary>
    /// <param name="open">Receives the address.</param>
    public static async Task<T> FromLostHostAsync<T>(Func<string, Task<T>> open)
    {
        const string Address = $"{Prefix}.253";
        await IpAsync("address", "add", $"{Address}/24", "dev", Name);
        try
        {
            return await open(Address);
        }
        finally
        {
            await IpAsync("address", "delete", $"{Address}/24", "dev", Name);
        }
    }

    /// <summary>
    /// Creates a TCP socket on a host. A socket stays in the network namespace that its thread was in at its creation.
    /// </summary>
    public static Socket SocketOf(int node)
    {
        using var here = File.OpenHandle("/proc/thread-self/ns/net");
        using var there = File.OpenHandle($"/run/netns/{Host(node)}");
        Enter(there);
        try
        {
            return new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        }
        finally
        {
            Enter(here);
        }
    }

    /// <summary>Starts a program on a host in its own session, with empty input and its output appended to a file.</summary>
    public void Start(int node, string log, params string[] program)
    {
        const string Detached = "log=$1; shift; exec setsid -f \"$@\" </dev/null >>\"$log\" 2>&1";
        var words = On(node, ["/bin/sh", "-c", Detached, "sh", log, .. program]);
        using var process = Process.Start(words[0], words[1..]);
    }

    /// <summary>Runs a program on a host until it exits. Throws with the end of its output if it fails.</summary>
    public Task<string> RunAsync(int node, params string[] program) => Shell.MustAsync(On(node, program)[0], On(node, program)[1..]);

    /// <summary>Makes files and folders of this machine available to a host, at the same paths.</summary>
    public virtual Task SendAsync(int node, params string[] paths) => Task.CompletedTask;

    public virtual Task KillMysqldAsync(int node) => KillAsync(node, p => p.Name == "mysqld");

    public async Task<IReadOnlyList<LiveProcess>> ProcessesAsync(int node) =>
        [.. (await Shell.MustAsync("ip", "netns", "pids", Host(node))).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(pid => LiveProcess.Read(int.Parse(pid, CultureInfo.InvariantCulture))).OfType<LiveProcess>()];

    /// <summary>Sends SIGKILL to all matching processes of a host, and waits until they have exited.</summary>
    public async Task KillAsync(int node, Func<LiveProcess, bool> which)
    {
        var since = Stopwatch.GetTimestamp();
        for (var killed = (await ProcessesAsync(node)).Where(which).ToList(); killed.Count > 0; killed = [.. killed.Where(p => p.Alive)])
        {
            killed.ForEach(p => Signal.Send(p, Signal.Kill));
            Assert.True(Stopwatch.GetElapsedTime(since).TotalSeconds < 10, $"{killed[0].Name} of {Host(node)} does not end");
            await Task.Delay(5);
        }
    }

    /// <summary>Kills all processes on a node, including newly started ones: an agent restarts its mysqld.</summary>
    public virtual async Task KillAllAsync(int node)
    {
        while ((await ProcessesAsync(node)).Any(p => p.Alive))
        {
            await KillAsync(node, _ => true);
        }
    }

    public async ValueTask DisposeAsync() => await DownAsync();

    protected virtual async Task DownAsync()
    {
        foreach (var node in Numbers.Where(n => File.Exists($"/run/netns/{Host(n)}")))
        {
            await KillAllAsync(node);
            await IpAsync("netns", "delete", Host(node));
        }

        foreach (var link in Numbers.Select(Host).Append(Name).Where(l => Directory.Exists($"/sys/class/net/{l}")))
        {
            // A link also disappears by itself, shortly after its namespace.
            _ = await Shell.RunAsync("ip", ["link", "delete", link]);
        }
    }

    /// <summary>The command that runs a program on a host.</summary>
    protected virtual string[] On(int node, string[] program) => ["ip", "netns", "exec", Host(node), .. program];

    private static async Task IpAsync(params string[] words) => _ = await Shell.MustAsync("ip", words);

    private static void Enter(SafeFileHandle network)
    {
        const int Network = 0x40000000; // CLONE_NEWNET
        if (TestLibc.setns(network, Network) != 0)
        {
            throw new IOException($"a thread cannot enter a host's network: error {Marshal.GetLastPInvokeError()}");
        }
    }

    private static string Digits(int node) => node.ToString(CultureInfo.InvariantCulture);
}
