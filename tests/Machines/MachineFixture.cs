using System.Globalization;
using System.Text.Json.Nodes;
using MySqlHa.Machines.Engine;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>Machines without a stack, in a folder and a network of their own, with one key for all.</summary>
internal sealed class MachineFixture : IAsyncDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("mha-machine-");
    private readonly string _root;
    private string _key = "";

    private MachineFixture(string root)
    {
        _root = root;
        Place = new MachinePlace(Path.Combine(_home.FullName, "machines"));
    }

    public MachinePlace Place { get; }

    /// <summary>For files of a test; removed with the machines.</summary>
    public string Folder => _home.FullName;

    public string PublicKey { get; private set; } = "";

    public System.Net.IPNetwork Network { get; private set; }

    public static async Task<MachineFixture> OpenAsync()
    {
        var fixture = new MachineFixture((await Shell.MustAsync(Path.Combine(Repository.Root, "tools", "machine-root"), "--where")).Trim());
        var path = Path.Combine(fixture.Folder, "key");
        _ = await Shell.MustAsync("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path);
        fixture._key = await File.ReadAllTextAsync(path);
        fixture.PublicKey = (await File.ReadAllTextAsync(path + ".pub")).Trim();
        await new MachineNetwork(fixture.Place).UpAsync(fixture.Network = await MachineNetwork.FreeAsync());
        return fixture;
    }

    public async ValueTask DisposeAsync()
    {
        await CleanUp.AllAsync(Place);
        _home.Delete(recursive: true);
    }

    public string At(byte host) => Network.BaseAddress.ToString()[..^1] + host.ToString(CultureInfo.InvariantCulture);

    public async Task<Machine> BootAsync(string name, byte host, MachineFault fault = MachineFault.None)
    {
        var machine = await Machine.CreateAsync(
            Place, new MachineRecord(RecordedProvider.NewId("i-"), name, At(host), Network.ToString(), [PublicKey], "", 8, fault));
        await BootAsync(machine);
        return machine;
    }

    public Task BootAsync(Machine machine) => machine.BootAsync(_root);

    public Task HealAsync(Machine machine) => machine.HealAsync(_root);

    public async Task<string> ExecAsync(Machine machine, string command, string? stdin = null)
    {
        using var ssh = await SshConnection.DialAsync(Connection(machine), default);
        var result = await ssh.RunAsync(command, null, stdin, null, default);
        Assert.True(result.Good, $"{machine.Record.Name}: {command}: {result.Out}{result.Error}");
        return result.Out.Trim();
    }

    public async Task CopyAsync(Machine machine, string file, string to)
    {
        using var ssh = await SshConnection.DialAsync(Connection(machine), default);
        await ssh.CopyAsync(file, to, default);
    }

    public JsonObject Connection(Machine machine, double dials = 60) => new()
    {
        ["host"] = machine.Record.Address,
        ["user"] = "ubuntu",
        ["privateKey"] = _key,
        ["dialErrorLimit"] = dials,
        ["perDialTimeout"] = 5d,
    };
}
