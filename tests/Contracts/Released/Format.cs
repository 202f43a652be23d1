using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using MySqlHa.Consensus;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Gossip;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Supervision;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>A format that agents store or send, with its reader and writer.</summary>
/// <param name="File">The sample file, relative to a release's folder.</param>
/// <param name="Family">The format's type, or the base type of its kinds.</param>
/// <param name="Who">Describes the programs that read the current agent's output.</param>
internal sealed record Format(string File, Type Family, Func<byte[], object> Read, Func<object, byte[]> Write, string Who)
{
    private const string Peers = "agents of that release in the same ring";
    private const string Itself = "the agent of that release, started again after an upgrade was taken back";

    /// <summary>A new kind of file or message gets a row here.</summary>
    public static readonly IReadOnlyList<Format> All =
    [
        new("sent/frames.txt", typeof(PeerMessage), b => PeerCodec.Decode(b), v => PeerCodec.Encode((PeerMessage)v), Peers),
        new("sent/datagrams.txt", typeof(GossipMessage), b => GossipCodec.Decode(b), v => GossipCodec.Encode((GossipMessage)v), Peers),
        Json("stored/commands.txt", FailoverJson.Default.ClusterCommand, Peers),
        Json("stored/cluster-state.txt", FailoverJson.Default.ClusterState, Peers),
        Json("stored/local-record.txt", FailoverJson.Default.LocalRecord, Itself),
        new("stored/log-entry.txt", typeof(LogEntry),
            b => RaftRecordCodec.DecodeEntry(b), v => RaftRecordCodec.Encode((LogEntry)v), Itself),
        new("stored/hard-state.txt", typeof(HardState),
            b => RaftRecordCodec.DecodeHard(b), v => RaftRecordCodec.Encode((HardState)v), Itself),
        new("stored/snapshot.txt", typeof(RaftSnapshot),
            b => RaftRecordCodec.DecodeSnapshot(b), v => RaftRecordCodec.Encode((RaftSnapshot)v), Itself),
        new("stored/voters.txt", typeof(RaftConfiguration),
            b => ConfigurationCodec.Decode(b), v => ConfigurationCodec.Encode((RaftConfiguration)v), Itself),
        Json("stored/archive-manifest.txt", SupervisionJson.Default.ArchiveManifest, Itself),
        Json("stored/data-mark.txt", SupervisionJson.Default.Mark, Itself),
        Json("stored/mysqld-record.txt", SupervisionJson.Default.ProcessRecord, Itself),
        new("sent/view.txt", typeof(ClusterView), b => ViewReader.View(b),
            v => JsonSerializer.SerializeToUtf8Bytes((ClusterView)v, ViewJson.Default.ClusterView),
            "commands of that release that ask a newer node"),
        Json("stored/sandbox.txt", SandboxJson.Default.SandboxSettings, "./sandbox of that release"),
    ];

    /// <summary>The file with samples recorded from a real cluster. Only some formats have one.</summary>
    public string Real => $"real/{Path.GetFileName(File)}";

    public static Format Of(string file) => All.Single(f => f.File == file);

    /// <summary>For each kind: one fully populated value, variants that cover its enum values, and one minimal value.</summary>
    public IEnumerable<Sample> Specimens()
    {
        var (seen, mostWords) = (new HashSet<string>(), 12);
        return
            from word in Enumerable.Range(0, mostWords + 1)
            let full = word < mostWords
            from one in Specimen.Every(Family, full, word)
            let bytes = Write(one.Value)
            where AddsCoverage(one.Kind, bytes)
            select Sample.Of($"{one.Kind}{(!full ? ", as little as can be" : word > 0 ? $", other words {word}" : "")}", bytes, this);

        bool AddsCoverage(string kind, byte[] bytes) =>
            JsonDrift.Walk(JsonDrift.Split(bytes).Json, new HashSet<string>())
                .Select(p => $"{kind} {p.Place} {(p.Node is JsonObject or JsonArray ? "" : p.Node?.ToJsonString())}")
                .Where(seen.Add).ToList() is { Count: > 0 }; // ToList records all paths, not only the first
    }

    private static Format Json<T>(string file, JsonTypeInfo<T> type, string who)
        where T : class =>
        new(file, typeof(T), b => JsonSerializer.Deserialize(b, type)!, v => JsonSerializer.SerializeToUtf8Bytes((T)v, type), who);
}
