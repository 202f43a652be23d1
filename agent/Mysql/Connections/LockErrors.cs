namespace MySqlHa.Connections;

/// <summary>MySQL's errors for a statement that did not get a lock.</summary>
public static class LockErrors
{
    public const int Timeout = 1205;
    public const int Deadlock = 1213;
}
