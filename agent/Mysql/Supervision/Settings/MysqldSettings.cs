using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// Writes the my.cnf of the cluster's mysqld. The protocol relies on the protected settings, so nothing may override them, in any spelling
/// that mysqld accepts. The other ones are defaults that a configuration may change.
/// </summary>
public static partial class MysqldSettings
{
    /// <summary>Never falls back to asynchronous by itself: MySQL's largest value, 49 days.</summary>
    public const uint SemiSyncTimeoutMilliseconds = uint.MaxValue;

    // By default every run of mysqld requires a compiled-in folder, which only packages with their own service create.
    private const string FilePriv = "secure_file_priv";
    private const string NoFilePriv = $"{FilePriv} = NULL";

    // mysqld starts closed: read-only, without ordinary clients, without replication and semi-synchronous acknowledgements. Only the agent
    // opens it.
    private static readonly ImmutableSortedDictionary<string, string> Protected = new Dictionary<string, string>
    {
        ["gtid_mode"] = "ON",
        ["enforce_gtid_consistency"] = "ON",
        ["log_bin"] = "binlog",
        ["log_replica_updates"] = "ON",
        // A node keeps its server_id even if its data is recreated, so only GTIDs determine what it holds.
        ["replicate_same_server_id"] = "ON",
        ["binlog_format"] = "ROW",
        ["sync_binlog"] = "1",
        ["binlog_error_action"] = "ABORT_SERVER", // otherwise a server that cannot log keeps committing without replicating
        ["innodb_flush_log_at_trx_commit"] = "1",
        ["relay_log"] = "relay",
        ["relay_log_recovery"] = "OFF", // ON throws received, acknowledged transactions away at a start
        ["relay_log_purge"] = "ON",
        ["skip_replica_start"] = "ON",
        ["super_read_only"] = "ON",
        ["read_only"] = "ON",
        ["offline_mode"] = "ON",
        ["replica_preserve_commit_order"] = "ON",
        ["rpl_stop_replica_timeout"] = "2", // the minimum: STOP REPLICA reports a pending stop instead of blocking
        ["rpl_semi_sync_source_enabled"] = "OFF",
        ["rpl_semi_sync_source_timeout"] = SemiSyncTimeoutMilliseconds.ToString(CultureInfo.InvariantCulture),
        ["rpl_semi_sync_source_wait_point"] = "AFTER_SYNC",
        ["rpl_semi_sync_source_wait_no_replica"] = "ON",
        ["rpl_semi_sync_source_wait_for_replica_count"] = "1",
        ["rpl_semi_sync_replica_enabled"] = "OFF",
        ["event_scheduler"] = "OFF", // the leader's agent turns it on
        ["persisted_globals_load"] = "OFF", // a SET PERSIST could undo any of these at the next start
        ["partial_revokes"] = "ON", // the application account has all schemas but the system's
        ["mysqlx"] = "OFF",
        ["innodb_doublewrite"] = "ON",
        // A table that cannot roll back differs between nodes after a crash. MEMORY even writes transactions of its own.
        ["disabled_storage_engines"] = "MyISAM,MRG_MYISAM,ARCHIVE,CSV,BLACKHOLE,FEDERATED,MEMORY,EXAMPLE",
    }.ToImmutableSortedDictionary(StringComparer.Ordinal);

    // Derived from the options; protected like the others.
    private static readonly ImmutableArray<string> Owned =
    [
        "datadir", "bind_address", "port", "socket", "pid_file", "log_error", "server_id", "report_host", "report_port", "user",
        "sync_relay_log", "replica_net_timeout", "plugin_load", "plugin_load_add", "early_plugin_load", "init_file", "daemonize",
        "initialize",
        "initialize_insecure", "skip_grant_tables", "skip_networking", "defaults_file", "defaults_extra_file", "server_uuid", "auto_cnf",
        "log_bin_index", "relay_log_index", "innodb_force_recovery", "innodb_read_only", "tc_heuristic_recover", "gtid_executed",
        "gtid_purged", "replicate_do_db",
        "replicate_ignore_db", "replicate_do_table", "replicate_ignore_table", "replicate_wild_do_table", "replicate_wild_ignore_table",
        "replicate_rewrite_db", "binlog_do_db", "binlog_ignore_db", "replica_skip_errors", "replica_exec_mode", "read_only",
        "super_read_only",
    ];

