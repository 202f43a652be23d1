using System.Data.Common;
using System.Diagnostics;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>A connection to every node, as a pool for several hosts keeps them. Lost ones are opened again in the background.</summary>
internal sealed class StandingConnections : IDisposable
{
    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromMilliseconds(50);

    private readonly Func<int, Task<DbConnection>> _connect;
    private readonly Func<long> _newSession;
    private readonly Dictionary<int, Link> _links;

    public StandingConnections(IEnumerable<int> nodes, Func<int, Task<DbConnection>> connect, Func<long> newSession)
    {
        _connect = connect;
        _newSession = newSession;
        _links = nodes.ToDictionary(node => node, Open);
    }

    /// <summary>Null: there is no connection to this node now. One that has failed to open is tried again.</summary>
    public async Task<(DbConnection Connection, long Session)?> TakeAsync(int node)
    {
        var link = _links[node];
        if (!link.Opened.IsCompleted)
        {
            return null;
        }

        try
        {
            return (await link.Opened, link.Session);
        }
        catch (Exception e) when (SqlClient.IsFailure(e))
        {
            if (Stopwatch.GetElapsedTime(link.At) > ReconnectDelay)
            {
                _links[node] = Open(node);
            }

            return null;
        }
    }

    public void Replace(int node)
    {
        _ = CloseAsync(_links[node]);
        _links[node] = Open(node);
    }

    public void Dispose()
    {
        foreach (var link in _links.Values)
        {
            _ = CloseAsync(link);
        }
    }

    private static async Task CloseAsync(Link link)
    {
        await ((Task)link.Opened).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (link.Opened.IsCompletedSuccessfully)
        {
            SqlClient.Abandon(await link.Opened);
        }
    }

    private Link Open(int node) => new(_connect(node), _newSession(), Stopwatch.GetTimestamp());

    private sealed record Link(Task<DbConnection> Opened, long Session, long At);
}
