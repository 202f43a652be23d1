using System.Text.Json.Nodes;

namespace MySqlHa.Machines.Engine;

/// <summary>An error after a resource was created or updated. The resource stays in the state, marked as unfinished.</summary>
public sealed class UnfinishedException(string message, string id, JsonObject outputs) : Exception(message)
{
    public string Id { get; } = id;

    public JsonObject Outputs { get; } = outputs;
}
