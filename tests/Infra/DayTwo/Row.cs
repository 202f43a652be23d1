namespace MySqlHa.Tests.Infra.DayTwo;

/// <summary>One change of a running cluster's configuration.</summary>
/// <param name="Key">The key under test; the changes also include other keys that must change with it.</param>
/// <param name="Changes">The new values; null unsets a key.</param>
/// <param name="OneWay">The change cannot be reverted, and the program reports that.</param>
/// <param name="Before">Overrides of the default configuration before the change.</param>
public sealed record Row(
    string Key, string Title, IReadOnlyDictionary<string, string?> Changes, IReadOnlyDictionary<string, string?> Before,
    bool OneWay = false)
{
    public override string ToString() => $"{Key}: {Title}";
}
