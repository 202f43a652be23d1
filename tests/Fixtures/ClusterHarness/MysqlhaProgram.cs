using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>Runs this build's <c>mysqlha</c> with the addresses of all sandbox nodes.</summary>
internal static class MysqlhaProgram
{
    public static Task<(int Exit, string Output, string Errors)> RunAsync(params string[] words) =>
        RunAsync(TimeSpan.FromSeconds(120), words);

    public static async Task<(int Exit, string Output, string Errors)> RunAsync(TimeSpan within, params string[] words)
    {
        var call = new ProgramCall(TestedAgent.Command[0], [.. TestedAgent.Command.Skip(1), .. words]) { Within = within };
        call.Variables["MYSQLHA_SANDBOX_HOME"] = SandboxCluster.Home; // to find the ring key
        call.Variables["MYSQLHA_ADDRESS"] = string.Join(',', SandboxCluster.Numbers.Select(SandboxCluster.AddressOf));
        return await call.TryAsync();
    }
}
