using MySqlHa.Tests.Simulation.Scenarios;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>Each seed plants faults that no restart cures, and then does what <c>explain</c> and <c>status</c> say.</summary>
public sealed class LastingFaultTests(ITestOutputHelper output)
{
    [Fact]
    public void Forecasts_hold_and_advice_helps() => Play(1, 30);

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public void Forecasts_hold_and_advice_helps_for_more_seeds() => Play(31, Scale.Of(nightly: 300, soak: 1000));

    private static (World World, bool Forecast) Play(int seed, bool verbose)
    {
        var (s, forecast) = (new Script(seed % 4 == 0 ? 5 : 3, seed, null, verbose), false);
        var random = s.World.Random;
        try
        {
            s.Found();
            var row = s.Write(s[0]).Content;
            s.Pause(paused: random.Next(6) == 0);
            s.For(0.3);

            // The window in which a difference is still unknown is not the subject here, so it is found before anything else happens.
            s.AllBut(0).Where(_ => random.Next(4) == 0).ToList().ForEach(n => n.Mysqld.LoseRow(row));
            SimChecks.Start(s.World);
            RepairScenarios.StopAppliers(s, namesTable: random.Next(2) == 0, [.. s.AllBut(0).Where(_ => random.Next(4) == 0)]);
            s.For(0.05);
            foreach (var node in s.World.Nodes.OrderBy(_ => random.Next()).Take(random.Next(3)).ToList())
            {
                Plant(s, node, random.Next(5));
            }

            s.For(2 + (random.NextDouble() * 6));
            forecast = s.DemandTrueForecast();
            s.DemandHelpfulAdvice();
        }
        catch (ScriptOver)
        {
            // The world has the violation.
        }

        return (s.World, forecast);
    }

    private static void Plant(Script s, SimNode node, int kind)
    {
        (string What, Action Happens)[] faults =
        [
            ("loses its power", node.LosePower),
            ("gets a damaged page", () => node.Mysqld.PageDamaged = true),
            ("gets a receiver that fails", node == s[0] ? node.Mysqld.DamageBinlog : node.Mysqld.BreakReceiver),
            ("loses its mysqld", () => node.KillMysqld("killed")),
            ("loses a system file", () =>
            {
                node.Mysqld.SystemFileLost = true;
                node.KillMysqld("killed");
            }),
        ];
        s.Step($"n{node.Number} {faults[kind].What}", faults[kind].Happens);
    }

    private void Play(int first, int last)
    {
        var runs = Enumerable.Range(first, last - first + 1)
            .Select(seed => Play(seed, verbose: false) is var (world, forecast) ? (Seed: seed, world.Checkers.Violation, forecast)
                : default).ToList();
        foreach (var failed in runs.Where(r => r.Violation is not null).Take(10))
        {
            output.WriteLine($"seed {failed.Seed}:\n{Play(failed.Seed, verbose: true).World.Transcript}");
        }

        Repository.None(runs.Where(r => r.Violation is not null).Select(r => $"seed {r.Seed}: {r.Violation}"));
        Assert.InRange(runs.Count(r => r.forecast), runs.Count / 10, runs.Count * 9 / 10);
    }
}
