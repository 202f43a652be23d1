using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>When the controller closes the open epoch, which is the first step of a failover.</summary>
internal static class EpochClosing
{
    /// <summary>Null: there is no reason to close the epoch.</summary>
    public static ControllerDecision? Decide(
        ControllerInput input, EpochRecord open, MemberReport? leader)
    {
        if (WhyClose(input, open, leader) is not { } why)
        {
            return null;
        }

        return PauseBlocksClosing(input, open, leader)
            ? ControllerDecision.Wait(new Reason(
                ReasonCodes.Paused, $"{why}, but automatic failover is paused"))
            : ControllerDecision.Propose(new CloseEpoch(open.Number, why, input.WallClock));
    }

    private static string? WhyClose(ControllerInput input, EpochRecord open, MemberReport? leader)
    {
        if (input.FailoverAsked.Length > 0)
        {
            return input.FailoverAsked;
        }

        if (leader?.Released >= open.Number)
        {
            return ReleaseReason(input, open, leader);
        }

        if (input.LeaseLapsed)
        {
            return "nothing was heard from the leader for a whole lease";
        }

        return SwitchoverPreparation.Failed(input, open)
            ?? LeaderReachability.Failed(input, open)
            ?? Soundness.LeaderIsUnreadable(input, open)
            ?? OperatorPreferences.CannotBeEstablished(input, open)
            ?? StoppedLeader.StartsTooLong(input, open);
    }

    /// <summary>A pause stops only automatic failovers. A requested failover, or a switchover that has begun, is completed.</summary>
    private static bool PauseBlocksClosing(
        ControllerInput input, EpochRecord open, MemberReport? leader)
    {
        var paused = input.State.Paused && input.Rules.HonourPause;
        var failoverRequested = input.FailoverAsked.Length > 0;
        var switchoverUnderWay = input.State.Switchover?.Epoch == open.Number
            || input.State.HandingOver() is not null;
        // A leader may release its epoch for a switchover just as that is dropped. It can never serve the epoch again.
        var releasedForSwitchover = leader is { Demoted: true } && leader.Released >= open.Number;
        return paused && !failoverRequested && !switchoverUnderWay && !releasedForSwitchover;
    }

    private static string ReleaseReason(
        ControllerInput input, EpochRecord open, MemberReport leader)
    {
        if (input.State.Switchover?.Epoch == open.Number)
        {
            return input.State.Switchover.Reason;
        }

        return leader switch
        {
            { Demoted: true } => "the leader was already read-only when the switchover was dropped",
            _ when input.State.Standby is { Staged: not null } standby && standby.Epoch == open.Number =>
                "the leader takes a new copy of the primary's data",
            { DiskFull: true } => "the leader's disk is full",
            { Unguarded: true } => "the leader's guard is missing",
            _ when leader.Drilled == open.Number => "a drill killed the leader's mysqld",
            _ when leader.RestartedLeading == open.Number =>
                "an operator restarted the leader's mysqld",
            _ => "the leader's mysqld died",
        };
    }
}
