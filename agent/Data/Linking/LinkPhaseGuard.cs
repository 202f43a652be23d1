using MySqlHa.Model;

namespace MySqlHa.Linking;

/// <summary>
/// What must hold before a step overwrites the cluster or opens a side to writes. The core orders no other step. It is checked again
/// where the step runs, because a wrong one would lose acknowledged commits.
/// </summary>
internal static class LinkPhaseGuard
{
    /// <summary>Throws a refusal unless the step fits the logged record.</summary>
    public static void Require(LinkStep step, LinkRecord link, LinkRequest? request)
    {
        if (Violation(step, link, request) is { } harm)
        {
            throw LinkSessions.Refused($"the step {step} is refused in the phase {link.Phase}, because {harm}; see 'mysqlha link status'");
        }
    }

    private static string? Violation(LinkStep step, LinkRecord link, LinkRequest? request)
    {
        var clusterMayHaveOwnCommits = link.Phase is LinkPhase.Leading or LinkPhase.Returning or LinkPhase.Ended;
        var writesBelongToSource = link.Phase is LinkPhase.Copying or LinkPhase.Following;
        var isAbandoned = writesBelongToSource && request is { Force: true };
        return step switch
        {
            LinkStep.Copy or LinkStep.PrepareSwitch when clusterMayHaveOwnCommits => "it would overwrite what clients wrote in the cluster",
            LinkStep.UnlockSource when !writesBelongToSource => "both sides could take writes",
            LinkStep.End when link.Phase != LinkPhase.Leading && !isAbandoned => "it would open the cluster beside the source",
            _ => null,
        };
    }
}
