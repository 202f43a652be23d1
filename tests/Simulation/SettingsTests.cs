using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>
/// Changes the configuration during random faults. In the end every server has each setting or reports it as pending a restart.
/// Replay a seed: <c>CONFIG_SEED=123 ./test A_changing_configuration_can_be_replayed</c>.
/// </summary>
public sealed class SettingsTests(ITestOutputHelper output)
{
    private static readonly Dictionary<string, Mutation> Mutants = new()
    {
        ["a mysqld that did not run is never told"] = new() { Core = new NodeRules { SetAtEachStart = false } },
        ["a snapshot forgets the configuration"] = new() { Faults = new CoreFaults { DropsSettingsFromSnapshots = true } },
        ["what is unset stays as it was"] = new() { Faults = new CoreFaults { KeepsUnsetValues = true } },
        ["a rolling restart is not taken up by the next controller"] =
            new() { Controller = new ControllerRules { ContinueRollingRestart = false } },
    };

    public static TheoryData<string, string> Cases => new()
    {
        { "a mysqld that did not run is never told", "Converges" },
        { "a snapshot forgets the configuration", "SameHistory" },
        { "what is unset stays as it was", "Converges" },
        { "a rolling restart is not taken up by the next controller", "Converges" },
    };

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public void All_nodes_apply_the_configuration_on_every_seed() =>
        Play(Scale.Number("CONFIG_FIRST") ?? 1, Scale.Number("CONFIG_SEEDS") ?? 30);

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public void All_nodes_apply_the_configuration_on_later_seeds() => Play(first: 31, seeds: Scale.Of(nightly: 40, soak: 120));

    private void Play(int first, int seeds)
    {
        var failures = new System.Collections.Concurrent.ConcurrentBag<string>();
        long versions = 0, restarts = 0, rolled = 0;
        _ = Parallel.For(first, first + seeds, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, seed =>
        {
            var world = Run(seed);
            _ = Interlocked.Add(ref versions, world.Nodes.Max(n => n.Core?.State.Settings.Version ?? 0));
            _ = Interlocked.Add(ref restarts, world.Nodes.Sum(n => n.Answers.Count(a => a.Reason.Code == "restarted")));
            _ = Interlocked.Add(ref rolled, world.Nodes.Max(n => n.Core?.State.Rolling?.Revision ?? 0));
            if (world.Checkers.Violation is { } violation)
            {
                failures.Add($"seed {seed}: {violation}   (replay: CONFIG_SEED={seed} ./test A_changing_configuration_can_be_replayed)");
            }
        });
        output.WriteLine($"{seeds} seeds: {versions} versions, {restarts} restarts, {rolled} rolling steps, {failures.Count} violations");
        Assert.True(failures.IsEmpty, string.Join('\n', failures.Take(20)) + $"\n{failures.Count} of {seeds} seeds");
        Assert.True(
            versions > seeds * 3L && restarts > seeds / 10 && rolled > seeds,
            $"the runs were idle: {versions} versions, {restarts} restarts, {rolled} rolling steps");
    }

    [Fact]
    public void A_changing_configuration_can_be_replayed()
    {
        var seed = Scale.Number("CONFIG_SEED") ?? 1;
        var first = Run(seed, verbose: true);
        var second = Run(seed, verbose: true);
        output.WriteLine(first.Weights.ToString());
        output.WriteLine(first.Transcript);
        Assert.Equal(first.Transcript, second.Transcript);
        Assert.Null(first.Checkers.Violation);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void A_mutant_is_caught_by_its_checker(string mutant, string checker) =>
        MutantHunt.Catch(mutant, checker, seed => Run(seed, Mutants[mutant]), output);

    private static World Run(int seed, Mutation? mutation = null, bool verbose = false)
    {
        var world = new World(seed, mutation: mutation, verbose: verbose);
        var plan = new SettingsPlan(world, seed);
        plan.DrawOwn();
        RandomRun.RunFaults(world, plan.Start);
        RandomRun.Settle(world);
        return world;
    }
}
