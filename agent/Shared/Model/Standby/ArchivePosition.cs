using System.Text.Json.Serialization;

namespace MySqlHa.Model;

/// <summary>How an object of the archived log fits what a standby has.</summary>
public enum ArchiveFit
{
    Continues,

    /// <summary>Transactions before the object are missing.</summary>
    Gap,

    /// <summary>The standby has transactions that the primary has given up.</summary>
    Undone,
}

/// <summary>R26: a place in a cluster's archived log, after the object with this epoch and number.</summary>
/// <param name="Transactions">The cluster's transactions that a standby has, or does not need. Later objects have all others.</param>
/// <param name="Until">These are the commits up to this moment, by the clock of the cluster's leader.</param>
public sealed record ArchivePosition(long Epoch, long Number, GtidSet Transactions, DateTimeOffset Until)
{
    /// <summary>The last such statement that the standby has replayed; null: none since its base copy.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NumberedRows? Numbered { get; init; }

    /// <summary>
    /// A new leader may archive transactions again that a late object of its predecessor had. It does so before any new one.
    /// </summary>
    /// <param name="before">The cluster's transactions before the object.</param>
    /// <param name="holds">Those that end in it.</param>
    /// <param name="undone">Those that it declares as given up.</param>
    public ArchiveFit FitOf(GtidSet before, GtidSet holds, GtidSet undone)
    {
        var kept = before.Minus(undone);
        var hasNews = !Transactions.Contains(holds);
        var leavesOut = hasNews && !kept.Union(holds).Contains(Transactions);
        if (leavesOut || !Transactions.Common(undone).IsEmpty)
        {
            return ArchiveFit.Undone;
        }

        return Transactions.Contains(kept) ? ArchiveFit.Continues : ArchiveFit.Gap;
    }
}
