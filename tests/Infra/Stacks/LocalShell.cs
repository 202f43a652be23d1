using System.Diagnostics;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>Runs a script in the local bash, through standard input.</summary>
internal static class LocalShell
{
    /// <summary>Returns the exit code, and standard output followed by standard error.</summary>
    public static async Task<(int Code, string Output)> RunAsync(
        string option, string text, IReadOnlyDictionary<string, string>? environment = null)
    {
        var start = new ProcessStartInfo("bash")
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.ArgumentList.Add(option);
        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        using var bash = Process.Start(start)!;
        var texts = Task.WhenAll(bash.StandardOutput.ReadToEndAsync(), bash.StandardError.ReadToEndAsync());
        await bash.StandardInput.WriteAsync(text);
        bash.StandardInput.Close();
        await bash.WaitForExitAsync();
        return (bash.ExitCode, string.Concat(await texts));
    }
}
