using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

[Collection(CommandLineRun.Collection)]
public sealed class UpgradeCommandTests
{
    [Theory]
    [InlineData("--mysqld=/opt/new/mysqld", UpgradePhase.Finished, null, 0)]
    [InlineData("--mysqld=/opt/new/mysqld", UpgradePhase.Refused, null, 4)]
    [InlineData("--mysqld=/opt/new/mysqld", UpgradePhase.Kept, "the way back is gone", 1)]
    [InlineData("--back", UpgradePhase.Returned, null, 0)]
    [InlineData("--back", UpgradePhase.Refused, null, 0)]
    public async Task The_exit_code_tells_whether_the_request_was_carried_out(string option, UpgradePhase end, string? problem, int exit)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);
        var upgrade = new UpgradeView(1, default, end, "/opt/new/mysqld", "8.4.0", "8.4.2", null, "the last step", problem, [], []);
        api.OnAsked = _ => api.View = api.View with { Upgrade = upgrade };

        var run = await CommandLineRun.AgainstAsync(api, "upgrade", option);

        Assert.Equal((exit, problem is null ? "the last step\n" : $"the last step\nPROBLEM: {problem}\n"), (run.Code, run.Output));
    }
}
