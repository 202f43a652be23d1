using System.Diagnostics;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.Acceptance;

/// <summary>Runs this build's <c>mysqlha</c> with the addresses of all sandbox nodes.</summary>
internal static class MysqlhaProgram
{
    public static Task<(int Exit, string Output, string Errors)> RunAsync(params string[] words) =>
        RunAsync(TimeSpan.FromSeconds(120), words);

    public static async Task<(int Exit, string Output, string Errors)> RunAsync(TimeSpan within, params string[] words)
    {
        var dotnet = Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "../../../dotnet");
        var start = new ProcessStartInfo(dotnet)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
        };
        start.Environment["MYSQLHA_SANDBOX_HOME"] = SandboxCluster.Home; // to find the ring key
        start.Environment["MYSQLHA_ADDRESS"] = string.Join(',', SandboxCluster.Numbers.Select(SandboxCluster.AddressOf));
        _ = start.Environment.TryAdd("MYSQLHA_SANDBOX_HOME", Path.Combine(Repository.Root, ".sandbox"));
        foreach (var word in (string[])[Path.Combine(AppContext.BaseDirectory, "mysqlha.dll"), .. words])
        {
            start.ArgumentList.Add(word);
        }

        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        using var deadline = new CancellationTokenSource(within);
        await process.WaitForExitAsync(deadline.Token);
        return (process.ExitCode, await output, await errors);
    }
}
