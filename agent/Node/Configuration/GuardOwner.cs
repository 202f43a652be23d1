namespace MySqlHa.Configuration;

/// <summary>Who starts the guard and keeps it running.</summary>
public enum GuardOwner
{
    /// <summary>The agent.</summary>
    Agent,

    /// <summary>
    /// A service manager, before it starts the agent: <c>mysqlha guard --data DIR</c>. The agent only checks that the guard is running.
    /// </summary>
    Service,
}
