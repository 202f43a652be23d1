namespace MySqlHa.Importing;

/// <summary>What one pass through a dump has found.</summary>
/// <param name="target">The schema that the user named.</param>
public sealed class Plan(Inventory inventory, string? target)
{
    public Inventory Inventory => inventory;

    public string? Target => target;

    /// <summary>The user wants a key of 0 to stay 0 wherever the dump sets no sql_mode.</summary>
    public bool KeepsZeroKeys { get; init; }

    /// <summary>Its steps are only tried.</summary>
    public bool IsTrial { get; init; }

    public Findings Obstacles { get; } = new();

    public Findings Adapted { get; } = new();

    public Findings Warnings { get; } = new();

    internal DumpedEvents Events => field ??= new DumpedEvents(Warnings);

    internal Definers Definers => field ??= new Definers(this);

    /// <summary>Changes of what the cluster had before.</summary>
    public Findings Overwrites { get; } = new();

    /// <summary>Why the cluster may give other results than the dump's server. Like overwrites, they need consent.</summary>
    public Findings Differences { get; } = new();

    /// <summary>The schemas that the dump uses.</summary>
    public HashSet<string> Schemas { get; } = new(inventory.Schemas.Comparer);

    /// <summary>The cluster's tables that the dump replaces without having used them.</summary>
    public List<KnownObject> Replaced { get; } = [];

    /// <summary>A second import may add rows to a table instead of replacing it.</summary>
    public bool Appends { get; set; }

    /// <summary>A statement asks for the result of an earlier one, so all have to run unchanged in one session.</summary>
    public bool ReadsResults { get; set; }
}
