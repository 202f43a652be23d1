using MySqlHa.Supervision;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

/// <summary>How mysqld's errors about a setting are shown to the user.</summary>
public sealed class SettingsCheckTests
{
    [Theory]
    [InlineData("/usr/sbin/mysqld")]
    [InlineData("bin/mysqld")]
    [InlineData("/opt/My programs/mysql 8/bin/mysqld")]
    public void The_programs_path_is_left_out(string program)
    {
        var output = $"2026-01-01T00:00:00Z 0 [ERROR] [MY-000077] [Server] {program}: Error while setting value 'x' to 'back_log'.\n";
        Assert.Equal("back_log: Error while setting value 'x' to 'back_log'", Assert.Single(SettingsCheck.Parse(1, output, ["back_log"])));
    }
}
