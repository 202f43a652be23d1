using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

public sealed class LastCommitsScenarioTests
{
    [Theory]
    [InlineData(MemberReport.CommitTransfers, true)]
    [InlineData(MemberReport.CommitTransfers - 1, false)]
    public void Only_an_agent_that_knows_the_request_is_asked_for_the_last_commits(int level, bool isAsked)
    {
        var script = new Script(3, seed: 7, mutation: null, verbose: false);
        var wasAsked = false;
        script.World.Wire = frame =>
        {
            wasAsked |= frame is CommitsRequest;
            return frame is ReportFrame { Report: var report } ? new ReportFrame(report with { Understands = level }) : frame;
        };
        script.Found();

        RemedyScenarios.LoseLeaderAfterCommitsOnLaggard(script);
        script.For(5);

        Assert.Equal(isAsked, wasAsked);
        Assert.Equal(isAsked, script.Opened(2));
    }
}
