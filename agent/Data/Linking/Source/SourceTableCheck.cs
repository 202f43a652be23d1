using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

internal sealed record TableFindings(List<string> Obstacles, List<string> Notes);

/// <summary>Finds the source's tables and definitions that the cluster cannot copy exactly. It only reads.</summary>
/// <param name="begin">Gets the name of each step.</param>
internal sealed class SourceTableCheck(TableReader server, Action<string> begin)
{
    /// <summary>
    /// Multiples of the rows' size. A node has them twice, in tables and in binary logs, and its indexes are not counted.
    /// </summary>
    private const int NeededRoom = 2;
    private const int AmpleRoom = 3;

    private readonly List<string> _obstacles = [];
    private readonly List<string> _notes = [];

    public async Task<TableFindings> RunAsync(ServerProfile source, ServerProfile cluster)
    {
        await FeaturesAsync(cluster);
        begin("checking the source's tablespaces and keys");
        await TablespacesAsync();
        await KeysAsync();
        begin("reading the sizes of the source's tables");
        await DiskSpaceAsync(cluster);
        await TimeZonesAsync();
        await LabelsAsync(source);
        return new TableFindings(_obstacles, _notes);
    }

    private async Task FeaturesAsync(ServerProfile cluster)
    {
        await FindAsync(
            "TABLES",
            "ENGINE <> 'InnoDB'",
            "these tables are not InnoDB",
            "run ALTER TABLE … ENGINE = InnoDB");
        await FindAsync(
            "TABLES",
            "TABLE_TYPE = 'VIEW' AND TABLE_COMMENT <> 'VIEW'",
            "these views are invalid",
            "correct or drop them");
        await FindAsync(
            "TABLES",
            "TABLE_SCHEMA LIKE 'mysqlha%'",
            "the link leaves out schemas named mysqlha…",
            "move these tables");
        await FindAsync(
            "TABLES",
            "CREATE_OPTIONS LIKE '%ENCRYPTION=_Y%'",
            "these tables need a keyring",
            "run ALTER TABLE … ENCRYPTION = 'N'");
        await FindAsync(
            "COLUMNS",
            "EXTRA LIKE '%auto_increment%' AND DATA_TYPE IN ('float', 'double')",
            "MySQL 8.4 refuses AUTO_INCREMENT on FLOAT and DOUBLE in",
            "change the columns to BIGINT");
        await FindAsync("PARTITIONS JOIN information_schema.STATISTICS USING (TABLE_SCHEMA, TABLE_NAME)",
            "PARTITION_METHOD LIKE '%KEY' AND NON_UNIQUE = 0 AND SUB_PART IS NOT NULL AND (IFNULL(PARTITION_EXPRESSION, '') = ''"
            + " OR INSTR(PARTITION_EXPRESSION, CONCAT('`', COLUMN_NAME, '`') COLLATE utf8mb3_bin))",
            "MySQL 8.4 refuses a partitioning key with an index prefix in", "partition them by whole columns");
        if (cluster.Version >= new Version(9, 6))
        {
            await FindAsync(
                "COLUMNS",
                AdoptionNotes.UsesOldHash,
                "these tables compute a column with MD5() or SHA1()",
                "use SHA2()");
        }
    }

    private async Task TablespacesAsync()
    {
        // INNODB_TABLES loads each table that is not cached, which takes over a millisecond.
        const string IsGeneral = "NAME NOT LIKE '%/%' AND NAME <> 'mysql' AND LEFT(NAME, 7) <> 'innodb_'";
        const string IsInOtherFolder = "NAME LIKE '%/%' AND PATH NOT LIKE './%'";
        var unusual = await server.RunAsync(
            $"SELECT 1 FROM information_schema.INNODB_TABLESPACES_BRIEF WHERE ({IsGeneral}) OR ({IsInOtherFolder}) LIMIT 1");
        if (unusual.IsEmpty)
        {
            return;
        }

        // As a join or a subquery, MySQL would read one of these views again for each table.
        var otherFolders = await server.ColumnAsync(
            "SELECT CAST(SPACE AS UNSIGNED) FROM information_schema.INNODB_DATAFILES WHERE PATH NOT LIKE './%'");
        var tables = await server.RunAsync("SELECT NAME, SPACE, SPACE_TYPE FROM information_schema.INNODB_TABLES");
        var moved = otherFolders.ToHashSet();
        var elsewhere = tables.Where(table => table["SPACE_TYPE"] switch
        {
            "General" => true,
            "Single" => moved.Contains(table.Text("SPACE")),
            _ => false,
        });
        var ofUsers = elsewhere.Select(table => table.First).Where(name => UserSchemas.Include(name.Split('/')[0]));
        Refuse(
            ofUsers,
            "these tables are in a general tablespace or another folder",
            "run ALTER TABLE … TABLESPACE = innodb_file_per_table");
    }

