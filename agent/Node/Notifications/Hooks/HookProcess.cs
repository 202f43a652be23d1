using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Notifications;

/// <summary>How a hook ended.</summary>
/// <param name="ExitCode">Null: it was killed at its time limit, or did not start; <paramref name="Problem"/> says which.</param>
/// <param name="LastLine">The last line of its output that is not blank, at most 500 characters; empty: none.</param>
internal sealed record HookOutcome(int? ExitCode, string LastLine, string Problem);

/// <summary>Runs an operator's executable, without input, with its own environment and a time limit.</summary>
internal static class HookProcess
{
    private const int MaxOutput = 64 * 1024;
    private const int LongestLine = 500;

    /// <summary>The environment variable that identifies a hook's processes, even if their parent has ended.</summary>
    private const string Mark = "MYSQLHA_RUN";
    private const int MaxRounds = 10;

    /// <summary>The only variables that a hook gets from the agent's own environment, because others may contain secrets.</summary>
    private static readonly string[] Inherited = ["PATH", "HOME", "LANG", "TZ"];

    public static async Task<HookOutcome> RunAsync(
        string path, IReadOnlyDictionary<string, string> environment, TimeSpan limit, TimeProvider time, CancellationToken cancellation)
    {
        var start = new ProcessStartInfo(path)
        {
            WorkingDirectory = Path.GetDirectoryName(path),
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Clear();
        foreach (var (name, value) in Inherited.Select(n => (n, Environment.GetEnvironmentVariable(n))))
        {
            start.Environment[name] = value;
        }

        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        var run = Guid.NewGuid().ToString("N");
        start.Environment[Mark] = run;
        using var process = new Process { StartInfo = start };
        try
        {
            _ = process.Start();
        }
        catch (Exception e) when (e is Win32Exception or InvalidOperationException or IOException)
        {
            // Linux takes a CR for a part of the interpreter's name, and reports only that a file is missing.
            const string Advice = "check that its first line names an installed program, and ends with LF, not CRLF";
            return new HookOutcome(null, "", $"it did not start: {e.Message}; {Advice}");
        }

        OomScore.Unprotect(process.Id);
        process.StandardInput.Close();
        using var timeout = new CancellationTokenSource(limit, time);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        var output = new OutputTail();
        try
        {
            // Only the hook's own exit counts. Processes that inherited its pipes and still run are not waited for.
            var reading = Task.WhenAll(
                output.ReadAsync(process.StandardOutput, ends.Token), output.ReadAsync(process.StandardError, ends.Token));
            await process.WaitForExitAsync(ends.Token);
            await reading.WaitAsync(TimeSpan.FromMilliseconds(200), CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return new HookOutcome(process.ExitCode, output.LastLine(), "");
        }
        catch (OperationCanceledException)
        {
            End(process, run);
            cancellation.ThrowIfCancellationRequested();
            return new HookOutcome(null, output.LastLine(), $"it was killed at its time limit of {limit.TotalSeconds:0.###} s");
        }
    }

    /// <summary>
    /// Kills the process and everything that it started, even processes whose parent has ended, or that have their own session.
    /// </summary>
    private static void End(Process process, string run)
    {
        Try(() => process.Kill(entireProcessTree: true));
        var mark = Encoding.ASCII.GetBytes($"{Mark}={run}\0");
        // Repeated until none is left, because a process may have started another one meanwhile.
        for (var round = 0; round < MaxRounds && Running(mark) is { Count: > 0 } found; round++)
        {
            found.ForEach(pid => Try(() =>
            {
                using var one = Process.GetProcessById(pid);
                one.Kill();
            }));
        }
    }

    private static List<int> Running(byte[] mark)
    {
        var found = new List<int>();
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out var pid))
            {
                Try(() =>
                {
                    if (File.ReadAllBytes($"{folder}/environ").AsSpan().IndexOf(mark) >= 0)
                    {
                        found.Add(pid);
                    }
                });
            }
        }

        return found;
    }

    /// <summary>Ignores processes that have ended meanwhile, or that belong to another user.</summary>
    private static void Try(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is Win32Exception or InvalidOperationException or ArgumentException or AggregateException
            or NotSupportedException or IOException or UnauthorizedAccessException)
        {
            // There is nothing to do.
        }
    }

    /// <summary>Keeps the last part of the output of both pipes, up to a limit.</summary>
    private sealed class OutputTail
    {
        private readonly Lock _gate = new();
        private readonly StringBuilder _text = new();

        public async Task ReadAsync(StreamReader reader, CancellationToken cancellation)
        {
            var piece = new char[4096];
            try
            {
                while (await reader.ReadAsync(piece, cancellation) is > 0 and var read)
                {
                    lock (_gate)
                    {
                        _ = _text.Append(piece, 0, read);
                        if (_text.Length > MaxOutput)
                        {
                            _ = _text.Remove(0, _text.Length - (MaxOutput / 2));
                        }
                    }
                }
            }
            catch (Exception e) when (e is OperationCanceledException or IOException or ObjectDisposedException)
            {
                // The output until then is kept.
            }
        }

        public string LastLine()
        {
            lock (_gate)
            {
                var line = _text.ToString().Split('\n').LastOrDefault(l => !string.IsNullOrWhiteSpace(l))?.Trim() ?? "";
                line = PlainText.OneLine(line);
                return line.Length > LongestLine ? line[..LongestLine] : line;
            }
        }
    }
}
