namespace MySqlHa.Model;

/// <summary>Reads the history of all nodes. The node that gets it answers. Changes nothing, but needs a token.</summary>
/// <param name="Since">Null: an hour before <paramref name="Until"/>.</param>
/// <param name="Until">Null: now.</param>
/// <param name="Node">Only the clients of this member; null: those of all.</param>
/// <param name="By">One of <see cref="ServerLoad.Orders"/>.</param>
/// <param name="Most">The length of each list, 1 to <see cref="ServerLoad.MaxStatements"/>.</param>
public sealed record PastQueriesRequest(long SeenEpoch, DateTimeOffset? Since, DateTimeOffset? Until, NodeId? Node, string By, int Most)
    : ServerRequest(SeenEpoch);

/// <summary>An agent asks another one for the history that it lacks, of whichever node.</summary>
/// <param name="Has">The newest slice of each node that the caller has.</param>
/// <param name="Since">Older slices are not wanted.</param>
/// <param name="UpToNow">The node first ends the slice that it is recording.</param>
public sealed record CopyHistoryRequest(long SeenEpoch, NodeId Node, IReadOnlyList<SliceMark> Has, DateTimeOffset Since, bool UpToNow)
    : ServerRequest(SeenEpoch);

public sealed record SliceMark(NodeId Node, long Number);

/// <summary>A period of one node's history, as it is stored and sent.</summary>
/// <param name="Number">Increases from one slice of a node to the next, also if its clock goes back.</param>
/// <param name="Content">Compressed JSON, as Base64.</param>
public sealed record PackedSlice(NodeId Node, long Number, DateTimeOffset From, DateTimeOffset Until, string Content);

/// <param name="Slices">Those of each node in the order of their numbers.</param>
/// <param name="More">Further ones did not fit into the answer.</param>
public sealed record HistoryCopy(IReadOnlyList<PackedSlice> Slices, bool More);