    // Small defaults, so that three nodes run on a laptop. A server with more memory gets others (<see cref="ServerDefaults"/>).
    private static readonly ImmutableSortedDictionary<string, string> SmallDefaults = new Dictionary<string, string>
    {
        ["innodb_buffer_pool_size"] = "64M",
        ["innodb_redo_log_capacity"] = "128M",
        ["innodb_log_buffer_size"] = "8M",
        ["innodb_buffer_pool_dump_pct"] = "100", // a restart keeps the whole cache
        ["innodb_online_alter_log_max_size"] = "1G", // writes during an online ALTER, in a file that grows on demand; beyond it error 1799
        ["table_open_cache"] = "400",
        ["table_definition_cache"] = "800",
        ["temptable_max_ram"] = "64M",
        ["performance_schema_digests_size"] = "200",
        ["performance_schema_error_size"] = "1000", // the first thousand errors include 3159, a login without TLS
        ["max_connections"] = "300",
        ["log_bin_trust_function_creators"] = "ON", // the binary log has rows, so functions are no danger, and nobody has SUPER
        ["max_connect_errors"] = "4294967295", // a peer that dropped its connection too often would be locked out
        ["skip_name_resolve"] = "ON", // a name server that hangs must not hang a login

        // While no worker is free, MySQL's coordinator spins and uses a whole core (sql/rpl_mta_submode.cc,
        // Mts_submode_logical_clock::get_least_occupied_worker). With 4 workers and 8 writers, that halves the leader's commit rate if both
        // servers share a machine with two cores.
        ["replica_parallel_workers"] = "16",

        // With few cores, handing each flush to four other threads costs more than it saves. Commits are synced either way.
        ["innodb_log_writer_threads"] = Environment.ProcessorCount < 32 ? "OFF" : "ON",
        ["max_relay_log_size"] = "2M", // an applier that restarts reads the oldest one again
        ["binlog_expire_logs_seconds"] = "259200", // three days: time for a broken node to come back without a clone
        ["max_binlog_size"] = "256M",
        ["require_secure_transport"] = "ON",
        ["local_infile"] = "OFF",
        [FilePriv] = "NULL",
        ["log_error_verbosity"] = "2",

        // MySQL's default without NO_ENGINE_SUBSTITUTION, so a MyISAM table in a dump becomes InnoDB instead of failing the load.
        ["sql_mode"] = "ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO",
    }.ToImmutableSortedDictionary(StringComparer.Ordinal);

    // Settings of a server that runs on a copy, beside production.
    private static readonly ImmutableSortedDictionary<string, string> Scratch = new Dictionary<string, string>
    {
        ["skip_networking"] = "ON",
        ["skip_grant_tables"] = "ON",
        ["mysqlx"] = "OFF",
        ["event_scheduler"] = "OFF",
        ["performance_schema"] = "OFF",
        ["persisted_globals_load"] = "OFF",
        ["gtid_mode"] = "ON",
        ["enforce_gtid_consistency"] = "ON",
        ["relay_log"] = "relay",
        ["skip_replica_start"] = "ON",
        ["replica_parallel_workers"] = "4",
        ["innodb_buffer_pool_size"] = "64M",
        ["innodb_redo_log_capacity"] = "32M",
        ["innodb_log_buffer_size"] = "4M",
        ["innodb_buffer_pool_load_at_startup"] = "OFF",
        ["innodb_buffer_pool_dump_at_shutdown"] = "OFF",
        ["table_open_cache"] = "200",
        ["table_definition_cache"] = "400",
        ["temptable_max_ram"] = "16M",
        ["max_connections"] = "20",
        ["connect_timeout"] = "600",
        ["auto_generate_certs"] = "OFF",
        ["caching_sha2_password_auto_generate_rsa_keys"] = "OFF",
        [FilePriv] = "NULL",
        ["log_error_verbosity"] = "2",
    }.ToImmutableSortedDictionary(StringComparer.Ordinal);

