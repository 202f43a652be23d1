using System.Globalization;
using System.IO.Enumeration;
using MySqlHa.Administration;
using MySqlHa.Model;

namespace MySqlHa.Linking;

/// <summary>Compares all global variables of both sides, except those that are known to change no answer.</summary>
internal static class SettingDifferences
{
    private const string TimeZone = "time_zone";

    /// <summary>It decides results, and no operator can set it in the cluster.</summary>
    private const string Owned = "init_connect";

    /// <summary>Identity, files, logs, replication, transport, memory and speed, and what has a check of its own.</summary>
    private static readonly string[] Harmless =
        """
        version* build_id license have_* hostname server_* report_* port socket bind_address *dir *_file *_path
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

    /// <summary>The source's values that the cluster does not have, and that decide no result, like <c>name=value</c>.</summary>
    public static IEnumerable<string> Others(ServerProfile source, ServerProfile cluster) =>
        from name in source.Variables
        where !SettingsRecord.DecidesResults(name)
        where !Array.Exists(Harmless, pattern => FileSystemName.MatchesSimpleExpression(pattern, name))
        where source[name] != cluster[name] && !IsLowerLimit(name, source[name], cluster[name])
        select $"{name}={source[name]}";

    /// <summary>Whether a full-text index keeps the value of this setting with which it was built.</summary>
    public static bool ShapesIndexes(string name) => name is "ngram_token_size" or "innodb_ft_min_token_size" or "innodb_ft_max_token_size";

    /// <summary>The settings with which the cluster would give the source's results.</summary>
    public static List<KeyValuePair<string, string>> Deciding(ServerProfile source, ServerProfile cluster) =>
    [
        .. OfZones(source, cluster),
        .. from name in source.Variables.Intersect(cluster.Variables).Except([TimeZone, SettingsRecord.ZoneKey])
           where SettingsRecord.DecidesResults(name) && Effective(source, name) != Effective(cluster, name)
           select KeyValuePair.Create(name, Effective(source, name)),
    ];

    /// <summary>Why a switch has to wait for these differences; empty: there are none.</summary>
    public static IEnumerable<string> Obstacles(IEnumerable<KeyValuePair<string, string>> differences, ClusterView? view)
    {
        var restarts = view?.Configuration?.Member(view.Self)?.PendingRestart ?? [];
        var isTaken = differences.ToLookup(one => restarts.Contains(one.Key) && view!.Configuration!.Settings.Contains(one));
        if (isTaken[true].Select(one => one.Key).ToList() is [_, ..] pending)
        {
            yield return SettingValues.RestartAdvice(pending, isSingleNode: view!.Members.Length == 1);
        }

        foreach (var alike in isTaken[false].GroupBy(one => (InFile: SettingsRecord.IsOnlyInFile(one.Key), IsOwned: one.Key == Owned)))
        {
            var values = alike.Select(one => $"{one.Key}={one.Value}").ToArray();
            var remedy = alike.Key switch
            {
                { IsOwned: true } => $"move the statements of {Owned} into the applications and clear it on the source",
                { InFile: true } => $"add {string.Join(", ", values)} to 'settings' in each agent.yaml and restart the agents and servers",
                _ => $"run 'mysqlha config set {ShellWords.Of(values)}'",
            };
            var accepted = string.Join(' ', alike.Select(one => $"--accept-difference {one.Key}"));
            yield return $"applications would get other results than on the source; {remedy}, or switch with {accepted}";
        }
    }

    /// <summary>The log names the machines' zone only as SYSTEM, so a source in that zone needs no time_zone in the cluster.</summary>
    private static IEnumerable<KeyValuePair<string, string>> OfZones(ServerProfile source, ServerProfile cluster)
    {
        if (source.SessionZone.IsLike(cluster.SessionZone))
        {
            return [];
        }

        return source[TimeZone] != ZoneOffsets.Keyword ? [new(TimeZone, source[TimeZone])]
            : [new(cluster[TimeZone] == ZoneOffsets.Keyword ? SettingsRecord.ZoneKey : TimeZone, source.ZoneName())];
    }

    private static bool IsLowerLimit(string name, string value, string other) =>
        name is "max_connections" or "max_allowed_packet"
        && long.Parse(value, CultureInfo.InvariantCulture)
            < long.Parse(other, CultureInfo.InvariantCulture);

    private static string Effective(ServerProfile server, string name) => (name, server[name]) switch
    {
        // The cluster lacks this part of MySQL's default on purpose, so that MyISAM tables become InnoDB.
        ("sql_mode", var mode) => string.Join(',', mode.Split(',').Except(["NO_ENGINE_SUBSTITUTION"])),

        // MySQL has another name for it before 8.0.30.
        (SettingsRecord.CharacterSetKey or SettingsRecord.CollationKey, var old) when old.Split('_')[0] == "utf8" => old.Insert(4, "mb3"),
        (_, var value) => value,
    };
}
