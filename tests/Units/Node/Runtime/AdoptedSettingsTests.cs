using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

public sealed class AdoptedSettingsTests : IDisposable
{
    private const string Persisted = """{"mysql_dynamic_variables":{"time_zone":{"Value":"+02:00"},"max_connections":{"Value":"77"}}}""";

    private readonly TemporaryDirectory _data = new();

    public void Dispose() => _data.Dispose();

    [Fact]
    public void The_zone_becomes_the_default_and_the_rest_become_settings()
    {
        var options = WithData("system_time_zone=+09:00\ncollation_server=utf8mb4_0900_ai_ci\noptimizer_switch=mrr=on\ngtid_mode=OFF\n");

        var adopted = AdoptedSettings.Of(options, adopts: true);

        Assert.Equal(("+09:00", "optimizer_switch=mrr=on"), (adopted.Zone, SettingValues.Describe(adopted.Settings, [])));
        Assert.Empty(AdoptedSettings.Of(options, adopts: false).Settings);
    }

    [Fact]
    public void Data_that_no_cluster_has_used_brings_the_persisted_settings_that_decide_results()
    {
        var options = WithData(carried: null);

        Assert.Equal("time_zone=+02:00", SettingValues.Describe(AdoptedSettings.Of(options, adopts: true).Settings, []));
    }

    [Theory]
    [InlineData("autocommit=OFF", "settings: {autocommit: 'ON'}", "autocommit=OFF, which only agent.yaml can set")]
    [InlineData("system_time_zone=Mars/Olympus", "settings: {system_time_zone: UTC}", "install the package tzdata")]
    [InlineData("system_time_zone=../../../etc/passwd", "settings: {system_time_zone: UTC}", "install the package tzdata")]
    public void Data_that_would_give_other_results_is_refused_until_the_configuration_decides(string carried, string decided, string why)
    {
        var refused = Assert.Throws<SupervisionException>(() => AdoptedSettings.Of(WithData(carried), adopts: true));

        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
        Assert.Empty(AdoptedSettings.Of(WithData(carried, decided), adopts: true).Settings);
    }

    private AgentOptions WithData(string? carried, string lines = "")
    {
        var options = AgentOptionsFile.Read(
            $"listen: 10.9.9.9\ndata: {_data.Path}\nring-key: /ring.key\n{lines}",
            "/etc/mysqlha/agent.yaml",
            new Dictionary<string, IReadOnlyList<string>>());
        _ = Directory.CreateDirectory(options.MysqldDirectory);
        File.WriteAllText(Path.Combine(options.MysqldDirectory, PersistedSettings.File), Persisted);
        if (carried is not null)
        {
            File.WriteAllText(CarriedSettings.PathIn(options.MysqldDirectory), carried);
        }

        return options;
    }
}
