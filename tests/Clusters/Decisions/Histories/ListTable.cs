using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;

namespace MySqlHa.Tests.Clusters.Histories;

/// <summary>The statements that append to a list and read it.</summary>
internal static class ListTable
{
    public static string Insert(ListStep append) => string.Create(
        CultureInfo.InvariantCulture,
        $"INSERT INTO lists.list VALUES ({append.List}, '{append.Appended}')"
            + $" ON DUPLICATE KEY UPDATE items = CONCAT(items, ',{append.Appended}')");

    public static async Task<ImmutableArray<long>> ReadAsync(DbConnection connection, long list)
    {
        var sql = string.Create(CultureInfo.InvariantCulture, $"SELECT items FROM lists.list WHERE id = {list}");
        var rows = await connection.QueryAsync(sql);
        return rows is [var row] ? [.. row.Text("items").Split(',').Select(v => long.Parse(v, CultureInfo.InvariantCulture))] : [];
    }
}
