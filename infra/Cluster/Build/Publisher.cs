using System.ComponentModel;
using System.Diagnostics;
using Pulumi;

namespace MySqlHa.Infra.Build;

/// <summary>`dotnet publish` of the agent, as a process that ends with this object.</summary>
internal sealed class Publisher : IDisposable
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    private readonly string _output;
    private readonly Process _process;
    private volatile string _phase = "fetching packages";

    /// <param name="work">An empty folder.</param>
    public Publisher(AgentSources sources, string version, string runtime, string work)
    {
        var copy = Path.Combine(work, "src");
        sources.CopyTo(copy);
        _output = Path.Combine(work, "out");
        string[] arguments =
        [
            "publish", Path.Combine(copy, "agent", "agent.csproj"), "--configuration", "Release", "--runtime", runtime, "--self-contained",
            "--artifacts-path", Path.Combine(work, "a"), "--output", _output, "--nologo", "--verbosity", "minimal",
            "-p:PublishReadyToRun=true", "-p:DebugType=none", "-p:IncludeSourceRevisionInInformationalVersion=false",
            $"-p:VersionSuffix=g{version}",
        ];
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = copy,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        // The output is parsed below.
        start.Environment["DOTNET_CLI_UI_LANGUAGE"] = "en";
        _process = Process.Start(start)!;
    }

    /// <summary>Waits for the build and returns the output folder.</summary>
    /// <param name="progress">Receives the current phase every few seconds.</param>
    public async Task<string> RunAsync(Action<string> progress)
    {
        var ended = ReadAsync();
        using var reports = new PeriodicTimer(ProgressInterval);
        while (await Task.WhenAny(ended, reports.WaitForNextTickAsync().AsTask()) != ended)
        {
            progress(_phase);
        }

        var lines = await ended;
        if (_process.ExitCode != 0)
        {
            var errors = lines.Where(l => l.Contains("error", StringComparison.Ordinal)).Distinct().Take(10).ToList();
            throw new RunException(
                $"the agent cannot be built:\n{string.Join('\n', errors.Count > 0 ? errors : lines.TakeLast(10))}");
        }

        return _output;
    }

    /// <summary>Kills the process tree if it is still running.</summary>
    public void Dispose()
    {
        try
        {
            _process.Kill(entireProcessTree: true);
            _ = _process.WaitForExit(TimeSpan.FromSeconds(5));
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception or AggregateException)
        {
            // The process has already exited.
        }
    }

    private async Task<List<string>> ReadAsync()
    {
        var lines = new List<string>();
        await foreach (var line in _process.ReadAllLinesAsync())
        {
            lines.Add(line.Content);

            // agent -> …/mysqlha.dll
            _phase = line.Content.Contains("agent -> ", StringComparison.Ordinal) ? "generating machine code"
                : line.Content.Contains("Restored", StringComparison.Ordinal) ? "compiling"
                : _phase;
        }

        await _process.WaitForExitAsync();
        return lines;
    }
}
