using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>The source to replicate from, and whether to acknowledge.</summary>
/// <param name="BindAddress">The node's own address, from which the receiver connects.</param>
/// <param name="Acknowledge">True only if this node is an acker of the epoch.</param>
/// <param name="OpenToReaders">Whether ordinary clients are let in (offline_mode off) once it follows.</param>
public sealed record FollowOrder(
    string Host, int Port, string User, string Password, string BindAddress, bool Acknowledge, bool OpenToReaders)
{
    public PeerCheck Check { get; init; } = PeerCheck.None;

    /// <summary>Called right before the receiver starts: whether the promise and the epoch still allow it.</summary>
    public Func<bool> StillAllowed { get; init; } = () => true;

    /// <summary>
    /// This server led and became read-only for good. A commit that waits for an acknowledgement is then the end of an XA transaction,
    /// which a read-only server accepts, and its client gets an OK, as on any follower.
    /// </summary>
    public bool AfterFinalSet { get; init; }

    /// <summary>
    /// Whether no account can log statements instead of rows. In data that was adopted, accounts may have the right to do so, and the
    /// applier would stop at such a transaction.
    /// </summary>
    public bool RowsOnly { get; init; }

    /// <summary>How long to wait for the receiver to connect before reporting it as it is.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(1);

    public override string ToString() =>
        $"follow {Host}:{Port} as {User}{(Acknowledge ? ", acknowledging" : "")}";
}

/// <summary>How following began.</summary>
/// <param name="KeptRelayLog">The received transactions were kept.</param>
/// <param name="Acknowledging">As reported by the receiver, not by the variable.</param>
public sealed record Following(ReceiverStatus Receiver, bool KeptRelayLog, bool Acknowledging)
{
    /// <summary>Received transactions that were deleted before they were applied. If there are any, the receiver was not started.</summary>
    public GtidSet Lost { get; init; } = GtidSet.Empty;
}

/// <summary>Make this server the writable one.</summary>
/// <param name="AcknowledgementsPerCommit">W: how many replicas must acknowledge each commit. 0 only for a single voter.</param>
/// <param name="StillAllowed">
/// Called right before the server becomes writable: whether the guard has answered and the lease is still running.
/// </param>
public sealed record PromoteOrder(int AcknowledgementsPerCommit, Func<Task<bool>> StillAllowed)
{
    /// <summary>Completes when the agent has recorded on its disk that this server may be writable. Nothing is written before.</summary>
    public Task Recorded { get; init; } = Task.CompletedTask;

    /// <summary>R21: read_only stays on.</summary>
    public bool ReadOnly { get; init; }

    /// <summary>In a hand-over: the old leader's final set. Without it the promotion is refused. Null: the receiver is stopped.</summary>
    public GtidSet? After { get; init; }

    /// <summary>Whether to lock ordinary clients out (offline_mode) before it becomes writable, given what it holds then.</summary>
    public Func<GtidSet, bool> ClosedToClients { get; init; } = _ => false;

    /// <summary>Replication accounts that are locked, and whose receivers are disconnected, before anything is written.</summary>
    public IReadOnlyList<string> LockedOut { get; init; } = [];
}

/// <summary>The server is writable. <paramref name="First"/> is what it held then.</summary>
public sealed record Promoted(GtidSet First, bool WasWritable);

/// <summary>A committed marker.</summary>
/// <param name="Acknowledgements">How many replicas have it, at least; 0 if semi-synchronous replication was off.</param>
public sealed record MarkerCommitted(long Epoch, int Acknowledgements, TimeSpan Took);

/// <summary>The server is read-only. <paramref name="Final"/> is everything that it will ever write as this epoch's leader.</summary>
public sealed record Demoted(GtidSet Final, TimeSpan Took)
{
    /// <summary>Clients' sessions that kept it writable, and were therefore ended.</summary>
    public ImmutableArray<ServerSession> Ended { get; init; } = [];
}

/// <summary>The donor of a clone. This server's own data is deleted.</summary>
public sealed record CloneOrder(string DonorHost, int DonorPort, string User, string Password)
{
    public PeerCheck Check { get; init; } = PeerCheck.None;

    /// <summary>How long the clone may make no progress in bytes; longer in stages without a byte count.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Gets the present limit and speed in MiB per second, and returns the next limit; 0: none.</summary>
    public Func<int, int, int> Pace { get; init; } = (_, _) => 0;

    public override string ToString() => $"clone {DonorHost}:{DonorPort} as {User}";
}

/// <summary>The progress of a clone. <paramref name="Stage"/> is MySQL's name for the stage.</summary>
public sealed record CloneProgress(string Stage, long DoneBytes, long EstimatedBytes)
{
    /// <summary><see cref="CloneOrder.Pace"/> limits it.</summary>
    public bool IsSlowed { get; init; }
}
