namespace MySqlHa.Sessions;

/// <summary>Checks, with the answers of the agents, that all of a session's state can move to another server.</summary>
internal sealed class MoveCheck(AgentQuestions agents, Attachment attachment)
{
    private SessionState State => attachment.State;

    /// <summary>See <see cref="Attachment.Obstacle"/>.</summary>
    public string? Obstacle()
    {
        if (State.Obstacle is { } tracked)
        {
            return tracked;
        }

        var hidden = State.Hidden;
        if (hidden.MayHoldLock && (attachment.Locks.AreStuck || agents.CannotList))
        {
            return CloseReasons.UserLock;
        }

        if (hidden.MayHaveObjects && (hidden.HasListedObjects || agents.CannotList))
        {
            return CloseReasons.UnknownState;
        }

        return null;
    }

    /// <summary>The new leader has all stored code that the session can have run. False: no leader can tell yet.</summary>
    public async Task<bool> VerifyAsync(Gate gate)
    {
        if (!IsVerified())
        {
            var hasAnswered = await agents.UpdateCodeAsync();
            if (!hasAnswered)
            {
                return false;
            }
        }

        var isListed = IsVerified() || State.Hidden.CurrentList is not null;
        RequireKnownState();
        if (isListed)
        {
            return true;
        }

        // Until its epoch is closed, the agent of a dead server is still asked. Its empty answer says nothing about the session.
        using var probe = await attachment.Login.AttachAsync(gate, state: null);
        if (probe is not null)
        {
            throw new SessionClosedException(CloseReasons.UnknownState);
        }

        return false;
    }

    public void RequireKnownState()
    {
        State.Review(agents);
        var locksAreCopied = attachment.Locks.Copy is not null;
        if (Obstacles.ReasonToClose(State, locksAreCopied) is { } reason)
        {
            throw new SessionClosedException(reason);
        }

        State.ServerLost();
    }

    private bool IsVerified() =>
        agents.CodeAt >= State.Hidden.RanAt
        || (attachment.Drain.IsSaved && State.Hidden.CurrentList is not null);
}
