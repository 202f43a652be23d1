using System.Text.Json.Nodes;

namespace MySqlHa.Machines.Engine;

/// <summary>Manages resources of one type. Each operation has finished or failed when its task ends.</summary>
public interface IProvider
{
    /// <summary>Whether changing this input requires a replacement.</summary>
    bool MustReplace(string input, ResourceState old, JsonObject inputs);

    /// <summary>
    /// Returns the outputs beyond the inputs. Throws <see cref="UnfinishedException"/> if the resource exists despite a failure.
    /// </summary>
    Task<(string Id, JsonObject Outputs)> CreateAsync(string name, JsonObject inputs, StateFile state, CancellationToken cancellation);

    /// <summary>Throws <see cref="UnfinishedException"/> if the new inputs took effect despite a failure.</summary>
    Task<JsonObject> UpdateAsync(ResourceState old, JsonObject inputs, CancellationToken cancellation);

    /// <summary>Idempotent.</summary>
    Task DeleteAsync(ResourceState old, CancellationToken cancellation);

    /// <summary>For a refresh: inputs and outputs as they are now; null: it is gone.</summary>
    Task<ResourceState?> ReadAsync(ResourceState old);

    /// <summary>The outputs that are known in the preview of an in-place update.</summary>
    JsonObject Foreseen(ResourceState old) => [];
}
