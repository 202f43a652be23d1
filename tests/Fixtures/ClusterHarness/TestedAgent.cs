using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>The build of <c>mysqlha</c> that clusters run. The full and the nightly tier use the one from the Debian package.</summary>
internal static class TestedAgent
{
    public const string Variable = "MYSQLHA_SANDBOX_AGENT";

    /// <summary>The program from the package; null: this run has none.</summary>
    public static string? Packaged => Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } path ? path : null;

    /// <summary>The command, without arguments.</summary>
    public static IReadOnlyList<string> Command => Packaged is { } path ? [path] : ByteCode(AppContext.BaseDirectory);

    /// <summary>The program that <c>./sandbox</c> runs.</summary>
    public static string OfSandbox => Packaged ?? Path.Combine(SandboxBuild, "mysqlha");

    private static string SandboxBuild =>
        Directory.ResolveLinkTarget(Path.Combine(Repository.Root, ".sandbox", "bin"), returnFinalTarget: true)!.FullName;

    /// <summary>The command for a build that needs an installed .NET.</summary>
    public static IReadOnlyList<string> ByteCode(string folder) =>
        [Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "../../../dotnet"), Path.Combine(folder, "mysqlha.dll")];
}
