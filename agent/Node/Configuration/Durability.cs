namespace MySqlHa.Configuration;

/// <summary>Which failures an acknowledged commit survives.</summary>
public enum Durability
{
    /// <summary>
    /// The loss of any minority of nodes. After a power loss, an acker reports that, and does not count until it has proved again what it
    /// holds.
    /// </summary>
    Commit,

    /// <summary>
    /// Also a power loss of all nodes at once: followers flush each transaction to disk before they acknowledge it. About half the commit
    /// rate.
    /// </summary>
    Power,
}
