using System.Diagnostics;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Applications;

/// <summary>
/// A shell in its own folder, with MySQL's clients and third-party programs on its path, so that tests run the commands that users type.
/// Passwords are in option files and in the environment.
/// </summary>
internal sealed class Terminal : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly Dictionary<string, string> _environment = new()
    {
        ["PATH"] = string.Join(
            ':', Path.GetDirectoryName(MysqldOnThisMachine.Mysql), Programs.Folder, Environment.GetEnvironmentVariable("PATH")),
        ["NODE_PATH"] = Programs.NodePackages,
    };

    public string Folder => _folder.Path;

    /// <summary>Each command is a session, so that it does not get the test's priority.</summary>
    public bool HasOwnSessions { get; init; }

    public string this[string variable]
    {
        set => _environment[variable] = value;
    }

    /// <summary>Makes an option file for MySQL's clients.</summary>
    /// <param name="more">Lines in its <c>[client]</c>.</param>
    public void Options(string name, string user, string password, string host, int port, params string[] more) => File.WriteAllLines(
        _folder.File(name),
        ["[client]", $"user={user}", $"password=\"{password}\"", $"host={host}", $"port={port}", .. more]);

    /// <summary>Runs a command line that must succeed, and returns its output.</summary>
    public async Task<string> RunAsync(string command, double within = 120)
    {
        var (exit, output, errors) = await TryAsync(command, within);
        Assert.True(exit == 0, $"{command}\nended with {exit}: {errors}{output[..Math.Min(output.Length, 2000)]}");
        return output;
    }

    /// <summary>Runs a command line. A pipeline fails if any of its commands fails.</summary>
    public async Task<(int Exit, string Output, string Errors)> TryAsync(string command, double within = 120)
    {
        using var process = Start(command);
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(within));
        try
        {
            await process.WaitForExitAsync(deadline.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            Assert.Fail($"{command}\ndid not end within {within} s: {await errors}");
        }

        return (process.ExitCode, await output, await errors);
    }

    /// <summary>Starts a command line. The caller must stop it.</summary>
    public Process Start(string command)
    {
        string[] shell = ["bash", "-o", "pipefail", "-c", command];
        var words = HasOwnSessions ? ["setsid", "--wait", .. shell] : shell;
        var start = new ProcessStartInfo(words[0], words[1..])
        {
            WorkingDirectory = Folder, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
        };
        foreach (var (variable, value) in _environment)
        {
            start.Environment[variable] = value;
        }

        var process = Process.Start(start)!;
        process.StandardInput.Close();
        return process;
    }

    public void Dispose() => _folder.Dispose();
}
