using System.CommandLine;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha role</c>: prints the role of the node that answers as one word, for scripts. A leader counts as such even if it is not
/// writable.
/// </summary>
internal static class RoleCommand
{
    public static Command Build()
    {
        const string Description =
            "Prints the role of the node that answers: leader, follower or none";
        return new Command("role", Description) { ClientOptions.Json }.Client(RunAsync);
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        var role = Of(view);
        var json = new JsonObject { ["node"] = view.NameOf(view.Self), ["role"] = role };
        CommandOutput.Print(parse, role, json);
        return ExitCodes.Ok;
    }

    private static string Of(ClusterView view) =>
        view.SelfLeads() ? "leader"
        : view.Member(view.Self)?.Role == MemberRole.Follower ? "follower"
        : "none";
}
