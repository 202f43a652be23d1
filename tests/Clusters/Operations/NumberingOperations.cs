using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.Standbys;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>
/// Numbers the rows of a table without a key. The server that takes the inserts stores them in their order, and all others in the order of
/// the commits.
/// </summary>
internal static class NumberingOperations
{
    /// <summary>{0} is the table.</summary>
    private static readonly string[] Forms =
    [
        "ALTER TABLE {0} ADD id INT AUTO_INCREMENT PRIMARY KEY",
        "ALTER TABLE {0} ADD COLUMN id BIGINT NOT NULL AUTO_INCREMENT FIRST, ADD UNIQUE KEY (id)",
        "ALTER TABLE {0} ADD id SERIAL",
        "ALTER TABLE {0} ADD id BIGINT; ALTER TABLE {0} MODIFY id BIGINT AUTO_INCREMENT PRIMARY KEY",
        "ALTER TABLE {0} ADD n INT NOT NULL DEFAULT 0; ALTER TABLE {0} CHANGE n id INT AUTO_INCREMENT, ADD PRIMARY KEY (id)",
    ];

    /// <summary>A base copy follows the statement within this time.</summary>
    private static readonly TimeSpan UntilCopied = TimeSpan.FromMinutes(1);

    /// <summary>The tables that a restore of this moment may withhold, because no base copy may have their ids yet.</summary>
    public static List<string> UnprovedAt(Year year, Moment moment) =>
        [.. year.Numbered.Where(table => table.Value < moment.Time && moment.Time < table.Value + UntilCopied).Select(table => table.Key)];

    public static async Task NumberAsync(Year year, Random random)
    {
        var name = year.NewName("t");
        var table = $"app.{name}";
        await year.SqlAsync($"CREATE TABLE {table} (name VARCHAR(20))");
        int[] commits = [.. Enumerable.Range(0, random.Next(2, 5))];
        while (commits.SequenceEqual(commits.Order()))
        {
            random.Shuffle(commits);
        }

        year.Note($"each session N, from 0: BEGIN; INSERT {table} VALUES ('rN');");
        year.Note($"the sessions {string.Join(", ", commits)}, in this order: INSERT {table} VALUES ('sN'); COMMIT;");
        await InsertAsync(() => PlainJudge.ConnectAsync(year.Application), table, commits);
        await InsertAsync(year.Primary.ConnectAsync, table, commits);
        var form = Forms[random.Next(Forms.Length)].Replace("{0}", table, StringComparison.Ordinal);
        var port = PooledWriters.Ports[random.Next(PooledWriters.Ports.Length)];
        await LeaderCrash.PerhapsAfterAsync(year, random, () => year.SqlAsync(form, port), () => CompareIdsAsync(year, table));
        year.Numbered[name] = DateTimeOffset.UtcNow;
        await CompareIdsAsync(year, table);

        // After a crash, the table is set aside until a node with the right ids leads again.
        await year.Primary.UntilRowAsync($"SELECT COUNT(id) FROM {table}", $"{2 * commits.Length}");
        await year.Primary.UntilWholeAsync();
    }

    private static async Task InsertAsync(Func<Task<DbConnection>> connect, string table, int[] commits)
    {
        var sessions = new List<DbConnection>();
        try
        {
            foreach (var number in commits.Order())
            {
                sessions.Add(await connect());
                await sessions[^1].ExecuteAsync($"BEGIN; INSERT {table} VALUES ('r{number}')");
            }

            foreach (var number in commits)
            {
                // Without a statement after the earlier commit, an applier may run both transactions at once, and store either first.
                await sessions[number].ExecuteAsync($"INSERT {table} VALUES ('s{number}'); COMMIT");
            }
        }
        finally
        {
            sessions.ForEach(session => session.Dispose());
        }
    }

    /// <summary>A port may refuse to answer for now, but it may give no other ids.</summary>
    private static async Task CompareIdsAsync(Year year, string table)
    {
        var query = $"SELECT id, name FROM {table} ORDER BY id";
        await using var judge = await PlainJudge.ConnectAsync(year.Application);
        var ids = await Region.QueryAsync(judge, query);
        var node = year.Primary.Nodes.First(node => node.Processes.AgentPid != 0);
        foreach (var port in PooledWriters.Ports.Append(YearChecks.ReadersPort))
        {
            try
            {
                await using var connection = await year.Primary.ConnectAsync(node, port);
                var found = await Region.QueryAsync(connection, query);

                // A follower between the two statements of a form has the column, but no numbers yet.
                if (port != YearChecks.ReadersPort || found.Exists(row => row.StartsWith("1 ", StringComparison.Ordinal)))
                {
                    year.Compare($"ids on port {port}", ids, found);
                }
            }
            catch (Exception e) when (Region.IsFailure(e))
            {
                year.Note($"port {port} does not show {table} yet: {e.Message}");
            }
        }
    }
}