    /// <summary>Throws <see cref="SupervisionException"/> naming the first key or value that may not be set.</summary>
    public static void Check(IReadOnlyDictionary<string, string> settings)
    {
        foreach (var (key, value) in settings)
        {
            if (!KeyPattern().IsMatch(key) || value.AsSpan().ContainsAny("\r\n\0"))
            {
                throw new SupervisionException(
                    SupervisionError.WrongOptions, $"The mysqld setting '{key}' is not one name with a one-line value.");
            }

            if (ClashOf(key) is { } clash)
            {
                throw new SupervisionException(
                    SupervisionError.WrongOptions,
                    $"The mysqld setting '{key}' may not be changed: the cluster's safety rests on its own value of {clash}.");
            }
        }
    }

    /// <summary>The settings that only the agent sets.</summary>
    internal static IEnumerable<string> Kept => Protected.Keys.Concat(Owned);

    /// <summary>Whether users may change this setting.</summary>
    public static bool MayBeSet(string key) => ClashOf(key) is null;

    private static string? ClashOf(string key)
    {
        var plain = Plain(key);
        // mysqld accepts any unambiguous prefix of a name.
        return SmallDefaults.ContainsKey(plain) ? null
            : Kept.FirstOrDefault(p => Plain(p).StartsWith(plain, StringComparison.Ordinal));
    }

    /// <summary>The setting's default in the agent's my.cnf; null: mysqld's own default.</summary>
    public static string? DefaultOf(string name) => SmallDefaults.GetValueOrDefault(name);

    internal static string Render(MysqldOptions options)
    {
        var lines = Common(options);
        lines.AddRange(Protected.Select(s => $"{s.Key} = {s.Value}"));

        // mysqld does not start if the two do not match, so a configured one replaces both defaults.
        string[] text = ["character_set_server", "collation_server"];
        var defaults = options.Settings.Keys.Select(Plain).Intersect(text).Any() ? options.Defaults.RemoveRange(text) : options.Defaults;
        lines.AddRange(SmallDefaults.SetItems(defaults).Where(s => IsOption(s) && options.Settings.Keys.All(k => Plain(k) != Plain(s.Key)))
            .Select(s => $"{s.Key} = {s.Value}"));
        lines.AddRange(
        [
            $"bind_address = {options.Host}",
            $"port = {options.Port}",
            $"report_host = {options.Host}",
            $"report_port = {options.Port}",
            $"sync_relay_log = {(options.SyncRelayLog ? 1 : 10000)}",
            $"replica_net_timeout = {options.ReplicaNetTimeoutSeconds}",
            "plugin_load_add = semisync_source.so",
            "plugin_load_add = semisync_replica.so",
            "plugin_load_add = mysql_clone.so",
        ]);
        lines.AddRange(options.Settings.Where(IsOption).Select(Line));
        if (options.Certificate is { } shown && !ShownCertificate.IsOwners(options))
        {
            // These lines follow the settings and override them. A CA that the settings name is included in this CA file.
            lines.AddRange(
            [
                $"ssl_cert = {Quoted(shown.CertificateFile)}",
                $"ssl_key = {Quoted(shown.CertificateFile)}",
                $"ssl_ca = {Quoted(shown.AuthorityFile)}",
            ]);
        }

        return Text(lines);
    }

    /// <summary>These lines override the settings. With log_raw, the log would have passwords, and texts that are no SQL.</summary>
    internal static string RenderGeneralLog(string file) =>
        $"general_log = ON\ngeneral_log_file = {Quoted(file)}\nlog_output = FILE\nlog_raw = OFF\n";

