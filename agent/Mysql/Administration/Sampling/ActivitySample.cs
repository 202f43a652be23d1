using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>What the clients of a server do at one moment. It contains no values.</summary>
/// <param name="Sessions">Those that run a statement, and in a full sample also the idle ones.</param>
public sealed record ActivitySample(IReadOnlyList<SampledSession> Sessions, IReadOnlyList<SampledLock> Locks)
{
    public IReadOnlyList<SampledTransaction> LongTransactions { get; init; } = [];

    /// <summary>How many deadlocks InnoDB has resolved since the last sample that looked.</summary>
    public long Deadlocks { get; init; }

    /// <summary>The parties of the last of them; empty: there was none, or they are unknown.</summary>
    public IReadOnlyList<DeadlockParty> LastDeadlock { get; init; } = [];
}

/// <param name="Thread">Its id in performance_schema.</param>
/// <param name="Statement">The running one, or the last one of an idle session; empty: unknown.</param>
/// <param name="State">A constant of <see cref="TimeIn"/>; null: it is idle.</param>
public sealed record SampledSession(long Thread, long Id, string User, string Host, string? Schema, string Statement, string? State)
{
    public bool IsPrepared { get; init; }

    /// <summary>Tells the statement from the others of its session; 0: unknown.</summary>
    public long Number { get; init; }

    /// <summary>For how long the statement has run; 0: it has ended.</summary>
    public double Milliseconds { get; init; }

    public PastSession ToPast() => new(Id, User.Length == 0 ? "replication" : $"{User}@{Host}", Statement, State is null);
}

/// <summary>See <see cref="LockWait"/>.</summary>
public sealed record SampledLock(string On, PastSession? Holder, PastSession Waiter, int Waiting);

public sealed record SampledTransaction(long Number, PastSession Session, double Milliseconds);

/// <summary>What MySQL has counted for the statements of clients that ended in some time.</summary>
/// <param name="Milliseconds">Of all statements, also of those that are in no kind. The same for <paramref name="Count"/>.</param>
public sealed record CountedStatements(double Milliseconds, long Count, IReadOnlyList<CountedKind> Kinds);

/// <param name="Users">Known only for prepared statements without a digest.</param>
public sealed record CountedKind(StatementCost Cost, bool IsPrepared, IReadOnlyList<string> Users);
