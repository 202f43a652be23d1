using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Decisions;

internal static class MutantSeeds
{
    public static ApprovedSeeds Approved { get; } = new("Decisions/mutant-seeds.txt");
}
