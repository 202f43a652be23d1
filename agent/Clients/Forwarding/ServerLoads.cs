using System.Runtime.InteropServices;
using MySqlHa.Model;

namespace MySqlHa.Forwarding;

/// <summary>
/// Counts the clients that this proxy has connected to each server, for all its threads, and chooses the server for the next one.
/// </summary>
internal sealed class ServerLoads
{
    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, int> _clients = [];
    private int _turn;

    /// <summary>
    /// The follower with the fewest clients of this proxy, in turn if several are equal. Its load then includes the new client. Null: there
    /// is none.
    /// </summary>
    /// <param name="refused">The servers that refused this client.</param>
    public RouteTarget? JoinFewest(IReadOnlyList<RouteTarget> readers, IReadOnlyCollection<NodeId> refused)
    {
        lock (_gate)
        {
            RouteTarget? best = null;
            var fewest = int.MaxValue;
            _turn++;
            for (var i = 0; i < readers.Count; i++)
            {
                var reader = readers[(i + (_turn & int.MaxValue)) % readers.Count];
                var clients = _clients.GetValueOrDefault(reader.Node);
                if (clients < fewest && !refused.Contains(reader.Node))
                {
                    best = reader;
                    fewest = clients;
                }
            }

            if (best is not null)
            {
                Add(best.Node);
            }

            return best;
        }
    }

    public void Join(NodeId node)
    {
        lock (_gate)
        {
            Add(node);
        }
    }

    public void Leave(NodeId node)
    {
        lock (_gate)
        {
            ref var clients = ref CollectionsMarshal.GetValueRefOrAddDefault(_clients, node, out _);
            clients--;
            if (clients == 0)
            {
                _ = _clients.Remove(node);
            }
        }
    }

    private void Add(NodeId node) => CollectionsMarshal.GetValueRefOrAddDefault(_clients, node, out _)++;
}
