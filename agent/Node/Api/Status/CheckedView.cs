using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// The view with reasons that hold now. An agent whose loop hangs still serves its last view, and the verdict has to know that. The log may
/// also be ahead of the controller's last report, which is then about an election that is over.
/// </summary>
internal static class CheckedView
{
    /// <summary>Shorter pauses happen on busy machines, and end before any alarm.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    public static ClusterView Of(IClusterPort port)
    {
        var view = port.View;
        if (view.EpochOpen && view.Reasons.Any(IsOfElection))
        {
            view = view with { Reasons = view.Reasons.RemoveAll(IsOfElection) };
        }

        var pause = port.SinceStep;
        if (pause < LongestPause)
        {
            return view;
        }

        var failures = HealthChecks.LivenessFailures(view, pause, port.Lease);
        return view with { Reasons = view.Reasons.AddRange(failures) };
    }

    private static bool IsOfElection(Reason reason) => reason.Is(ReasonCodes.WaitingForPromises);
}
