namespace MySqlHa.Infra.Plan;

/// <summary>All problems of a configuration, one sentence each, so that one run reports every mistake.</summary>
internal sealed class PlanException(IReadOnlyList<string> problems)
    : Exception($"The configuration cannot be used ({problems.Count} to fix):\n  " + string.Join("\n  ", problems))
{
    public IReadOnlyList<string> Problems { get; } = problems;
}
