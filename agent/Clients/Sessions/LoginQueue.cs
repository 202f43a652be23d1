namespace MySqlHa.Sessions;

/// <summary>
/// Limits how many logins run at once. Thousands would starve running commands, and all time out. Each kind has its own queue, so that
/// none waits behind another. A higher limit hides more of the network's delay, and takes more processor time from commands.
/// </summary>
internal sealed class LoginQueue
{
    public const int IdleAtOnce = 2;
    private const int MovingAtOnce = 8;
    private const int NewAtOnce = 32;

    /// <summary>For sessions that move to another leader.</summary>
    public SemaphoreSlim Logins { get; } = new(MovingAtOnce);

    /// <summary>For new clients, which must not delay a change of leader.</summary>
    public SemaphoreSlim FirstLogins { get; } = new(NewAtOnce);

    /// <summary>For idle sessions, which must not delay busy ones.</summary>
    public SemaphoreSlim IdleLogins { get; } = new(IdleAtOnce);

    /// <summary>For TLS handshakes with clients.</summary>
    public SemaphoreSlim Handshakes { get; } = new(NewAtOnce);
}
