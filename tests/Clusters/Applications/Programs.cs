using MySqlHa.Tests.Unit.House;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>The paths of the third-party programs that <c>tools/fetch-applications</c> installs for these tests.</summary>
internal static class Programs
{
    public static readonly string Folder = Path.Combine(Repository.Root, ".tools", "applications", "bin");

    /// <summary>The drivers of Node.js, for a node on the PATH.</summary>
    public static readonly string NodePackages = Path.Combine(Repository.Root, ".tools", "applications-node", "node_modules");

    /// <summary>The latest build of the .NET program.</summary>
    public static readonly string Dotnet = Path.Combine(Repository.Root, ".tools", "applications-dotnet", "orders.dll");

    /// <summary>Why a test cannot run, or null if it can.</summary>
    /// <param name="needed">A file that the test needs.</param>
    public static string? SkipReason(string needed) =>
        Path.Exists(needed) ? null : $"{Path.GetFileNameWithoutExtension(needed)} is not installed: run tools/fetch-applications";
}

/// <summary>A test that needs a third-party program, and is skipped if it is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ProgramFactAttribute : FactAttribute
{
    /// <param name="program">The name of the executable.</param>
    public ProgramFactAttribute(string program) => Skip = Programs.SkipReason(Path.Combine(Programs.Folder, program));
}