    /// <summary>Whether the setting selects mysqld's certificate. mysqld also accepts a prefix of a name.</summary>
    internal static bool NamesCertificate(string key) => Plain(key) is var plain
        && (plain == "ssl" || plain.StartsWith("ssl_ce", StringComparison.Ordinal) || plain.StartsWith("ssl_k", StringComparison.Ordinal));

    /// <summary>The CA file for client certificates, if the settings name one other than mysqld's own; otherwise null.</summary>
    internal static string? AuthorityIn(MysqldOptions options) => options.Settings.FirstOrDefault(s => Plain(s.Key) == "ssl_ca").Value;

    /// <summary>For <see cref="PrivateMysqld"/>: the cluster's settings, but without networking, and writable.</summary>
    internal static string RenderPrivate(MysqldOptions options) =>
        Render(NamedTimeZones.Without(options))
        + "skip_networking = ON\nskip_grant_tables = ON\nread_only = OFF\nsuper_read_only = OFF\noffline_mode = OFF\n";

    /// <summary>
    /// For the replay of the node's own log. Its accounts are in force, because the log has statements about them. It leaves the list of
    /// cached pages to the next server.
    /// </summary>
    internal static string RenderWithoutLog(MysqldOptions options) =>
        Render(NamedTimeZones.Without(options))
        + """
        skip_networking = ON
        skip_log_bin
        log_replica_updates = OFF
        read_only = OFF
        super_read_only = OFF
        replica_parallel_workers = 1
        rpl_stop_replica_timeout = 60
        max_allowed_packet = 1G
        innodb_strict_mode = OFF
        innodb_buffer_pool_load_at_startup = OFF
        innodb_buffer_pool_dump_at_shutdown = OFF

        """;

    /// <summary>For <see cref="ScratchOptions"/>: none of the cluster's settings.</summary>
    internal static string RenderScratch(MysqldOptions options, IReadOnlyDictionary<string, string> settings) => Text(
    [
        .. Common(options), "skip_log_bin",
        .. Scratch.Where(s => settings.Keys.All(k => Plain(k) != Plain(s.Key))).Select(s => $"{s.Key} = {s.Value}"),
        .. settings.Where(IsOption).Select(Line),
    ]);

    /// <summary>For the one run that makes the data directory: no plugin is loaded then, and no engine may be missing.</summary>
    internal static string RenderForInitialisation(MysqldOptions options)
    {
        var lines = Common(options);
        // If a container's filter refuses native AIO, InnoDB logs an error and does without; here an error ends the initialisation.
        lines.AddRange(["partial_revokes = ON", "innodb_redo_log_capacity = 128M", "innodb_buffer_pool_size = 64M",
            "innodb_use_native_aio = OFF", "log_error_verbosity = 2", "mysqlx = OFF", NoFilePriv]);

        // The run ends with a clean shutdown, which syncs everything. The directory of an interrupted run is deleted.
        lines.AddRange(["innodb_doublewrite = OFF", "innodb_flush_log_at_trx_commit = 0", "innodb_log_writer_threads = OFF"]);
        var schema = new[] { "lower_case_table_names", "innodb_page_size", "innodb_data_file_path", "innodb_undo_tablespaces",
            "character_set_server", "collation_server" };
        lines.AddRange(options.Settings.Where(s => schema.Contains(Plain(s.Key))).Select(Line));
        return Text(lines);
    }

