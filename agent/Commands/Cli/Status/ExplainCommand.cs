using System.CommandLine;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha explain</c>: who leads and why, who would lead next, and what prevents a failover.</summary>
internal static class ExplainCommand
{
    public static Command Build() => ClientOptions.Reading(
        "explain",
        "Explains who leads and why, who would lead next, what a failover would lose, "
        + "and what prevents one now",
        Write);

    private static void Write(ClusterView view, TextWriter output) => output.Write(
        view.Explanation is { } explained
            ? ExplanationText.Of(explained)
            : $"{view.NameOf(view.Self)} has no explanation: it is not in a cluster yet\n"
                + string.Concat(view.Reasons.Take(3).Select(r => $"  - {r.Text}\n")));
}
