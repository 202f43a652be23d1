using MySqlConnector;

namespace MySqlHa.Client;

/// <summary>How an application connects to a cluster of MySqlHaStack.</summary>
public sealed class MySqlHaOptions
{
    /// <summary>
    /// A connection string of MySqlConnector that names the nodes, as <c>mysqlha dsn --driver mysqlconnector</c> prints it.
    /// </summary>
    /// <remarks>
    /// These options have other defaults than in MySqlConnector: <c>Port=6450</c>, <c>Load Balance=FailOver</c>,
    /// <c>Connection Timeout=5</c>, <c>Connection Lifetime=300</c> and <c>SSL Mode=VerifyFull</c>. It needs <c>SSL CA</c> or a mode.
    /// </remarks>
    public string ConnectionString { get; set; } = "";

    /// <summary>The port that leads to a follower, for connections that only read. Default: 6447.</summary>
    public int ReadOnlyPort { get; set; } = 6447;

    /// <summary>
    /// How long to retry opening a connection, a read or a transaction after transient errors. The last error is then thrown. Default: 30
    /// seconds. Zero disables retries.
    /// </summary>
    public TimeSpan RetryTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Sets what a connection string cannot express, such as a password that changes. It is called once for each node that is used.
    /// </summary>
    public Action<MySqlDataSourceBuilder>? ConfigureDataSource { get; set; }

    internal MySqlHaOptions ForReading() => new()
    {
        ConnectionString = new MySqlConnectionStringBuilder(ConnectionString) { Port = (uint)ReadOnlyPort }.ConnectionString,
        RetryTimeout = RetryTimeout,
        ConfigureDataSource = ConfigureDataSource,
    };
}
