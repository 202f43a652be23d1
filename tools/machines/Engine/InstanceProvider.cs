using System.Globalization;
using System.Text.Json.Nodes;
using MySqlHa.Machines.Hosts;

namespace MySqlHa.Machines.Engine;

/// <summary><c>aws:ec2/instance:Instance</c>: a machine. As on EC2, creation ends at boot, without waiting for sshd.</summary>
/// <param name="network">The network that the machines are in; its first address is the host's.</param>
/// <param name="faults">Faults to inject from the first boot, by node name.</param>
public sealed class InstanceProvider(
    MachinePlace place, MachineRoot root, string network, IReadOnlyDictionary<string, MachineFault> faults) : IProvider
{
    private const int DefaultRootGigabytes = 8;

    // Inputs that EC2 updates in place.
    private static readonly string[] Changeable =
    [
        "tags", "vpcSecurityGroupIds", "metadataOptions", "disableApiTermination", "monitoring", "iamInstanceProfile", "instanceType",
        "userDataReplaceOnChange", "ebsOptimized",
    ];

    public bool MustReplace(string input, ResourceState old, JsonObject inputs) =>
        input == "userData" ? (bool?)inputs["userDataReplaceOnChange"] == true : !Changeable.Contains(input);

    public async Task<(string Id, JsonObject Outputs)> CreateAsync(
        string name, JsonObject inputs, StateFile state, CancellationToken cancellation)
    {
        var address = (string?)inputs["privateIp"]
            ?? throw new MachinesException("a machine here needs a privateIp: nothing else gives it an address");
        if (!System.Net.IPNetwork.Parse(network).Contains(System.Net.IPAddress.Parse(address)))
        {
            throw new MachinesException($"privateIp {address} is not in the network of the machines, {network}");
        }

        var size = (int?)(double?)inputs["rootBlockDevice"]?["volumeSize"] ?? DefaultRootGigabytes;
        var machine = await Machine.CreateAsync(
            place,
            new MachineRecord(
                RecordedProvider.NewId("i-"), NodeOf(name), address, network, PublicKeys(inputs, state),
                (string?)inputs["userData"] ?? "", size, faults.GetValueOrDefault(NodeOf(name))));
        await machine.BootAsync(await root.FolderAsync());
        return (machine.Record.Id, Outputs(machine.Record.Id, address, inputs));
    }

    public async Task<JsonObject> UpdateAsync(ResourceState old, JsonObject inputs, CancellationToken cancellation)
    {
        // EC2 stops a machine to change its type or user data, and starts it again.
        string[] stops = ["instanceType", "userData", "ebsOptimized"];
        if (Json.Changed(old.Inputs, inputs).Intersect(stops).Any() && Machine.Find(place, old.Id) is { } machine)
        {
            await machine.ShutDownAsync();
            await machine.BootAsync(await root.FolderAsync());
        }

        return old.Outputs;
    }

    public async Task DeleteAsync(ResourceState old, CancellationToken cancellation)
    {
        if (Machine.Find(place, old.Id) is { } machine)
        {
            await machine.DeleteAsync();
        }
    }

    public Task<ResourceState?> ReadAsync(ResourceState old) =>
        Task.FromResult(Machine.Find(place, old.Id) is null ? null : old);

    private static JsonObject Outputs(string id, string address, JsonObject inputs) => new()
    {
        ["arn"] = $"arn:aws:ec2:machines:000000000000:instance/{id}",
        ["instanceState"] = "running",
        ["privateIp"] = address,
        // There is no network address translation on the way to a machine.
        ["publicIp"] = address,
        ["privateDns"] = $"ip-{address.Replace('.', '-')}.machines.internal",
        ["availabilityZone"] = (string?)inputs["availabilityZone"] ?? "machines-a",
        ["primaryNetworkInterfaceId"] = string.Create(CultureInfo.InvariantCulture, $"eni-{id[2..]}"),
    };

    /// <summary>The program names a machine after its node, with this suffix.</summary>
    private static string NodeOf(string name) => name.EndsWith("-machine", StringComparison.Ordinal) ? name[..^"-machine".Length] : name;

    private static IReadOnlyList<string> PublicKeys(JsonObject inputs, StateFile state)
    {
        if ((string?)inputs["keyName"] is not { } keyName)
        {
            return [];
        }

        var pair = state.Resources.FirstOrDefault(r => r.Type == "aws:ec2/keyPair:KeyPair" && r.Id == keyName)
            ?? throw new MachinesException($"InvalidKeyPair.NotFound: the key pair '{keyName}' does not exist");
        return [(string)pair.Inputs["publicKey"]!];
    }
}
