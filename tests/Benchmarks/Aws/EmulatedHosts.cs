using System.Diagnostics;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// The benchmark's hosts with the disks and distances of three zones of AWS, until it is disposed. The client stays close to all of them.
/// </summary>
internal sealed class EmulatedHosts : BenchmarkNetwork
{
    private readonly string _home;
    private readonly Process _delay;

    private EmulatedHosts(string home, Process delay) => (_home, _delay) = (home, delay);

    public static async Task<BenchmarkNetwork> StartAsync(string home)
    {
        await CompileAsync(home, "slow-disk", "-shared", "-fPIC");
        await CompileAsync(home, "far-network");
        var start = new ProcessStartInfo(Path.Combine(home, "far-network"), Numbers.Select(node => $"/run/netns/{Host(node)}"))
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        var hosts = new EmulatedHosts(home, Process.Start(start)!);
        _ = await hosts._delay.StandardOutput.ReadLineAsync() ?? throw new IOException("far-network ended; it needs /dev/net/tun");
        foreach (var node in Numbers)
        {
            _ = await Shell.MustAsync("ip", "-n", Host(node), "link", "set", "far", "mtu", "9001", "up");
            foreach (var other in Numbers.Where(n => n != node))
            {
                _ = await Shell.MustAsync("ip", "-n", Host(node), "route", "add", Address(other), "dev", "far", "src", Address(node));
            }
        }

        return hosts;
    }

    protected override async Task DownAsync()
    {
        _delay.StandardInput.Close();
        await _delay.WaitForExitAsync();
        _delay.Dispose();
    }

    protected override string[] On(int node, string[] program) =>
        base.On(node, ["env", $"LD_PRELOAD={_home}/slow-disk", $"SLOW_DISK=/dev/shm/{Path.GetFileName(_home)}/{Host(node)}", .. program]);

    private static async Task CompileAsync(string home, string name, params string[] options) => _ = await Shell.MustAsync(
        "cc",
        ["-O2", .. options, "-o", Path.Combine(home, name), Path.Combine(Repository.Root, $"tests/Benchmarks/Aws/{name}.c")]);
}
