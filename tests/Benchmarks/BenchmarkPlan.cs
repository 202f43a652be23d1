using System.Globalization;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>The options of tests/benchmark, passed in environment variables.</summary>
internal static class BenchmarkPlan
{
    /// <summary>The folder for the raw numbers, or null if no benchmark was requested.</summary>
    public static string? Folder { get; } = Text("FOLDER");

    /// <summary>The number of runs. With 0, only the report is generated.</summary>
    public static int Runs { get; } = Number("RUNS", 1);

    /// <summary>A whole benchmark repeats the commits, because the systems differ little there.</summary>
    public static int CommitRuns => Words.Count == 0 ? Math.Max(Runs, 5) : Runs;

    /// <summary>A measurement runs only if its name contains all of these words.</summary>
    public static IReadOnlyList<string> Words { get; } = (Text("WORDS") ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Words that select a whole section of the report.</summary>
    public static IReadOnlyList<string> Parts { get; } = [SessionRace.Part, CommitLoads.Part, WarmLeader.Part, StandbyCosts.Part];

    /// <summary>Three targets of ssh, USER@ADDRESS; empty: the hosts are on this machine.</summary>
    public static IReadOnlyList<string> Machines { get; } = (Text("MACHINES") ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries);

    public static bool Measures(string part) => Words.Count == 0 || Words.Contains(part);

    /// <summary>How long an idle cluster is measured.</summary>
    public static TimeSpan Rest { get; } = TimeSpan.FromSeconds(Number("REST", 20));

    /// <summary>How long each load of commits is measured.</summary>
    public static int LoadSeconds { get; } = Math.Max(2, Number("LOAD", 6));

    /// <summary>The program of the agent, compiled as it is on machines.</summary>
    public static string Agent => Text("AGENT") ?? Path.Combine(AppContext.BaseDirectory, "mysqlha");

    /// <summary>The program of the Debian package.</summary>
    /// <exception cref="FileNotFoundException">It could not be built, so its measurements cannot run.</exception>
    public static string NativeAgent =>
        Text("NATIVE") ?? throw new FileNotFoundException("there is no native build here: tools/package deb says why");

    /// <summary>
    /// A program that tools/fetch-balancer finds or fetches: the one that a variable names, else the repository's own.
    /// </summary>
    /// <exception cref="FileNotFoundException">The program is missing, so its measurements cannot run.</exception>
    public static string Program(string variable, string name)
    {
        var own = Path.Combine(Repository.Root, ".tools", name, "bin", name.Replace("-", "", StringComparison.Ordinal));
        return Environment.GetEnvironmentVariable(variable) is { Length: > 0 } named ? named
            : File.Exists(own) ? own
            : throw new FileNotFoundException($"there is no {name} here: tools/fetch-balancer {name} says why");
    }

    /// <summary>Appends a line to the progress log, which has one for each number.</summary>
    public static void Log(string line)
    {
        if (Text("LOG") is { } log)
        {
            File.AppendAllText(log, $"{DateTime.UtcNow:HH:mm:ss}  {line}\n");
        }
    }

    private static string? Text(string name) =>
        Environment.GetEnvironmentVariable($"MYSQLHA_BENCHMARK_{name}") is { Length: > 0 } text ? text : null;

    private static int Number(string name, int otherwise) =>
        Text(name) is not { } text ? otherwise
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw new InvalidOperationException($"MYSQLHA_BENCHMARK_{name}={text}: a whole number from 0");
}
