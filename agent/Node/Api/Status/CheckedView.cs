using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>An agent whose loop hangs still serves its last view. The verdict has to know that.</summary>
internal static class CheckedView
{
    /// <summary>Shorter pauses happen on busy machines, and end before any alarm.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    public static ClusterView Of(IClusterPort port)
    {
        var view = port.View;
        var pause = port.SinceStep;
        if (pause < LongestPause)
        {
            return view;
        }

        var failures = HealthChecks.LivenessFailures(view, pause, port.Lease);
        return view with { Reasons = view.Reasons.AddRange(failures) };
    }
}
