namespace MySqlHa.Model;

/// <summary>What the clients of all nodes did in a span of the past, and what happened around them. It contains no values.</summary>
/// <param name="Since">The span that was asked for, widened to whole periods of the history.</param>
/// <param name="Steps">The load over time, oldest first, in steps of equal length.</param>
/// <param name="Changes">Changes of leader, settings and schema, and backups; oldest first.</param>
/// <param name="Missing">The times about which nothing is known, by node.</param>
public sealed record PastLoad(
    DateTimeOffset Since,
    DateTimeOffset Until,
    IReadOnlyList<LoadStep> Steps,
    IReadOnlyList<PastStatement> Statements,
    DayBefore DayBefore,
    IReadOnlyList<LockWait> LockWaits,
    IReadOnlyList<LongTransaction> LongTransactions,
    IReadOnlyList<Deadlock> Deadlocks,
    IReadOnlyList<PastChange> Changes,
    IReadOnlyList<HistoryGap> Missing)
{
    /// <summary>A week, and the day with which its first day is compared.</summary>
    public static readonly TimeSpan Kept = TimeSpan.FromDays(8);

    /// <summary>The time of all statements.</summary>
    public double Milliseconds { get; init; }

    /// <summary>The part of it that belongs to no entry of <see cref="Statements"/>.</summary>
    public double OtherMilliseconds { get; init; }

    /// <summary>How many there were in all; the lists are limited. The same for the next three.</summary>
    public long DeadlockCount { get; init; }
    public long LockWaitCount { get; init; }
    public long LongTransactionCount { get; init; }
    public long ChangeCount { get; init; }
}

/// <param name="Sessions">How many statements ran at a time, on average; null: nothing is known of this step.</param>
/// <param name="PerSecond">Statements that ended.</param>
/// <param name="Waits">What the running statements did, the most frequent first.</param>
public sealed record LoadStep(DateTimeOffset From, DateTimeOffset Until, double? Sessions, double PerSecond, IReadOnlyList<TimeIn> Waits);

/// <summary>How long statements were seen in one state.</summary>
/// <param name="State">One of the constants.</param>
public sealed record TimeIn(string State, double Milliseconds)
{
    /// <summary>MySQL does not tell the use of a processor from a read of the disk.</summary>
    public const string Work = "CPU or disk";
    public const string RowLock = "row locks";
    public const string TableLock = "table locks";
    public const string NamedLock = "named locks";
    public const string Commit = "commit";
    public const string Followers = "followers";
    public const string Client = "client";
    public const string Sleep = "sleep";

    /// <summary>One entry for each state, the longest first.</summary>
    public static IReadOnlyList<TimeIn> Sum(IEnumerable<TimeIn> parts) =>
    [
        .. parts.GroupBy(part => part.State, (state, same) => new TimeIn(state, same.Sum(part => part.Milliseconds)))
            .OrderByDescending(sum => sum.Milliseconds),
    ];
}

/// <summary>Statements that differ only in their values.</summary>
/// <param name="Schema">The session's default schema; null: it had none.</param>
/// <param name="Milliseconds">The time for which they ran within the span.</param>
/// <param name="Accounts">Users that were seen with them.</param>
/// <param name="Nodes">Where they ran.</param>
public sealed record PastStatement(
    string? Schema,
    string Text,
    double Milliseconds,
    IReadOnlyList<string> Accounts,
    IReadOnlyList<string> Nodes,
    IReadOnlyList<TimeIn> Waits)
{
    public const int MostAccounts = 5;

    /// <summary>A driver has prepared them on the server.</summary>
    public bool Prepared { get; init; }

    /// <summary>How many of them MySQL has counted when they ended. The next three are about those.</summary>
    public long Count { get; init; }
    public long RowsExamined { get; init; }
    public long Errors { get; init; }
    public long WithoutIndex { get; init; }

    /// <summary>The time that belongs to <see cref="Count"/>, also from before the span.</summary>
    public double CountedMilliseconds { get; init; }

    /// <summary>Null: none was counted.</summary>
    public double? Mean() => Count == 0 ? null : CountedMilliseconds / Count;

    public PastStatement Plus(PastStatement other) => this with
    {
        Milliseconds = Milliseconds + other.Milliseconds,
        Accounts = [.. Accounts.Union(other.Accounts).Take(MostAccounts)],
        Nodes = [.. Nodes.Union(other.Nodes)],
        Waits = other.Waits.Count == 0 ? Waits : TimeIn.Sum(Waits.Concat(other.Waits)),
        Prepared = Prepared || other.Prepared,
        Count = Count + other.Count,
        RowsExamined = RowsExamined + other.RowsExamined,
        Errors = Errors + other.Errors,
        WithoutIndex = WithoutIndex + other.WithoutIndex,
        CountedMilliseconds = CountedMilliseconds + other.CountedMilliseconds,
    };
}

