using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary><c>/raft/status</c>: the state of the Raft log, for troubleshooting.</summary>
internal static class RaftEndpoint
{
    public static void Map(IEndpointRouteBuilder routes, IClusterPort port) =>
        _ = routes.MapMethods("/raft/status", Answers.Reading, context =>
            context.JsonAsync(RaftDocument.Of(port.View), ApiJson.Default.RaftDocument));
}

/// <param name="LeaderId">The leader of the Raft log (the controller), which need not be the leader of MySQL.</param>
internal sealed record RaftDocument(
    string MemberId,
    string Role,
    long Term,
    string? LeaderId,
    long CommitIndex,
    long AppliedIndex,
    int VotersExpected,
    IReadOnlyList<string> Voters)
{
    public static RaftDocument Of(ClusterView view) => new(
        view.Self.Hex,
        view.RaftRole,
        view.Term,
        view.Controller?.Hex,
        view.CommitIndex,
        view.AppliedIndex,
        view.VotersExpected,
        [.. view.Members.Where(m => m.Voter).Select(m => m.Id.Hex)]);
}
