using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;
using MySqlHa.Replication;

namespace MySqlHa.Tests.Benchmarks.Size;

/// <summary>One large table with a URL of 85 characters in each row, and many tables of ten columns with one row.</summary>
internal sealed record SizedData(long Rows, int Tables)
{
    private const int TablesInSchema = 50;
    private const int RowsAtOnce = 50_000;

    public static SizedData FromEnvironment() => new(Number("SIZE_ROWS", "2000000"), (int)Number("SIZE_TABLES", "1000"));

    private IEnumerable<string> Names => Enumerable.Range(0, Tables).Select(n => $"customer{n / TablesInSchema}.t{n}");

    public IEnumerable<string> Statements()
    {
        yield return $"CREATE SCHEMA shop; USE shop; SET cte_max_recursion_depth = {RowsAtOnce}";
        yield return "CREATE TABLE shop.page (id BIGINT PRIMARY KEY, visits INT NOT NULL, url VARCHAR(200) NOT NULL)";
        for (var done = 0L; done < Rows; done += RowsAtOnce)
        {
            var last = Math.Min(Rows, done + RowsAtOnce);
            yield return $"INSERT shop.page WITH RECURSIVE n AS (SELECT {done + 1} AS i UNION ALL SELECT i + 1 FROM n WHERE i < {last})"
                + " SELECT i, i % 1000, CONCAT('https://example.com/p', SHA2(i, 256)) FROM n";
        }

        var columns = string.Concat(Enumerable.Range(1, 9).Select(n => $", c{n} VARCHAR(50)"));
        foreach (var name in Names)
        {
            yield return $"CREATE SCHEMA IF NOT EXISTS {name.Split('.')[0]}; CREATE TABLE {name} (id INT AUTO_INCREMENT KEY{columns});"
                + $" INSERT {name} (id, c1) VALUES (1, '{name}')";
        }
    }

    /// <summary>The judge of all copies. It shares no code with the agent's checksums.</summary>
    public async Task<string> SumAsync(Task<DbConnection> connecting)
    {
        await using var server = await connecting;
        var small = 0L;
        foreach (var some in Names.Chunk(TablesInSchema))
        {
            var all = string.Join(" UNION ALL ", some.Select(name => $"SELECT c1 FROM {name}"));
            small += (await server.RowAsync($"SELECT SUM(CRC32(c1)) AS n FROM ({all}) AS t")).Number("n");
        }

        var large = await server.RowAsync("SELECT CONCAT(COUNT(*), ' ', SUM(CRC32(CONCAT_WS(' ', id, visits, url)))) FROM shop.page");
        return $"{large.First} {small}";
    }

    private static long Number(string variable, string usual) =>
        long.Parse(Environment.GetEnvironmentVariable(variable) ?? usual, CultureInfo.InvariantCulture);
}
