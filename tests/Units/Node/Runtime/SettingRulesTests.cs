using MySqlHa.Runtime;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

public sealed class SettingRulesTests
{
    [Theory]
    [InlineData("max_connections", "500", null)]
    [InlineData("max_connections", "5", "too few")]
    [InlineData("read_only", "ON", "only the agents set this")]
    [InlineData("tmpdir", "/tmp", "cannot be set for all nodes")]
    [InlineData("report_password", "S3CRET", "a secret")]
    public void Known_bad_settings_are_refused_without_a_server(string name, string value, string? why)
    {
        var said = SettingRules.Refusal(name, value)?.Text;

        Assert.Equal(why is null, said is null);
        Assert.Contains(why ?? "", said ?? "", StringComparison.Ordinal);
        Assert.DoesNotContain("S3CRET", said ?? "", StringComparison.Ordinal);
    }
}
