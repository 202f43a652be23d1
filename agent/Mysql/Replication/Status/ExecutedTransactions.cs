using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>The transactions that a server has executed. Commits that wait for an acknowledgement are not included.</summary>
/// <param name="All">All of them.</param>
/// <param name="Purged">Those that are not in its binary logs, because they were purged or came with a clone.</param>
public sealed record Executed(GtidSet All, GtidSet Purged)
{
    /// <summary>See <see cref="DataSettings"/>.</summary>
    public ImmutableSortedDictionary<string, string>? Settings { get; init; }
}

/// <summary>Reads which transactions a server has executed.</summary>
public sealed class ExecutedTransactions(ServerAccess access) : IAsyncDisposable
{
    private readonly MysqlSession _session = new(access);

    public Task<Outcome<Executed>> ReadAsync(CancellationToken cancellation) =>
        Outcomes.RunAsync(_session, async connection =>
        {
            var row = await connection.RowAsync(
                $"SELECT @@GLOBAL.gtid_executed AS executed, @@GLOBAL.gtid_purged AS purged, {DataSettings.Columns}");
            var executed = new Executed(row.Gtids("executed"), row.Gtids("purged"));
            return executed with { Settings = DataSettings.Of(row) };
        }, cancellation);

    public ValueTask DisposeAsync() => _session.DisposeAsync();
}
