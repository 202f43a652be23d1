using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Gossip;

/// <summary>
/// Synchronises two tables over TCP: checksums first, then only the records that differ (about 200 bytes each, at most 4096).
/// </summary>
/// <param name="Sums">One for each part of the sender's table (<see cref="TableDigest"/>); empty in an answer.</param>
public sealed record StateExchange(
    ExchangeKind Kind,
    ImmutableArray<MemberRecord> Members,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] ImmutableArray<long> Sums = default);

/// <summary>How the receiver handles an exchange. The numbers are sent.</summary>
public enum ExchangeKind
{
    /// <summary>Records to apply; not answered.</summary>
    Answer = 1,

    /// <summary>The sums of a table. Answered only if they differ, with <see cref="Difference"/>.</summary>
    Compare,

    /// <summary>The sums, and the records of all parts that differ. Answered with the receiver's records that still differ.</summary>
    Difference,
}
