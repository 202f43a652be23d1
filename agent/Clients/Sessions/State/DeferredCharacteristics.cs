namespace MySqlHa.Sessions;

/// <summary>
/// SET SESSION TRANSACTION within a transaction takes effect at its end. If SET autocommit ends it, MySQL uses the old values for one more
/// transaction, and no query shows that.
/// </summary>
internal sealed class DeferredCharacteristics
{
    private bool _areWaiting;

    public bool AreStuck { get; private set; }

    public void VariableReported(string name, bool inTransaction) =>
        _areWaiting |= inTransaction && name is "transaction_read_only" or "transaction_isolation";

    public void CommandEnded(ClientCommand command, bool inTransaction, bool committed)
    {
        var setsAutocommit = command.Facts.SystemVariables.Contains("autocommit");
        var hasEndedOne = !setsAutocommit && (committed || command.IsCommitOrRollback);
        if (hasEndedOne)
        {
            AreStuck = false;
        }
        else if (_areWaiting && setsAutocommit && !inTransaction)
        {
            AreStuck = true;
        }

        _areWaiting &= inTransaction;
    }
}
