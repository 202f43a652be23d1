using System.Diagnostics;
using System.Globalization;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Runner;

/// <summary>Runs one job in a lane, with its own folder for temporary files and sandboxes.</summary>
/// <param name="results">The folder for logs.</param>
/// <param name="place">The parent of the job's folder.</param>
internal sealed class JobRun(Job job, Ledger ledger, string results, bool maySkip, string place)
{
    private const int PrintedLines = 100;

    /// <summary>The name is short, because the paths of sockets below it have a limit.</summary>
    private readonly string _folder = Directory.CreateDirectory(Path.Combine(place, $"{Random.Shared.Next():x8}")).FullName;

    private string CpuFile => Path.Combine(_folder, "cpu-seconds");

    /// <summary>A job that reports nothing for so long hangs. A job of the idle lane may only be waiting for the others.</summary>
    private TimeSpan Silence => job.Lane == Lane.Idle
        ? TimeSpan.FromHours(Scale.Of(3, 24))
        : TimeSpan.FromSeconds(Scale.Number("TEST_SECONDS") ?? Scale.Of(1800, 7200));

    /// <summary>Returns what the job took; null: it did not pass, so its time means nothing.</summary>
    public async Task<JobTime?> RunAsync(CancellationToken interrupted)
    {
        var clock = Stopwatch.StartNew();
        var hasPassed = await RunProcessAsync(interrupted);
        double? cpu = File.Exists(CpuFile) ? double.Parse(File.ReadAllText(CpuFile), CultureInfo.InvariantCulture) : null;
        var time = new JobTime(job.Cases.Count, clock.Elapsed.TotalSeconds, cpu);
        Console.WriteLine($"  {"Job",-7} {time.Wall,4:0} s  {job.Name}{(cpu is null ? "" : $", {cpu:0} CPU-s")}");

        // The memory is needed for the next job. ./test removes what is on the disk, after the machines in it.
        if (!job.Cases.Any(Plan.NeedsDisk))
        {
            _ = await new ProgramCall("rm", "-rf", "--one-file-system", _folder).TryAsync();
        }

        return hasPassed ? time : null;
    }

    private async Task<bool> RunProcessAsync(CancellationToken interrupted)
    {
        await using var log = new StreamWriter(Path.Combine(results, $"{job.Name}.log"), append: true) { AutoFlush = true };
        var report = new JobReport(job, maySkip, log, Record);
        using var process = Process.Start(Command())!;
        process.StandardInput.Close();
        try
        {
            while (await process.StandardOutput.ReadLineAsync(interrupted).AsTask().WaitAsync(Silence, interrupted) is { } line)
            {
                report.Read(line);
            }

            await process.WaitForExitAsync(interrupted);
            report.End(process.ExitCode == 0 ? null : $"the process ended with exit code {process.ExitCode}; see {job.Name}.log");
            return process.ExitCode == 0;
        }
        catch (TimeoutException)
        {
            report.End($"no output for {Silence.TotalSeconds} s; raise TEST_SECONDS if it is only slow");
            return false;
        }
        catch (OperationCanceledException)
        {
            return false; // its remaining cases are reported as not run
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    private ProcessStartInfo Command()
    {
        // Machines install packages, so they need the host's network also when they run alone.
        var installs = Plan.IsStoryStep(job.Cases[0]) && job.Cases[0].Trait(Lane.Offline) is null;
        var kind = installs ? Lane.Host : job.Lane ?? "ordinary";
        string[] words =
        [
            kind, "dotnet", TestCase.AssemblyOf(job.Cases[0].Project), "-noColor", "-automated", "async",
            "-preEnumerateTheories", .. job.Cases.SelectMany(test => (string[])["-id", test.Id]),
        ];
        var start = new ProcessStartInfo(Path.Combine(Repository.Root, "tests", "lane"), words)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        start.Environment["TMPDIR"] = _folder;
        start.Environment["LANE_CPU"] = CpuFile;
        start.Environment["MYSQLHA_SANDBOX_HOME"] = Path.Combine(_folder, "sandbox");
        if (job.Cases[0].OnNewestMysql)
        {
            // A name that is no program fails the cases, which would otherwise pass on 8.4.
            start.Environment["MYSQLD"] = Programs.NewestMysql ?? "missing-mysql-9";
        }

        return start;
    }

    private void Record(Result result, string details)
    {
        ledger.Add(result);
        var detailLines = details.Split('\n', StringSplitOptions.RemoveEmptyEntries).Take(PrintedLines).Select(line => $"\n      {line}");
        Console.WriteLine($"  {result.Outcome,-7} {result.Seconds,4:0} s  {result.Test}{string.Concat(detailLines)}");
        if (result.Outcome == Outcome.Failed)
        {
            KeepAgentLogs();
        }
    }

    /// <summary>The next case may replace the cluster, and its logs with it.</summary>
    private void KeepAgentLogs()
    {
        var kept = Path.Combine(results, $"{job.Name}-{DateTime.UtcNow:HHmmss}");
        var search = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 3 };
        try
        {
            foreach (var file in Directory.EnumerateFiles(_folder, "agent.log", search))
            {
                _ = Directory.CreateDirectory(kept);
                File.Copy(file, Path.Combine(kept, Path.GetRelativePath(_folder, file).Replace('/', '-')), overwrite: true);
            }
        }
        catch (IOException)
        {
            // The test is deleting its nodes.
        }
    }
}
