using System.Collections.Frozen;
using System.Collections.Immutable;

namespace MySqlHa.Sessions;

/// <summary>The kinds of a session's system variables. A test compares them with those of real servers.</summary>
internal static class SystemVariables
{
    public const string Collation = "collation_connection";
    public const string Results = "character_set_results";
    public const string SchemaCollation = "collation_database";

    /// <summary>All that a session of MySQL 8.4 inherits at its login and that any account may set, without deprecated ones.</summary>
    public static readonly ImmutableArray<string> Inherited = [.. """
        auto_increment_increment auto_increment_offset autocommit big_tables block_encryption_mode character_set_client
        character_set_results collation_connection collation_database collation_server completion_type cte_max_recursion_depth
        default_collation_for_utf8mb4 default_storage_engine default_table_encryption default_tmp_storage_engine default_week_format
        div_precision_increment end_markers_in_json eq_range_index_dive_limit explain_format explain_json_format_version
        explicit_defaults_for_timestamp foreign_key_checks generated_random_password_length group_concat_max_len
        group_replication_consistency information_schema_stats_expiry innodb_ddl_buffer_size innodb_ddl_threads
        innodb_ft_enable_stopword innodb_ft_user_stopword_table innodb_lock_wait_timeout innodb_parallel_read_threads innodb_table_locks
        interactive_timeout join_buffer_size keep_files_on_create lc_messages lc_time_names lock_wait_timeout long_query_time
        max_execution_time max_heap_table_size max_join_size max_points_in_geometry max_seeks_for_key max_sort_length
        max_sp_recursion_depth myisam_sort_buffer_size myisam_stats_method net_read_timeout net_retry_count net_write_timeout
        old_alter_table optimizer_max_subgraph_pairs optimizer_prune_level optimizer_search_depth optimizer_switch optimizer_trace
        optimizer_trace_features optimizer_trace_limit optimizer_trace_max_mem_size optimizer_trace_offset parser_max_mem_size
        print_identified_with_as_hex query_alloc_block_size range_alloc_block_size range_optimizer_max_mem_size rbr_exec_mode
        read_buffer_size read_rnd_buffer_size restrict_fk_on_non_standard_key secondary_engine_cost_threshold select_into_disk_sync
        set_operations_buffer_size show_create_table_verbosity show_gipk_in_create_table_and_information_schema sort_buffer_size
        sql_auto_is_null sql_big_selects sql_buffer_result sql_mode sql_notes sql_quote_show_create sql_safe_updates sql_select_limit
        sql_warnings time_zone tmp_table_size transaction_alloc_block_size transaction_isolation transaction_read_only unique_checks
        updatable_views_with_limit wait_timeout windowing_use_high_precision
        """.Split(' ', '\n')];

    /// <summary>A routine runs with its own values of these, and the server restores the caller's without a report.</summary>
    public static readonly FrozenSet<string> OfRoutines =
        ["sql_mode", "character_set_client", "character_set_connection", Results, Collation];

    /// <summary>A prepared statement keeps the values that these had when it was prepared.</summary>
    public static readonly FrozenSet<string> OfParsing =
    [
        .. OfRoutines, "default_collation_for_utf8mb4", "default_week_format", "div_precision_increment", "group_concat_max_len",
        "lc_time_names", "time_zone", SchemaCollation,
    ];

    /// <summary>The server does not report when these stop to apply.</summary>
    public static readonly FrozenSet<string> Temporary = ["timestamp", "insert_id"];

    /// <summary>These cannot be read, or they hide commits.</summary>
    public static readonly FrozenSet<string> Immovable =
        ["rand_seed1", "rand_seed2", "gtid_next", "pseudo_thread_id", "sql_log_bin"];

    /// <summary>The tracker reports their NULL as an empty text.</summary>
    public static readonly FrozenSet<string> Nullable = [Results, "innodb_ft_user_stopword_table", "innodb_tmpdir"];

    public static bool IsTracker(string name) =>
        name.StartsWith("session_track_", StringComparison.Ordinal);

    public static bool IsKnown(string name) =>
        Inherited.Contains(name)
        || Temporary.Contains(name)
        || Immovable.Contains(name)
        || name.StartsWith("character_set_", StringComparison.Ordinal);
}
