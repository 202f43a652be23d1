using MySqlHa.Machines.Hosts;
using MySqlHa.Packaging;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Machines;

/// <summary>Packages with the native agent; in the full tier with the one that the cloud stack would build.</summary>
internal static class AgentPackage
{
    /// <summary>Returns the path of the package.</summary>
    public static async Task<string> MakeAsync(string version, string folder)
    {
        var agent = Environment.GetEnvironmentVariable("HA_TEST_TIER") == Tier.Full
            ? Programs.Tool("contained-agent")! : await NativeAsync();
        var architecture = (await Shell.MustAsync("dpkg", "--print-architecture")).Trim();
        return DebianPackage.Write(agent, version, architecture, folder);
    }

    private static async Task<string> NativeAsync()
    {
        _ = await Shell.MustAsync("env", "MYSQLHA_SANDBOX_NATIVE=yes", Path.Combine(Repository.Root, "sandbox"), "--help");
        return Path.Combine(Repository.Root, ".sandbox", "bin");
    }
}
