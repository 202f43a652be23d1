using System.Diagnostics;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>Keeps the machine busy until it is disposed.</summary>
internal sealed class BusyMachine : IDisposable
{
    private const int OverloadProcesses = 24;

    /// <summary>The loops end with this process, however it ends.</summary>
    private static readonly string WhileTesting = $"exec 2>/dev/null; while kill -0 {Environment.ProcessId}";
    private static readonly string Spin = $"{WhileTesting}; do :; done";

    private readonly List<Process> _processes;

    private BusyMachine(IEnumerable<Process> processes) => _processes = [.. processes];

    public static BusyMachine Spinning(int processesPerCore) =>
        new(Enumerable.Range(0, Environment.ProcessorCount * processesPerCore).Select(_ => Process.Start("/bin/sh", ["-c", Spin])));

    /// <summary>
    /// 24 busy processes, and one that fills the disk's queue. Each is a session, as an agent is, because Linux can share the cores among
    /// sessions first. Each holds a lock, so that tests in several lanes share one load.
    /// </summary>
    public static BusyMachine Overloaded()
    {
        var folder = Directory.CreateDirectory(Path.Combine(Repository.Root, ".sandbox", "overload")).FullName;
        var write = $"{WhileTesting}; do dd if=/dev/zero of=written bs=1M count=64 conv=fsync; done";
        var loops = Enumerable.Repeat(Spin, OverloadProcesses).Append(write);
        return new BusyMachine(loops.Select((loop, number) =>
            Process.Start(new ProcessStartInfo("setsid", ["flock", "--no-fork", $"{number}.lock", "sh", "-c", loop])
            {
                WorkingDirectory = folder,
            })!));
    }

    public void Dispose()
    {
        _processes.ForEach(process => process.Kill());
        foreach (var process in _processes)
        {
            process.WaitForExit();
            process.Dispose();
        }
    }
}
