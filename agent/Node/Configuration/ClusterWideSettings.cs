using System.Globalization;
using MySqlHa.Model;
using static MySqlHa.Configuration.SettingNames;

namespace MySqlHa.Configuration;

/// <summary>Which settings of mysqld the cluster's configuration may have for all nodes.</summary>
public static class ClusterWideSettings
{
    // Settings that are allowed in the configuration of one node, but not for the whole cluster: they describe a machine or a data
    // directory, or could lock out the agents' own accounts or sessions.
    private static readonly string[] NotForAll =
    [
        "activate_all_roles_on_login", "authentication_policy", "autocommit", "binlog_checksum", "binlog_encryption",
        "binlog_transaction_compression", "clone_valid_donor_list", "completion_type", "default_password_lifetime", "event_scheduler",
        "explicit_defaults_for_timestamp", "general_log_file", "innodb_data_file_path", "innodb_directories", "innodb_page_size",
        "keyring_operations", "large_pages", "lower_case_table_names", "mandatory_roles", "max_user_connections", "named_pipe",
        "partial_revokes", "password_require_current", "performance_schema", "persisted_globals_load", "secure_file_priv", "server_id_bits",
        "slow_query_log_file", "sql_log_bin",
        "sql_replica_skip_counter", "sql_slave_skip_counter", "tmpdir", "transaction_read_only",
    ];

    private static readonly string[] FamiliesNotForAll =
    [
        "admin_", "caching_sha2_", "gtid_", "ssl_", "tls_", "validate_password", "replica_exec", "replica_net", "replica_skip",
        "slave_exec", "slave_net", "slave_skip", "rpl_",
    ];

    private static readonly string[] EndingsNotForAll = ["_dir", "_directory", "_file", "_path"];

    /// <summary>
    /// Whether the cluster's configuration may have this setting: it belongs neither to the agent nor to a single machine.
    /// </summary>
    public static bool IsForAll(string name)
    {
        var normal = Normal(name);
        return IsName(name) && !IsOwned(name) && !NotForAll.Contains(normal)
            && !FamiliesNotForAll.Any(f => normal.StartsWith(f, StringComparison.Ordinal))
            && !EndingsNotForAll.Any(e => normal.EndsWith(e, StringComparison.Ordinal)) && !SecretText.IsSetting(name);
    }

    /// <summary>
    /// What is wrong with a value that mysqld itself would accept: it is too low for the agents' own sessions, needs more memory than the
    /// machine has, or skips disk syncs that commits depend on. Null: nothing.
    /// </summary>
    /// <param name="memory">Memory in bytes that this machine has, or that this process may use.</param>
    public static string? ValueProblem(string name, string value, long memory)
    {
        var normal = Normal(name);
        var number = NumberIn(value);
        return (normal, number) switch
        {
            ("max_connections", { } count) when count < MinConnections || count > MaxConnections =>
                $"{value} is {(count < MinConnections ? "too few for the cluster's own sessions" : "too many for mysqld")};"
                + $" allowed: {MinConnections} to {MaxConnections}",
            ("max_allowed_packet", { } bytes) when bytes < MinPacket || bytes > MaxPacket =>
                $"{value} is {(bytes < MinPacket ? "too short for the agents' own statements" : "too long for mysqld")};"
                + $" allowed: {MinPacket} to {MaxPacket}",
            ("innodb_buffer_pool_size", { } bytes) when bytes > (UInt128)memory =>
                $"{value} is more than the {memory} bytes of memory of this machine; allowed: less than that",
            _ when Unsafe(name, value) is { } safe => $"{value} skips disk syncs that commits depend on; allowed: {safe}",
            _ => null,
        };
    }

    private const ulong MinConnections = 32;
    private const ulong MaxConnections = 100_000;
    private const ulong MinPacket = 65536;
    private const ulong MaxPacket = 1 << 30;

    /// <summary>Reads a whole number, with or without a unit (K, M, G, T, P or E); null: it is not one.</summary>
    private static UInt128? NumberIn(string value)
    {
        var unit = value.Length == 0 ? -1 : "KMGTPE".IndexOf(char.ToUpperInvariant(value[^1]), StringComparison.Ordinal);
        return ulong.TryParse(unit < 0 ? value : value[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? (UInt128)number << (10 * (unit + 1))
            : null;
    }

    /// <summary>The normal form of the name, without the prefix <c>loose_</c>.</summary>
    public static string Bare(string name) =>
        Normal(name) is var normal && normal.StartsWith("loose_", StringComparison.Ordinal) ? normal["loose_".Length..] : normal;
}