    private async Task KeysAsync()
    {
        var keyless = await server.UseAsync(UserSchemas.WithoutKeyAsync);
        if (keyless.Length > 0)
        {
            var names = NewNames.List([.. keyless.Select(table => table.ToString())]);
            _notes.Add(KeyAdvice.For(names));
        }
    }

    private async Task DiskSpaceAsync(ServerProfile cluster)
    {
        var sizes = await server.UseAsync(Catalog.SizesAsync);
        var bytes = sizes.Values.Sum();
        var free = new DriveInfo(cluster["datadir"]).AvailableFreeSpace;
        if (free < bytes * AmpleRoom)
        {
            var list = free < bytes * NeededRoom ? _obstacles : _notes;
            list.Add(FormattableString.Invariant(
                $"about {bytes >> 20} MiB of rows, with indexes and binary logs, may not fit into {free >> 20} MiB; use larger disks"));
        }
    }

    private async Task TimeZonesAsync()
    {
        var users = UserSchemas.Condition("TABLE_SCHEMA");
        var computed = await server.RunAsync(
            $"SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.COLUMNS WHERE EXTRA LIKE '% GENERATED%' AND {users} UNION"
            + $" SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.STATISTICS WHERE EXPRESSION IS NOT NULL AND {users}");
        var keyless = await server.UseAsync(UserSchemas.WithoutKeyAsync);
        var indexed = new List<string>();
        var unfindable = new List<string>();
        foreach (var table in computed.Select(UserSchemas.TableOf))
        {
            begin("checking the source's generated columns");
            var row = await server.RowAsync($"SHOW CREATE TABLE {Sql.Name(table)}");
            var shown = new ShownTable(row.Text("Create Table"));
            if (shown.IndexesByZone)
            {
                indexed.Add(table.ToString());
            }

            if (shown.StoresByZone && keyless.Contains(table))
            {
                unfindable.Add(table.ToString());
            }
        }

        Refuse(
            unfindable,
            "replication cannot find rows without a key whose generated columns depend on the time zone, in",
            "add a primary key");
        Refuse(
            indexed,
            "an index on a virtual column or an expression depends on each writer's time zone in",
            "drop it until the switch, or index a STORED column");
    }

    private async Task LabelsAsync(ServerProfile source)
    {
        var functions = await server.ColumnAsync(
            "SELECT CONCAT(ROUTINE_SCHEMA, '.', ROUTINE_NAME) FROM information_schema.ROUTINES"
            + " WHERE DTD_IDENTIFIER LIKE '%?%'");
        Refuse(
            functions,
            "MySQL does not show the exact labels that these functions return",
            "let them return VARCHAR");
        if (!source.MayGrant("CREATE TEMPORARY TABLES"))
        {
            var tables = await server.ColumnAsync(
                "SELECT DISTINCT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME)"
                + " FROM information_schema.COLUMNS WHERE COLUMN_TYPE LIKE '%?%'");
            Refuse(
                tables,
                "the exact labels cannot be read in",
                "grant the account CREATE TEMPORARY TABLES with GRANT OPTION");
        }
    }

    private async Task FindAsync(string from, string where, string what, string remedy)
    {
        begin("checking the source's tables");
        var rows = await server.RunAsync(
            $"SELECT DISTINCT TABLE_SCHEMA, TABLE_NAME FROM information_schema.{from} WHERE {where}");
        var ofUsers = rows.Where(row => UserSchemas.Include(row.First));
        Refuse(ofUsers.Select(row => $"{row.First}.{row["TABLE_NAME"]}"), what, remedy);
    }

    private void Refuse(IEnumerable<string> names, string what, string remedy) =>
        SourceCheck.Add(_obstacles, names, what, remedy);
}
