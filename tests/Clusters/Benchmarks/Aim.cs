namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>The target for a measurement.</summary>
/// <param name="Text">The display text, such as <c>at least 1.2</c>.</param>
/// <param name="IsLeast">True for a lower bound, false for an upper bound.</param>
internal sealed record Aim(string Text, double Bound, bool IsLeast)
{
    /// <summary>The target applies to MySqlHaStack's value itself, not to its ratio to another value.</summary>
    public bool IsAbsolute { get; init; }

    /// <summary>
    /// Decides whether the target is met. The result is inconclusive if the runs and the overall value are not all on the same side.
    /// </summary>
    /// <param name="whole">The value over all runs.</param>
    /// <param name="runs">The value of each run; at least one.</param>
    public string Judge(double whole, IReadOnlyList<double> runs)
    {
        var met = runs.Append(whole).Select(value => IsLeast ? value >= Bound : value <= Bound).Distinct().ToList();
        var verdict = met is [var all] ? (all ? "met" : "missed") : "too noisy to tell";
        return runs.Count > 1 ? verdict : $"{verdict} (one run)";
    }
}
