using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>The addresses and ids of a simulated group's nodes. The ids of different groups in a ring are interleaved.</summary>
/// <param name="Number">The index of the group in its ring, from 0.</param>
/// <param name="Groups">The number of groups in the ring.</param>
internal sealed record GroupPlace(string Group, int Number, int Groups)
{
    public static readonly GroupPlace Alone = new("production", 0, 1);

    /// <summary>The seed hosts of each node. If empty, the hosts of its own group are used.</summary>
    public IReadOnlyList<string> OnlySeeds { get; init; } = [];

    public NodeId IdOf(int node) => NodeId.Parse($"{(node * Groups) + Number + 1:x32}");

    public string HostOf(int node) => $"10.0.{Number}.{node + 1}";

    public IEnumerable<string> Seeds(int nodes) => OnlySeeds.Count > 0 ? OnlySeeds : Enumerable.Range(0, nodes).Select(HostOf);
}
