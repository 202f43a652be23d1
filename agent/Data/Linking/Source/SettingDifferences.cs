using System.Globalization;
using System.IO.Enumeration;

namespace MySqlHa.Linking;

/// <summary>Compares all global variables of both sides, except those that are known to change no answer.</summary>
internal static class SettingDifferences
{
    /// <summary>A replayed statement uses the applier's values of these.</summary>
    private static readonly string[] Unlogged =
    [
        "div_precision_increment", "default_week_format", "group_concat_max_len", "max_sort_length", "block_encryption_mode",
        "windowing_use_high_precision",
    ];

    /// <summary>Identity, files, logs, replication, transport, memory and speed, and what has a check of its own.</summary>
    private static readonly string[] Harmless =
        """
        version* build_id license have_* hostname server_* report_* port socket bind_address system_time_zone *dir *_file *_path
        log_* *_log long_query_time min_examined_row_limit slow_* expire_logs_days performance_schema* profiling* max_digest_length
        binlog_* max_binlog_* *relay_log* *gtid* replica* slave_* master_* source_* rpl_* sync_* skip_*_start clone_* group_replication_*
        transaction_write_set_extraction terminology_use_previous *read_only offline_mode event_scheduler persist* partial_revokes
        ssl_* tls_* admin_* mysqlx_* *sha2_password_* sha256_password_* auto_generate_certs create_admin_listener_thread
        default_authentication_plugin authentication_policy require_secure_transport activate_all_roles_on_login session_track_*
        back_log connect_timeout max_connect_errors net_* open_files_limit thread_* large_page* locked_in_memory core_file flush*
        *_cache *_cache_* *_buffer_size *_block_size *_chunk_size *_prealloc_size tmp_table_size temptable_* optimizer_* range_optimizer_*
        myisam_* ft_* key_* delay* disabled_storage_engines avoid_temporal_upgrade show_old_temporals new old
        character_set_client character_set_connection character_set_database character_set_results collation_connection collation_database
        innodb_adaptive_* innodb_api_* innodb_buffer_pool_* innodb_change_buffer* innodb_data_* innodb_ddl_* innodb_dedicated_server
        innodb_doublewrite* innodb_flush* innodb_io_* innodb_log_* innodb_lru_* innodb_max_* innodb_monitor_* innodb_numa_*
        innodb_open_files innodb_page_cleaners innodb_print_* innodb_purge_* innodb_redo_* innodb_stats_* innodb_*_threads innodb_undo_*
        innodb_use_* innodb_version innodb_fast_shutdown innodb_file_per_table innodb_spin_* innodb_sync_* innodb_thread_*
        innodb_directories innodb_online_alter_log_max_size innodb_ft_aux_table
        """.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The source's values that the cluster does not have, like <c>name=value</c>.</summary>
    public static IEnumerable<string> Of(ServerProfile source, ServerProfile cluster) =>
        from name in source.Variables
        where !Array.Exists(Harmless, pattern => FileSystemName.MatchesSimpleExpression(pattern, name))
        let value = Effective(source, name)
        where value != Effective(cluster, name) && !IsLowerLimit(name, value, cluster[name])
        select $"{name}={value}";

    /// <summary>Whether both sides compute the same rows from a statement, unless its session had settings of its own.</summary>
    public static bool ReplayAlike(ServerProfile source, ServerProfile cluster) =>
        source.Zone == cluster.Zone
        && Array.TrueForAll(Unlogged, name => source[name] == cluster[name]);

    private static bool IsLowerLimit(string name, string value, string other) =>
        name is "max_connections" or "max_allowed_packet"
        && long.Parse(value, CultureInfo.InvariantCulture)
            < long.Parse(other, CultureInfo.InvariantCulture);

    private static string Effective(ServerProfile server, string name) => (name, server[name]) switch
    {
        ("time_zone", SystemZone.Keyword) => server.Zone.Name(),
        ("time_zone", "UTC") => "+00:00",

        // The cluster lacks this part of MySQL's default on purpose, because it has only InnoDB.
        ("sql_mode", var mode) =>
            string.Join(',', mode.Split(',').Except(["NO_ENGINE_SUBSTITUTION"])),
        (_, var value) => value,
    };
}
