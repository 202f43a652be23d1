using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ServerHarness;
using Xunit;

namespace MySqlHa.Tests.Clusters.Remedies;

/// <summary>Work of a client that needs gigabytes.</summary>
/// <param name="Statements">The last one is repeated until it fails.</param>
internal sealed record HarmfulStatement(string What, params string[] Statements)
{
    public const string Alter = "ALTER TABLE t.ids ADD wide LONGBLOB AS (REPEAT('x', 20000 + id * 0)) STORED";

    public static readonly string[] Schema =
    [
        "CREATE DATABASE t", .. SlowRollback.Tables, "CREATE TABLE t.ids (id INT PRIMARY KEY)", SlowRollback.Insert(0, "t.ids"),
        "CREATE TABLE t.wide (id INT AUTO_INCREMENT PRIMARY KEY, body LONGBLOB)", "CREATE TABLE t.kept (id INT PRIMARY KEY)",
    ];

    public static readonly HarmfulStatement[] FillTheDisk =
    [
        new("an ALTER", Alter),
        new("a sort", "SELECT id FROM t.ids ORDER BY CONCAT(REPEAT('x', 1000), id), CONCAT(REPEAT('y', 1000), id), REPEAT(id, 200)"),
        new("a temporary table", "SELECT COUNT(*) FROM (SELECT a.id, REPEAT('x', 500) FROM t.ids a, t.ids b LIMIT 9999999999) d"),
        new("a huge statement", "INSERT INTO t.wide SELECT NULL, REPEAT('x', 20000) FROM t.ids"),
        new("a huge transaction", "BEGIN", "INSERT INTO t.wide SELECT NULL, REPEAT('x', 2000) FROM t.ids LIMIT 200"),
    ];

    public static readonly HarmfulStatement FillsTheMemory =
        new("a huge value", "SELECT JSON_LENGTH(JSON_ARRAYAGG(REPEAT('x', 1000000 + id + SLEEP(0.01)))) FROM t.ids");

    /// <summary>Returns the number of its error. Throws <see cref="TimeoutException"/> if a statement hangs.</summary>
    public async Task<int?> FailAsync(DbConnection client)
    {
        try
        {
            for (var i = 0; i < 10_000; i++)
            {
                await client.ExecuteAsync(Statements[Math.Min(i, Statements.Length - 1)]).WaitAsync(TimeSpan.FromMinutes(1));
            }
        }
        catch (DbException e)
        {
            return MysqlDriver.ErrorNumber(e);
        }

        Assert.Fail($"{What} got no error");
        return null;
    }
}
