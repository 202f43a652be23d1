using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>What a member knows about errant transactions (<see cref="Errants"/>).</summary>
/// <param name="All">
/// The member's own errant transactions and those that others reported, because a transaction may outlast the server that wrote it.
/// </param>
public sealed record ErrantTransactions(GtidSet All)
{
    public static readonly ErrantTransactions None = new(GtidSet.Empty);

    /// <summary>Transactions that the leader lacks and whose effect this member has not read in its binary log yet.</summary>
    public GtidSet Unread { get => field ?? GtidSet.Empty; init; }

    /// <summary>
    /// Transactions that changed nothing: that was read in a binary log, or the server that wrote them has no log of them any more.
    /// </summary>
    public GtidSet Idle { get => field ?? GtidSet.Empty; init; }

    /// <summary>
    /// The last attempt to read the binary log failed, or it lacks all that is unread, as after a clone. So nobody waits for these
    /// transactions to be read.
    /// </summary>
    public bool Unreadable { get; init; }

    /// <summary>
    /// The transactions that the leader lacks and that ended an XA transaction. All others that were read changed no data.
    /// </summary>
    public ImmutableArray<XaEnd> Ends { get => field.IsDefault ? [] : field; init; }
}
