using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>
/// The leader's side of its lease. The lease runs from the moment the request was sent, by a clock that counts through suspend. So a late
/// answer cannot make it longer than the controller assumes.
/// </summary>
internal sealed class LeaseHolder(Timing configured, NodeRules rules)
{
    private const long IdsPerStart = 1_000_000_000;
    private readonly Dictionary<long, Instant> _sent = [];

    // The timing of the epoch's lease, if that is shorter than the lease in this node's configuration.
    private Timing? _shorter;
    private long _nextAsk = 1;
    private Instant _askedAt = Instant.Zero;
    private Instant _answeredAsk = Instant.Zero;
    private Instant _steadySince = Instant.Zero;
    private bool _extended;
    private bool _tookOver;

    public long Epoch { get; private set; }

    public Instant Until { get; private set; } = Instant.Zero;

    /// <summary>How long after the end of the lease the guard acts.</summary>
    public TimeSpan GuardMargin => Counted.GuardMargin;

    private Timing Counted => _shorter ?? configured;

    public bool Held(Instant now, long epoch) => epoch == Epoch && now < Until;

    /// <summary>
    /// Takes over the lease that this agent held before its restart, together with its mysqld. If that was a longer lease for the restart,
    /// it ends when renewals are steady, and an ordinary one follows. The first answer contains the length of the epoch's lease; until then
    /// the shortest guard margin applies.
    /// </summary>
    public void Resume(long epoch, Instant until)
    {
        Epoch = epoch;
        Until = until;
        _extended = true;
        _tookOver = true;
        _shorter = configured with { Lease = Timing.ShortestLease };
    }

    /// <summary>A majority knows that this leader's agent may be away for this time, counted from its request.</summary>
    public void Extend(long epoch, Instant asked, TimeSpan length)
    {
        if (epoch == Epoch)
        {
            Until = Instant.Later(Until, asked + (length * (1 - configured.ClockDrift)));
            _extended = false; // a later answer must not shorten this lease
        }
    }

    public void Drop()
    {
        Until = Instant.Zero;
        Epoch = 0;
    }

    /// <summary>
    /// When the next request is due: every heartbeat, and four times as often if the lease has ended or the last request has no answer,
    /// because a message may be lost.
    /// </summary>
    public Instant NextAsk(Instant now) =>
        _askedAt + (now < Until && !_sent.ContainsKey(_nextAsk - 1) ? Counted.Heartbeat : Counted.Heartbeat / 4);

    /// <summary>Makes the next request due at once.</summary>
    public void AskSoon() => _askedAt = Instant.Zero;

    public LeaseRequest Ask(Instant now, long epoch)
    {
        if (epoch != Epoch)
        {
            Epoch = epoch;
            Until = Instant.Zero;
            _sent.Clear();
        }

        _askedAt = now;
        var id = _nextAsk++;
        _sent[id] = now;
        _ = _sent.Remove(id - 64);
        return new LeaseRequest(epoch, id) { IsBack = _tookOver && !_extended && rules.AgentRestartsEndWithLease };
    }

    public void Answered(Instant now, LeaseResponse answer)
    {
        if (answer.Epoch == Epoch && _sent.Remove(answer.AskId, out var sent))
        {
            _shorter = answer.Length is { } length && length < configured.Lease.TotalMilliseconds && rules.LeaderCountsEpochsLease
                ? configured with { Lease = TimeSpan.FromMilliseconds(length) }
                : null;
            var until = sent + Counted.LeaseOfLeader;
            var back = _extended && (NoteRenewal(now, sent) >= Counted.Lease || !rules.KeepLongLeaseUntilSteady);
            Until = back ? until : Instant.Later(Until, until);
            _extended &= !back;
        }
    }

    /// <summary>
    /// Returns for how long each renewal has come before half of the last one had passed. An agent that has just started on a busy machine
    /// may still pause for longer than an ordinary lease.
    /// </summary>
    private TimeSpan NoteRenewal(Instant now, Instant sent)
    {
        if (_answeredAsk == Instant.Zero || now - _answeredAsk > Counted.Lease / 2)
        {
            _steadySince = now;
        }

        _answeredAsk = sent;
        return now - _steadySince;
    }

    /// <summary>
    /// Each start of the agent has its own range of request numbers, so that an answer to an earlier one is not taken for its own.
    /// </summary>
    public void StartLife(long life) => _nextAsk = (life * IdsPerStart) + 1;

    /// <summary>The start number of the agent that sent this request.</summary>
    public static long LifeOf(LeaseRequest ask) => ask.AskId / IdsPerStart;
}
