using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;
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

    private const int NamesInSentence = 20;
    private const int SecondsOfDay = 86_400;

    private readonly List<string> _obstacles = [];
    private readonly List<string> _notes = [];

    /// <summary>After the check: see <see cref="LinkRecord.NamedLosses"/>.</summary>
    public List<string> NamedLosses { get; } = [];

    public static async Task<List<string>> ContentAsync(TableReader cluster)
    {
        var objects = await cluster.UseAsync(c => Catalog.ObjectsAsync(c, null, null));
        return [.. objects.Where(what => what.Name.Length > 0).Select(what => what.ToString())];
    }

    public static string NotEmpty(List<string> content) =>
        $"the cluster is not empty ({NewNames.List(content)}); drop your schemas there, or use a new cluster";

    /// <summary>What would be left running on the source, be refused by the cluster, or have another result there.</summary>
    /// <param name="accepted">See <see cref="LinkRequest.AcceptDifferences"/>.</param>
    public static async Task<List<string>> BeforeSwitchAsync(
        LinkSessions both, ServerProfile source, ServerProfile cluster, IReadOnlyCollection<string> accepted)
    {
        var differences = SettingDifferences.Deciding(source, cluster).Where(one => !accepted.Contains(one.Key));
        var found = SettingDifferences.Obstacles(differences, both.Node.View).ToList();
        if (source["binlog_format"] != "ROW")
        {
            found.Add($"{OtherFormat(source)} on the source, and let its clients reconnect");
        }

        // The link began without such tables. In the cluster they have become InnoDB tables.
        var tables = await both.Source.RunAsync(
            "SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS name, ENGINE FROM information_schema.TABLES"
            + $" WHERE ENGINE <> 'InnoDB' AND {UserSchemas.Condition("TABLE_SCHEMA")}");
        Add(found, tables.Where(row => OwnEngines.Include(row.Text("ENGINE"))).Select(row => row.Text("name")),
            "these tables have an engine that the cluster lacks", "drop them on the source");
        if (source.RunsEvents && !source.CanNameDefiners)
        {
            var enabled = await ScheduledEvents.EnabledAsync(both.Source);
            Add(found, enabled, "these events cannot be disabled without changing their definers",
                "set event_scheduler=OFF on the source just before the switch");
        }

        if (!source.Zone.IsLike(cluster.Zone))
        {
            var events = await both.Cluster.ColumnAsync(
                "SELECT CONCAT(EVENT_SCHEMA, '.', EVENT_NAME) FROM information_schema.EVENTS"
                + $" WHERE TIME_ZONE = '{ZoneOffsets.Keyword}'");
            Add(found, events,
                "these events use the time zone of the source's machine, which the cluster's is not",
                $"on the source, run SET time_zone = '{source.ZoneName()}' and create them again");
        }

        if (cluster["require_secure_transport"] == "ON")
        {
            var users = await both.Source.ColumnAsync(
                "SELECT DISTINCT PROCESSLIST_USER FROM performance_schema.threads"
                + " WHERE CONNECTION_TYPE = 'TCP/IP'"
                + $" AND PROCESSLIST_USER NOT REGEXP '{SourceAccount.Internal}'"
                + " AND PROCESSLIST_COMMAND IN ('Sleep', 'Query', 'Execute')");
            Add(found, users, "these accounts are connected without TLS, which the cluster refuses",
                "switch TLS on in their clients, or run 'mysqlha config set require_secure_transport=OFF'");
        }

        return found;
    }

    public static List<string> AccountObstacles(
        List<SourceAccount> accounts, List<string> plugins, string clientUser, ServerProfile source)
    {
        var found = new List<string>();
        var active = accounts.Where(a => a is { IsCopied: true, IsLocked: false });
        var withoutPlugin = active.Where(a => !plugins.Contains(a.Plugin));
        foreach (var plugin in withoutPlugin.GroupBy(a => a.Plugin, a => a.Name))
        {
            var remedy =
                "run ALTER USER … IDENTIFIED WITH caching_sha2_password BY '…' on the source";
            if (plugin.Key == "mysql_native_password")
            {
                remedy += ", or with MySQL 8.4 'mysqlha config set mysql_native_password=ON'"
                    + " and 'mysqlha restart-mysqld --rolling'";
            }

            Add(
                found,
                plugin,
                $"these accounts use {plugin.Key}, which the cluster has not loaded",
                remedy);
        }

        var clashing = accounts.Where(a => a.User == clientUser && !a.CanBeMerged(accounts));
        Add(found, clashing.Select(a => a.Name), "the cluster's own account has the same name as",
            "create the cluster with another client-user, or rename the account on the source."
            + " An administrator for all hosts ('%') only needs"
            + " ALTER USER … IDENTIFIED WITH caching_sha2_password BY '…'");

        var privileged = accounts.Where(
            a => a.IsSystemUser && !a.IsLocked && !source.May("SYSTEM_USER"));
        Add(found, privileged.Select(a => a.Name),
            "these accounts have SYSTEM_USER, so a switch could not lock them",
            "lock them, or use an account that has SYSTEM_USER too");
        return found;
    }

    public async Task<LinkFindings> RunAsync(bool isVerified, Func<Task<TableFindings>> checkTables)
    {
        CheckVersionAndPrivileges();
        if (_obstacles.Count > 0)
        {
            return new LinkFindings([.. _obstacles], [], [], ["nothing else was checked"]);
        }

        var content = await ContentAsync(both.Cluster);
        if (content.Count > 0)
        {
            _obstacles.Add(NotEmpty(content));
        }

        if (!isVerified)
        {
            _notes.Add("the source's certificate is not verified; pass --source-ca");
        }

        CheckSettings();
        await FullTextAsync();
        Add(
            _obstacles,
            (await ReadOnlySchemas.OfSourceAsync(both.Source, source)).WithEvents,
            "these schemas are READ ONLY, but would be writable in the cluster, whose leaders have to alter their events",
            "drop the events, or run ALTER SCHEMA … READ ONLY = 0");
        await ReplicationAsync();
        await RdsRetentionAsync();
        await LogNotesAsync();
        var tables = await checkTables();
        _obstacles.AddRange(tables.Obstacles);
        _notes.AddRange(tables.Notes);
        await AccountsAsync();
        if (!source.RunsEvents)
        {
            var enabled = await ScheduledEvents.EnabledAsync(both.Source);
            Add(_notes, enabled, "the source's event scheduler is off, so these stay disabled",
                "after the switch, run ALTER EVENT … ENABLE for those that you need");
        }

        Add(
            _notes,
            SettingDifferences.Others(source, cluster),
            "the cluster has other values than these of the source",
            "if applications rely on them, use 'mysqlha config set'");
        var beforeSwitch = await BeforeSwitchAsync(both, source, cluster, accepted: []);
        var noWayBack = await WayBack.ObstaclesAsync(both, source);
        return new LinkFindings([.. _obstacles], [.. beforeSwitch], [.. noWayBack], [.. _notes]);
    }

    /// <summary>Adds a sentence for each group of names, and none if there are no names.</summary>
    public static void Add(
        List<string> list, IEnumerable<string> names, string what, string remedy) =>
        list.AddRange(names.Chunk(NamesInSentence).Select(some => $"{what}: {NewNames.List(some)}; {remedy}"));

    private static string OtherFormat(ServerProfile source) =>
        $"with binlog_format={source["binlog_format"]} a statement may have another result in the cluster; set binlog_format=ROW";

    /// <summary>Taking these settings over after the copy would not change the indexes that it has built.</summary>
    private async Task FullTextAsync()
    {
        var differences = SettingDifferences.Deciding(source, cluster).FindAll(one => SettingDifferences.ShapesIndexes(one.Key));
        if (differences.Count > 0
            && await both.Source.RunAsync("SELECT 1 FROM information_schema.STATISTICS WHERE INDEX_TYPE = 'FULLTEXT' LIMIT 1") is [_])
        {
            _obstacles.Add(
                "the cluster would build other full-text indexes than the source has;"
                + $" run 'mysqlha config set {string.Join(' ', differences.Select(one => $"{one.Key}={one.Value}"))}'"
                + " and 'mysqlha restart-mysqld --rolling'");
        }
    }

    private void CheckVersionAndPrivileges()
    {
        var isMariaDb = source["version"].Contains("MariaDB", StringComparison.Ordinal);
        if (source.Version < new Version(8, 0, 17) || isMariaDb)
        {
            _obstacles.Add(
                $"the source has version {source["version"]}; upgrade it to MySQL 8.0.17 or newer,"
                + " or load a dump with 'mysqlha import'");
            return;
        }

        var lacking = Needed.Where(privilege => !source.MayGrant(privilege));
        Add(_obstacles, lacking, "the account lacks these global privileges with GRANT OPTION",
            "use the master user or another administrator");
    }

    private void CheckSettings()
    {
        var sourceSeries = new Version(source.Version.Major, source.Version.Minor);
        var clusterSeries = new Version(cluster.Version.Major, cluster.Version.Minor);
        if (sourceSeries > clusterSeries)
        {
            _obstacles.Add(
                $"the source has MySQL {source.Version}, which is newer than the cluster's {cluster.Version}; use a cluster of its series");
        }

        if (source["log_bin"] != "ON")
        {
            _obstacles.Add(
                "the source writes no binary log; switch it on (on RDS: enable automated backups)");
        }

        if (source["binlog_format"] == "STATEMENT")
        {
            _obstacles.Add(OtherFormat(source));
        }

        if (source["lower_case_table_names"] != cluster["lower_case_table_names"])
        {
            _obstacles.Add(
                $"the source has lower_case_table_names={source["lower_case_table_names"]}; create the cluster with the same value");
        }
    }

    private async Task<bool> IsReplicaAsync()
    {
        var channels = await both.Source.RunAsync(
            "SELECT 1 FROM performance_schema.replication_connection_configuration"
            + $" WHERE HOST <> '' AND USER <> {Sql.Quoted(both.Node.WayBack.User)}");
        return channels.Length > 0;
    }

    private async Task ReplicationAsync()
    {
        if (source["read_only"] == "ON" || await IsReplicaAsync())
        {
            _obstacles.Add(
                "the source is read-only or has a source of its own; link the server that takes the writes, or reset its replication");
        }

        var showStatus = await SourceLog.EndStatementAsync(both.Source);
        var status = await both.Source.RunAsync(showStatus);
        if (status is [var log] && log.Text("Binlog_Do_DB") + log.Text("Binlog_Ignore_DB") != "")
        {
            _obstacles.Add("the source leaves schemas out of its binary log; remove binlog-do-db and binlog-ignore-db");
        }

        if (!source.CanKill && source.Procedure("rds_kill") is null)
        {
            _obstacles.Add(
                "the account cannot end other accounts' sessions; grant it CONNECTION_ADMIN");
        }
    }

    private async Task LogNotesAsync()
    {
        var seconds = source["binlog_expire_logs_seconds"];
        if (long.TryParse(seconds, out var kept) && kept is > 0 and < SecondsOfDay)
        {
            _notes.Add($"the source keeps binary logs for {seconds} s; raise that if the copy may take longer");
        }

        if (source["binlog_transaction_dependency_tracking"] == "COMMIT_ORDER")
        {
            _notes.Add(
                "the cluster may not keep up with a busy source; set binlog_transaction_dependency_tracking=WRITESET there");
        }

        if (source["performance_schema"] != "ON")
        {
            _notes.Add(
                "without performance_schema, clients that use no TLS cannot be found;"
                + " check them yourself, because the cluster refuses them");
        }

        var replicas = await both.Source.ColumnAsync(
            "SELECT DISTINCT USER FROM information_schema.PROCESSLIST"
            + " WHERE COMMAND LIKE 'Binlog Dump%' AND USER NOT LIKE 'mysqlha%'");
        Add(_notes, replicas,
            "the way back adds to the source's gtid_purged, which can stop the replicas of these accounts",
            "move them to the cluster, or switch with --no-way-back");
        _notes.Add("if tables of the source are written without a gap, the last pass of the copy begins by locking them,"
            + " or at last all tables, for at most 2 s at each attempt");
    }

    private async Task RdsRetentionAsync()
    {
        if (source.Procedure("rds_show_configuration") is null)
        {
            return;
        }

        var results = await both.Source.UseAsync(
            c => c.QueryAllAsync("CALL mysql.rds_show_configuration"));
        var settings = results.SelectMany(rows => rows);
        foreach (var hours in settings.Where(row => row.Text("name") == "binlog retention hours"))
        {
            if (hours["value"] is null)
            {
                _obstacles.Add(RdsLimits.NoRetention);
            }

            _notes.AddRange(RdsLimits.RetentionNotes(hours["value"]));
        }
    }

    private async Task AccountsAsync()
    {
        var accounts = await SourceAccount.ReadAllAsync(both.Source);
        var plugins = await AccountCopy.PluginsAsync(both.Cluster);
        var clientUser = both.Node.ClientUser;
        _obstacles.AddRange(AccountObstacles(accounts, plugins, clientUser, source));
        if (source.ActivatesAllRoles)
        {
            _notes.Add(
                "the source has activate_all_roles_on_login=ON, so all roles of a copied account"
                + " become its default roles; run SET DEFAULT ROLE when you grant more");
        }

        var copied = accounts.FindAll(a => a.IsCopied);
        var limited = copied.Where(a => a.Host != "%" && !a.IsLocked);
        Add(_notes, limited.Select(a => a.Name),
            "these accounts are limited to hosts, but clients of a proxy port come from a node's address",
            "allow the nodes' addresses with RENAME USER");

        var existing = await SourceAccount.NamesAsync(
            both.Cluster, "User <> " + Sql.Quoted(clientUser));
        Add(_notes, copied.Select(a => a.Name).Intersect(existing),
            "these accounts of the cluster will be replaced", "rename those that you need");

        var merged = copied.Where(a => a.User == clientUser && a.CanBeMerged(accounts));
        Add(
            _notes,
            merged.Select(a => a.Name),
            "the cluster's own account will also accept the password of",
            "after the move, 'mysqlha user rotate --finish' ends that");
        var plan = await AccountPlan.ReadAsync(both, source, accounts);
        NamedLosses.AddRange(plan.Losses.Select(loss => AccountCopy.Sum(both, loss)));
        _notes.AddRange(AccountPlan.Sentences(plan.Losses, "grant what is needed after the switch; for tools see 'mysqlha user add'"));
    }
}
