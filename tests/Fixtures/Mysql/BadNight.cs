using System.Data.Common;
using MySqlHa.Connections;
using Xunit;

namespace MySqlHa.Tests.Fixtures;

/// <summary>Clients that make a site slow, in the schema <c>night</c>. Each of their values contains <see cref="Secret"/>.</summary>
/// <param name="connect">Opens a session of an application.</param>
internal sealed class BadNight(Func<Task<DbConnection>> connect) : IAsyncDisposable
{
    public const string Secret = "s3cret";

    private const string Lookup = "SELECT COUNT(*) FROM orders WHERE email = ?";
    private const int Orders = 20_000;

    private readonly List<DbConnection> _sessions = [];
    private readonly List<Task> _waiting = [];

    /// <summary>The series of MySQL write a prepared statement with other blanks and quotes.</summary>
    public static string Bare(string text) => text.Replace(" ", "", StringComparison.Ordinal).Replace("`", "", StringComparison.Ordinal);

    public static bool IsLookup(string text) => Bare(text) == Bare(Lookup);

    public async Task CreateAsync() => await (await OpenAsync(inSchema: false)).ExecuteAsync(
        $"""
        DROP DATABASE IF EXISTS night; CREATE DATABASE night; USE night;
        CREATE TABLE stock (id INT PRIMARY KEY, note VARCHAR(40) DEFAULT '{Secret}');
        INSERT INTO stock (id) VALUES (1), (2);
        CREATE TABLE orders (id INT PRIMARY KEY, email VARCHAR(40), KEY by_email (email));
        SET cte_max_recursion_depth = {Orders};
        INSERT INTO orders WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {Orders})
          SELECT i, CONCAT('{Secret}', i) FROM n
        """);

    /// <summary>One session runs the statement and stays in its transaction. The others begin to wait. Returns the first.</summary>
    public async Task<(DbConnection Session, long Id)> PileUpAsync(string holds, params IEnumerable<string> waits)
    {
        var holder = await OpenAsync();
        var id = (await holder.RowAsync("SELECT CONNECTION_ID() AS id")).Number("id");
        await holder.ExecuteAsync($"BEGIN; {holds}");
        await WaitAsync(waits);
        return (holder, id);
    }

    public async Task WaitAsync(params IEnumerable<string> statements)
    {
        foreach (var statement in statements)
        {
            _waiting.Add((await OpenAsync()).ExecuteAsync(statement));
        }
    }

    /// <param name="sql">Has one parameter, for <see cref="Secret"/>.</param>
    public async Task WaitPreparedAsync(string sql) =>
        _waiting.Add((await PrepareAsync(await OpenAsync(), sql, Secret)).ExecuteScalarAsync());

    /// <summary>Ends the holder's transaction, and waits for the others.</summary>
    public async Task ReleaseAsync(DbConnection holder, string with = "ROLLBACK")
    {
        await holder.ExecuteAsync(with);
        await Task.WhenAll(_waiting).WaitAsync(TimeSpan.FromMinutes(2));
    }

    public async Task DeadlockAsync()
    {
        var (first, second) = (await OpenAsync(), await OpenAsync());
        await first.ExecuteAsync($"BEGIN; UPDATE stock SET note = '{Secret} a' WHERE id = 1");
        await second.ExecuteAsync($"BEGIN; UPDATE stock SET note = '{Secret} b' WHERE id = 2");
        var crossing = Task.WhenAll(
            first.ExecuteAsync($"UPDATE stock SET note = '{Secret} c' WHERE id = 2"),
            second.ExecuteAsync($"DELETE FROM stock WHERE id = 1 AND note <> '{Secret}!'"));
        Assert.Equal(1213, MysqlDriver.ErrorNumber(await Assert.ThrowsAnyAsync<DbException>(() => crossing)));
        await first.ExecuteAsync("ROLLBACK");
        await second.ExecuteAsync("ROLLBACK");
    }

    /// <summary>Prepares a lookup on the server, and runs it as often with its index as after the loss of that.</summary>
    public async Task LoseIndexAsync(int times)
    {
        var session = await OpenAsync();
        var lookup = await PrepareAsync(session, Lookup, $"{Secret}7");
        for (var n = 0; n < 2 * times; n++)
        {
            if (n == times)
            {
                await session.ExecuteAsync("ALTER TABLE orders DROP INDEX by_email");
            }

            Assert.Equal(1L, await lookup.ExecuteScalarAsync());
        }
    }

    public async Task<DbConnection> OpenAsync(bool inSchema = true)
    {
        var session = await connect();
        _sessions.Add(session);
        await session.ExecuteAsync(inSchema ? "USE night" : "DO 0");
        return session;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var session in _sessions)
        {
            await session.DisposeAsync();
        }
    }

    /// <summary>It stays open, as in a driver's cache.</summary>
    private static async Task<DbCommand> PrepareAsync(DbConnection session, string sql, string value)
    {
        var command = session.CreateCommand();
        command.CommandText = sql;
        var parameter = command.CreateParameter();
        parameter.Value = value;
        _ = command.Parameters.Add(parameter);
        await command.PrepareAsync();
        return command;
    }
}