    /// <summary>
    /// For the private server that replays an archived log. It needs no durability, because a restore starts over after a crash. Its
    /// accounts are in force, because the log has statements about accounts.
    /// </summary>
    internal static string RenderForReplay(MysqldOptions options, ReplaySettings replay) => Text(
    [
        .. Common(options),
        .. options.Settings.Where(IsOption).Select(Line),
        "skip_networking = ON", "mysqlx = OFF", "skip_log_bin", "event_scheduler = OFF", "persisted_globals_load = OFF",
        "partial_revokes = ON", "performance_schema = OFF", "gtid_mode = ON", "enforce_gtid_consistency = ON",
        // What the cluster accepted has the same result here. The log says which SQL mode each statement had.
        $"disabled_storage_engines = {Protected["disabled_storage_engines"]}", "innodb_strict_mode = OFF",
        "loose_mysql_native_password = ON",
        $"relay_log = {Quoted(replay.RelayLog)}", "relay_log_recovery = OFF", "relay_log_purge = ON", "sync_relay_log = 0",
        "skip_replica_start = ON",
        "replicate_same_server_id = ON", "replica_preserve_commit_order = ON", "rpl_stop_replica_timeout = 60",
        string.Create(CultureInfo.InvariantCulture, $"replica_parallel_workers = {replay.Workers}"),
        string.Create(CultureInfo.InvariantCulture, $"innodb_buffer_pool_size = {replay.BufferPool}"),
        "innodb_redo_log_capacity = 512M", "innodb_flush_log_at_trx_commit = 0", "innodb_doublewrite = OFF",
        "innodb_buffer_pool_load_at_startup = OFF", "max_allowed_packet = 1G",
        "max_connections = 20", "connect_timeout = 600", NoFilePriv, "log_error_verbosity = 2",
    ]);

    /// <summary>Renders these settings, plus the minimum that mysqld needs to validate them.</summary>
    internal static string RenderAlone(MysqldOptions options, IEnumerable<KeyValuePair<string, string>> settings) =>
        Text([Temporary(options), NoFilePriv, .. settings.Where(IsOption).Select(Line), "log_error_verbosity = 2"]);

    private static string Temporary(MysqldOptions options) => $"tmpdir = {Quoted(options.TemporaryDirectory)}";

    private static List<string> Common(MysqldOptions options)
    {
        List<string> lines =
        [
            $"socket = {Quoted(options.SocketOfServer)}",
            $"pid_file = {Quoted(Path.Combine(options.RunDirectory, "mysqld.pid"))}",
            $"log_error = {Quoted(options.ErrorLog)}",
            $"server_id = {options.ServerId}",
            Temporary(options),
        ];
        if (Environment.UserName == "root")
        {
            lines.Add("user = root"); // mysqld runs as root only if that is explicit
        }

        return lines;
    }

    private static string Text(List<string> lines)
    {
        var text = new StringBuilder("# Written by the agent at each start of mysqld: changes here are lost.\n[mysqld]\n");
        foreach (var line in lines)
        {
            _ = text.Append(line).Append('\n');
        }

        return text.ToString();
    }

    private static bool IsOption(KeyValuePair<string, string> setting) => setting.Key != SettingsRecord.ZoneKey;

    private static string Line(KeyValuePair<string, string> setting) => $"{OptionOf(setting.Key)} = {Quoted(setting.Value)}";

    /// <summary>The variable has another name than the option that sets it.</summary>
    private static string OptionOf(string name) =>
        name.Replace('-', '_').Equals("time_zone", StringComparison.OrdinalIgnoreCase) ? "default_time_zone" : name;

    private static string Quoted(string value) =>
        $"\"{value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    /// <summary>Normalises the spellings that mysqld accepts: dashes, prefixes, and the older words for source and replica.</summary>
    internal static string Plain(string key)
    {
        var plain = key.ToLowerInvariant().Replace('-', '_').Replace("slave", "replica", StringComparison.Ordinal)
            .Replace("master", "source", StringComparison.Ordinal);
        string[] prefixes = ["loose_", "skip_", "disable_", "enable_", "maximum_"];
        while (prefixes.FirstOrDefault(p => plain.StartsWith(p, StringComparison.Ordinal)) is { } prefix)
        {
            plain = plain[prefix.Length..];
        }

        return plain;
    }

    [GeneratedRegex("^[A-Za-z][A-Za-z0-9_.-]*$")]
    private static partial Regex KeyPattern();
}
