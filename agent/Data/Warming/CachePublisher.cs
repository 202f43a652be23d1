using MySqlHa.Connections;
using MySqlHa.Tables;

namespace MySqlHa.Warming;

/// <summary>
/// Has a server save the list of its cached pages, which it loads at its next start. mysqld saves it only at a shutdown, and is always
/// killed. A leader also offers its working set to followers, in a variable of this session, so that nothing is logged or replicated.
/// </summary>
/// <param name="directory">The server's data directory.</param>
public sealed class CachePublisher(
    ServerAccess agent, string directory, CancellationToken cancellation) : IAsyncDisposable
{
    public const string Variable = "mysqlha_sealed_working_set";

    /// <summary>Clients read fewer pages from a disk within a fraction of a second.</summary>
    private const int FewPages = 1024;

    /// <summary>InnoDB saves the list in the background. After five seconds the last one is used.</summary>
    private const int ListLooks = 50;
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);

    private TableReader? _offering;

    /// <summary>
    /// InnoDB protects only 63 % of its cache from scans, such as the checks of rows. Of a larger set, a follower would lose the ranges
    /// that it read first, which may be the hottest.
    /// </summary>
    public static long ShareOf(long pages) => pages * 3 / 5;

    /// <summary>Returns how many pages the buffer pool can hold. Throws what <see cref="Outcomes"/> handles.</summary>
    public async Task<long> SaveAsync(bool offers)
    {
        var server = new TableReader(agent, cancellation);
        var ending = server;
        try
        {
            var pool = (await server.RunAsync(
                "SELECT @@innodb_buffer_pool_size DIV @@innodb_page_size AS pages,"
                + " @@innodb_page_size AS size,"
                + " @@innodb_buffer_pool_instances AS instances, @@innodb_buffer_pool_filename AS file"))[0];
            var file = Path.Combine(directory, pool.Text("file"));
            var before = File.GetLastWriteTimeUtc(file);
            _ = await server.RunAsync("SET GLOBAL innodb_buffer_pool_dump_now = ON");
            var lines = offers ? await NextListAsync(file, before, cancellation) : [];
            var limit = ShareOf(pool.Number("pages"));
            var cached = new CachedPages(lines, limit, (int)pool.Number("instances"));
            if (cached.Count < FewPages)
            {
                await DisposeAsync();
            }
            else
            {
                var reader = new WorkingSetReader(server, directory, (int)pool.Number("size"));
                var set = await reader.ReadAsync(cached);
                _ = await server.RunAsync($"SET @{Variable} = {Sql.Quoted(SealedWorkingSet.Seal(set, agent))}");

                // The variable lasts as long as its session, so the previous session ends instead.
                ending = _offering;
                _offering = server;
            }

            return pool.Number("pages");
        }
        finally
        {
            if (ending is not null)
            {
                await ending.DisposeAsync();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_offering is not null)
        {
            await _offering.DisposeAsync();
        }

        _offering = null;
    }

    /// <summary>
    /// InnoDB deletes the last list before it renames the new one. While it still loads the last list it saves none, and that one is read.
    /// </summary>
    internal static async Task<IEnumerable<string>> NextListAsync(
        string file, DateTime last, CancellationToken cancellation)
    {
        for (var tries = 0; tries < ListLooks && File.GetLastWriteTimeUtc(file) <= last; tries++)
        {
            await Task.Delay(BetweenLooks, cancellation);
        }

        return File.Exists(file) ? File.ReadLines(file) : [];
    }
}
