namespace MySqlHa.Machines.Engine;

/// <summary>The resource options that this engine supports. Mocks do not see options; a transformation does.</summary>
public sealed record ResourceTreatment
{
    public bool IsComponent { get; init; }

    public bool Protect { get; init; }

    public bool RetainOnDelete { get; init; }

    public bool DeleteBeforeReplace { get; init; }

    /// <summary>Paths, like <c>tags.Name</c> or <c>triggers[*]</c>.</summary>
    public IReadOnlyList<string> ReplaceOnChanges { get; init; } = [];

    /// <summary>Paths.</summary>
    public IReadOnlyList<string> IgnoreChanges { get; init; } = [];

    /// <summary>The URN of the resource whose deletion also deletes this one.</summary>
    public string? DeletedWith { get; init; }
}
