using System.Diagnostics;
using System.Text;
using Xunit;

namespace MySqlHa.Tests.Support;

/// <summary>
/// Runs a program to its end and collects what it prints. The call also waits for each child that keeps the program's standard output or
/// error open.
/// </summary>
internal sealed class ProgramCall(string program, params IReadOnlyList<string> arguments)
{
    public string Folder { get; init; } = Directory.GetCurrentDirectory();

    /// <summary>Changes to the environment of this process. A null value removes the variable.</summary>
    public Dictionary<string, string?> Variables { get; } = [];

    /// <summary>The standard input is closed after this text.</summary>
    public string Input { get; init; } = "";

    public Encoding InputEncoding { get; init; } = Encoding.UTF8;

    /// <summary>After this time the program and its children are killed, and the call is cancelled.</summary>
    public TimeSpan Within { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Runs a program that must succeed, and returns its standard output.</summary>
    public async Task<string> RunAsync()
    {
        var (exit, output, errors) = await TryAsync();
        if (exit != 0)
        {
            Assert.Fail($"{this} ended with {exit}: {output}{errors}");
        }

        return output;
    }

    /// <summary>Runs a program that may fail.</summary>
    public async Task<(int Exit, string Output, string Errors)> TryAsync()
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = Folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
        };
        foreach (var (name, value) in Variables)
        {
            start.Environment[name] = value;
        }

        using var deadline = new CancellationTokenSource(Within);
        using var process = Process.Start(start)!;
        try
        {
            var reading = process.ReadAllTextAsync(deadline.Token);
            await WriteInputAsync(process, deadline.Token);
            var (output, errors) = await reading;
            await process.WaitForExitAsync(deadline.Token);
            return (process.ExitCode, output, errors);
        }
        catch (OperationCanceledException e)
        {
            process.Kill(entireProcessTree: true);
            throw new TaskCanceledException($"{this} did not end within {Within.TotalSeconds} s", e);
        }
    }

    /// <inheritdoc cref="RunAsync"/>
    public string Run() => Task.Run(RunAsync).GetAwaiter().GetResult();

    /// <inheritdoc cref="TryAsync"/>
    public (int Exit, string Output, string Errors) Try() => Task.Run(TryAsync).GetAwaiter().GetResult();

    public override string ToString() => string.Join(' ', arguments.Prepend(program));

    private async Task WriteInputAsync(Process process, CancellationToken cancellation)
    {
        try
        {
            await using var input = process.StandardInput.BaseStream;
            await input.WriteAsync(InputEncoding.GetBytes(Input), cancellation);
        }
        catch (IOException)
        {
            // The program has ended without reading all of it.
        }
    }
}
