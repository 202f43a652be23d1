using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Histories;

/// <summary>An agent that is broken on purpose: its leader waits for an acknowledgement, but only for a millisecond.</summary>
internal static class PlantedAgent
{
    private static readonly string[] Changed =
        ["agent/Mysql/Replication/Statements.cs", "agent/Mysql/Replication/Roles/Leading.cs"];

    /// <summary>Builds it from a copy of the sources, and returns the path of the program.</summary>
    public static async Task<string> BuildAsync(string folder)
    {
        foreach (var file in Repository.Tracked.Where(file => file.Split('/') is ["agent", ..] or [_]))
        {
            var copy = new FileInfo(Path.Combine(folder, file));
            copy.Directory!.Create();
            File.Copy(Path.Combine(Repository.Root, file), copy.FullName);
        }

        foreach (var file in Changed.Select(file => Path.Combine(folder, file)))
        {
            var source = await File.ReadAllTextAsync(file);
            Assert.Contains("uint.MaxValue", source, StringComparison.Ordinal);
            await File.WriteAllTextAsync(file, source.Replace("uint.MaxValue", "1u", StringComparison.Ordinal));
        }

        var built = Path.Combine(folder, "built");
        _ = await Shell.MustAsync(
            "dotnet", "publish", Path.Combine(folder, "agent", "agent.csproj"), "-o", built, "-p:SandboxCode=precompiled",
            "-p:SelfContained=true");
        return Path.Combine(built, "mysqlha");
    }
}
