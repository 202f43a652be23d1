using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Sandbox;

/// <summary><c>status --check</c>, of a cluster and of a sandbox.</summary>
public static class StatusCheck
{
    public static Option<bool> Option { get; } = new("--check")
    {
        Description = "Exit by the verdict: 0 ok, 6 warning, 3 clients cannot commit, 1 no node answers",
    };

    /// <param name="view">Null: no node answers.</param>
    public static int ExitCodeOf(ClusterView? view) => view?.Verdict switch
    {
        null => ExitCodes.Error,
        { Level: VerdictLevel.Ok } => ExitCodes.Ok,
        var verdict => verdict.Commits() ? ExitCodes.Warning : ExitCodes.NoLeader,
    };
}
