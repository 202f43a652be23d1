using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// A transaction that went with its server. A client may ignore any error, so all SQL is refused until the client itself ends the
/// transaction. Otherwise its remaining statements would commit without the earlier ones. It is
/// <list type="bullet">
/// <item>unreported until the client has had an error. Only ROLLBACK passes;</item>
/// <item>reported then, so that BEGIN and SET TRANSACTION pass too;</item>
/// <item>ending while a ROLLBACK or BEGIN runs. A refused COMMIT ends it as well.</item>
/// </list>
/// </summary>
internal sealed class LostTransaction(string[] beginning)
{
    /// <summary>How long statements are refused. Then the session is closed, because a pool would keep it for ever.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private Instant? _reportedAt;

    /// <summary>See <see cref="SessionState.Beginning"/>.</summary>
    public string[] Beginning => beginning;

    /// <summary>The client has got an error for it.</summary>
    public bool IsReported => _reportedAt is not null;

    /// <summary>The present command ends it, unless that command fails.</summary>
    public bool IsEnding { get; private set; }

    /// <summary>Whether the command may go to the server. Throws <see cref="SessionClosedException"/>.</summary>
    public bool Admit(ClientCommand command, bool autocommit, Instant now)
    {
        // A BEGIN of a client that knows nothing of the loss is meant to commit.
        var control = command.Facts.Control;
        var beginsAgain = control == TransactionControl.Begin && IsReported;
        IsEnding = control == TransactionControl.Rollback || beginsAgain;
        if (IsEnding || (control == TransactionControl.Configure && IsReported))
        {
            return true;
        }

        var goesOn = command.Code == CommandCode.Ping
            || (command.RunsSql && command.Kind != CommandKind.Commit);
        if (goesOn && now - _reportedAt >= Patience)
        {
            throw new SessionClosedException(CloseReasons.LostTransaction);
        }

        // After an error, some clients would assume the old mode and others the new one.
        if (!autocommit && command.Facts.SystemVariables.Contains("autocommit"))
        {
            throw new SessionClosedException(CloseReasons.LostTransaction, SqlError.RolledBack);
        }

        if (!command.RunsSql)
        {
            return command.Code != CommandCode.LongData;
        }

        Refused(now);
        return false;
    }

    /// <summary>The present command gets an error that says that the transaction was rolled back.</summary>
    public void Refused(Instant now)
    {
        _reportedAt ??= now;
        IsEnding = false;
    }
}