/// <summary>The comparison with the same time a day earlier.</summary>
/// <param name="Grown">The statements that take much more time now, the greatest increase first.</param>
/// <param name="NotCompared">Why there is no comparison; null: there is one.</param>
public sealed record DayBefore(IReadOnlyList<GrownStatement> Grown, string? NotCompared);

/// <param name="Before">The same a day earlier, with their time scaled to the span; null: they were not among the costly.</param>
public sealed record GrownStatement(PastStatement Now, PastStatement? Before);

/// <param name="Id">Its number on its server; 0: a prepared XA transaction without a session.</param>
/// <param name="Statement">The one that it ran, or its last one if it was <paramref name="Idle"/>; empty: unknown.</param>
public sealed record PastSession(long Id, string Account, string Statement, bool Idle);

/// <summary>Sessions that waited for the same table or its rows.</summary>
/// <param name="On">"rows of shop.orders", "the table shop.orders", or another lock.</param>
/// <param name="Holder">The session at the end of the chain for which <paramref name="Waiter"/> waited; null: it was gone.</param>
/// <param name="Waiter">The one that waited longest.</param>
/// <param name="MostWaiting">The greatest number that waited at a time.</param>
/// <param name="Milliseconds">The sum of all waits.</param>
public sealed record LockWait(
    string Node,
    DateTimeOffset From,
    DateTimeOffset Until,
    string On,
    PastSession? Holder,
    PastSession Waiter,
    int MostWaiting,
    double Milliseconds)
{
    /// <summary>Joins waits for the same thing and the same kind of holder, the longest first. A hot row has many holders.</summary>
    public static IEnumerable<LockWait> Joined(IEnumerable<LockWait> waits) =>
        from wait in waits
        group wait by (wait.Node, wait.On, wait.Holder?.Account, wait.Holder?.Statement) into same
        let sum = same.Sum(wait => wait.Milliseconds)
        orderby sum descending
        select same.MaxBy(wait => wait.MostWaiting)! with
        {
            From = same.Min(wait => wait.From),
            Until = same.Max(wait => wait.Until),
            Milliseconds = sum,
        };
}

/// <param name="Number">Tells it from other transactions of its session.</param>
/// <param name="Until">When it was last seen.</param>
public sealed record LongTransaction(string Node, long Number, DateTimeOffset From, DateTimeOffset Until, PastSession Session)
{
    /// <summary>The last sight of each transaction, the longest first.</summary>
    public static IEnumerable<LongTransaction> Joined(IEnumerable<LongTransaction> sights) => sights
        .GroupBy(sight => (sight.Node, sight.Session.Id, sight.Number), (_, same) => same.MaxBy(sight => sight.Until)!)
        .OrderByDescending(last => last.Until - last.From);
}

/// <param name="At">When it was noticed.</param>
public sealed record Deadlock(string Node, DateTimeOffset At, IReadOnlyList<DeadlockParty> Parties);

/// <param name="WaitedFor">"shop.orders, index PRIMARY"; empty: unknown.</param>
public sealed record DeadlockParty(PastSession Session, string WaitedFor, bool RolledBack);

/// <param name="Code">That of an event, or <see cref="Schema"/>.</param>
/// <param name="Node">Where it happened; null: in the whole cluster.</param>
/// <param name="Index">The <see cref="ClusterEvent.Index"/>.</param>
public sealed record PastChange(DateTimeOffset At, string Code, string Text, string? Node, long Index)
{
    /// <summary>A statement has changed a definition.</summary>
    public const string Schema = "schema";
}

/// <param name="Why">A clause, such as "its mysqld was down".</param>
public sealed record HistoryGap(string Node, DateTimeOffset From, DateTimeOffset Until, string Why);
