using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using static MySqlHa.Connections.Outcomes;

namespace MySqlHa.Replication;

// A leader's regular work on users' events and tables.
public sealed partial class LocalServer
{
    public EventReconciler EventReconciler { get; } = new();

    /// <inheritdoc cref="EventReconciler.SettleAsync"/>
    public Task<Outcome<int>> SettleEventsAsync(CancellationToken cancellation) =>
        RunAsync(_slow, EventReconciler.SettleAsync, cancellation);

    /// <inheritdoc cref="RefusedTables.CountAsync"/>
    public Task<Outcome<(long Definitions, long Warnings)>> CountDefinitionsAsync(CancellationToken cancellation) =>
        RunAsync(_slow, RefusedTables.CountAsync, cancellation);

    /// <inheritdoc cref="RefusedTables.RefuseAsync"/>
    public async Task<Outcome<List<string>>> RefuseTablesAsync(IEnumerable<(TableName, string)> created, CancellationToken cancellation)
    {
        await using var session = new MysqlSession(_access); // it waits for clients' locks
        return await RunAsync(session, connection => RefusedTables.RefuseAsync(connection, created), cancellation);
    }
}
