using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>
/// Which node leads and why, and what would happen if its machine were lost now, by the same rules as in a real failover. It is based on
/// the last reports, and influences no decision.
/// </summary>
public sealed record Explanation
{
    /// <summary>The current epoch; 0: none yet.</summary>
    public required long Epoch { get; init; }

    /// <summary>Null: there is no leader.</summary>
    public NodeId? Leader { get; init; }

    /// <summary>Why the leader leads, or why there is none.</summary>
    public required Reason Why { get; init; }

    /// <summary>By the wall clock of the controller that opened the epoch.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The leader of the epoch before; null: there was none.</summary>
    public NodeId? Before { get; init; }

    /// <summary>Another node would lead without an operator's help.</summary>
    public bool FailoverPossible => Next is not null && Obstacles.IsEmpty;

    /// <summary>The next leader, by the last reports; null: no node can be shown to hold everything.</summary>
    public NodeId? Next { get; init; }

    /// <summary>How much the next leader would have to apply first, in seconds; null: unknown, or there is none.</summary>
    public double? NextBehindSeconds { get; init; }

    /// <summary>A long statement that all followers still apply, with the expected wait; null: there is none, or no leader.</summary>
    public Reason? Delay { get; init; }

    /// <summary>What would be lost.</summary>
    public required Reason Loss { get; init; }

    /// <summary>Every reason why no failover could happen now; empty: one could.</summary>
    public ImmutableArray<Reason> Obstacles { get; init; } = [];

    /// <summary>How many promises of the current epoch's ackers are needed, and how many are possible now.</summary>
    public int PromisesNeeded { get; init; }
    public int PromisesPossible { get; init; }

    public ImmutableArray<ExplainedMember> Members { get; init; } = [];
}

/// <summary>Whether one member could lead next.</summary>
public sealed record ExplainedMember
{
    public required NodeId Id { get; init; }
    public required string Name { get; init; }
    public required string Address { get; init; }

    /// <summary>1: it would lead next; 2: it would lead if that one were lost too, and so on; 0: it is not a candidate.</summary>
    public int Rank { get; init; }

    /// <summary>It could give a valid promise.</summary>
    public bool CouldPromise { get; init; }

    /// <summary>How many transactions it lacks that other members are known to have; null: nothing is known about it.</summary>
    public long? Missing { get; init; }

    /// <summary>How many received transactions it has to apply before it can lead; null: nothing is known about it.</summary>
    public long? ToApply { get; init; }

    /// <summary>Every reason why the member is not a candidate; empty: it is one.</summary>
    public ImmutableArray<Reason> Reasons { get; init; } = [];

    /// <summary>Problems that would not prevent it from leading.</summary>
    public ImmutableArray<Reason> Remarks { get; init; } = [];
}
