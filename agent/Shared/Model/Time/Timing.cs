namespace MySqlHa.Model;

/// <summary>All times of the protocol, derived from one: the lease.</summary>
public sealed record Timing
{
    /// <summary>
    /// How long a leader may act without hearing from a majority, 0.3 s to 60 s. A shorter lease makes failovers faster, but it must be
    /// longer than the longest pause of a healthy machine.
    /// </summary>
    public required TimeSpan Lease { get; init; }

    /// <summary>With a shorter lease, an ordinary pause of a healthy machine would look like a failure.</summary>
    public static TimeSpan ShortestLease { get; } = TimeSpan.FromSeconds(0.3);

    /// <summary>A longer lease would make failovers useless.</summary>
    public static TimeSpan LongestLease { get; } = TimeSpan.FromSeconds(60);

    /// <summary>The largest difference of a clock's rate from true time, as a share: 0 to 0.1.</summary>
    public double ClockDrift { get; init; } = 0.01;

    /// <summary>How often a leader requests its lease, a controller sends a heartbeat and a member reports.</summary>
    public TimeSpan Heartbeat => Lease / 5;

    /// <summary>
    /// A new controller must be elected and answer while the old one's last lease still runs. Otherwise the loss of the controller would
    /// cost the leader its epoch. So this is well under one lease.
    /// </summary>
    public TimeSpan ElectionMin => Lease * 0.45;

    public TimeSpan ElectionMax => Lease * 0.75;

    /// <summary>
    /// The lease as the leader counts it, shorter, so that a slow clock does not make it longer than the controller's count.
    /// </summary>
    public TimeSpan LeaseOfLeader => Lease * (1 - ClockDrift);

    /// <summary>The same lease as the controller counts it.</summary>
    public TimeSpan LeaseOfController => Lease * (1 + ClockDrift);

    /// <summary>How long after the end of its lease a leader's agent has to kill mysqld itself. Then the guard does.</summary>
    public TimeSpan GuardMargin => Lease / 40;

    /// <summary>
    /// The same margin as the controller counts it; the next leader gets no lease before. It is twice as long, because a guard may be
    /// scheduled a little late, and clocks differ.
    /// </summary>
    public TimeSpan GuardMarginOfController => Lease / 20;

    /// <summary>A guard that has not answered for this time counts as missing.</summary>
    public TimeSpan Unguarded => Lease * 3;

    /// <summary>How long the agent of a leader may be away for a planned restart.</summary>
    public TimeSpan Rest => Lease * RestLeases;

    /// <summary>The length of <see cref="Rest"/> in leases, 1 to 20.</summary>
    public int RestLeases { get; init; } = 10;

    /// <summary>
    /// After a hand-over, or the end of a leader's mysqld, the first commit is overdue after this time. Then the old leader no longer waits
    /// for it.
    /// </summary>
    public TimeSpan FirstCommit => Lease / 4;

    /// <summary>The interval of status queries to a running mysqld.</summary>
    public TimeSpan Probe => Lease / 5;

    /// <summary>The same while a change of leader waits for the result.</summary>
    public TimeSpan FastProbe => Lease / 100;

    /// <summary>
    /// The same while followers get ready for a switchover. Clients still write then, and the queries cost them something.
    /// </summary>
    public TimeSpan SwitchoverProbe => Lease / 25;

    /// <summary>
    /// How long clients may begin their logins to the next leader while the old one still serves. On a busy host with two cores, a client
    /// needed up to 0.05 s for a new connection with TLS. Distant networks have longer leases anyway.
    /// </summary>
    public TimeSpan Notice => Lease / 16;

    /// <summary>
    /// How long a leader that hands over waits until the others report that they know the next leader. This is enough for one message each
    /// way, and short enough to go unnoticed if one of them is dead.
    /// </summary>
    public TimeSpan LastMoment => Lease / 200;

    /// <summary>A mysqld that answers no status query and accepts no connection for this time hangs.</summary>
    public TimeSpan Hung => Lease * 2;

    /// <summary>
    /// How long a mysqld may hang if nobody waits for it. Killing it costs a crash recovery, which makes a busy machine busier. After each
    /// such kill the time doubles.
    /// </summary>
    public TimeSpan HungTimeout => Hung * 5;

    /// <summary>For this time a mysqld that accepts no connection counts as alive if its threads wait for a processor.</summary>
    public TimeSpan Starved => TimeSpan.FromSeconds(Math.Max(60, HungTimeout.TotalSeconds));

    /// <summary>
    /// A switchover waits for clients' statements that run for longer than this before it stops writes. A statement that began just then is
    /// ended after this time.
    /// </summary>
    public TimeSpan LongStatement => Lease / 2;

    /// <summary>
    /// How long a leader's commits may wait before they are abandoned for members that have to be cloned from it. An acker that only
    /// restarts is back sooner.
    /// </summary>
    public TimeSpan AckersMissing => Lease * 5;

    /// <summary>A report older than this is not used.</summary>
    public TimeSpan ReportFresh => Lease * 1.5;

    public static Timing Fast { get; } = new() { Lease = TimeSpan.FromSeconds(0.5) };

    public static Timing Lan { get; } = new() { Lease = TimeSpan.FromSeconds(1) };

    public static Timing Balanced { get; } = new() { Lease = TimeSpan.FromSeconds(3) };

    public static Timing Wan { get; } = new() { Lease = TimeSpan.FromSeconds(10) };
}
