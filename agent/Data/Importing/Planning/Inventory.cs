using MySqlHa.Model;

namespace MySqlHa.Importing;

/// <summary>A column as SHOW COLUMNS describes it.</summary>
public sealed record KnownColumn(string Name, string Type, bool IsKey, string Extra)
{
    public bool IsGenerated { get; } = Extra.Contains(" GENERATED", StringComparison.Ordinal);

    public bool IsNumbered { get; } = Extra.Contains("auto_increment", StringComparison.Ordinal);

    public bool IsVisible { get; } = !Extra.Contains("INVISIBLE", StringComparison.Ordinal);

    public bool IsEnum { get; } = Type.StartsWith("enum", StringComparison.Ordinal);

    public bool IsText { get; } = Type.Contains("char", StringComparison.Ordinal)
        || Type.EndsWith("text", StringComparison.Ordinal);
}

/// <summary>A table, view, routine, trigger or event of the cluster or the dump.</summary>
/// <param name="kind">Its keyword in SQL.</param>
public sealed class KnownObject(string kind, TableName name)
{
    private long _loaded;

    public string Kind => kind;

    public TableName Name => name;

    /// <summary>The cluster had it before the import.</summary>
    public bool IsOld { get; init; }

    /// <summary>The table of a trigger.</summary>
    public KnownObject? Owner { get; init; }

    public bool IsChanged { get; set; }

    public bool HasTriggers { get; set; }

    /// <summary>It gets rows by REPLACE or INSERT IGNORE, so it may have fewer than the dump.</summary>
    public bool MergesRows { get; set; }

    /// <summary>The script wants the foreign keys of all its rows to be checked, but the load does not do that. Null: no rows.</summary>
    public bool? OwesKeyChecks { get; set; }

    /// <summary>Null: they have to be read from the server. Empty: they are unknown.</summary>
    public KnownColumn[]? Columns { get; set; }

    /// <summary>The rows that were read from the dump.</summary>
    public long Rows { get; set; }

    /// <summary>The first file with rows for it; null: none.</summary>
    public string? FilledBy { get; set; }

    /// <summary>The rows that are known to be committed.</summary>
    public long Loaded => Interlocked.Read(ref _loaded);

    /// <summary>The rows that it had before; null: they were not counted.</summary>
    public long? OldRows { get; set; }

    public void AddLoaded(long rows) => Interlocked.Add(ref _loaded, rows);

    public override string ToString() => $"the {kind.ToLowerInvariant()} {Quoted.Of($"{name}")}";
}

/// <summary>What the cluster has after the statements that were read so far.</summary>
public sealed class Inventory(bool ignoresCase)
{
    private readonly Dictionary<(string, string, string), KnownObject> _objects = [];

    /// <summary>Each schema, with the table option for its default character set.</summary>
    public Dictionary<string, string> Schemas { get; } =
        new(ignoresCase ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal);

    /// <summary>The table option for the server's default character set.</summary>
    public string DefaultCharacters { get; init; } = "";

    public string DefaultMode { get; init; } = "";

    /// <summary>Whether the importing account can create definers.</summary>
    public bool MakesDefiners { get; init; }

    /// <summary>The quoted definer of each event, by <see cref="KeyOfEvent"/>.</summary>
    public Dictionary<TableName, string> EventDefiners { get; } = [];

    /// <summary>The table of each named constraint of the dump.</summary>
    public Dictionary<(string Schema, string Kind, string Name), TableName> Constraints { get; } = [];

    /// <summary>False after a statement that may have created or renamed objects.</summary>
    public bool KnowsObjects { get; set; } = true;

    /// <summary>False once rows may have changed in another way than by the dump's own INSERT statements.</summary>
    public bool KnowsRows { get; set; } = true;

    public IEnumerable<KnownObject> All => _objects.Values;

    public static TableName KeyOfEvent(TableName name) => name with { Name = name.Name.ToUpperInvariant() };

    public IEnumerable<KnownObject> In(string schema) =>
        All.Where(o => Schemas.Comparer.Equals(o.Name.Schema, schema));

    /// <summary>Tables and views share their names.</summary>
    public KnownObject? Find(string kind, TableName name) =>
        _objects.GetValueOrDefault(Key(kind, name));

    public KnownObject Add(KnownObject added)
    {
        added.Owner?.HasTriggers = true;
        _objects[Key(added.Kind, added.Name)] = added;
        return added;
    }

    public void Remove(KnownObject dropped)
    {
        _ = _objects.Remove(Key(dropped.Kind, dropped.Name));
        if (dropped.HasTriggers)
        {
            All.Where(o => o.Owner == dropped).ToList().ForEach(Remove);
        }
    }

    private (string, string, string) Key(string kind, TableName name) => (
        kind == "VIEW" ? "TABLE" : kind,
        ignoresCase ? name.Schema.ToUpperInvariant() : name.Schema,
        ignoresCase || kind is not ("TABLE" or "VIEW") ? name.Name.ToUpperInvariant() : name.Name);
}
