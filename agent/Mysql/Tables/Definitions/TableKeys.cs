using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Tables;

/// <summary>What <see cref="Numberings"/> has to know of a server's tables, and cannot read in its log.</summary>
public sealed record TableKeys(List<KeylessTable> Keyless, List<TableName> Aside, bool IgnoresCase)
{
    /// <param name="known">These tables are not searched for rows.</param>
    public static async Task<TableKeys> ReadAsync(TableReader server, IReadOnlySet<TableName> known)
    {
        var keyless = new List<KeylessTable>();
        foreach (var table in await server.UseAsync(UserSchemas.WithoutKeyAsync))
        {
            keyless.Add(new KeylessTable(table, known.Contains(table) || await MayHaveRowsAsync(server, table)));
        }

        var aside = await server.RunAsync(
            "SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES WHERE TABLE_TYPE = 'BASE TABLE'"
            + $" AND LOCATE('{UnprovedTable.Mark}', TABLE_NAME) AND {UserSchemas.Condition("TABLE_SCHEMA")}");
        var names = await server.RowAsync("SELECT @@lower_case_table_names > 0 AS lower");
        return new TableKeys(keyless, [.. aside.Select(UserSchemas.TableOf)], names.Flag("lower"));
    }

    /// <summary>Gives the table a name that no application uses, and returns it. Null: there is no such table.</summary>
    public static async Task<TableName?> SetAsideAsync(TableReader server, TableName table)
    {
        const int NameIsTaken = 1050;
        if (await server.ShapeAsync(table) is null)
        {
            return null;
        }

        foreach (var aside in UnprovedTable.AsideNames(table))
        {
            if (await server.TryAsync($"RENAME TABLE {Sql.Name(table)} TO {Sql.Name(aside)}", NameIsTaken))
            {
                return aside;
            }
        }

        throw new RefusedException(RefusalReason.Unfit, $"No name is free to set {table} aside; drop some of the tables named like it.");
    }

    private static async Task<bool> MayHaveRowsAsync(TableReader server, TableName table)
    {
        try
        {
            return !(await server.RunAsync($"SELECT 1 FROM {Sql.Name(table)} LIMIT 1")).IsEmpty;
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            return true;
        }
    }
}
