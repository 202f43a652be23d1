using System.Text.Json;
using MySqlHa.Consensus;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>Checks whether this version of the agent can apply a stored Raft log.</summary>
public static class KeptLog
{
    /// <summary>Describes the first unreadable part, which a later version may have written; null: the whole log is readable.</summary>
    public static string? Unreadable(RaftPersistent kept)
    {
        ArgumentNullException.ThrowIfNull(kept);
        return (kept.Snapshot.Index > 0
                ? Problem("the state", () => JsonSerializer.Deserialize(kept.Snapshot.Data.Span, FailoverJson.Default.ClusterState))
                : null)
            ?? kept.Entries.Where(e => e.Kind == EntryKind.Command)
                .Select(e => Problem(
                    $"entry {e.Index}", () => JsonSerializer.Deserialize(e.Data.Span, FailoverJson.Default.ClusterCommand)))
                .FirstOrDefault(p => p is not null);
    }

    private static string? Problem(string what, Func<object?> read)
    {
        try
        {
            return read() is not { } value ? $"{what} is empty" : MissingProperties.In(value) is { } gap ? $"{what} lacks {gap}" : null;
        }
        catch (Exception e) when (e is JsonException or NotSupportedException or InvalidOperationException or ArgumentException)
        {
            return $"{what}: {e.Message}";
        }
    }
}
