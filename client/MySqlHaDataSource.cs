using System.Data.Common;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using MySqlConnector;

namespace MySqlHa.Client;

/// <summary>
/// Provides MySqlConnector connections to a cluster's leader or followers. Connections go through one node, and through the next one if
/// that node does not answer.
/// </summary>
/// <remarks>
/// Methods that open a connection retry transient errors for <see cref="MySqlHaOptions.RetryTimeout"/>. If you open a connection from
/// <see cref="CreateConnection"/> yourself, nothing is retried.
/// </remarks>
public sealed partial class MySqlHaDataSource : DbDataSource
{
    /// <summary>The service key for read-only connections, which go to a follower.</summary>
    public const string ReadOnly = "mysqlha-read-only";

    private readonly ClusterAddress _address;
    private readonly MySqlHaOptions _options;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger _logger;
    private readonly Lazy<Node>[] _nodes;
    private int _current;

    /// <summary>Creates a data source with the defaults of <see cref="MySqlHaOptions"/>.</summary>
    /// <param name="connectionString">Names the nodes.</param>
    public MySqlHaDataSource(string connectionString)
        : this(new MySqlHaOptions { ConnectionString = connectionString })
    {
    }

    /// <summary>Creates a data source for the port that the connection string names, which is the leader's by default.</summary>
    /// <param name="options">The options, which are read once.</param>
    /// <param name="loggerFactory">For this data source and for MySqlConnector. Null: nothing is logged.</param>
    /// <exception cref="OptionsValidationException">An option is invalid. The message gives the valid values.</exception>
    public MySqlHaDataSource(MySqlHaOptions options, ILoggerFactory? loggerFactory = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        _address = new ClusterAddress(options);
        if (_address.Faults.Count > 0)
        {
            throw new OptionsValidationException(nameof(MySqlHaOptions), typeof(MySqlHaOptions), _address.Faults);
        }

        _options = options;
        _loggers = loggerFactory ?? NullLoggerFactory.Instance;
        _logger = _loggers.CreateLogger("MySqlHa.Client");
        _nodes = [.. _address.Nodes.Select(
            (_, index) => new Lazy<Node>(() => new Node(_address.Nodes[index], Connect(index), SwitchFrom)))];
        _current = _address.FirstNode;
    }

    /// <summary>The connection string for all nodes.</summary>
    public override string ConnectionString => _address.Settings.ConnectionString;

    /// <summary>Returns a connection that is not open yet.</summary>
    public new MySqlConnection CreateConnection() => (MySqlConnection)base.CreateConnection();

    /// <summary>Opens a connection, and tries again while there is no leader or a node does not answer.</summary>
    public new MySqlConnection OpenConnection() => (MySqlConnection)base.OpenConnection();

    /// <summary>Opens a connection, and tries again while there is no leader or a node does not answer.</summary>
    /// <param name="cancellationToken">Cancels all attempts.</param>
    public new async ValueTask<MySqlConnection> OpenConnectionAsync(CancellationToken cancellationToken = default) =>
        (MySqlConnection)await base.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    protected override DbConnection CreateDbConnection() => _nodes[Volatile.Read(ref _current)].Value.CreateConnection();

    /// <inheritdoc/>
    protected override DbConnection OpenDbConnection()
    {
        var retries = new Retries(_options.RetryTimeout, _logger);
        while (true)
        {
            try
            {
                return base.OpenDbConnection();
            }
            catch (Exception e) when (retries.Allow(e))
            {
                Thread.Sleep(retries.NextPause());
            }
        }
    }

    /// <inheritdoc/>
    protected override async ValueTask<DbConnection> OpenDbConnectionAsync(CancellationToken cancellationToken = default) =>
        await RetryAsync(OpenOnceAsync, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        foreach (var node in Used().Where(_ => disposing))
        {
            node.Dispose();
        }

        base.Dispose(disposing);
    }

    /// <inheritdoc/>
    protected override async ValueTask DisposeAsyncCore()
    {
        foreach (var node in Used())
        {
            await node.DisposeAsync().ConfigureAwait(false);
        }

        await base.DisposeAsyncCore().ConfigureAwait(false);
    }

    private IEnumerable<Node> Used() => _nodes.Where(n => n.IsValueCreated).Select(n => n.Value);

    private async Task<MySqlConnection> OpenOnceAsync(CancellationToken cancellationToken) =>
        (MySqlConnection)await base.OpenDbConnectionAsync(cancellationToken).ConfigureAwait(false);

    private MySqlDataSource Connect(int node)
    {
        var builder = new MySqlDataSourceBuilder(_address.StringFor(node)).UseLoggerFactory(_loggers);
        _options.ConfigureDataSource?.Invoke(builder);
        return builder.Build();
    }

    /// <summary>Switches new connections to the next node, unless another connection has already done so.</summary>
    private void SwitchFrom(Node node)
    {
        var left = Array.FindIndex(_nodes, n => n.IsValueCreated && n.Value == node);
        var next = (left + 1) % _nodes.Length;
        if (next != left && Interlocked.CompareExchange(ref _current, next, left) == left)
        {
            ClientLog.NodeLeft(_logger, node.Name, _address.Nodes[next]);
        }
    }

    private async Task<T> RetryAsync<T>(Func<CancellationToken, Task<T>> task, CancellationToken cancellationToken)
    {
        var retries = new Retries(_options.RetryTimeout, _logger);
        while (true)
        {
            try
            {
                return await task(cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (retries.Allow(e))
            {
                await Task.Delay(retries.NextPause(), cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
