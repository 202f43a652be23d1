using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>The definitions that one order takes from the temporary server, under their names in the backup.</summary>
/// <param name="Definitions">All but triggers.</param>
internal sealed record SchemaContent(SchemaOrder Order, List<Definition> Definitions, RestoredTriggers Triggers)
{
    /// <summary>The maximum number of names in a message.</summary>
    private const int Limit = 20;

    public IEnumerable<Definition> Tables => Definitions.Where(definition => definition.What.Kind == "table");

    /// <summary>Throws <see cref="RestoreFailedException"/> if the backup lacks a wanted object.</summary>
    /// <param name="all">The objects of all schemas.</param>
    /// <param name="along">The schemas that are copied under their own names, so that code may name them.</param>
    public static async Task<SchemaContent> ReadAsync(
        TableReader backup, SchemaOrder order, IReadOnlyList<SchemaObject> all, IReadOnlyList<string> along)
    {
        var tables = all.Where(what => what.Kind is "table" or "view").ToLookup(what => what.Schema, what => what.Name);
        if (!tables.Contains(order.Schema))
        {
            throw new RestoreFailedException(
                $"there was no table in a schema {Quoted.Of(order.Schema)} at that moment;"
                + $" there were: {Listed(tables.Select(schema => schema.Key))}");
        }

        if (order.Tables.Except(tables[order.Schema]).FirstOrDefault() is { } missing)
        {
            throw new RestoreFailedException(
                $"{Quoted.Of(order.Schema)} had no table {Quoted.Of(missing)} at that moment;"
                + $" it had: {Listed(tables[order.Schema])}");
        }

        var wanted = all.Where(what => what.Schema == order.Schema && !SchemaMark.Is(what) && IsWanted(what));
        var triggers = new RestoredTriggers(order);
        await triggers.FindAsync(backup, along);
        return new SchemaContent(order, await StopWords.AddToAsync(backup, await backup.DefinitionsAsync(wanted)), triggers);

        bool IsWanted(SchemaObject what) => what.Kind switch
        {
            "schema" => true,
            "event" => false,
            "table" or "view" => order.Wants(what.Name),
            _ => order.Tables.IsEmpty,
        };
    }

    public static string Listed(IEnumerable<string> names)
    {
        var all = names.Order(StringComparer.Ordinal).ToList();
        if (all.Count == 0)
        {
            return "none";
        }

        var named = string.Join(", ", all.Take(Limit).Select(Quoted.Of));
        return all.Count > Limit ? $"{named} and more" : named;
    }

    /// <summary>An application's account cannot switch this setting off for its session.</summary>
    public async Task RequireNoAddedKeysAsync(TableReader backup, TableReader leader)
    {
        const string Setting = "sql_generate_invisible_primary_key";
        var keyed = await backup.ColumnAsync("SELECT TABLE_NAME FROM information_schema.STATISTICS"
            + $" WHERE TABLE_SCHEMA = {Sql.Quoted(Order.Schema)} AND INDEX_NAME = 'PRIMARY'");
        var keyless = Tables.Select(table => table.What.Name).Except(keyed).ToList();
        if (keyless.Count > 0 && (await leader.RowAsync($"SELECT @@{Setting} AS adds")).Flag("adds"))
        {
            throw new RestoreFailedException(
                $"the cluster would add a primary key to {Listed(keyless)};"
                + $" run 'mysqlha config set {Setting}=OFF' first");
        }
    }
}
