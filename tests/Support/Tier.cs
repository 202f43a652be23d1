namespace MySqlHa.Tests.Support;

/// <summary>The trait that says when a test runs. A test without it is in the quick tier: <c>./test</c> and <c>dotnet test</c>.</summary>
internal static class Tier
{
    public const string Name = "Tier";

    /// <summary><c>./test --all</c></summary>
    public const string Full = "full";

    /// <summary><c>./test --nightly</c></summary>
    public const string Nightly = "nightly";

    /// <summary>The test needs arguments, and a script in tests/ supplies them.</summary>
    public const string Script = "script";
}
