using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>A comparison of one follower with the leader that an operator requested.</summary>
/// <param name="Id">Identifies it in the next <see cref="CompareRequest"/>.</param>
/// <param name="Done">False: it is still under way.</param>
/// <param name="Tables">How many tables were compared so far.</param>
/// <param name="Rows">How many rows of the leader were compared so far.</param>
public sealed record ComparisonView(long Id, bool Done, int Tables, long Rows)
{
    public ImmutableArray<DifferenceView> Differences { get => field.IsDefault ? [] : field; init; }

    /// <summary>Each names an object, and why it could not be compared.</summary>
    public ImmutableArray<string> NotCompared { get => field.IsDefault ? [] : field; init; }

    /// <summary>Tables without a primary key or a unique key on columns that are NOT NULL.</summary>
    public ImmutableArray<string> WithoutKey { get => field.IsDefault ? [] : field; init; }

    /// <summary>Tables that have histograms only on the leader.</summary>
    public ImmutableArray<string> WithoutHistograms { get => field.IsDefault ? [] : field; init; }
}

/// <param name="Name">Like <c>table shop.orders</c>.</param>
/// <param name="What">The rest of a sentence that begins with the name.</param>
public sealed record DifferenceView(string Name, string What)
{
    /// <summary>The first keys whose rows differ, like <c>id = 7</c>.</summary>
    public ImmutableArray<string> Keys { get => field.IsDefault ? [] : field; init; }
}

/// <summary>An element of <c>mysqlha compare --json</c>.</summary>
public sealed record ComparedMember(string Name, OperatorAnswer Answer);
