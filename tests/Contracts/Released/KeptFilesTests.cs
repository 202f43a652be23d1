using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>What programs for 0.3.9 use, and the product itself does not.</summary>
public sealed class KeptFilesTests
{
    [Theory]
    [InlineData("fence")]
    [InlineData("hand-over")]
    [InlineData("mysqlha.service")]
    [InlineData("mysqlha-fence.service")]
    [InlineData("mysqlha-guard.service")]
    public void The_units_in_the_docs_are_those_of_the_package_with_other_paths(string file)
    {
        var adapted = Repository.Lines($"infra/Packaging/Debian/{file}").Select(line => line
            .Replace("/usr/lib/mysqlha/mysqlha", "/opt/mysqlha/current/mysqlha", StringComparison.Ordinal)
            .Replace("/usr/lib/mysqlha", "/opt/mysqlha", StringComparison.Ordinal));
        Assert.Equal(adapted, Repository.Lines($"docs/systemd/{file}"));
    }

    [Fact]
    public void The_rules_for_settings_are_public()
    {
        Assert.True(typeof(MysqlSettingRules).IsPublic);
        Assert.False(MysqlSettingRules.IsName("two words"));
        Assert.Equal("max_connections", MysqlSettingRules.Normal("Max-Connections"));
        Assert.True(MysqlSettingRules.IsOwned("loose-sync-binlog"));
        Assert.NotNull(MysqlSettingRules.Unsafe("innodb_flush_method", "nosync"));
    }
}
