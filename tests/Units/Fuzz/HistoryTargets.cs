using System.Text;
using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Units.Administration;
using MySqlHa.Tests.Units.Runtime;

namespace MySqlHa.Tests.Units.Fuzz;

/// <summary>What the history of the load reads from MySQL and from its files.</summary>
internal static class HistoryTargets
{
    private static readonly DateTimeOffset Night = SampleHistory.Night;

    private static readonly PackedSlice Slice = new(
        SampleCluster.Id1, 5000, Night, Night.AddSeconds(30), SampleHistory.Slice("db1", true, SampleHistory.Statement("A", 9)).Pack());

    public static readonly IReadOnlyList<FuzzTarget> All =
    [
        new("deadlocks",
            [Encoding.UTF8.GetBytes(DeadlockTextTests.Status("INSERT INTO t VALUES (-1.5, 'a''b'), (2, \"c\") /* d */"))],
            bytes => DeadlockText.Read(Encoding.UTF8.GetString(bytes)),
            _ => false),
        FileTargets.OnDisk(
            "history files",
            $"{Slice.Node.Hex}.{Slice.Number}.{Night.ToUnixTimeSeconds() / 3600}.jsonl",
            [JsonLines.Of([Slice, Slice with { Number = 35_000 }], HistoryJson.Default.PackedSlice)],
            Report),
        FileTargets.OnDisk(
            "kept events",
            "events.jsonl",
            [JsonLines.Of([new ClusterEvent("paused", "it is", EventScope.Cluster) { Id = 7, At = Night }], ViewJson.Default.ClusterEvent)],
            path => new KeptEvents(path, new EventHistory(100)).After(0)),
    ];

    private static void Report(string path)
    {
        var request = new PastQueriesRequest(0, null, null, null, "total", 10);
        _ = new PastReport(new HistoryStore(Path.GetDirectoryName(path)!), request, CancellationToken.None)
            .Make(Night, Night.AddMinutes(5), SampleCluster.SeenByLeader, new Dictionary<NodeId, string>());
    }
}
