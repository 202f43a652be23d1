using System.Text.Json;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Sandbox;

/// <summary>The output of <c>status --json</c>. Scripts rely on it, so fields are added but never changed.</summary>
/// <param name="Leader">Id of the leader; null: none.</param>
/// <param name="Client">The application's account; null: it does not exist yet.</param>
public sealed record StatusDocument(string? Leader, IReadOnlyList<NodeDocument> Nodes, ClientAccount? Client)
{
    /// <summary>Null: the cluster neither is a standby nor has one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StandbyView? Standby { get; init; }

    /// <summary>The document also has its fields, which are those of <c>mysqlha status --json</c>; null: no node answers.</summary>
    [JsonIgnore]
    public ClusterView? View { get; init; }

    /// <summary>Combines roles and health from the view with process ids from this machine.</summary>
    public static StatusDocument Of(
        IReadOnlyList<SandboxNode> nodes,
        IReadOnlyDictionary<SandboxNode, NodeProcesses> processes,
        ClusterView? view,
        ClientAccount? client)
    {
        return new StatusDocument(LeaderOf(view)?.Id.Hex, [.. nodes.Select(One)], client) { Standby = view?.Standby, View = view };

        NodeDocument One(SandboxNode node)
        {
            var member = MemberAt(view, node);
            return new NodeDocument(
                member?.Id.Hex,
                node.Ip,
                member?.Role ?? MemberRole.None,
                member?.Health ?? MemberHealth.Unknown,
                node.Address.MysqlPort,
                processes[node].AgentPid,
                processes[node].MysqldPid)
            {
                OneFlush = member?.OneFlush,
            };
        }
    }

    /// <summary>Returns the leader, if the node with this view reaches a majority. The view of a minority may be outdated.</summary>
    public static MemberView? LeaderOf(ClusterView? view) =>
        view is { Leader: { } id } && view.Election != ElectionStatus.NoQuorum ? view.Member(id) : null;

    /// <summary>
    /// Returns the member at a node's address. For a while after a machine was replaced there is also a dead member at this address. This
    /// returns the living one.
    /// </summary>
    public static MemberView? MemberAt(ClusterView? view, SandboxNode node) => view?.Members.Where(m => m.Address.Host == node.Ip)
        .OrderBy(m => m.Liveness).ThenBy(m => !m.IsMember()).FirstOrDefault();

    public string ToJson()
    {
        var document = JsonSerializer.SerializeToNode(this, StatusJson.Default.StatusDocument)!.AsObject();
        var ofCluster = View is null ? [] : JsonSerializer.SerializeToNode(View, ViewJson.Default.ClusterView)!.AsObject();
        foreach (var (name, value) in ofCluster)
        {
            _ = document.TryAdd(name, value?.DeepClone());
        }

        return document.ToJsonString(StatusJson.Default.Options);
    }
}

/// <summary>One node of <see cref="StatusDocument"/>.</summary>
/// <param name="Id">Null: none of the nodes that answer knows it yet.</param>
/// <param name="AgentPid">0: not running.</param>
/// <param name="MysqldPid">0: not running.</param>
public sealed record NodeDocument(
    string? Id, string Address, MemberRole Role, MemberHealth Health, int MysqlPort, int AgentPid, int MysqldPid)
{
    /// <summary>See <see cref="MemberView.OneFlush"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OneFlushState? OneFlush { get; init; }
}
