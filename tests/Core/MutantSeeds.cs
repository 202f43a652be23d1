using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Core;

internal static class MutantSeeds
{
    public static ApprovedSeeds Approved { get; } = new("Core/mutant-seeds.txt");
}
