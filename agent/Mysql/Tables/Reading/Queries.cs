using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>Short forms of <see cref="TableReader.RunAsync"/>.</summary>
public static class Queries
{
    public static async Task<Row> RowAsync(this TableReader server, string sql) =>
        (await server.RunAsync(sql))[0];

    public static async Task<List<string>> ColumnAsync(this TableReader server, string sql) =>
        [.. (await server.RunAsync(sql)).Select(row => row.First)];

    public static Task<GtidSet> ExecutedAsync(this TableReader server) =>
        server.UseAsync(ServerFacts.ExecutedAsync);

    /// <summary>False: it ended with one of these errors.</summary>
    public static async Task<bool> TryAsync(
        this TableReader server, string sql, params int[] errors)
    {
        try
        {
            _ = await server.RunAsync(sql);
            return true;
        }
        catch (DbException e) when (errors.Contains(MysqlDriver.ErrorNumber(e)))
        {
            return false;
        }
    }
}
