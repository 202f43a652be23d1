using MySqlHa.Connections;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>What a check of a running server's files has to ask that server. Methods throw what <see cref="Outcomes"/> handles.</summary>
/// <param name="cloning">The account that may delay DDL.</param>
internal sealed class DataFiles(
    ServerAccess agent, MysqlAccount cloning, CancellationToken cancellation) : IAsyncDisposable
{
    private const string Dictionary = "mysql.ibd";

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
            .Append(Dictionary);
    }

    /// <summary>The present log sequence number, and the one up to which all changes are in the files.</summary>
    public async Task<(long Current, long Flushed)> LogPositionAsync()
    {
        var rows = await _server.RunAsync(
            "SHOW GLOBAL STATUS WHERE Variable_name IN ('Innodb_redo_log_checkpoint_lsn',"
                + " 'Innodb_redo_log_current_lsn')");
        return (rows.Max(r => r.Number("Value")), rows.Min(r => r.Number("Value")));
    }

    /// <summary>Runs short work while no DDL creates, renames or fills a file.</summary>
    public Task<T> WithoutDdlAsync<T>(Func<Task<T>> work)
    {
        var access = new ServerAccess(agent.Socket, cloning.User, cloning.Password);
        return LeaderLock.BrieflyAsync(access, LeaderLock.Definitions, async holder =>
        {
            var result = await work();
            _ = await holder.RunAsync("UNLOCK INSTANCE");
            return result;
        }, cancellation);
    }

    /// <summary>Whether the server uses this file, and no DDL explains its fault.</summary>
    public async Task<bool> ConfirmAsync(string file, Func<bool> hasFault)
    {
        var faultStays = await WithoutDdlAsync(async () => await IsKnownAsync(file) && hasFault());

        // Only the list leaves discarded tablespaces out, and with many tables it takes too long for the lock.
        return faultStays && (await ListAsync()).Contains(file) && hasFault();
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task<bool> IsKnownAsync(string file)
    {
        var rows = await _server.RunAsync(
            $"SELECT 1 FROM information_schema.INNODB_DATAFILES WHERE PATH IN ({Sql.Quoted(file)}, {Sql.Quoted($"./{file}")})");
        return file == Dictionary || !rows.IsEmpty;
    }
}
