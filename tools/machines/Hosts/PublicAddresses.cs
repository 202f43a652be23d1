using System.Globalization;
using System.Net;
using System.Text.Json;

namespace MySqlHa.Machines.Hosts;

/// <summary>
/// The public addresses of a place, as on EC2: a machine gets a new one at each start and has none while stopped. An Elastic IP replaces
/// that address and persists. An nft map translates them, so the machine does not see them.
/// </summary>
public sealed class PublicAddresses(MachinePlace place)
{
    // Taken from the end of the machines' own network, so that traffic to them never leaves this host.
    private const int First = 100, Count = 150;

    private static readonly Lock Gate = new();

    private string Folder => Path.Combine(place.Home, "addresses");

    private string Turn => Path.Combine(Folder, "turn");

    public IReadOnlyList<PublicAddress> All =>
        !Directory.Exists(Folder) ? [] :
        [.. Directory.GetFiles(Folder, "*.json").Order(StringComparer.Ordinal)
            .Select(f => JsonSerializer.Deserialize<PublicAddress>(File.ReadAllText(f))!)];

    /// <summary>An Elastic IP that belongs to no machine yet.</summary>
    public string Allocate(string elastic, IPNetwork network)
    {
        lock (Gate)
        {
            var address = Next(network);
            Write(new PublicAddress(address, elastic, null));
            return address;
        }
    }

    /// <summary>Associates an Elastic IP with a machine, stopped or not; null disassociates it. Idempotent.</summary>
    public async Task AssociateAsync(string elastic, string? machine)
    {
        var held = All.FirstOrDefault(a => a.Elastic == elastic)
            ?? throw new MachinesException($"InvalidAllocationID.NotFound: the allocation ID '{elastic}' does not exist");
        await MapAsync(held with { Machine = machine });
        if (machine is not null)
        {
            await StopAsync(machine);
        }
    }

    /// <summary>Idempotent.</summary>
    public async Task ReleaseAsync(string elastic)
    {
        foreach (var held in All.Where(a => a.Elastic == elastic))
        {
            await UnmapAsync(held);
            File.Delete(FileOf(held));
        }
    }

    /// <summary>A machine starts: it gets an address unless it has one.</summary>
    internal async Task StartAsync(string machine, IPNetwork network)
    {
        PublicAddress given;
        lock (Gate)
        {
            if (All.Any(a => a.Machine == machine))
            {
                return;
            }

            given = new PublicAddress(Next(network), null, machine);
            Write(given);
        }

        await MapAsync(given);
    }

    /// <summary>A machine has stopped: it keeps an Elastic IP only.</summary>
    internal async Task StopAsync(string machine)
    {
        foreach (var held in All.Where(a => a.Machine == machine && a.Elastic is null))
        {
            await UnmapAsync(held);
            File.Delete(FileOf(held));
        }
    }

    /// <summary>A machine is gone for good: its Elastic IPs are free.</summary>
    internal async Task LoseAsync(string machine)
    {
        await StopAsync(machine);
        foreach (var held in All.Where(a => a.Machine == machine))
        {
            await MapAsync(held with { Machine = null });
        }
    }

    private string Next(IPNetwork network)
    {
        _ = Directory.CreateDirectory(Folder);
        var turn = File.Exists(Turn) ? int.Parse(File.ReadAllText(Turn), CultureInfo.InvariantCulture) : 0;
        var bytes = network.BaseAddress.GetAddressBytes();
        for (var bit = network.PrefixLength; bit < 24; bit++)
        {
            bytes[bit / 8] |= (byte)(128 >> (bit % 8));
        }

        string address;
        do
        {
            bytes[3] = (byte)(First + (turn++ % Count));
            address = new IPAddress(bytes).ToString();
        }
        while (All.Any(a => a.Address == address));
        File.WriteAllText(Turn, turn.ToString(CultureInfo.InvariantCulture));
        return address;
    }

    private async Task MapAsync(PublicAddress address)
    {
        await UnmapAsync(address);
        if (address.Machine is { } id && Machine.Find(place, id) is { } machine)
        {
            _ = await Shell.MustAsync(
                "nft", "add", "element", "ip", place.Name, MachineNetwork.PublicMap, $"{{ {address.Address} : {machine.Record.Address} }}");
        }

        Write(address);
    }

    /// <summary>Ignores an address that is not in the map.</summary>
    private async Task UnmapAsync(PublicAddress address) => _ = await Shell.RunAsync(
        "nft", ["delete", "element", "ip", place.Name, MachineNetwork.PublicMap, $"{{ {address.Address} }}"]);

    private string FileOf(PublicAddress address) => Path.Combine(Folder, $"{address.Address}.json");

    private void Write(PublicAddress address)
    {
        File.WriteAllText(FileOf(address) + ".new", JsonSerializer.Serialize(address));
        File.Move(FileOf(address) + ".new", FileOf(address), overwrite: true);
    }
}
