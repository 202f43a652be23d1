using System.Data.Common;
using System.Globalization;

namespace MySqlHa.Connections;

/// <summary>Ends other sessions of a server, or their statements. A session that has ended by itself is no error.</summary>
public static class Kills
{
    public const int UnknownThread = 1094;

    public static string Sql(long id) => string.Create(CultureInfo.InvariantCulture, $"KILL CONNECTION {id}");

    /// <summary>
    /// Kills the sessions that the query returns, until it returns none: a dump thread notices only after a while, and may still send until
    /// then.
    /// </summary>
    /// <param name="among">Only these sessions; null: all.</param>
    public static async Task<Nothing> AllAsync(DbConnection connection, string query, HashSet<long>? among = null)
    {
        while (await FindAsync() is { Count: > 0 } sessions)
        {
            foreach (var session in sessions)
            {
                await SessionAsync(connection, session);
            }

            await Task.Delay(2);
        }

        return default;

        async Task<List<long>> FindAsync()
        {
            var rows = await connection.QueryAsync(query);
            var ids = rows.Select(row => row.Number("id"));
            return [.. ids.Where(id => among is null || among.Contains(id))];
        }
    }

    public static Task SessionAsync(DbConnection connection, long id) => EndAsync(connection, Sql(id));

    /// <summary>Ends the session's statement. The session stays.</summary>
    public static Task StatementAsync(DbConnection connection, long id) =>
        EndAsync(connection, string.Create(CultureInfo.InvariantCulture, $"KILL QUERY {id}"));

    private static async Task EndAsync(DbConnection connection, string kill)
    {
        try
        {
            await connection.ExecuteAsync(kill);
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == UnknownThread)
        {
            // The session has already ended.
        }
    }
}
