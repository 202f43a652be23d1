using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Runner;

/// <summary>Cases of one project that run in one process.</summary>
/// <param name="Lane">A value of <see cref="Support.Lane"/>; null: an ordinary lane.</param>
internal sealed record Job(string Name, string? Lane, IReadOnlyList<TestCase> Cases)
{
    /// <summary>The job with only the wanted cases, and those that they build on; null: none is wanted.</summary>
    public Job? Only(Func<TestCase, bool> isWanted)
    {
        if (!Cases.Any(isWanted))
        {
            return null;
        }

        var needed = Cases.Where(test => isWanted(test) || IsNeededByOthers(test));
        return this with { Cases = [.. needed] };
    }

    /// <summary>The steps of a story build on those of the full tier. If it has none, they build on each other.</summary>
    private bool IsNeededByOthers(TestCase test)
    {
        var allStepsAreNightly = !Cases.Any(IsOfFullTier);
        return Plan.IsStoryStep(test) && (IsOfFullTier(test) || allStepsAreNightly);
    }

    private static bool IsOfFullTier(TestCase test) => test.Trait(Tier.Name) == Tier.Full;
}
