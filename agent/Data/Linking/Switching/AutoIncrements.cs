using System.Collections.Concurrent;
using System.Data.Common;
using System.Globalization;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>Carries AUTO_INCREMENT counters over. Replication misses the numbers of inserts that failed or were rolled back.</summary>
internal sealed class AutoIncrements(LongWork<Nothing> work)
{
    /// <summary>ER_ALTER_OPERATION_NOT_SUPPORTED_REASON: the change is not possible in place.</summary>
    private const int NeedsRebuild = 1846;

    /// <summary>The source's values that earlier switches have dealt with, so that the next one is quicker.</summary>
    private readonly ConcurrentDictionary<TableName, ulong> _settled = [];

    public Task RaiseAsync(ILinkNode node, LinkSource source) => work.JoinAsync(source.ServerUuid, async (begin, cancellation) =>
    {
        await using var both = new LinkSessions(node, source, node.OnSource, cancellation);
        await RaiseAsync(both, begin);
        return default;
    });

    private async Task RaiseAsync(LinkSessions both, Action<string> begin)
    {
        var cluster = both.Cluster;
        begin("reading the source's AUTO_INCREMENT counters");
        var wanted = await AllAsync(both.Source);
        _ = await WayIn.CatchUpAsync(both);
        begin("reading the cluster's AUTO_INCREMENT counters");
        var present = await AllAsync(cluster);
        var suspects = present.Keys.Where(table => wanted.GetValueOrDefault(table) > present[table]);
        foreach (var name in suspects.Where(table => _settled.GetValueOrDefault(table) != wanted[table]))
        {
            begin("raising AUTO_INCREMENT counters");
            var exact = await Task.WhenAll(ExactAsync(both.Source, name), ExactAsync(cluster, name));
            var onSource = exact[0];
            var inCluster = exact[1];
            var isSettled = onSource <= inCluster;
            if (!isSettled)
            {
                isSettled = await TryRaiseAsync(cluster, name, onSource);
            }

            _settled[name] = isSettled ? wanted[name] : 0;
        }
    }

    private static async Task<bool> TryRaiseAsync(TableReader cluster, TableName name, ulong value)
    {
        if (await cluster.DefinitionAsync(SchemaObject.Of(name)) is not { } definition)
        {
            return false;
        }

        var defaults = KeepDefaults(new ShownTable(definition.Create));
        var alter = $"ALTER TABLE {Sql.Name(name)} AUTO_INCREMENT = {value}{defaults}, ALGORITHM = INPLACE";
        return await cluster.TryAsync(
            $"{FirstCopy.Session}, lock_wait_timeout = 1; {alter}", LockErrors.Timeout, NeedsRebuild, ReadOnlySchemas.Error);
    }

    /// <summary>Opens the table first. 0: it is gone.</summary>
    private static async Task<ulong> ExactAsync(TableReader server, TableName name)
    {
        try
        {
            var rows = await server.RunAsync(
                $"SHOW CREATE TABLE {Sql.Name(name)}; SELECT IFNULL(MAX(AUTO_INCREMENT), 0) FROM information_schema.TABLES"
                + $" WHERE TABLE_SCHEMA = {Sql.Quoted(name.Schema)} AND TABLE_NAME = {Sql.Quoted(name.Name)}");
            return ulong.Parse(rows[0].First, CultureInfo.InvariantCulture);
        }
        catch (DbException e) when (TableReader.IsAltered(e))
        {
            return 0;
        }
    }

    /// <summary>Each ALTER TABLE would round them to six digits.</summary>
    private static string KeepDefaults(ShownTable table) => string.Concat(
        from column in table.ColumnPlaces
        where table.Tokens[column.Name + 1] == "FLOAT" && column.Default > 0
        select $", ALTER {Sql.Name(table.Tokens.Name(column.Name))} SET DEFAULT {table.Tokens.Raw(column.Default)}");

    /// <summary>For a table that is not open, MySQL shows one too little.</summary>
    private static async Task<Dictionary<TableName, ulong>> AllAsync(TableReader server)
    {
        var rows = await server.RunAsync(
            "SELECT AUTO_INCREMENT, TABLE_SCHEMA, TABLE_NAME"
            + $" FROM information_schema.TABLES WHERE {UserSchemas.Condition("TABLE_SCHEMA")}");
        return rows.Where(r => r.First.Length > 0)
            .ToDictionary(
                UserSchemas.TableOf, r => ulong.Parse(r.First, CultureInfo.InvariantCulture));
    }
}
