using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>Names what is in the way of a link, each with its remedy. It only reads.</summary>
internal sealed class SourceCheck(LinkSessions both, ServerProfile source, ServerProfile cluster)
{
    public static readonly string[] Needed =
    [
        "SELECT", "SHOW VIEW", "TRIGGER", "EVENT", "EXECUTE", "LOCK TABLES", "PROCESS", "CREATE USER", "REPLICATION SLAVE",
        "REPLICATION CLIENT",
    ];

    private readonly List<string> _obstacles = [], _notes = [];

    public static async Task<List<string>> ContentAsync(TableReader cluster) =>
        [.. (await cluster.UseAsync(c => Catalog.ObjectsAsync(c, null, null))).Where(o => o.Name.Length > 0).Select(o => o.ToString())];

    public static string NotEmpty(List<string> content) =>
        $"the cluster is not empty ({NewNames.List(content)}); drop your schemas there, or use a new cluster";

    /// <summary>What would be left running on the source, or be refused by the cluster.</summary>
    public static async Task<List<string>> BeforeSwitchAsync(LinkSessions both, ServerProfile source, ServerProfile cluster)
    {
        var found = new List<string>();
        if (source.RunsEvents && !source.CanNameDefiners)
        {
            Add(found, await ScheduledEvents.EnabledAsync(both.Source), "these events cannot be disabled without changing their definers",
                "set event_scheduler=OFF on the source just before the switch");
        }

        if (source.Zone != cluster.Zone)
        {
            Add(found, await both.Cluster.ColumnAsync(
                $"SELECT CONCAT(EVENT_SCHEMA, '.', EVENT_NAME) FROM information_schema.EVENTS WHERE TIME_ZONE = '{SystemZone.Keyword}'"),
                "these events use the time zone of the source's machine, which the cluster's is not",
                $"on the source, run SET time_zone = '{source.Zone.Name()}' and create them again");
        }

        if (cluster["require_secure_transport"] == "ON")
        {
            Add(found, await both.Source.ColumnAsync(
                "SELECT DISTINCT PROCESSLIST_USER FROM performance_schema.threads WHERE CONNECTION_TYPE = 'TCP/IP'"
                + $" AND PROCESSLIST_USER NOT REGEXP '{SourceAccount.Internal}' AND PROCESSLIST_COMMAND IN ('Sleep', 'Query', 'Execute')"),
                "these accounts are connected without TLS, which the cluster refuses",
                "switch TLS on in their clients, or run 'mysqlha config set require_secure_transport=OFF'");
        }

        return found;
    }

    public static List<string> AccountObstacles(List<SourceAccount> accounts, List<string> plugins, string clientUser, ServerProfile source)
    {
        var found = new List<string>();
        foreach (var plugin in accounts.Where(a => a is { IsCopied: true, IsLocked: false } && !plugins.Contains(a.Plugin))
            .GroupBy(a => a.Plugin))
        {
            Add(found, plugin.Select(a => a.Name), $"these accounts use {plugin.Key}, which the cluster has not loaded",
                "run ALTER USER … IDENTIFIED WITH caching_sha2_password BY '…' on the source" + (plugin.Key != "mysql_native_password" ? ""
                    : ", or with MySQL 8.4 'mysqlha config set mysql_native_password=ON' and 'mysqlha restart --rolling'"));
        }

        Add(found, accounts.Where(a => a.User == clientUser && !a.CanBeMerged(accounts)).Select(a => a.Name),
            "the cluster's own account has the same name as", "create the cluster with another client-user, or rename the account on the"
            + " source. An administrator for all hosts ('%') only needs ALTER USER … IDENTIFIED WITH caching_sha2_password BY '…'");
        Add(found, accounts.Where(a => a.IsSystemUser && !a.IsLocked && !source.May("SYSTEM_USER")).Select(a => a.Name),
            "these accounts have SYSTEM_USER, so a switch could not lock them", "lock them, or use an account that has SYSTEM_USER too");
        return found;
    }

