using MySqlHa.Configuration;
using MySqlHa.Supervision;
using Xunit;

namespace MySqlHa.Tests.Units.Configuration;

public sealed class SettingsForAllTests
{
    [Theory]
    [InlineData("max_connections")]
    [InlineData("innodb_buffer_pool_size")]
    [InlineData("innodb_read_io_threads")]
    [InlineData("sql_mode")]
    [InlineData("replica_parallel_workers")]
    [InlineData("binlog_expire_logs_seconds")]
    [InlineData("long_query_time")]
    public void Tuning_settings_can_be_set_cluster_wide(string name)
    {
        Assert.True(ClusterWideSettings.IsForAll(name));
        Assert.True(MysqldSettings.MayBeSet(name));
    }

    [Theory]
    [InlineData("gtid_mode")]
    [InlineData("sync_binlog")]
    [InlineData("binlog_error_action")]
    [InlineData("innodb_flush_log_at_trx_commit")]
    [InlineData("rpl_semi_sync_source_enabled")]
    [InlineData("super_read_only")]
    [InlineData("offline_mode")]
    [InlineData("server_id")]
    [InlineData("port")]
    [InlineData("datadir")]
    [InlineData("tmpdir")]
    [InlineData("slow_query_log_file")]
    [InlineData("ssl_ca")]
    [InlineData("relay_log_recovery")]
    [InlineData("lower_case_table_names")]
    [InlineData("transaction_read_only")]
    [InlineData("max_user_connections")]
    [InlineData("event_scheduler")]
    [InlineData("persisted_globals_load")]
    [InlineData("clone_valid_donor_list")]
    [InlineData("performance_schema")]
    [InlineData("a b")]
    [InlineData("")]
    public void Agent_critical_and_per_machine_settings_cannot_be_cluster_wide(string name) =>
        Assert.False(ClusterWideSettings.IsForAll(name));

    /// <summary>Names are matched as mysqld matches them: with option prefixes, hyphens and abbreviations.</summary>
    [Theory]
    [InlineData("server_id", true)]
    [InlineData("SERVER-ID", true)]
    [InlineData("skip-grant-tables", true)]
    [InlineData("loose_relay-log-recovery", true)]
    [InlineData("maximum_loose_port", true)]
    [InlineData("rpl_semi_sync_source_enabled", true)]
    [InlineData("replicate_do_db", true)]
    [InlineData("innodb_flush_log_at_trx", true)]
    [InlineData("relay", true)]
    [InlineData("ServerId", false)]
    [InlineData("max_connections", false)]
    [InlineData("innodb_buffer_pool_size", false)]
    [InlineData("sql_mode", false)]
    public void Agent_owned_settings_are_recognised_in_every_spelling(string name, bool owned) =>
        Assert.Equal(owned, SettingNames.IsOwned(name));

    [Fact]
    public void Settings_that_supervision_sets_are_refused_in_the_configuration() =>
        Assert.DoesNotContain(MysqldSettings.Kept, name => !SettingNames.IsOwned(name));

    [Theory]
    [InlineData("max_connections", "31", "allowed: 32 to 100000")]
    [InlineData("max_connections", "100001", "allowed: 32 to 100000")]
    [InlineData("max_connections", "32", null)]
    [InlineData("max_allowed_packet", "1K", "allowed: 65536 to 1073741824")]
    [InlineData("max_allowed_packet", "1G", null)]
    [InlineData("max_allowed_packet", "64K", null)]
    [InlineData("innodb_buffer_pool_size", "2G", null)]
    [InlineData("innodb_buffer_pool_size", "9g", "allowed: less than that")]
    [InlineData("innodb_buffer_pool_size", "18446744073709551615E", "allowed: less than that")]
    [InlineData("innodb_flush_method", "O_DIRECT", null)]
    [InlineData("innodb-flush-method", "fsync", null)]
    [InlineData("innodb_flush_method", "nosync", "allowed: fsync")]
    [InlineData("innodb_buffer_pool_size", "x", null)] // left to the server to validate
    [InlineData("innodb_buffer_pool_size", "", null)]
    public void Values_that_would_break_the_agents_or_the_machine_are_refused(string name, string value, string? why)
    {
        var error = ClusterWideSettings.ValueProblem(name, value, memory: 8L << 30);
        Assert.Equal(why is null, error is null);
        Assert.Contains(why ?? "", error ?? "", StringComparison.Ordinal);
    }
}
