using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Model;

public sealed class MysqlVersionsTests
{
    [Theory]
    [InlineData("8.4.0", "8.4.2", null)]
    [InlineData("8.4.2", "8.4.0", null)]
    [InlineData("8.4.2-0ubuntu1", "9.7.4-1", null)]
    [InlineData("9.7.4", "10.1.0", null)]
    [InlineData("9.7.4", "8.4.2", "cannot open")]
    [InlineData("8.4.2", "10.1.0", "upgrade to 9.7 first")]
    [InlineData("8.0.33", "9.7.4", "upgrade to 8.4 first")]
    public void Only_jumps_that_MySQL_supports_pass(string from, string to, string? refusal)
    {
        var found = MysqlVersions.AgainstJump(from, to);
        Assert.Equal(refusal is null, found is null);
        Assert.Contains(refusal ?? "", found ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void A_version_is_read_before_any_suffix_and_other_text_is_unknown()
    {
        var random = new Random(44);
        for (var round = 0; round < 2000; round++)
        {
            var version = new Version(random.Next(30), random.Next(13), random.Next(100));
            var noise = new string(random.GetItems("0123456789.-x é".AsSpan(), random.Next(16)));
            Assert.Equal(version, MysqlVersions.Of($"{version}-{noise}"));
            Assert.Equal(0, MysqlVersions.CompareSeries($"x{noise}", $"{version}"));
            Assert.Equal(-MysqlVersions.CompareSeries(noise, $"{version}"), MysqlVersions.CompareSeries($"{version}", noise));
        }
    }
}
