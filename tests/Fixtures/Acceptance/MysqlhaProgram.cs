using System.Diagnostics;

namespace MySqlHa.Tests.Fixtures.Acceptance;

/// <summary>Runs this build's <c>mysqlha</c> with the addresses of all sandbox nodes.</summary>
internal static class MysqlhaProgram
{
    public static Task<(int Exit, string Output, string Errors)> RunAsync(params string[] words) =>
        RunAsync(TimeSpan.FromSeconds(120), words);

    public static async Task<(int Exit, string Output, string Errors)> RunAsync(TimeSpan within, params string[] words)
    {
        var start = new ProcessStartInfo(TestedAgent.Command[0], [.. TestedAgent.Command.Skip(1), .. words])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
        };
        start.Environment["MYSQLHA_SANDBOX_HOME"] = SandboxCluster.Home; // to find the ring key
        start.Environment["MYSQLHA_ADDRESS"] = string.Join(',', SandboxCluster.Numbers.Select(SandboxCluster.AddressOf));
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        using var deadline = new CancellationTokenSource(within);
        await process.WaitForExitAsync(deadline.Token);
        return (process.ExitCode, await output, await errors);
    }
}
