using System.Diagnostics;
using System.Text;

namespace MySqlHa.Machines.Hosts;

/// <summary>Runs programs from this machine's PATH.</summary>
public static class Shell
{
    /// <summary>Runs a program to its end.</summary>
    /// <param name="input">Standard input; null: empty.</param>
    /// <param name="line">Called with each line as it comes, true for standard error.</param>
    /// <param name="environment">Added to this process's environment.</param>
    public static async Task<ShellResult> RunAsync(
        string program,
        IEnumerable<string> arguments,
        string? input = null,
        Action<string, bool>? line = null,
        string? folder = null,
        IEnumerable<KeyValuePair<string, string>>? environment = null,
        CancellationToken cancellation = default)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = folder ?? "",
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["PATH"] = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin";
        foreach (var (name, value) in environment ?? [])
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        try
        {
            var reading = line is null ? process.ReadAllTextAsync(cancellation) : ReadLinesAsync(process, line, cancellation);
            await WriteAsync(process.StandardInput, input);
            var (output, error) = await reading;
            await process.WaitForExitAsync(cancellation);
            return new ShellResult(process.ExitCode, output, error);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }

    /// <summary>As <see cref="RunAsync"/>; throws with the program's last line on a non-zero exit code.</summary>
    public static async Task<string> MustAsync(string program, params string[] arguments)
    {
        var result = await RunAsync(program, arguments);
        return result.Good
            ? result.Out
            : throw new MachinesException($"{program} {string.Join(' ', arguments)}: {result.LastLine}");
    }

    /// <summary>Polls a condition every 50 ms. Returns false on timeout.</summary>
    public static async Task<bool> UntilAsync(Func<Task<bool>> condition, TimeSpan deadline, CancellationToken cancellation = default)
    {
        var clock = Stopwatch.StartNew();
        while (!await condition())
        {
            if (clock.Elapsed > deadline)
            {
                return false;
            }

            await Task.Delay(50, cancellation);
        }

        return true;
    }

    private static async Task WriteAsync(StreamWriter stdin, string? input)
    {
        try
        {
            await using (stdin)
            {
                await stdin.WriteAsync(input);
            }
        }
        catch (IOException)
        {
            // The program exited without reading all input. Its exit code shows any failure.
        }
    }

    private static async Task<(string, string)> ReadLinesAsync(Process process, Action<string, bool> seen, CancellationToken cancellation)
    {
        var output = new StringBuilder();
        var error = new StringBuilder();
        await foreach (var line in process.ReadAllLinesAsync(cancellation))
        {
            seen(line.Content, line.StandardError);
            _ = (line.StandardError ? error : output).AppendLine(line.Content);
        }

        return (output.ToString(), error.ToString());
    }
}
