using MySqlHa.Configuration;
using Xunit;

namespace MySqlHa.Tests.Units.Configuration;

public sealed class StandbyKeyTests
{
    private const string Node = "listen: 127.0.61.1\ndata: /d\nring-key: /k\n";
    private const string Backup = "backup: {to: /b, key: /k}\n";

    [Theory]
    [InlineData("auto")]
    [InlineData("00123456")]
    [InlineData("0123456789abcdef0123456789abcdef")]
    public void The_primary_is_auto_or_an_id(string value) => Assert.Equal(value, Read($"{Backup}standby-of: {value}").StandbyOf);

    [Theory]
    [InlineData(Backup + "standby-of: 0123456", "is not allowed")]
    [InlineData(Backup + "standby-of: /backups", "is not allowed")]
    [InlineData("standby-of: auto", "needs the key 'backup'")]
    [InlineData(Backup + "standby-of: auto\nadopt: true", "cannot be combined with 'adopt'")]
    public void A_standby_that_cannot_work_is_refused(string yaml, string wrong)
    {
        var problem = Assert.Single(Assert.Throws<ConfigurationException>(() => Read(yaml)).Problems);

        Assert.Equal("standby-of", problem.Key);
        Assert.StartsWith(wrong, problem.Wrong, StringComparison.Ordinal);
    }

    private static AgentOptions Read(string yaml) =>
        AgentOptionsFile.Read(Node + yaml, "/x/agent.yaml", new Dictionary<string, IReadOnlyList<string>>());
}
