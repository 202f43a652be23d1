using MySqlHa.Administration;
using MySqlHa.Model;

namespace MySqlHa.Importing;

/// <summary>The leader's limits, and what it has.</summary>
/// <param name="Limit">The longest statement, in bytes.</param>
/// <param name="Version">Like 80402.</param>
internal sealed record ServerContents(int Limit, int Version, Inventory Inventory)
{
    private static readonly string[] Objects =
    [
        "SELECT IF(TABLE_TYPE = 'VIEW', 'VIEW', 'TABLE'), TABLE_SCHEMA, TABLE_NAME, '' FROM information_schema.TABLES",
        "SELECT ROUTINE_TYPE, ROUTINE_SCHEMA, ROUTINE_NAME, '' FROM information_schema.ROUTINES",
        "SELECT 'EVENT', EVENT_SCHEMA, EVENT_NAME, '' FROM information_schema.EVENTS",
        "SELECT 'TRIGGER', TRIGGER_SCHEMA, TRIGGER_NAME, EVENT_OBJECT_TABLE FROM information_schema.TRIGGERS",
    ];

    public static async Task<ServerContents> ReadAsync(LeaderSession session)
    {
        var server = await session.AskAsync(
            "SELECT @@max_allowed_packet - 2, @@version, @@lower_case_table_names, @@collation_server, @@global.sql_mode");
        var inventory = new Inventory(server.Text(2) != "0")
        {
            DefaultCharacters = $"COLLATE {server.Text(3)}", DefaultMode = server.Text(4),
            MakesDefiners = (await session.AskAsync(CodeDefiner.IsPossible)).Text(0) == "1",
        };
        var schemas = await UsersAsync(
            session, "SELECT DEFAULT_COLLATION_NAME, SCHEMA_NAME FROM information_schema.SCHEMATA");
        foreach (var row in schemas)
        {
            inventory.Schemas[row[1]] = $"COLLATE {row[0]}";
        }

        foreach (var query in Objects)
        {
            foreach (var row in await UsersAsync(session, query))
            {
                var owner = inventory.Find("TABLE", new TableName(row[1], row[3]));
                var name = new TableName(row[1], row[2]);
                _ = inventory.Add(new KnownObject(row[0], name) { IsOld = true, Owner = owner });
            }
        }

        foreach (var row in await UsersAsync(session, "SELECT DEFINER, EVENT_SCHEMA, EVENT_NAME FROM information_schema.EVENTS"))
        {
            inventory.EventDefiners[Inventory.KeyOfEvent(new TableName(row[1], row[2]))] = AccountStatements.Definer(row[0]);
        }

        var parts = server.Text(1).Split('.', '-').Take(3);
        var version = parts.Aggregate(
            0, (sum, part) => (sum * 100) + int.Parse(part, provider: null));
        return new ServerContents(int.Parse(server.Text(0), provider: null), version, inventory);
    }

    /// <summary>Returns the rows whose second column is a schema of users.</summary>
    private static async Task<IEnumerable<string[]>> UsersAsync(LeaderSession session, string query)
    {
        var result = await session.AskAsync(query);
        return result.Rows
            .Select((row, n) => row.Select((_, column) => result.Text(column, n)).ToArray())
            .Where(r => UserSchemas.Include(r[1]));
    }
}
