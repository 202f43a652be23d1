using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>Editing the cluster-wide settings in an editor, and reading single settings.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class ConfigEditTests : IDisposable
{
    private static readonly ClusterView View = SampleCluster.SeenByLeader with
    {
        Configuration = new ConfigurationView
        {
            Version = 4,
            ChangedAt = DateTimeOffset.UnixEpoch,
            Settings = ImmutableSortedDictionary<string, string>.Empty
                .Add("max_connections", "500").Add("sql_mode", "").Add("time_zone", "+02:00"),
        },
    };

    private readonly string? _before = Environment.GetEnvironmentVariable("VISUAL");

    public void Dispose() => Environment.SetEnvironmentVariable("VISUAL", _before);

    [Theory]
    [InlineData("sed -i -e '$a back_log: 90' -e s/500/700/ -e /time_zone/d", "config back_log=90 max_connections=700 unset time_zone")]
    [InlineData("sed -i /:/d", "config unset max_connections unset sql_mode unset time_zone")]
    public async Task All_edits_become_one_request(string editor, string asked)
    {
        await using var api = await RunningApi.StartAsync(View);
        Environment.SetEnvironmentVariable("VISUAL", editor);

        (await CommandLineRun.AgainstAsync(api, "config", "edit")).Expect(0);

        var request = Assert.IsType<ConfigRequest>(Assert.Single(api.Asked));
        Assert.Equal((asked, 4), (RequestText.Of(request, n => n.Short), request.IfVersion));
    }

    [Theory]
    [InlineData("true", 0, "nothing was changed")]
    [InlineData("false", 1, "the editor 'false' exited with 1: nothing was changed")]
    [InlineData("sed -i '$a \\\tback_log: 90'", 2, "your edits are saved in ")]
    public async Task No_request_is_sent_without_changes_or_after_an_error(string editor, int code, string expected)
    {
        await using var api = await RunningApi.StartAsync(View);
        Environment.SetEnvironmentVariable("VISUAL", editor);

        var run = await CommandLineRun.AgainstAsync(api, "config", "edit");

        run.Expect(code);
        Assert.Contains(expected, run.Output + run.Error, StringComparison.Ordinal);
        Assert.Empty(api.Asked);
        if (run.Error.Split(expected) is [_, var path] && code == 2)
        {
            Assert.Contains("back_log", await File.ReadAllTextAsync(path.Trim()), StringComparison.Ordinal);
            Directory.Delete(Path.GetDirectoryName(path.Trim())!, recursive: true);
        }
    }

    [Theory]
    [InlineData("config get max-connections", 0, "500\n")]
    [InlineData("config get sql_mode", 0, "\n")]
    [InlineData("config get back_log", 1, "mysqlha: back_log is not set for all nodes; set: max_connections, sql_mode, time_zone\n")]
    public async Task Config_get_prints_only_the_value(string command, int code, string expected)
    {
        await using var api = await RunningApi.StartAsync(View);

        var run = await CommandLineRun.AgainstAsync(api, command.Split(' '));

        run.Expect(code);
        Assert.Equal(expected, run.Output + run.Error);
    }

    [Fact]
    public async Task Config_alone_is_config_show()
    {
        await using var api = await RunningApi.StartAsync(View);

        var runs = new[]
        {
            await CommandLineRun.AgainstAsync(api, "config"), await CommandLineRun.AgainstAsync(api, "config", "show"),
        };

        Assert.NotEmpty(runs[0].Output);
        Assert.Equal(runs[0].Output, runs[1].Output);
    }
}
