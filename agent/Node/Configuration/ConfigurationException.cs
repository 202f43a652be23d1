using System.Collections.Immutable;

namespace MySqlHa.Configuration;

/// <summary>The configuration cannot be used. Lists all errors at once, so that they can be corrected together.</summary>
public sealed class ConfigurationException(IEnumerable<ConfigurationProblem> problems) : Exception
{
    /// <summary>At least one, in the order of the file.</summary>
    public ImmutableArray<ConfigurationProblem> Problems { get; } = [.. problems];

    public override string Message => string.Join(Environment.NewLine, Problems);
}
