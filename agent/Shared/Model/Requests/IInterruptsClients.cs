namespace MySqlHa.Model;

/// <summary>A request that ends the sessions of a server's clients, and how the operator wants the busy ones to be treated.</summary>
public interface IInterruptsClients
{
    /// <summary>How long the clients may take to end their work; then the request is refused. Null: the request's default.</summary>
    long? WaitMilliseconds { get; }

    /// <summary>The sessions are ended after that time, and the request is not refused.</summary>
    bool Force { get; }

    /// <summary>A change of leader does not give that time to sessions of proxies that have only read, or that cannot move.</summary>
    bool WritersOnly => false;

    /// <summary>How much later the answer to a request may come. A rolling restart is answered when it has begun.</summary>
    static TimeSpan DelayOf(OperatorRequest request) =>
        request is IInterruptsClients { WaitMilliseconds: { } wait } and not (RollingRequest or RebootRequest)
            ? TimeSpan.FromMilliseconds(wait)
            : TimeSpan.Zero;
}
