using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <param name="Tables">In the order of their names.</param>
/// <param name="IsSettled">All tables were read, and none was built so lately that a standby may not know.</param>
public sealed record StopWordList(ImmutableArray<TableStopWords> Tables, bool IsSettled);

/// <summary>On a leader: the stop words of its full-text tables, for the standbys and restores that replay its log.</summary>
public interface ILeaderStopWords
{
    /// <summary>The full-text tables that were built anew or renamed since the last call.</summary>
    /// <param name="afterDdl">Waits a moment for those that the log has now.</param>
    Task<ImmutableArray<TableStopWords>> TakeNewsAsync(bool afterDdl, CancellationToken cancellation);

    /// <summary>The tables that can be read within two seconds.</summary>
    Task<StopWordList> ListAsync(CancellationToken cancellation);

    /// <summary>On a standby: builds a table again with these words. The followers then find the difference, and do the same.</summary>
    Task RebuildAsync(TableStopWords wanted, CancellationToken cancellation);
}
