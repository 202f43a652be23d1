using System.Collections.Immutable;
using System.IO.Enumeration;

namespace MySqlHa.Model;

/// <summary>
/// R28: what decides a cluster's results beside its replicated log. Every mysqld that serves or replays the cluster's data gets it.
/// Backups and data directories carry it.
/// </summary>
/// <param name="Defaults">The cluster's time zone and collation, which would otherwise depend on the machine and on MySQL's build.</param>
/// <param name="Values">The cluster's settings, and above them those of agent.yaml.</param>
public sealed record SettingsRecord(ImmutableSortedDictionary<string, string> Defaults, ImmutableSortedDictionary<string, string> Values)
{
    /// <summary>The zone that SYSTEM means. It is no option of mysqld, which gets it as the variable TZ.</summary>
    public const string ZoneKey = "system_time_zone";

    public const string CharacterSetKey = "character_set_server";
    public const string CollationKey = "collation_server";

    /// <summary>MySQL's own default, which some builds replace.</summary>
    public const string UsualCollation = "utf8mb4_0900_ai_ci";

    public static readonly SettingsRecord Empty = new(SettingValues.Empty, SettingValues.Empty);

    /// <summary>With another value, a statement stores or returns something else, and reports no error.</summary>
    private static readonly string[] Deciding =
        """
        time_zone system_time_zone sql_mode transaction_isolation autocommit completion_type init_connect lc_time_names
        character_set_server collation_server default_collation_for_utf8mb4 explicit_defaults_for_timestamp auto_increment_increment
        auto_increment_offset div_precision_increment default_week_format block_encryption_mode group_concat_max_len max_sort_length
        windowing_use_high_precision sql_select_limit sql_auto_is_null foreign_key_checks unique_checks innodb_rollback_on_timeout
        sql_generate_invisible_primary_key ngram_token_size innodb_ft_min_token_size innodb_ft_max_token_size innodb_ft_enable_stopword
        innodb_ft_server_stopword_table innodb_ft_user_stopword_table
        """.Split([' ', '\n']);

    /// <summary>Memory, disk, threads and limits of a whole server. A session's buffers decide whether its statements fail.</summary>
    private static readonly string[] Sizes =
    [
        "innodb_buffer_pool_size", "innodb_buffer_pool_instances", "innodb_buffer_pool_chunk_size", "innodb_dedicated_server",
        "innodb_redo_log_capacity", "innodb_log_file*", "innodb_log_buffer_size", "innodb_io_capacity*", "innodb_*_threads",
        "innodb_page_cleaners", "innodb_thread_concurrency", "innodb_open_files", "open_files_limit", "max_connections", "back_log",
        "table_open_cache*", "table_definition_cache", "thread_cache_size", "key_buffer_size", "temptable_max_*",
        "replica_parallel_workers", "clone_*",
    ];

    public static bool DecidesResults(string name) => Deciding.Contains(name);

    /// <summary>The setting decides results, and only agent.yaml can set it.</summary>
    public static bool IsOnlyInFile(string name) => name is "autocommit" or "completion_type" or "explicit_defaults_for_timestamp";

    /// <summary>The setting has to fit the machines, so it does not go along with the data.</summary>
    public static bool IsSize(string name) => Array.Exists(Sizes, pattern => FileSystemName.MatchesSimpleExpression(pattern, name));

    /// <summary>Null: it is not known yet.</summary>
    public string? Zone() => Values.GetValueOrDefault(ZoneKey) ?? Defaults.GetValueOrDefault(ZoneKey);

    /// <summary>The defaults that no setting replaces. A character set brings its own collation.</summary>
    public ImmutableSortedDictionary<string, string> DefaultsInForce()
    {
        var left = SettingValues.Ordered(Defaults).RemoveRange(Values.Keys);
        return Values.ContainsKey(CharacterSetKey) ? left.Remove(CollationKey) : left;
    }

    /// <summary>The settings with which another cluster gives the same results.</summary>
    public ImmutableSortedDictionary<string, string> Carried() => DefaultsInForce().SetItems(Values.Where(one => !IsSize(one.Key)));

    public bool SameAs(SettingsRecord other) => SettingValues.Same(Defaults, other.Defaults) && SettingValues.Same(Values, other.Values);
}
