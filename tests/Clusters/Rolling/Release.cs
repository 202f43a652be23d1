using System.Diagnostics;
using MySqlHa.Tests.Unit.House;
using Xunit;

namespace MySqlHa.Tests.Clusters.Rolling;

/// <summary>A released version, of which <c>tools/released-agent</c> builds the agent from this repository's history.</summary>
public sealed record Release(string Version, string Commit)
{
    private const string List = "tests/Clusters/Rolling/releases";

    /// <summary>Oldest first.</summary>
    public static IReadOnlyList<Release> All { get; } =
    [
        .. Repository.Lines(List).Where(l => l.Length > 0 && !l.StartsWith('#')).Select(l => l.Split(' '))
            .Select(words => words is [var version, var commit]
                ? new Release(version, commit)
                : throw new InvalidOperationException($"{List}: '{string.Join(' ', words)}' is not a version and its commit")),
    ];

    /// <summary>Why a released agent cannot be built here, or null if all can.</summary>
    public static string? Missing { get; } = All.Select(r => Tool("--can", r.Commit)).FirstOrDefault(t => t.Exit != 0).Errors;

    /// <summary>Returns the folder of the release's agent, and builds it if necessary.</summary>
    public string Folder()
    {
        var (exit, output, errors) = Tool(Commit);
        Assert.True(exit == 0, errors);
        return output;
    }

    public override string ToString() => Version;

    private static (int Exit, string Output, string Errors) Tool(params string[] words)
    {
        var start = new ProcessStartInfo(Path.Combine(Repository.Root, "tools/released-agent"), words)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var tool = Process.Start(start)!;
        var errors = tool.StandardError.ReadToEndAsync();
        var output = tool.StandardOutput.ReadToEnd().Trim();
        tool.WaitForExit();
        return (tool.ExitCode, output, errors.Result.Trim());
    }
}

/// <summary>A test with agents of every release; skipped, with the reason, if the git history lacks one.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ReleasesTheoryAttribute : TheoryAttribute
{
    public ReleasesTheoryAttribute() => Skip = Release.Missing;
}
