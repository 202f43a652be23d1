using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>What becomes of the command of a session that is closed because a named lock is lost.</summary>
internal static class LockLoss
{
    /// <summary>
    /// Whether a server that still leads may finish the command. Closing the connection would not keep it from committing, and only its
    /// answer tells the outcome. Other commands would give the job more rows to work on, more statements, or a lock that ends at once.
    /// </summary>
    /// <param name="enclosed">See <see cref="SessionState.Encloses"/>.</param>
    public static bool LetsFinish(ClientCommand command, bool enclosed)
    {
        var isOneChange = command.Kind is CommandKind.Write or CommandKind.Commit or CommandKind.ImplicitCommit;
        return isOneChange && LostCommand.MayCommit(command.Kind, enclosed) && !command.Has(SqlTraits.TakesLock);
    }

    /// <summary>A pool's ping or reset has no outcome, and finds the connection closed.</summary>
    public static bool GetsOutcome(ClientCommand command, SessionState state)
    {
        var isStatement = command.RunsSql || command.Code == CommandCode.Prepare;

        // State like an XA transaction or a fixed gtid_next can hide a commit.
        var commitsAreVisible = state.Obstacle is null && !state.Context.IsUnconfirmed;
        return isStatement && commitsAreVisible;
    }
}
