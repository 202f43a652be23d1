using System.Diagnostics;
using System.Text.Json.Nodes;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines.Virtual;

/// <summary>A machine that QEMU emulates, with its own kernel and NVMe disks.</summary>
/// <param name="folder">For its disks and its console.</param>
/// <param name="image">The folder of <c>tools/virtual-machine</c>.</param>
internal sealed class VirtualMachine(string folder, string image) : IDisposable
{
    public const string Network = "10.20.0.0/16";

    /// <summary>Where the machine reaches the test's 127.0.0.1.</summary>
    public const string Gateway = "10.20.255.2";

    /// <summary>Where the test reaches the machine.</summary>
    public const string PublicAddress = "127.0.0.22";

    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(20);

    /// <summary>The last ones save time. With random addresses, QEMU would translate each program anew at each start.</summary>
    private const string KernelOptions =
        "root=PARTUUID=6d686131-01 rootwait ro console=ttyS0 norandmaps nokaslr mitigations=off init_on_alloc=0 cryptomgr.notests";

    private const string Root = "root";
    private static readonly int[] Ports = [22, 3306, 6450, 9631];

    private readonly List<string> _attached = [];
    private readonly SemaphoreSlim _monitor = new(1);
    private Process? _qemu;
    private string _address = "";

    /// <summary>What the machine has printed since it was switched on.</summary>
    public string Console => File.Exists(ConsoleFile) ? File.ReadAllText(ConsoleFile) : "";

    private string ConsoleFile => Path.Combine(folder, "console");

    /// <param name="seed">The files that cloud-init reads, by name.</param>
    public async Task CreateAsync(string address, int rootGib, IReadOnlyDictionary<string, string> seed)
    {
        _address = address;
        _ = await Shell.MustAsync("cp", "--sparse=always", Path.Combine(image, "disk"), FileOf(Root));
        SetSize(Root, rootGib);
        foreach (var (name, text) in seed)
        {
            await SeedAsync(name, text);
        }

        await SwitchOnAsync();
    }

    /// <summary>Creates or enlarges a disk. QEMU reads the size of an NVMe disk only when it is attached or switched on.</summary>
    public void SetSize(string volume, int gib)
    {
        using var file = new FileStream(FileOf(volume), FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        file.SetLength((long)gib << 30);
    }

    public async Task AttachAsync(string volume)
    {
        await _monitor.WaitAsync();
        try
        {
            Assert.Equal("OK", await MonitorAsync($"drive_add 0 {Drive(volume)}"));
            Assert.Equal("", await MonitorAsync($"device_add {Device(volume)}"));
            _attached.Add(volume);
        }
        finally
        {
            _ = _monitor.Release();
        }
    }

    /// <summary>The disks keep what the machine's kernel has written to them. Its caches are lost.</summary>
    public void CutPower()
    {
        _qemu?.Kill();
        _qemu?.WaitForExit();
        _qemu?.Dispose();
        _qemu = null;
    }

    /// <summary>Returns when the machine has booted. As on EC2, its volumes come in another order than before.</summary>
    public async Task SwitchOnAsync()
    {
        _attached.Reverse();
        File.Delete(ConsoleFile);
        var forwards = string.Concat(Ports.Select(port => $",hostfwd=tcp:{PublicAddress}:{port}-{_address}:{port}"));
        string[] words =
        [
            "-nodefaults", "-display", "none", "-qmp", "stdio", "-serial", $"file:{ConsoleFile}", "-m", "4096", "-cpu", "Westmere",
            // The machine's time follows its instructions, so a slow host causes no timeout in it.
            "-accel", "tcg", "-icount", "shift=0,sleep=on", "-rtc", "clock=vm",
            "-kernel", Path.Combine(image, "kernel"), "-append", KernelOptions,
            "-netdev", $"user,id=net,ipv6=off,net={Network},host={Gateway},dns=10.20.255.3,dhcpstart={_address}{forwards}",
            "-device", "virtio-net-pci,netdev=net,romfile=", "-device", "virtio-rng-pci",
            .. _attached.Prepend(Root).SelectMany(volume => (string[])["-drive", Drive(volume), "-device", Device(volume)]),
        ];
        _qemu = Process.Start(new ProcessStartInfo("qemu-system-x86_64", words)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        });
        _ = await RequestAsync("qmp_capabilities", []);
        await UntilBootedAsync(times: 1);
    }

    /// <param name="times">Since it was switched on.</param>
    public async Task UntilBootedAsync(int times)
    {
        await Eventually.HoldsAsync(
            "cloud-init finishes", () => HasBooted() || _qemu!.HasExited, Patience.TotalSeconds, every: TimeSpan.FromSeconds(1));
        Assert.True(HasBooted(), "QEMU has ended before cloud-init finished");

        bool HasBooted() => Console.AsSpan().Count("Datasource DataSourceNoCloud") >= times;
    }

    public void Dispose()
    {
        CutPower();
        _monitor.Dispose();
    }

    private static string Device(string volume) => $"nvme,drive={volume},serial={volume.Replace("-", "", StringComparison.Ordinal)}";

    /// <summary>A raw file has no state in QEMU, so the host's cache keeps each write when QEMU is killed.</summary>
    private string Drive(string volume) => $"if=none,id={volume},format=raw,cache=unsafe,discard=unmap,file={FileOf(volume)}";

    private string FileOf(string volume) => Path.Combine(folder, volume);

    private async Task SeedAsync(string name, string text)
    {
        await File.WriteAllTextAsync(FileOf(name), text);
        var write = $"write {FileOf(name)} /var/lib/cloud/seed/nocloud/{name}";
        var said = await Shell.MustAsync("debugfs", "-w", "-R", write, $"{FileOf(Root)}?offset=1048576");
        Assert.Contains("Allocated inode", said, StringComparison.Ordinal);
    }

    private async Task<string> MonitorAsync(string line)
    {
        var answer = await RequestAsync("human-monitor-command", new JsonObject { ["command-line"] = line });
        return ((string)answer!).Trim();
    }

    private async Task<JsonNode> RequestAsync(string command, JsonObject arguments)
    {
        await _qemu!.StandardInput.WriteLineAsync(new JsonObject { ["execute"] = command, ["arguments"] = arguments }.ToJsonString());
        while (await _qemu.StandardOutput.ReadLineAsync().WaitAsync(Patience) is { } line)
        {
            var message = JsonNode.Parse(line)!;
            Assert.True(message["error"] is null, line);
            if (message["return"] is { } answer)
            {
                return answer;
            }
        }

        throw new MachinesException("QEMU has ended: read its message above");
    }
}
