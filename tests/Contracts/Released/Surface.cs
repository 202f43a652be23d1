using System.Text.Json.Nodes;
using MySqlHa.Administration;
using MySqlHa.Api;
using MySqlHa.Tests.Fixtures.Cli;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>A public interface that external programs rely on without using our code.</summary>
/// <param name="File">The file with its facts, relative to a release's folder.</param>
/// <param name="Who">Which program would break.</param>
internal sealed record Surface(string File, string Who, Func<Release, Task<IEnumerable<string>>> Collect)
{
    /// <summary>These run one at a time, because commands share their option objects.</summary>
    public static readonly IReadOnlyList<Surface> OfCommands =
    [
        Of("shown/commands.txt", "scripts that call mysqlha or ./sandbox", _ => CommandFacts.Of(CommandLineRun.Root, "mysqlha", [])),
        new("shown/command-runs.txt", "scripts that look at exit codes and --json", CommandRuns.OfAsync),
    ];

    public static readonly IReadOnlyList<Surface> OfAgents =
    [
        new("shown/http.txt", "programs, load balancers and pages that ask a node over HTTP", HttpFacts.OfAsync),
        Of("shown/openapi.txt", "clients that were generated from /v1/openapi.json",
            _ => OpenApiFacts.Of(JsonNode.Parse(OpenApiDocument.Bytes))),
        Of("shown/metrics.txt", "dashboards and alerts", MetricFacts.Of),
        Of("shown/events.txt", "hooks, and receivers of webhooks", EventFacts.Of),
        Of("shown/election.txt", "applications that elect their leaders by SQL", _ => ElectionFacts.Of(ElectionSql.Statements)),
        Of("shown/agent-yaml.txt", "nodes that are configured already", AgentYamlFacts.Of),
        Of("shown/stack-keys.txt", "stacks that are configured already", _ => StackFacts.OfConfiguration()),
    ];

    /// <summary>A process has one configuration for Pulumi's programs.</summary>
    public static readonly IReadOnlyList<Surface> OfStacks =
    [
        new("shown/stack.txt", "a stack that is there: its resource would be deleted and made anew, or an output that is read be missing",
            _ => StackFacts.OfAsync()),
    ];

    public async Task<string> TextAsync(Release release) =>
        string.Join('\n', (await Collect(release)).Distinct().Order(StringComparer.Ordinal)) + "\n";

    /// <summary>Returns each incompatibility, with instructions.</summary>
    public async Task<IEnumerable<string>> CompareAsync(Release release) =>
        from lost in Facts.Lost(release.Lines(File), await Collect(release))
        let line = $"{release.Name}/{File}: {lost.Fact}"
        where !Release.Approved.Contains(line)
        select $"{line}\n    {lost.Wrong}. That would break {Who}. Bring it back. If the manual did not show it, or users gain and the "
            + "changelog has the upgrade step, put the line above into tests/Contracts/Released/approved.txt, and why above it.";

    private static Surface Of(string file, string who, Func<Release, IEnumerable<string>> collect) =>
        new(file, who, release => Task.FromResult(collect(release)));
}
