namespace MySqlHa.Failover;

/// <summary>
/// A cause of a change of epoch on which later decisions depend. Released agents store it only as a fixed phrase in the epoch's reason,
/// and would drop a new field from their snapshots. So the phrases are part of the stored format, and never change.
/// </summary>
internal sealed class EpochCause
{
    /// <summary>The epoch may lack acknowledged commits.</summary>
    public static readonly EpochCause AcceptedLoss = new("an operator accepted the loss");

    public static readonly EpochCause SlowDisk = new("its disk is far slower than the others");

    public static readonly EpochCause UnreadableLeader =
        new("too few followers can receive from the leader");

    private EpochCause(string phrase) => Phrase = phrase;

    public string Phrase { get; }

    public bool OpenedEpochAfter(ClusterState state, long epoch) => state.Epochs.Any(later =>
        later.Number > epoch && later.OpenReason.StartsWith(Phrase, StringComparison.Ordinal));

    public bool Closed(EpochRecord epoch) =>
        epoch.Closed && epoch.CloseReason.Contains(Phrase, StringComparison.Ordinal);
}
