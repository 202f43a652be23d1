using System.Text.Json.Nodes;
using MySqlHa.Machines.Hosts;

namespace MySqlHa.Machines.Engine;

/// <summary><c>aws:ec2transitgateway/instanceState:InstanceState</c>: starts a machine if it is off.</summary>
public sealed class RunningProvider(MachinePlace place, MachineRoot root) : IProvider
{
    public bool MustReplace(string input, ResourceState old, JsonObject inputs) => input == "instanceId";

    public async Task<(string Id, JsonObject Outputs)> CreateAsync(
        string name, JsonObject inputs, StateFile state, CancellationToken cancellation)
    {
        var id = (string)inputs["instanceId"]!;
        var machine = Machine.Find(place, id) ?? throw new MachinesException($"InvalidInstanceID.NotFound: {id}");
        await machine.BootAsync(await root.FolderAsync());
        return (id, []);
    }

    public Task<JsonObject> UpdateAsync(ResourceState old, JsonObject inputs, CancellationToken cancellation) =>
        Task.FromResult(old.Outputs);

    public Task DeleteAsync(ResourceState old, CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>Reports the resource as gone if the machine is off, so that recreating it starts the machine.</summary>
    public Task<ResourceState?> ReadAsync(ResourceState old) =>
        Task.FromResult(Machine.Find(place, old.Id) is { IsRunning: true } ? old : null);
}