    public async Task<LinkFindings> RunAsync(bool isVerified)
    {
        If(source.Version < new Version(8, 0, 17) || source["version"].Contains("MariaDB", StringComparison.Ordinal), _obstacles,
            $"the source has version {source["version"]}; upgrade it to MySQL 8.0.17 or newer, or load a dump with 'mysqlha import'");
        Add(_obstacles, Needed.Where(p => _obstacles.Count == 0 && !source.MayGrant(p)).ToList(),
            "the account lacks these global privileges with GRANT OPTION", "use the master user or another administrator");
        if (_obstacles.Count > 0)
        {
            return new LinkFindings([.. _obstacles], [], [], ["nothing else was checked"]);
        }

        var content = await ContentAsync(both.Cluster);
        If(content.Count > 0, _obstacles, NotEmpty(content));
        If(!isVerified, _notes, "the source's certificate is not verified; pass --source-ca");
        await LogAsync();
        await TablesAsync();
        await DefinitionsAsync();
        await AccountsAsync();
        if (!source.RunsEvents)
        {
            Add(_notes, await ScheduledEvents.EnabledAsync(both.Source), "the source's event scheduler is off, so these stay disabled",
                "after the switch, run ALTER EVENT … ENABLE for those that you need");
        }

        Add(_notes, SettingDifferences.Of(source, cluster),
            "the cluster has other values than these of the source", "if applications rely on them, use 'mysqlha config set'");
        return new LinkFindings(
            [.. _obstacles], [.. await BeforeSwitchAsync(both, source, cluster)],
            [.. await WayBack.ObstaclesAsync(both, source)], [.. _notes]);
    }

    private static void If(bool holds, List<string> list, string sentence) => list.AddRange(holds ? [sentence] : []);

    private static void Add(List<string> list, IEnumerable<string> names, string what, string remedy) =>
        list.AddRange(names.Chunk(20).Select(some => $"{what}: {NewNames.List(some)}; {remedy}"));

    private async Task LogAsync()
    {
        If((source.Version.Major, source.Version.Minor).CompareTo((cluster.Version.Major, cluster.Version.Minor)) > 0, _obstacles,
            $"the source has MySQL {source.Version}, which is newer than the cluster's {cluster.Version}; use a cluster of its series");
        If(source["log_bin"] != "ON", _obstacles, "the source writes no binary log; switch it on (on RDS: enable automated backups)");
        If(source["binlog_format"] != "ROW", source["binlog_format"] == "MIXED" ? _notes : _obstacles,
            $"with binlog_format={source["binlog_format"]} a statement may have another result in the cluster; set binlog_format=ROW");
        If(source["lower_case_table_names"] != cluster["lower_case_table_names"], _obstacles,
            $"the source has lower_case_table_names={source["lower_case_table_names"]}; create the cluster with the same value");
        If(source["read_only"] == "ON" || (await both.Source.RunAsync(
            "SELECT 1 FROM performance_schema.replication_connection_configuration"
            + $" WHERE HOST <> '' AND USER <> {Sql.Quoted(both.Node.WayBack.User)}")).Length > 0,
            _obstacles,
            "the source is read-only or has a source of its own; link the server that takes the writes, or reset its replication");
        If(await both.Source.RunAsync(await SourceLog.EndStatementAsync(both.Source)) is [var log]
            && log.Text("Binlog_Do_DB") + log.Text("Binlog_Ignore_DB") != "",
            _obstacles, "the source leaves schemas out of its binary log; remove binlog-do-db and binlog-ignore-db");
        If(!source.CanKill && source.Procedure("rds_kill") is null, _obstacles,
            "the account cannot end other accounts' sessions; grant it CONNECTION_ADMIN");
        await RdsRetentionAsync();
        If(long.TryParse(source["binlog_expire_logs_seconds"], out var kept) && kept is > 0 and < 86_400, _notes,
            $"the source keeps binary logs for {source["binlog_expire_logs_seconds"]} s; raise that if the copy may take longer");
        If(source["binlog_transaction_dependency_tracking"] == "COMMIT_ORDER", _notes,
            "the cluster may not keep up with a busy source; set binlog_transaction_dependency_tracking=WRITESET there");
        If(source["performance_schema"] != "ON", _notes,
            "without performance_schema, clients that use no TLS cannot be found; check them yourself, because the cluster refuses them");
        Add(_notes, await both.Source.ColumnAsync(
            "SELECT DISTINCT USER FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%' AND USER NOT LIKE 'mysqlha%'"),
            "the way back adds to the source's gtid_purged, which can stop the replicas of these accounts",
            "move them to the cluster, or switch with --no-way-back");
        _notes.Add("if the source commits without a gap, the last pass of the copy begins by locking all tables,"
            + " for about a second at each attempt");
    }

