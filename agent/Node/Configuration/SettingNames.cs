using System.Text.RegularExpressions;

// The cloud stack compiles this file too, so that it refuses a setting before any machine gets it.
#if CLOUD_STACK
namespace MySqlHa.Infra.Plan;
#else
namespace MySqlHa.Configuration;
#endif

/// <summary>Which settings of mysqld an operator may set. Those that the agent's guarantees depend on are set only by the agent.</summary>
#if CLOUD_STACK
internal static partial class SettingNames
#else
public static partial class SettingNames
#endif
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

    /// <summary>The values on a leader of settings that the cluster's configuration cannot have, and parameter groups often do.</summary>
    private static readonly Dictionary<string, string> Fixed = new()
    {
        ["autocommit"] = "ON", ["binlog_checksum"] = "CRC32", ["binlog_error_action"] = "ABORT_SERVER", ["binlog_format"] = "ROW",
        ["binlog_order_commits"] = "ON", ["binlog_row_image"] = "FULL", ["binlog_transaction_compression"] = "OFF",
        ["activate_all_roles_on_login"] = "OFF", ["default_password_lifetime"] = "0", ["enforce_gtid_consistency"] = "ON",
        ["event_scheduler"] = "ON", ["explicit_defaults_for_timestamp"] = "ON", ["gtid_mode"] = "ON", ["innodb_doublewrite"] = "ON",
        ["innodb_flush_log_at_trx_commit"] = "1", ["log_replica_updates"] = "ON", ["log_slave_updates"] = "ON",
        ["lower_case_table_names"] = "0", ["max_user_connections"] = "0", ["partial_revokes"] = "ON", ["performance_schema"] = "ON",
        ["replica_exec_mode"] = "STRICT", ["replica_preserve_commit_order"] = "ON", ["sync_binlog"] = "1",
    };

    /// <summary>Null: unknown, or it can be set for all nodes.</summary>
    public static string? FixedValue(string name) => Fixed.GetValueOrDefault(Normal(name));

    /// <summary>Whether the setting has a <see cref="FixedValue"/>, and this is a spelling of it.</summary>
    /// <param name="own">The value in a node's own settings, which replaces that one; null: none.</param>
    public static bool Holds(string name, string value, string? own = null)
    {
        // gtid_mode has four values, and 1 is not ON there.
        var isSwitch = FixedValue(name) is "ON" or "OFF" && Normal(name) != "gtid_mode";
        string Spelled(string text) => text.ToUpperInvariant() switch
        {
            "1" or "TRUE" when isSwitch => "ON",
            "0" or "FALSE" when isSwitch => "OFF",
            var other => other,
        };
        return FixedValue(name) is { } kept && Spelled(value) == Spelled(own ?? kept);
    }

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
