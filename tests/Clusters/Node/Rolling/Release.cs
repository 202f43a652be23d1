using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Clusters.Rolling;

/// <summary>A released version, of which <c>tools/released-agent</c> builds the agent from this repository's history.</summary>
public sealed record Release(string Version, string Commit)
{
    private const string List = "tests/Clusters/Node/Rolling/releases";

    /// <summary>Oldest first.</summary>
    public static IReadOnlyList<Release> All { get; } =
    [
        .. Repository.Lines(List).Where(l => l.Length > 0 && !l.StartsWith('#')).Select(l => l.Split(' '))
            .Select(words => words is [var version, var commit]
                ? new Release(version, commit)
                : throw new InvalidOperationException($"{List}: '{string.Join(' ', words)}' is not a version and its commit")),
    ];

    public static Release Named(string version) => All.Single(release => release.Version == version);

    /// <summary>Returns the folder of the release's agent, and builds it if necessary.</summary>
    public string Folder() => Programs.Tool($"released-agent {Commit}")
        ?? throw new InvalidOperationException($"release {Version} does not build: run tools/released-agent {Commit}");

    public override string ToString() => Version;
}
