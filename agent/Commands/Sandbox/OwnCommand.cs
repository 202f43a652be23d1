using System.Diagnostics;

namespace MySqlHa.Sandbox;

/// <summary>Runs another command of this program, and passes its output on.</summary>
internal static class OwnCommand
{
    /// <summary>Returns the exit code. After a cancellation the command is killed, with all processes that it started.</summary>
    public static async Task<int> RunAsync(IEnumerable<string> words, TextWriter output, CancellationToken cancellation)
    {
        using var process = Process.Start(new ProcessStartInfo(Environment.ProcessPath!, words) { RedirectStandardOutput = true })!;
        try
        {
            while (await process.StandardOutput.ReadLineAsync(cancellation) is { } line)
            {
                output.WriteLine(line);
            }

            await process.WaitForExitAsync(cancellation);
            return process.ExitCode;
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }
}
