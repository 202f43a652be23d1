using System.Collections.Immutable;

namespace MySqlHa.Configuration;

/// <summary>The configuration cannot be used. Lists all errors at once, so that they can be corrected together.</summary>
public sealed class ConfigurationException(IEnumerable<ConfigurationProblem> problems) : Exception
{
    private const int MostShown = 50;

    /// <summary>At least one, in the order of the file.</summary>
    public ImmutableArray<ConfigurationProblem> Problems { get; } = [.. problems];

    /// <summary>For people: the first problems, and the number of the others.</summary>
    public IEnumerable<string> Lines => Problems.Take(MostShown).Select(problem => $"{problem}")
        .Concat(Problems.Length > MostShown ? [$"and {Problems.Length - MostShown} more; correct these first"] : []);

    public override string Message => string.Join(Environment.NewLine, Lines);
}
