using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>One mysqld's connections from the session proxy, and the connection ids in the logs that its node keeps.</summary>
internal sealed class SimConnections(World world, SimNode node)
{
    private readonly Dictionary<(string Source, long Number), uint> _kept = [];
    private readonly List<SimConnection> _open = [];
    private uint _lastId;
    private Instant _started;

    public TimeSpan ServerAge => node.LocalNow - _started;

    public void Started() => (_started, _lastId) = (node.LocalNow, 0);

    public SimConnection Open()
    {
        _open.Add(new SimConnection(world, node, ++_lastId));
        return _open[^1];
    }

    public void EndAll()
    {
        _open.ForEach(c => c.Ended = true);
        _open.Clear();
    }

    /// <summary>A follower's binary log has no connection ids, so only a transaction that comes from its origin has one.</summary>
    public void Keep(Transaction transaction, SimNode? from)
    {
        if (world.Proxy is not null && from?.Mysqld.Uuid == transaction.Source)
        {
            _kept[(transaction.Source, transaction.Number)] = transaction.Connection;
        }
    }

    public uint? Of(string source, long number) => _kept.TryGetValue((source, number), out var id) ? id : null;

    public void DeleteLogs() => _kept.Clear();
}
