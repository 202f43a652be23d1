using MySqlHa.Failover;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>Random seeds reach the situations in which DDL, account statements and orderly reboots need their rules.</summary>
public sealed class RoutineTests(ITestOutputHelper output)
{
    private static readonly Dictionary<string, Mutation> Mutants = new()
    {
        ["folders of undone schemas stay"] = new() { Effects = new EffectFaults { KeepsFoldersAfterStart = true } },
        ["a commit that keeps its ackers out is waited for"] = new() { Mysqld = new MysqldRules { FreeLogins = false } },
        ["a reboot shuts mysqld down"] = new() { Effects = new EffectFaults { RebootsUnfenced = true } },
    };

    public static TheoryData<string, string> Cases => new()
    {
        { "folders of undone schemas stay", "NothingLeftBehind" },
        { "a commit that keeps its ackers out is waited for", "Converges" },
        { "a reboot shuts mysqld down", "NothingLost" },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public void A_mutant_is_caught_by_its_checker(string mutant, string checker) =>
        MutantHunt.Catch(mutant, checker, seed => RandomRun.Run(seed, Mutants[mutant]), output, RoutineWeights.Every);
}
