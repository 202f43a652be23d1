namespace MySqlHa.Tests.Runner;

/// <summary>Cases of one project that run in one process.</summary>
/// <param name="Lane">A value of <see cref="Support.Lane"/>; null: an ordinary lane.</param>
internal sealed record Job(string Name, string? Lane, IReadOnlyList<TestCase> Cases)
{
    /// <summary>The job with only the wanted cases; null: it has none. A story stays whole: its steps build on each other.</summary>
    public Job? Only(Func<TestCase, bool> isWanted)
    {
        var wanted = Cases.Where(isWanted).ToList();
        if (wanted.Count == 0)
        {
            return null;
        }

        return Plan.IsStoryStep(Cases[0]) ? this : this with { Cases = wanted };
    }
}
