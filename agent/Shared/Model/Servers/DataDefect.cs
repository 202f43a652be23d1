using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>The name of a table. Both parts may contain dots.</summary>
public sealed record TableName(string Schema, string Name)
{
    public override string ToString() => $"{Part(Schema)}.{Part(Name)}";

    private static string Part(string name) =>
        name.AsSpan().ContainsAny(".`") ? $"`{name.Replace("`", "``", StringComparison.Ordinal)}`" : name;
}

/// <summary>What is wrong with a node's data. If it neither differs nor is damaged, only a binary log cannot be read.</summary>
/// <param name="What">One sentence, without users' rows.</param>
public sealed record DataDefect(string What)
{
    /// <summary>Rows or definitions are not the leader's.</summary>
    public bool Differs { get; init; }

    /// <summary>A data file is damaged or missing.</summary>
    public bool Damaged { get; init; }

    /// <summary>Copying <see cref="Tables"/> from the leader does not repair it.</summary>
    public bool NeedsClone { get; init; }

    /// <summary>A name also stands for views, routines and events, and an empty one for the collation of its schema.</summary>
    public ImmutableArray<TableName> Tables { get => field.IsDefault ? [] : field; init; }

    /// <summary>The damaged file, relative to the data directory; null: unknown.</summary>
    public string? File { get; init; }

    public static DataDefect OfTable(TableName table, string what) => new(what) { Differs = true, Tables = [table] };

    public static DataDefect OfFile(string? file, string what) => new(what) { Damaged = true, NeedsClone = true, File = file };

    /// <summary>Whether the node's tables must be neither read nor copied.</summary>
    public bool SpoilsTables() => Differs || Damaged;

    public Reason ToReason() => Differs ? new Reason("differs-from-leader", What) : new Reason("damaged", What);

    /// <summary>Both defects; this instance if the other one adds nothing.</summary>
    public DataDefect With(DataDefect other)
    {
        var isWorse = (other.Differs && !Differs) || (other.Damaged && !Damaged) || (other.NeedsClone && !NeedsClone);
        return !isWorse && other.Tables.All(Tables.Contains) ? this : new DataDefect(isWorse ? $"{What}; {other.What}" : What)
        {
            Differs = Differs || other.Differs,
            Damaged = Damaged || other.Damaged,
            NeedsClone = NeedsClone || other.NeedsClone,
            Tables = [.. Tables.Union(other.Tables)],
            File = File ?? other.File,
        };
    }
}
