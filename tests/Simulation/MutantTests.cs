using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation;

/// <summary>
/// Switches off one rule at a time under random faults; the rule's checker must fail within a limited number of seeds. A surviving mutant
/// means that the checker cannot fail or that the rule is unnecessary. Mutants that need a specific sequence of events are in
/// <c>Scenarios/RuleTable</c>.
/// </summary>
public sealed class MutantTests(ITestOutputHelper output)
{
    private static readonly Dictionary<string, Mutation> Mutants = new()
    {
        ["promises from one acker less than needed"] = new() { Faults = new CoreFaults { NeedsOnePromiseLess = true } },
        ["opened and promoted before the relay log is applied"] = new()
        {
            Controller = new ControllerRules { ApplyBeforeOpening = false },
            Mysqld = new MysqldRules { ApplyBeforePromotion = false },
        },
        ["surplus transactions are kept"] = new() { Mysqld = new MysqldRules { RemoveSurplus = false } },
        ["a lease is granted without a quorum round"] = new() { Faults = new CoreFaults { GrantsWithoutQuorum = true } },
        ["surplus is thrown away without an archive"] = new() { Mysqld = new MysqldRules { ArchiveSurplus = false } },
        ["an epoch is opened twice"] = new() { Faults = new CoreFaults { ReusesEpochNumbers = true } },
        ["a new leader that followed runs no events"] = new() { Mysqld = new MysqldRules { EnableEventsAlways = false } },
        ["a new leader that followed keeps its source"] = new() { Mysqld = new MysqldRules { ForgetOldSource = false } },
        ["clients are sent to the last leader"] = new() { Faults = new CoreFaults { KeepsLastWriter = true } },
        ["clients are told of the last successor"] = new() { Core = new NodeRules { ForgetFailedSuccessor = false } },
        ["followers that are attached anew get no readers"] = new() { Faults = new CoreFaults { KeepsFirstReaders = true } },
        ["commits that wait for their acknowledgement are archived"] = new() { Archive = new ArchiveFaults { TakesWholeLog = true } },
        ["followers archive what they have applied"] = new() { Archive = new ArchiveFaults { TakesFromFollowers = true } },
        ["a leader archives before its epoch is established"] = new() { Archive = new ArchiveFaults { TakesBeforeProof = true } },
        ["a node applies a command otherwise than the rest"] = new() { Faults = new CoreFaults { SkipsCommands = true } },
    };

    public static TheoryData<string, string> Cases => new()
    {
        { "promises from one acker less than needed", "NothingLost" },
        { "opened and promoted before the relay log is applied", "NothingLost" },
        { "surplus transactions are kept", "Converges" },
        { "a lease is granted without a quorum round", "NotInMinority" },
        { "surplus is thrown away without an archive", "NothingSilent" },
        { "an epoch is opened twice", "OneLeaderPerEpoch" },
        { "a new leader that followed runs no events", "Converges" },
        { "a new leader that followed keeps its source", "Converges" },
        { "clients are sent to the last leader", "RoutesToTheOpen" },
        { "clients are told of the last successor", "RoutesToTheOpen" },
        { "followers that are attached anew get no readers", "Converges" },
        { "a node applies a command otherwise than the rest", "SameHistory" },
        { "commits that wait for their acknowledgement are archived", "ArchivedAsCommitted" },
        { "followers archive what they have applied", "ArchivedAsCommitted" },
        { "a leader archives before its epoch is established", "ArchivedAsCommitted" },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public void A_mutant_is_caught_by_its_checker(string mutant, string checker) =>
        MutantHunt.Catch(mutant, checker, seed => RandomRun.Run(seed, Mutants[mutant]), output);
}
