using System.Text.Json.Nodes;
using MySqlHa.Cli;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Transport;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>The exit codes of commands, and the value types in their JSON output.</summary>
internal static class CommandRuns
{
    private const string WithJson = " --json";

    /// <summary>KEY and FILE stand for existing files, and NEW for a missing one.</summary>
    private static readonly string[] WithAgent =
    [
        "status --json", "top --once", "census --json", "services --json", "services production --json", "history --json",
        "history --audit --json", "explain --json", "role", "dsn", "dsn --driver go", "wait", "switchover --json", "switchover --dry-run",
        "switchover --at +15m", "switchover --cancel", "failover --to 2", "step-down", "pause", "resume", "maintenance 2 --for 30m",
        "maintenance 2 --end", "reinit 2 --yes --no-wait", "voters 5 --no-wait", "config --json", "config set max_connections=500",
        "config unset max_connections", "config apply FILE", "restart-mysqld 2", "add 127.0.61.9 --no-wait", "remove 3 --dry-run",
    ];

    private static readonly string[] WithoutAgent =
    [
        "--help", "version --json", "completion bash", "ring new --out NEW", "ring show KEY", "ring ca --ring-key KEY",
        "token new --name anna",
        "nonsense", "switchover --to", "status --address 127.0.61.30:1", "agent --check --config NEW", "sandbox status --base-ip 127.9.9.9",
    ];

    public static async Task<IEnumerable<string>> OfAsync(Release release)
    {
        var facts = new List<string>();
        var folder = Directory.CreateTempSubdirectory("mha-runs-");
        try
        {
            RingKey.Create("sample").Save(Path.Combine(folder.FullName, "KEY"));
            File.WriteAllText(Path.Combine(folder.FullName, "FILE"), "set: {max_connections: 500}\n");
            foreach (var words in WithoutAgent)
            {
                facts.AddRange(FactsOf(words, "", await CommandLineRun.OfAsync(Words(words, folder))));
            }

            var view = SampleView.Of(release);
            await using var api = await RunningApi.StartAsync(view, host: "127.0.61.41");
            foreach (var words in WithAgent)
            {
                facts.AddRange(FactsOf(words, "", await CommandLineRun.AgainstAsync(api, Words(words, folder))));
            }

            foreach (var outcome in new[] { OperatorOutcome.Refused, OperatorOutcome.Unknown })
            {
                api.Answer = new OperatorAnswer(outcome, new Reason("paused", "it is"));
                var run = await CommandLineRun.AgainstAsync(api, "switchover", "--json");
                facts.AddRange(FactsOf("switchover --json", outcome.ToString(), run));
            }

            api.View = view.WithoutLeader();
            facts.AddRange(FactsOf("status", "without a leader", await CommandLineRun.AgainstAsync(api, "status")));
            facts.AddRange(FactsOf("switchover --to 9", "of no member", await CommandLineRun.AgainstAsync(api, "switchover", "--to", "9")));
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        return [.. facts, .. Documents()];
    }

    /// <summary>The JSON output of commands that need real servers.</summary>
    private static IEnumerable<string> Documents() =>
    [
        .. Shape("drill --json", DrillJson.Default.DrillReport),
        .. Shape("election status --json", ElectionJson.Default.ElectionReport),
        .. Shape("election force --json", ElectionJson.Default.ForcedLeader),
        .. Shape("sandbox status --json", StatusJson.Default.StatusDocument),
    ];

    private static IEnumerable<string> Shape<T>(string words, System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> type) =>
        Facts.Shape($"mysqlha {words}", System.Text.Json.JsonSerializer.SerializeToNode(Specimen.Of<T>(full: true), type));

    private static string[] Words(string words, DirectoryInfo folder) =>
        [.. words.Split(' ').Select(w => w is "KEY" or "FILE" or "NEW" ? Path.Combine(folder.FullName, w) : w)];

    private static IEnumerable<string> FactsOf(string words, string when, CommandLineRun run)
    {
        var subject = $"mysqlha {words}{(when.Length > 0 ? $", {when}" : "")}";
        yield return Facts.Of($"{subject}, exit code", run.Code);
        yield return Facts.Of($"{subject}, on standard output", run.Output.Length > 0 ? "an answer" : "nothing");
        if (words.EndsWith(WithJson, StringComparison.Ordinal))
        {
            foreach (var fact in Facts.Shape(subject, JsonNode.Parse(run.Output)))
            {
                yield return fact;
            }
        }
    }
}
