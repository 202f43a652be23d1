using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>What the API needs from its node: the current view, and a way to send requests. Many threads call it.</summary>
public interface IClusterPort
{
    /// <summary>The latest view of the cluster.</summary>
    ClusterView View { get; }

    /// <summary>
    /// The time left on this node's lease, by the clock and not from the view: a loop that hangs makes no new views, and <c>/leader</c>
    /// must not answer 200 after the lease has ended. Zero or negative: no lease.
    /// </summary>
    TimeSpan LeaseLeft { get; }

    /// <summary>
    /// How long ago the loop ended its last step, by the clock. A working loop has ended one since <see cref="View"/> was read, or less
    /// than 0.1 s before; a loop that hangs has not.
    /// </summary>
    TimeSpan SinceStep { get; }

    /// <summary>The length of a lease.</summary>
    TimeSpan Lease { get; }

    /// <summary>The events on this node and in the cluster.</summary>
    IEventSource Events { get; }

    /// <summary>
    /// Sends the request to the node that must act, and waits for the outcome. Cancelling only ends the wait: the request may still be
    /// carried out.
    /// </summary>
    /// <param name="caller">Who sent the request.</param>
    Task<OperatorAnswer> AskAsync(OperatorRequest request, Caller caller, CancellationToken cancellation);
}
