using MySqlHa.Machines.Hosts;
using MySqlHa.Packaging;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Machines;

/// <summary>Debian packages of the two builds that users get. Each method returns the path of its package.</summary>
internal static class AgentPackage
{
    /// <summary>With native code, as a release has it.</summary>
    public static async Task<string> MakeAsync(string version, string folder)
    {
        if (TestedAgent.Packaged is null)
        {
            _ = await Shell.MustAsync("env", "MYSQLHA_SANDBOX_NATIVE=yes", Path.Combine(Repository.Root, "sandbox"), "--help");
        }

        // The folder of an unpacked package has its scripts too.
        using var agent = new TemporaryDirectory();
        File.Copy(TestedAgent.OfSandbox, agent.File("mysqlha"));
        return await WriteAsync(agent.Path, version, folder);
    }

    /// <summary>With its own .NET, as the cloud stack builds it.</summary>
    public static Task<string> OfStackAsync(string folder) => WriteAsync(Programs.Tool("contained-agent")!, Repository.Version, folder);

    /// <summary>The same of a release.</summary>
    public static Task<string> OfReleaseAsync(string version, string commit, string folder) =>
        WriteAsync(Programs.Tool($"released-agent {commit}")!, version, folder);

    private static async Task<string> WriteAsync(string agent, string version, string folder)
    {
        var architecture = (await Shell.MustAsync("dpkg", "--print-architecture")).Trim();
        return DebianPackage.Write(agent, version, architecture, folder);
    }
}
