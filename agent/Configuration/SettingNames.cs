using System.Text.RegularExpressions;

// The cloud stack compiles this file too, so that it refuses a setting before any machine gets it.
#if CLOUD_STACK
namespace MySqlHa.Infra.Plan;
#else
namespace MySqlHa.Configuration;
#endif

/// <summary>Which settings of mysqld an operator may set. Those that the agent's guarantees depend on are set only by the agent.</summary>
internal static partial class SettingNames
{
    private static readonly string[] Owned =
    [
        "admin_address", "admin_port", "auto_cnf", "basedir", "bind_address", "binlog_do_db", "binlog_error_action", "binlog_format",
        "binlog_ignore_db", "binlog_order_commits", "binlog_row_image", "daemonize", "datadir", "disabled_storage_engines",
        "early_plugin_load", "enforce_gtid_consistency", "event_scheduler", "grant_tables", "gtid_executed", "gtid_mode", "gtid_purged",
        "init_connect", "init_file", "init_replica", "initialize", "initialize_insecure", "innodb_doublewrite",
        "innodb_flush_log_at_trx_commit", "innodb_force_recovery", "innodb_read_only", "log_bin", "log_bin_index", "log_error",
        "log_replica_updates", "log_slave_updates", "networking", "offline_mode", "partial_revokes", "persisted_globals_load", "pid_file",
        "plugin_load", "plugin_load_add", "port", "read_only", "replica_exec_mode", "replica_net_timeout", "replica_parallel_type",
        "replica_preserve_commit_order", "replica_skip_errors", "replica_start", "report_host", "report_port", "rpl_stop_replica_timeout",
        "server_id", "server_uuid", "slave_exec_mode", "slave_net_timeout", "slave_skip_errors", "slave_start", "socket",
        "super_read_only", "sync_binlog", "sync_relay_log", "tc_heuristic_recover", "user",
    ];

    private static readonly string[] OwnedFamilies = ["defaults_", "mysqlx", "relay_log", "replicate_", "rpl_semi_sync_"];

    /// <summary>The form that the agent uses: lower case, with underscores.</summary>
    public static string Normal(string name) => name.Replace('-', '_').ToLowerInvariant();

    public static bool IsName(string name) => Name().IsMatch(name);

    /// <summary>
    /// Whether the agent sets this itself. mysqld also accepts names with the prefixes <c>loose_</c>, <c>skip_</c>, <c>enable_</c>,
    /// <c>disable_</c> and <c>maximum_</c>, and any unambiguous beginning of a name, so these are recognised too.
    /// </summary>
    public static bool IsOwned(string name)
    {
        var bare = Prefix().Replace(Normal(name), "");
        return Owned.Any(o => o.StartsWith(bare, StringComparison.Ordinal))
            || OwnedFamilies.Any(f => bare.StartsWith(f, StringComparison.Ordinal) || f.StartsWith(bare, StringComparison.Ordinal));
    }

    /// <summary>
    /// If this value skips disk syncs, so that an acknowledged commit might not be on the disk, returns the allowed values; otherwise null.
    /// mysqld accepts names of values in any case, and their numbers. It also accepts beginnings of them, but those are refused here.
    /// </summary>
    public static string? Unsafe(string name, string value)
    {
        const string FlushMethod = "innodb_flush_method";
        const string Allowed = "fsync, O_DSYNC, O_DIRECT or O_DIRECT_NO_FSYNC";
        string[] synced = ["fsync", "o_dsync", "o_direct", "o_direct_no_fsync", "0", "1", "4", "5"];
        var bare = Prefix().Replace(Normal(name), "");
        return bare.Length > "innodb_flush_".Length && FlushMethod.StartsWith(bare, StringComparison.Ordinal)
            && !synced.Contains(value.ToLowerInvariant())
            ? Allowed
            : null;
    }

    [GeneratedRegex(@"\A[A-Za-z][A-Za-z0-9_-]{0,63}\z")]
    private static partial Regex Name();

    [GeneratedRegex(@"\A((loose|skip|enable|disable|maximum)_)+")]
    private static partial Regex Prefix();
}
