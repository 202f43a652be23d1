using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>The name of a table. Both parts may contain dots.</summary>
public sealed record TableName(string Schema, string Name)
{
    public override string ToString() => $"{Part(Schema)}.{Part(Name)}";

    private static string Part(string name) =>
        name.AsSpan().ContainsAny(".`") ? $"`{name.Replace("`", "``", StringComparison.Ordinal)}`" : name;
}

/// <summary>What is wrong with a node's data. If it neither differs nor is damaged, only stop words or a binary log are.</summary>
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

    /// <summary>The tables whose full-text indexes leave out other words than the leader's; null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableArray<TableName>? StopWords { get; init; }

    /// <summary>Only tables differ that are an <see cref="UnprovedTable"/>, which the node would set aside if it led.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OnlyIds { get; init; }

    /// <summary>All rows are right, so the node may still lead and be backed up.</summary>
    [JsonIgnore]
    public bool OnlyStopWords => StopWords is not null && !SpoilsTables();

    public static DataDefect OfStopWords(TableName table, string what) => new(what) { StopWords = [table] };

    public static DataDefect OfTable(TableName table, string what) => new(what) { Differs = true, Tables = [table] };

    public static DataDefect OfFile(string? file, string what) => new(what) { Damaged = true, NeedsClone = true, File = file };

    /// <summary>Whether the node's tables must be neither read nor copied.</summary>
    public bool SpoilsTables() => Differs || Damaged;

    public Reason ToReason() =>
        Differs || OnlyStopWords ? new Reason(ReasonCodes.DiffersFromLeader, What) : new Reason(ReasonCodes.Damaged, What);

    /// <summary>Both defects; this instance if the other one adds nothing.</summary>
    public DataDefect With(DataDefect other)
    {
        var isWorse = (other.Differs && !Differs) || (other.Damaged && !Damaged) || (other.NeedsClone && !NeedsClone)
            || (OnlyIds && other.SpoilsTables() && !other.OnlyIds);
        var stopWords = (StopWords ?? []).Union(other.StopWords ?? []).ToImmutableArray();
        var addsNothing = !isWorse && other.Tables.All(Tables.Contains) && stopWords.Length == (StopWords?.Length ?? 0);
        return addsNothing ? this : new DataDefect(isWorse ? $"{What}; {other.What}" : What)
        {
            Differs = Differs || other.Differs,
            Damaged = Damaged || other.Damaged,
            NeedsClone = NeedsClone || other.NeedsClone,
            Tables = [.. Tables.Union(other.Tables)],
            File = File ?? other.File,
            StopWords = stopWords.IsEmpty ? null : stopWords,
            OnlyIds = (OnlyIds || other.OnlyIds) && (OnlyIds || !SpoilsTables()) && (other.OnlyIds || !other.SpoilsTables()),
        };
    }
}
