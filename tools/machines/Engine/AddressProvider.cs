using System.Text.Json.Nodes;
using MySqlHa.Machines.Hosts;

namespace MySqlHa.Machines.Engine;

/// <summary><c>aws:ec2/eip:Eip</c>: returns the machine's fixed private address, the only route to it here.</summary>
public sealed class AddressProvider(MachinePlace place) : IProvider
{
    public bool MustReplace(string input, ResourceState old, JsonObject inputs) => input is "domain";

    public Task<(string Id, JsonObject Outputs)> CreateAsync(
        string name, JsonObject inputs, StateFile state, CancellationToken cancellation) =>
        Task.FromResult((RecordedProvider.NewId("eipalloc-"), Outputs(inputs)));

    public Task<JsonObject> UpdateAsync(ResourceState old, JsonObject inputs, CancellationToken cancellation) =>
        Task.FromResult(Outputs(inputs));

    public Task DeleteAsync(ResourceState old, CancellationToken cancellation) => Task.CompletedTask;

    public Task<ResourceState?> ReadAsync(ResourceState old) => Task.FromResult<ResourceState?>(old);

    private JsonObject Outputs(JsonObject inputs) => new()
    {
        ["publicIp"] = Machine.Find(place, (string)inputs["instance"]!)?.Record.Address
            ?? throw new MachinesException($"InvalidInstanceID.NotFound: {inputs["instance"]}"),
    };
}
