using MySqlHa.Model;
using MySqlHa.Tests.Simulation.Scenarios;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>R19: whatever fails, the clients of a session proxy are told the truth, and nothing runs twice.</summary>
public sealed class SessionTests(ITestOutputHelper output)
{
    [Fact]
    public void A_commit_that_survives_its_server_gets_its_OK() => Assert.Null(new Scenario("a surviving commit", 3, s =>
    {
        var commit = SessionScenarios.CrashAfterFirstCommit(s, SimProxy.Start(s.World).Sessions[0], new(CommandKind.Commit));
        SessionScenarios.DemandAnswer(s, commit, SimAnswer.Complete);
    }).Play(1).Checkers.Violation);

    [Fact]
    public void Seeds_1_to_3_give_true_answers() => Play(1, 3, LostVerdict.Undone);

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public void Seeds_4_to_400_give_true_answers() => Play(4, 400, Enum.GetValues<LostVerdict>());

    private void Play(int first, int last, params LostVerdict[] reached)
    {
        var tally = new Tally();
        for (var seed = first; seed <= last; seed++)
        {
            var world = SessionRun.Run(seed);
            tally.Add(world.Tally);
            if (world.Checkers.Violation is { } violation)
            {
                output.WriteLine(SessionRun.Run(seed, verbose: true).Transcript);
                Assert.Fail($"seed {seed}: {violation}");
            }
        }

        output.WriteLine(string.Join('\n', tally.Lines()));
        Assert.All(reached, verdict => Assert.NotEqual(0, tally[$"lost commands: {verdict}"]));
    }
}
