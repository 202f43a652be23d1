namespace MySqlHa.Sessions;

/// <summary>What a command does to the transaction before it runs anything else.</summary>
internal enum TransactionControl
{
    None,

    /// <summary>Only SET TRANSACTION, which drivers send before they begin one.</summary>
    Configure,
    Begin,
    Rollback,
}
