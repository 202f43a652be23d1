using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>What a check of a running server's files has to ask that server. Methods throw what <see cref="Outcomes"/> handles.</summary>
/// <param name="cloning">The account that may delay DDL.</param>
internal sealed class DataFiles(
    ServerAccess agent, MysqlAccount cloning, CancellationToken cancellation) : IAsyncDisposable
{
    private readonly TableReader _server = new(agent, cancellation);

    public async Task<int> PageSizeAsync()
    {
        var rows = await _server.RunAsync("SELECT @@innodb_page_size AS size");
        return (int)rows[0].Number("size");
    }

    /// <summary>The files that the server should have, relative to its data directory or absolute.</summary>
    public async Task<IEnumerable<string>> ListAsync()
    {
        var rows = await _server.RunAsync(
            """
            SELECT PATH AS path FROM information_schema.INNODB_DATAFILES
            WHERE CAST(SPACE AS UNSIGNED) NOT IN (SELECT SPACE FROM information_schema.INNODB_TABLESPACES WHERE STATE = 'discarded')
            """);
        return rows.Select(row => row.Text("path"))
            .Select(path => path is ['.', '/', .. var relative] ? relative : path)
            .Append("mysql.ibd");
    }

    /// <summary>The present log sequence number, and the one up to which all changes are in the files.</summary>
    public async Task<(long Current, long Flushed)> LogPositionAsync()
    {
        var rows = await _server.RunAsync(
            "SHOW GLOBAL STATUS WHERE Variable_name IN ('Innodb_redo_log_checkpoint_lsn',"
                + " 'Innodb_redo_log_current_lsn')");
        return (rows.Max(r => r.Number("Value")), rows.Min(r => r.Number("Value")));
    }

    /// <summary>Runs the work while no DDL creates, renames or fills a file.</summary>
    public async Task<T> WithoutDdlAsync<T>(Func<Task<T>> work)
    {
        var access = new ServerAccess(agent.Socket, cloning.User, cloning.Password);
        await using var holder = new TableReader(access, cancellation);
        _ = await holder.RunAsync(
            $"SET SESSION lock_wait_timeout = 1, wait_timeout = 30; {LeaderLock.Definitions}");
        var result = await work();
        _ = await holder.RunAsync("UNLOCK INSTANCE");
        return result;
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}
