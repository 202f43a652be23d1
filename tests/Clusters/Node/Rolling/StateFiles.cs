using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using MySqlHa.Consensus;
using MySqlHa.Failover;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Verification;

namespace MySqlHa.Tests.Clusters.Rolling;

/// <summary>Reads the state directory of a stopped agent with the current code.</summary>
internal static class StateFiles
{
    /// <summary>
    /// Returns one sentence for each item that is not read completely. Works on a copy, so that the next agent finds the files unchanged.
    /// </summary>
    public static IReadOnlyList<string> FindLosses(string data)
    {
        var copy = Directory.CreateTempSubdirectory("state").FullName;
        try
        {
            var state = Path.Combine(data, "state");
            var lost = new List<string>();
            foreach (var path in Directory.EnumerateFiles(state, "*", SearchOption.AllDirectories))
            {
                var file = Path.GetRelativePath(state, path);
                var target = Path.Combine(copy, file);
                _ = Directory.CreateDirectory(Path.GetDirectoryName(target)!);
                File.Copy(path, target, overwrite: true); // reading the Raft log creates its lock file
                lost.AddRange(file switch
                {
                    "raft/raft.log" => Log(Path.GetDirectoryName(target)!),
                    "local.json" => Json(file, DurableFile.ReadChecked(target)!, FailoverJson.Default.LocalRecord),
                    "node-id" => NodeId.TryParse(File.ReadAllText(target).Trim(), out _) ? [] : [$"{file} is no id"],
                    "announced" => long.TryParse(File.ReadAllText(target), out _) ? [] : [$"{file} is no number"],
                    "checks.json" => Json(file, File.ReadAllBytes(target), CheckJson.Default.CheckRecord),
                    "altered.json" => Json(file, File.ReadAllBytes(target), CheckJson.Default.QueuedTableArray),
                    "numberings.json" => Json(file, File.ReadAllBytes(target), CheckJson.Default.SavedNumberings),
                    "trends-hour.jsonl" or "trends-week.jsonl" => Lines(file, target, ViewJson.Default.Trend),
                    "events.jsonl" => Lines(file, target, ViewJson.Default.ClusterEvent),
                    _ when file.StartsWith("history/", StringComparison.Ordinal) => Lines(file, target, HistoryJson.Default.PackedSlice),
                    "raft/lock" or "sync-probe" or "agent.log" or "agent.log.1" => [],
                    _ => [$"{file} is not known to this test"],
                });
            }

            return lost;
        }
        finally
        {
            Directory.Delete(copy, recursive: true);
        }
    }

    private static IEnumerable<string> Log(string directory)
    {
        using var log = RaftLogFile.Open(directory);
        var kept = log.Kept;
        if (log.TornTail is { } torn)
        {
            yield return torn;
        }

        if (kept.Entries.Length == 0 && kept.Snapshot.Index == 0)
        {
            yield return "the log is empty";
        }

        var texts = kept.Entries.Where(e => e.Kind == EntryKind.Command)
            .SelectMany(e => Json($"entry {e.Index}", e.Data.ToArray(), FailoverJson.Default.ClusterCommand));
        foreach (var lost in kept.Snapshot.Index == 0 ? texts
            : texts.Concat(Json("the snapshot", kept.Snapshot.Data.ToArray(), FailoverJson.Default.ClusterState)))
        {
            yield return lost;
        }
    }

    private static IEnumerable<string> Lines<T>(string what, string path, JsonTypeInfo<T> type) =>
        File.ReadAllLines(path).Where(line => line.Length > 0).SelectMany(line => Json(what, Encoding.UTF8.GetBytes(line), type));

    /// <summary>Checks that all stored values survive a round trip through the current classes.</summary>
    private static IEnumerable<string> Json<T>(string what, byte[] written, JsonTypeInfo<T> type)
    {
        var again = JsonSerializer.SerializeToUtf8Bytes(JsonSerializer.Deserialize(written, type)!, type);
        return Missing(what, JsonNode.Parse(written), JsonNode.Parse(again));
    }

    private static IEnumerable<string> Missing(string place, JsonNode? then, JsonNode? now) => (then, now) switch
    {
        (JsonObject a, JsonObject b) => a.SelectMany(p => Missing($"{place}.{p.Key}", p.Value, b[p.Key])),
        (JsonArray a, JsonArray b) when a.Count == b.Count => a.SelectMany((e, i) => Missing($"{place}[{i}]", e, b[i])),
        _ when JsonNode.DeepEquals(then, now) => [],
        _ => [$"{place} was {then?.ToJsonString()} and is read as {now?.ToJsonString() ?? "nothing"}"],
    };
}
