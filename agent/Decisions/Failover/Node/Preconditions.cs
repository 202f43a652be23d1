using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// What has to hold when an action replaces data or makes mysqld writable. Many policies lead to these actions, and each relies on the
/// checks before it, so the conditions are tested again just before the action begins. A violation is a bug. It holds the action back and
/// does not throw, because an exception in the core ends the agent.
/// </summary>
public static class Preconditions
{
    internal const string Refusal = "the agent refuses its own step";

    /// <summary>The action, or a <see cref="MysqldAction.Hold"/> that says why it is unsafe.</summary>
    public static MysqldAction Checked(MysqldAction action, MysqldInput input) => Violation(action, input) is { } why
        ? new MysqldAction.Hold(new Reason(ReasonCodes.EffectBroke, $"{Refusal} ({action.Why.Text}), because {why}; report this as a bug"))
        : action;

    private static string? Violation(MysqldAction action, MysqldInput input) => action switch
    {
        MysqldAction.Initialise when input.Mysqld.State != MysqldState.Absent => "this node has data",
        MysqldAction.Rewind rewind when rewind.Epoch != input.Local.Rewindable =>
            $"what this node committed in epoch {rewind.Epoch} may not be cut off",
        MysqldAction.Rewind or MysqldAction.Discard or MysqldAction.InstallCopy => AgainstChangingFiles(input),
        MysqldAction.Reseed reseed => AgainstClone(reseed, input),
        MysqldAction.Promote promote => AgainstPromotion(promote.Epoch, input),
        _ => null,
    };

    /// <summary>By an outdated state, a node could give up data that a later epoch counts on.</summary>
    private static string? AgainstChangingFiles(MysqldInput input) => input switch
    {
        { Mysqld: { State: not MysqldState.Stopped } or { Busy: true } } => "the data is in use",
        { Fresh: false } => "no majority has confirmed the current epoch since mysqld stopped",
        _ => null,
    };

    private static string? AgainstClone(MysqldAction.Reseed reseed, MysqldInput input)
    {
        if (input.State.Current is not { Closed: false } open)
        {
            return "no epoch is open, so the next leader may need this node's data";
        }

        if (open.Leader == input.Self)
        {
            return $"this node leads epoch {open.Number}";
        }

        return reseed.Donor == input.Self ? "this node would be its own donor" : null;
    }

    private static string? AgainstPromotion(long epoch, MysqldInput input)
    {
        if (!input.State.IsOpenFor(input.Self, epoch))
        {
            return $"epoch {epoch} is not open for this node";
        }

        if (input.Local.Released >= epoch)
        {
            return $"this node has given up epoch {epoch}";
        }

        return input.LeaseHeld ? null : $"this node holds no lease for epoch {epoch}";
    }
}