    private async Task RdsRetentionAsync()
    {
        if (source.Procedure("rds_show_configuration") is null)
        {
            return;
        }

        var results = await both.Source.UseAsync(c => c.QueryAllAsync("CALL mysql.rds_show_configuration"));
        foreach (var hours in results.SelectMany(rows => rows).Where(r => r.Text("name") == "binlog retention hours"))
        {
            If(hours["value"] is null, _obstacles, RdsLimits.NoRetention);
            _notes.AddRange(RdsLimits.RetentionNotes(hours["value"]));
        }
    }

    private async Task TablesAsync()
    {
        async Task FindAsync(string from, string where, string what, string remedy) => Add(_obstacles,
            (await both.Source.RunAsync($"SELECT DISTINCT TABLE_SCHEMA, TABLE_NAME FROM information_schema.{from} WHERE {where}"))
            .Where(r => UserSchemas.Include(r.First)).Select(r => $"{r.First}.{r["TABLE_NAME"]}"), what, remedy);

        await FindAsync("TABLES", "ENGINE <> 'InnoDB'", "these tables are not InnoDB", "run ALTER TABLE … ENGINE = InnoDB");
        await FindAsync("TABLES", "TABLE_TYPE = 'VIEW' AND TABLE_COMMENT <> 'VIEW'", "these views are invalid", "correct or drop them");
        await FindAsync("TABLES", "TABLE_SCHEMA LIKE 'mysqlha%'", "the link leaves out schemas named mysqlha…", "move these tables");
        await FindAsync(
            "TABLES", "CREATE_OPTIONS LIKE '%ENCRYPTION=_Y%'", "these tables need a keyring", "run ALTER TABLE … ENCRYPTION = 'N'");
        await FindAsync("COLUMNS", "EXTRA LIKE '%auto_increment%' AND DATA_TYPE IN ('float', 'double')",
            "MySQL 8.4 refuses AUTO_INCREMENT on FLOAT and DOUBLE in", "change the columns to BIGINT");
        await FindAsync("PARTITIONS JOIN information_schema.STATISTICS USING (TABLE_SCHEMA, TABLE_NAME)",
            "PARTITION_METHOD LIKE '%KEY' AND NON_UNIQUE = 0 AND SUB_PART IS NOT NULL AND (IFNULL(PARTITION_EXPRESSION, '') = ''"
            + " OR INSTR(PARTITION_EXPRESSION, CONCAT('`', COLUMN_NAME, '`') COLLATE utf8mb3_bin))",
            "MySQL 8.4 refuses a partitioning key with an index prefix in", "partition them by whole columns");
        if (cluster.Version >= new Version(9, 6))
        {
            await FindAsync("COLUMNS", AdoptionNotes.UsesOldHash, "these tables compute a column with MD5() or SHA1()", "use SHA2()");
        }

        // MySQL would run a join of these views for each pair of tables.
        var elsewhere = await both.Source.ColumnAsync(
            "SELECT NAME FROM information_schema.INNODB_TABLES WHERE SPACE_TYPE = 'General' OR SPACE_TYPE = 'Single'"
            + " AND SPACE IN (SELECT CAST(SPACE AS UNSIGNED) FROM information_schema.INNODB_DATAFILES WHERE PATH NOT LIKE './%')");
        Add(_obstacles, elsewhere.Where(name => UserSchemas.Include(name.Split('/')[0])),
            "these tables are in a general tablespace or another folder", "run ALTER TABLE … TABLESPACE = innodb_file_per_table");
        var keyless = await both.Source.UseAsync(UserSchemas.WithoutKeyAsync);
        If(keyless.Length > 0, _notes, KeyAdvice.For(NewNames.List([.. keyless.Select(t => t.ToString())])));
        var (bytes, free) =
            ((await both.Source.UseAsync(Catalog.SizesAsync)).Values.Sum(), new DriveInfo(cluster["datadir"]).AvailableFreeSpace);
        If(free < bytes * 3, free < bytes * 2 ? _obstacles : _notes, FormattableString.Invariant(
            $"about {bytes >> 20} MiB of rows, with indexes and binary logs, may not fit into {free >> 20} MiB; use larger disks"));
    }

