using MySqlHa.Installation;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>Machines on which docs/start/install.md is followed, with the packages and the archive that it names.</summary>
public sealed class InstallFixture : IAsyncLifetime, IDisposable
{
    /// <summary>The PATH of a root login. The PATH under sudo may lack the folders of unpackaged programs.</summary>
    private const string PathOfRoot = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private readonly string _program = SshMachine.Program;
    private readonly Dictionary<string, Machine> _machines = [];
    private MachineFixture? _hosts;
    private FileServer? _server;

    internal MachineFixture Hosts => _hosts!;

    /// <summary>An ssh wrapper that knows the machines by name, like a workstation's ssh configuration.</summary>
    internal string Ssh => Path.Combine(Hosts.Folder, "ssh");

    internal IReadOnlyList<Machine> Machines => [.. _machines.Values];

    /// <summary>Debian's name for the architecture of this host.</summary>
    internal string Architecture { get; private set; } = "";

    // The first test opens the fixture: this method runs even if all tests are skipped because machines cannot be created.
    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        SshMachine.Program = _program;
        if (_hosts is not null)
        {
            await _hosts.DisposeAsync();
        }
    }

    public void Dispose() => _server?.Dispose();

    internal async Task OpenAsync()
    {
        _hosts = await MachineFixture.OpenAsync();
        Architecture = (await Shell.MustAsync("dpkg", "--print-architecture")).Trim();
        var served = Path.Combine(Hosts.Folder, "served");
        _ = Directory.CreateDirectory(served);
        _server = new FileServer(MachineNetwork.Gateway(Hosts.Network), served);
        await File.WriteAllTextAsync(
            Path.Combine(Hosts.Folder, "ssh.config"),
            $"""
            Host *
              User ubuntu
              IdentityFile {Path.Combine(Hosts.Folder, "key")}
              StrictHostKeyChecking no
              UserKnownHostsFile /dev/null
              LogLevel ERROR

            """);
        await File.WriteAllTextAsync(Ssh, $"#!/bin/sh\nexec /usr/bin/ssh -F {Path.Combine(Hosts.Folder, "ssh.config")} \"$@\"\n");
        SshMachine.Program = Ssh;
        File.SetUnixFileMode(Ssh, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    /// <summary>A stand-in for MySQL's archive, for the machines' own suite.</summary>
    internal async Task OpenArchiveAsync()
    {
        var root = (await Shell.MustAsync(Path.Combine(Repository.Root, "tools", "machine-root"), "--where")).Trim();
        var suite = File.ReadLines(Path.Combine(root, "etc", "os-release"))
            .First(l => l.StartsWith("VERSION_CODENAME=", StringComparison.Ordinal));
        _ = await Shell.MustAsync(
            Path.Combine(Repository.Root, "tests", "Machines", "mysql-archive"),
            root,
            Path.Combine(Hosts.Folder, "served"),
            suite.Split('=')[1]);
    }

    internal async Task BootAsync(params string[] names)
    {
        var machines = await Task.WhenAll(names.Select(name => Hosts.BootAsync(name, (byte)(10 + (name[^1] - '0')))));
        foreach (var machine in machines)
        {
            _machines[machine.Record.Name] = machine;
            await File.AppendAllTextAsync(
                Path.Combine(Hosts.Folder, "ssh.config"), $"Host {machine.Record.Name}\n  HostName {machine.Record.Address}\n");
        }

        await Task.WhenAll(machines.Select(machine => machine.WaitForSshAsync(TimeSpan.FromSeconds(90))));
    }

    internal Machine Named(string name) => _machines[name];

    /// <summary>Runs a line as root, answers yes to prompts, and returns all output.</summary>
    internal Task<string> TypeAsync(Machine machine, string line) => Hosts.ExecAsync(
        machine,
        "sudo bash -s 2>&1",
        $"export DEBIAN_FRONTEND=noninteractive PATH={PathOfRoot}\n{{ {Here(line)}\n}} < <(yes)\n");

    /// <summary>Runs a line on this host, where ssh knows the machines.</summary>
    internal async Task<string> TypeHereAsync(string line, string folder)
    {
        var path = $"{Hosts.Folder}:{Environment.GetEnvironmentVariable("PATH")}";
        var result = await Shell.RunAsync("bash", ["-c", Here(line)], folder: folder, environment: [new("PATH", path)]);
        Assert.True(result.Good, $"{line}: {result.Out}{result.Error}");
        return result.Out + result.Error;
    }

    /// <summary>Substitutes this test's addresses into text from the page.</summary>
    internal string Here(string text) => text
        .Replace("https://repo.mysql.com", _server!.Link, StringComparison.Ordinal)
        .Replace("10.0.0.", Hosts.At(0)[..^1], StringComparison.Ordinal)
        .Replace("amd64", Architecture, StringComparison.Ordinal)
        .Replace("linux-x64", Architecture == "amd64" ? "linux-x64" : $"linux-{Architecture}", StringComparison.Ordinal);
}
