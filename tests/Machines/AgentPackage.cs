using MySqlHa.Machines.Hosts;
using MySqlHa.Packaging;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Machines;

/// <summary>Packages with the agent that ./sandbox has built.</summary>
internal static class AgentPackage
{
    /// <summary>Returns the path of the package.</summary>
    public static async Task<string> MakeAsync(string version, string folder)
    {
        // Builds the agent if necessary.
        _ = await Shell.MustAsync("env", "MYSQLHA_SANDBOX_NATIVE=yes", Path.Combine(Repository.Root, "sandbox"), "--help");
        var architecture = (await Shell.MustAsync("dpkg", "--print-architecture")).Trim();
        return DebianPackage.Write(Path.Combine(Repository.Root, ".sandbox", "bin"), version, architecture, folder);
    }
}