    private async Task DefinitionsAsync()
    {
        var users = UserSchemas.Condition("TABLE_SCHEMA");
        var computed = await both.Source.RunAsync(
            $"SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.COLUMNS WHERE EXTRA LIKE '% GENERATED%' AND {users} UNION"
            + $" SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.STATISTICS WHERE EXPRESSION IS NOT NULL AND {users}");
        var keyless = await both.Source.UseAsync(UserSchemas.WithoutKeyAsync);
        var (indexed, unfindable) = (new List<string>(), new List<string>());
        foreach (var table in computed.Select(UserSchemas.TableOf))
        {
            var shown = new ShownTable((await both.Source.RowAsync($"SHOW CREATE TABLE {Sql.Name(table)}")).Text("Create Table"));
            If(shown.IndexesByZone, indexed, table.ToString());
            If(shown.StoresByZone && keyless.Contains(table), unfindable, table.ToString());
        }

        Add(_obstacles, unfindable, "replication cannot find rows without a key whose generated columns depend on the time zone, in",
            "add a primary key");
        Add(_obstacles, indexed, "an index on a virtual column or an expression depends on each writer's time zone in",
            "drop it until the switch, or index a STORED column");
        Add(_obstacles, await both.Source.ColumnAsync(
            "SELECT CONCAT(ROUTINE_SCHEMA, '.', ROUTINE_NAME) FROM information_schema.ROUTINES WHERE DTD_IDENTIFIER LIKE '%?%'"),
            "MySQL does not show the exact labels that these functions return", "let them return VARCHAR");
        if (!source.MayGrant("CREATE TEMPORARY TABLES"))
        {
            Add(_obstacles, await both.Source.ColumnAsync(
                "SELECT DISTINCT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.COLUMNS WHERE COLUMN_TYPE LIKE '%?%'"),
                "the exact labels cannot be read in", "grant the account CREATE TEMPORARY TABLES with GRANT OPTION");
        }
    }

    private async Task AccountsAsync()
    {
        var accounts = await SourceAccount.ReadAllAsync(both.Source);
        _obstacles.AddRange(AccountObstacles(accounts, await AccountCopy.PluginsAsync(both.Cluster), both.Node.ClientUser, source));
        var copied = accounts.FindAll(a => a.IsCopied);
        If(source.ActivatesAllRoles, _notes, "the source has activate_all_roles_on_login=ON, so all roles of a copied account become its"
            + " default roles; run SET DEFAULT ROLE when you grant more");
        Add(_notes, copied.Where(a => a.Host != "%" && !a.IsLocked).Select(a => a.Name),
            "these accounts are limited to hosts, but clients of a proxy port come from a node's address",
            "allow the nodes' addresses with RENAME USER");
        Add(_notes, copied.Select(a => a.Name)
            .Intersect(await SourceAccount.NamesAsync(both.Cluster, "User <> " + Sql.Quoted(both.Node.ClientUser))),
            "these accounts of the cluster will be replaced", "rename those that you need");
        Add(_notes, copied.Where(a => a.User == both.Node.ClientUser && a.CanBeMerged(accounts)).Select(a => a.Name),
            "the cluster's own account will also accept the password of", "after the move, 'mysqlha user rotate --finish' ends that");
        foreach (var account in copied)
        {
            Add(_notes, account.Grants.Select(Grant.Read).OfType<Grant>().SelectMany(g => g.Dropped).Distinct(),
                $"in the cluster {account.Name} will lack", "for tools that need them, see 'mysqlha user add'");
        }
    }
}
