using System.Data;
using MySqlConnector;

namespace MySqlHa.Client;

/// <summary>The connection pool for one node. If the node refuses a connection, the driver tries the others at once.</summary>
/// <param name="name">The node's host.</param>
/// <param name="pool">Connects to this node first, then to the others.</param>
/// <param name="failed">Called if a connection could not be opened.</param>
internal sealed class Node(string name, MySqlDataSource pool, Action<Node> failed) : IAsyncDisposable, IDisposable
{
    private readonly uint _poolSize = new MySqlConnectionStringBuilder(pool.ConnectionString).MaximumPoolSize;
    private int _open;

    public string Name => name;

    public MySqlConnection CreateConnection()
    {
        var connection = pool.CreateConnection();
        connection.StateChange += OnStateChange;
        return connection;
    }

    public void Dispose() => pool.Dispose();

    public ValueTask DisposeAsync() => pool.DisposeAsync();

    private void OnStateChange(object sender, StateChangeEventArgs change)
    {
        if (change.CurrentState == ConnectionState.Open)
        {
            _ = Interlocked.Increment(ref _open);
        }
        else if (change.OriginalState == ConnectionState.Open)
        {
            _ = Interlocked.Decrement(ref _open);
        }
        else if (change.OriginalState == ConnectionState.Connecting && Volatile.Read(ref _open) < _poolSize)
        {
            // A timeout on a full pool is not a node failure: switching to another pool would exceed the limit.
            failed(this);
        }
    }
}
