using System.Text;
using System.Text.Json;
using MySqlHa.Consensus;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Gossip;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>
/// Runs three real nodes through cluster creation, operator requests and a failover. Then saves one node's small files, and replaces
/// another with a recorder that has its id. The keys and passwords in those files belong to this discarded cluster.
/// </summary>
internal sealed class RealRun(string home) : IAsyncDisposable
{
    public const string Node = "real/node";
    public const string State = "real/state.json";

    private static readonly int[] LastOctets = [211, 212, 213];

    private static readonly string[] Commands =
    [
        "config set max_connections=400", "maintenance 3 --for 10m --reason disk", "maintenance 3 --end", "pause", "resume", "switchover",
    ];

    private static readonly string[] Kept =
    [
        "client.cnf", "election.cnf", "state/node-id", "state/local.json", "state/announced", "state/raft/raft.log", "run/lease",
        "run/mysqld.json", "run/guard.order", "run/guard.sign", "mysql/mysqlha.json", "mysql/auto.cnf",
    ];

    private readonly List<AgentNode> _nodes = [.. LastOctets.Select(l => new AgentNode(home, l, LastOctets.Where(o => o != l)))];

    public static async Task MakeAsync(string target)
    {
        var home = Directory.CreateTempSubdirectory("ha").FullName;
        await using (var run = new RealRun(home))
        {
            _ = await AgentNode.StartAsync(run._nodes);
            await run.WaitHealthyAsync();
            foreach (var words in Commands)
            {
                await run.AskAsync(words);
            }

            await run.LoseLeaderAsync();
            var leader = await run.WaitHealthyAsync();
            var view = Encoding.UTF8.GetBytes((await leader.ViewAsync()).GetRawText());
            MakeSamples.Write(Format.Of("sent/view.txt").Real, Sample.ToText([Sample.Of("a view", view, Format.Of("sent/view.txt"))]));
            await leader.StopAsync(); // as in an upgrade, mysqld keeps leading
            Keep(leader, Path.Combine(target, Node));
            leader.Start();
            leader = await run.WaitHealthyAsync();
            await RecordAsync(run._nodes.First(n => n != leader));
        }

        Directory.Delete(home, recursive: true);
        var kept = Path.Combine(target, Node, "state/raft");
        MakeSamples.Write(State, JsonSerializer.Serialize(StateOf(kept), FailoverJson.Default.ClusterState));
    }

    /// <summary>Rebuilds the replicated state from a node's log.</summary>
    public static ClusterState StateOf(string raft)
    {
        using var log = RaftLogFile.Open(raft);
        var snapshot = log.Kept.Snapshot;
        var start = snapshot.Index == 0
            ? ClusterState.Empty
            : JsonSerializer.Deserialize(snapshot.Data.Span, FailoverJson.Default.ClusterState)!;
        return log.Kept.Entries.Where(e => e.Kind == EntryKind.Command && e.Index <= log.Kept.Hard.Commit)
            .Aggregate(start, (state, e) => state.Apply(JsonSerializer.Deserialize(e.Data.Span, FailoverJson.Default.ClusterCommand)!));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.DisposeAsync();
        }
    }

    private async Task<AgentNode> WaitHealthyAsync()
    {
        AgentNode? leader = null;
        await _nodes[0].UntilAsync("one leads and all are healthy", async () =>
        {
            var host = await _nodes[0].LeaderAsync();
            leader = _nodes.SingleOrDefault(n => n.Host == host);
            return leader is not null && (await leader.ViewAsync()).GetProperty("members").EnumerateArray().Count(m =>
                m.GetProperty("health").GetString() == "ok" && m.GetProperty("role").GetString() != "none") == _nodes.Count;
        }, within: 120);
        return leader!;
    }

    /// <summary>Retries until the command succeeds, because it may be refused right after another request.</summary>
    private async Task AskAsync(string words)
    {
        var leader = await WaitHealthyAsync();
        await leader.UntilAsync($"'{words}' is done", async () =>
        {
            string[] whom = ["--address", $"{leader.Host}:9631", "--ring-key", leader.KeyFile];
            return (await CommandLineRun.OfAsync([.. words.Split(' '), .. whom])).Code == 0;
        }, within: 60);
    }

    private async Task LoseLeaderAsync()
    {
        var leader = await WaitHealthyAsync();
        var view = await leader.ViewAsync();
        var epoch = view.GetProperty("epoch").GetInt64();
        var pid = view.GetProperty("members").EnumerateArray()
            .Single(m => m.GetProperty("address").GetProperty("host").GetString() == leader.Host).GetProperty("mysqldPid").GetInt32();
        _ = Signals.TrySend(pid, Signal.Kill);
        await leader.UntilAsync(
            "another epoch", async () => (await leader.ViewAsync()).GetProperty("epoch").GetInt64() > epoch, within: 60);
    }

    /// <summary>Replaces a follower in the ring, sends nothing, and records one incoming message of each kind.</summary>
    private static async Task RecordAsync(AgentNode follower)
    {
        var id = NodeId.Parse(File.ReadAllText(Path.Combine(follower.Data, "state/node-id")).Trim());
        await follower.KillAsync();
        await using var recorder = new RingPeer(RingKeys.Load(follower.KeyFile), follower.Host, 9638, id);
        await Eventually.HoldsAsync("the others speak to it", () => recorder.Datagrams.Count > 5 && Kinds().Count() > 1 && Gossip().Any());
        Write("sent/frames.txt", Kinds());
        Write("sent/datagrams.txt", Gossip());

        IEnumerable<byte[]> Datagrams() => recorder.Datagrams.Select(d => Encoding.UTF8.GetBytes(d.Text));

        IEnumerable<byte[]> Gossip() => Datagrams().Where(d => !PeerCodec.IsUrgent(d)).DistinctBy(d => GossipCodec.Decode(d).GetType());

        IEnumerable<byte[]> Kinds() => recorder.Frames.Select(f => Encoding.UTF8.GetBytes(f.Text))
            .Concat(Datagrams().Where(d => PeerCodec.IsUrgent(d)))
            .DistinctBy(f => PeerCodec.Decode(f) is RaftFrame raft ? raft.Message.GetType() : PeerCodec.Decode(f).GetType());

        static void Write(string file, IEnumerable<byte[]> messages)
        {
            var format = Format.Of(file);
            MakeSamples.Write(format.Real, Sample.ToText(messages.Select((m, i) => Sample.Of($"message {i + 1}", m, format))));
        }
    }

    private static void Keep(AgentNode node, string target)
    {
        foreach (var file in Kept)
        {
            var to = Path.Combine(target, file);
            _ = Directory.CreateDirectory(Path.GetDirectoryName(to)!);
            File.Copy(Path.Combine(node.Data, file), to);
        }

        File.Copy(node.KeyFile, Path.Combine(target, "ring.key"));
    }
}
