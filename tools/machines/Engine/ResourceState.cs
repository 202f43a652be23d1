using System.Text.Json.Nodes;

namespace MySqlHa.Machines.Engine;

/// <summary>The stored state of a resource.</summary>
/// <param name="Order">The creation sequence number.</param>
/// <param name="Replaced">The resource has been replaced and awaits deletion.</param>
public sealed record ResourceState(
    string Type,
    string Name,
    string Id,
    JsonObject Inputs,
    JsonObject Outputs,
    ResourceTreatment Treatment,
    int Order,
    bool Replaced = false)
{
    /// <summary>Null in older state files, in which type and name identify the resource.</summary>
    public string? Urn { get; init; }

    /// <summary>The parent's URN; null: the stack.</summary>
    public string? Parent { get; init; }

    /// <summary>URNs of all dependencies, from inputs or options.</summary>
    public IReadOnlyList<string> Dependencies { get; init; } = [];

    /// <summary>URNs of each input's dependencies.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> InputDependencies { get; init; } =
        new Dictionary<string, IReadOnlyList<string>>();

    /// <summary>The resource has been deleted and awaits its replacement.</summary>
    public bool PendingReplacement { get; init; }

    /// <summary>An error that occurred after creation or update. The next run resumes the operation.</summary>
    public string? Unfinished { get; init; }

    /// <summary>As Pulumi shows a type: <c>aws:ec2:Instance</c> for <c>aws:ec2/instance:Instance</c>.</summary>
    public string Title => TitleOf(Type, Name);

    public static string TitleOf(string type, string name)
    {
        var parts = type.Split(':');
        return $"{(parts.Length == 3 ? $"{parts[0]}:{parts[1].Split('/')[0]}:{parts[2]}" : type)} {name}";
    }
}
