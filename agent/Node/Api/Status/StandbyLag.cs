using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>On a standby, a limit of the lag is about the primary's commits, and not only about its own leader's.</summary>
internal static class StandbyLag
{
    /// <summary>Empty: this is no standby, or the node's rows are recent enough.</summary>
    public static ImmutableArray<Reason> Failures(ClusterView view, TimeSpan? maxLag, DateTimeOffset now)
    {
        if (maxLag is not { } limit || view.Standby is not { ReadOnly: true, Phase: not StandbyPhase.Closing } standby)
        {
            return [];
        }

        if (standby is not { Phase: not StandbyPhase.Fenced, Standbys: [{ Until: { } until } status] })
        {
            return [new Reason(ReasonCodes.LagUnknown, "it is unknown how far this cluster is behind the primary")];
        }

        var behindPrimary = status.Idle && now - until <= StandbyStatus.Late ? TimeSpan.Zero : now - until;
        var seconds = behindPrimary.TotalSeconds + (view.Member(view.Self)?.LagSeconds ?? 0);
        var text = FormattableString.Invariant($"{seconds:0.###} s behind the primary, {limit.TotalSeconds:0.###} s are allowed");
        return seconds > limit.TotalSeconds ? [new Reason(ReasonCodes.LagTooHigh, text)] : [];
    }
}
