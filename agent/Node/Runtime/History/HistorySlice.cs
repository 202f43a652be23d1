using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>What one node saw in one period. All lists are limited, and nothing contains a value.</summary>
/// <param name="Led">The node was the leader for a part of it.</param>
/// <param name="Index">The newest log entry that the node had applied at its end.</param>
/// <param name="Milliseconds">The time of all statements, also of those that are not listed. The same for the next two.</param>
/// <param name="Unseen">When its server could not be watched.</param>
internal sealed record HistorySlice(
    string Name,
    bool Led,
    long Index,
    double Milliseconds,
    long Count,
    IReadOnlyList<TimeIn> Waits,
    IReadOnlyList<PastStatement> Statements,
    IReadOnlyList<LockWait> LockWaits,
    IReadOnlyList<LongTransaction> LongTransactions,
    IReadOnlyList<Deadlock> Deadlocks,
    long DeadlockCount,
    IReadOnlyList<PastChange> Changes,
    IReadOnlyList<HistoryGap> Unseen)
{
    /// <summary>Slices end at its multiples. With <see cref="HistoryCopier.Every"/> it bounds what is lost with a machine.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    /// <summary>Null: it is damaged, which gzip's checksum shows.</summary>
    public static HistorySlice? Unpack(PackedSlice packed)
    {
        try
        {
            using var json = new GZipStream(new MemoryStream(Convert.FromBase64String(packed.Content)), CompressionMode.Decompress);
            return JsonSerializer.Deserialize(json, HistoryJson.Default.HistorySlice);
        }
        catch (Exception e) when (e is FormatException or InvalidDataException or JsonException)
        {
            return null;
        }
    }

    public string Pack()
    {
        using var bytes = new MemoryStream();
        using (var json = new GZipStream(bytes, CompressionLevel.Optimal))
        {
            JsonSerializer.Serialize(json, this, HistoryJson.Default.HistorySlice);
        }

        return Convert.ToBase64String(bytes.ToArray());
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(HistorySlice))]
[JsonSerializable(typeof(PackedSlice))]
internal sealed partial class HistoryJson : JsonSerializerContext;
