using System.Collections.Immutable;

namespace MySqlHa.Tests.Clusters.Histories;

internal enum Outcome
{
    Committed,

    /// <summary>COMMIT was never sent, or was refused.</summary>
    RolledBack,

    /// <summary>COMMIT was sent, but got no reply.</summary>
    Unknown,
}

/// <summary>An append to a list, or a read with its result.</summary>
/// <param name="Appended">A value that is unique in the history, or 0 for a read.</param>
internal readonly record struct ListStep(long List, long Appended, ImmutableArray<long> Read)
{
    public static ListStep Append(long list, long value) => new(list, value, []);

    public static ListStep Reads(long list, params ImmutableArray<long> values) => new(list, 0, values);

    public override string ToString() => Appended > 0 ? $"append {Appended} to {List}" : $"read {List}: [{string.Join(' ', Read)}]";
}

/// <summary>One transaction of a client, with the results that it received.</summary>
/// <param name="Follower">The transaction read from a follower, which may be behind.</param>
/// <param name="Began">Before its first statement was sent, in microseconds of a clock that all clients share.</param>
/// <param name="Ended">After the answer to its last one.</param>
internal sealed record ListTransaction(int Client, bool Follower, long Began, long Ended, Outcome Outcome, ImmutableArray<ListStep> Steps)
{
    public override string ToString() =>
        $"client {Client}{(Follower ? " at a follower" : "")}, {Began / 1e6:0.000} to {Ended / 1e6:0.000} s,"
            + $" {Outcome}: {string.Join(", ", Steps)}";
}
