using MySqlHa.Configuration;
using Xunit;

namespace MySqlHa.Tests.Units.Configuration;

public sealed class FixedSettingsTests
{
    [Theory]
    [InlineData("binlog-format", "row", null, true)]
    [InlineData("binlog_format", "MIXED", null, false)]
    [InlineData("performance_schema", "1", null, true)]
    [InlineData("performance_schema", "1", "OFF", false)]
    [InlineData("lower_case_table_names", "1", "1", true)]
    [InlineData("gtid_mode", "1", null, false)]
    [InlineData("skip_innodb_doublewrite", "ON", null, false)]
    [InlineData("report_password", "guess", "guess", false)]
    public void A_fixed_setting_holds_only_with_its_value(string name, string value, string? own, bool holds) =>
        Assert.Equal(holds, SettingNames.Holds(name, value, own));
}
