using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>
/// The membership of the ring by gossip: SWIM with Lifeguard, as a pure state machine. The caller steps it on each message, ticks it at
/// <see cref="NextDeadline"/>, and then does what <see cref="TakeOutput"/> returns. Calls with a time before the last one count as at the
/// last one.
/// </summary>
/// <remarks>
/// Deadlines count only the time in which this node was running. If a step comes later than one probe timeout after its deadline, the node
/// was suspended (a stopped process, a frozen machine): answers of the others are still unread, and its own silence is not theirs.
/// </remarks>
public sealed class Swim
{
    /// <summary>Up to this many unknown members at once are spread as separate updates.</summary>
    private const int Crowd = 32;

    private readonly SwimOptions _options;
    private readonly Random _random;
    private readonly BroadcastQueue _rumours = new();
    private readonly List<MemberChange> _changes = [];
    private readonly SortedSet<(string Host, int Port)> _seeds = [];
    private readonly LocalHealth _health;
    private readonly LocalMember _oneself;
    private readonly MemberTable _table;
    private readonly Outbox _outbox;
    private readonly Prober _prober;
    private readonly ProbeRelays _relays;

    /// <summary>Awake time: the caller's time minus <see cref="_slept"/>.</summary>
    private Instant _now;
    private TimeSpan _slept;
    private Instant _nextGossip;
    private Instant _nextRejoin;
    private Instant _nextExchange;
    private TimeSpan _pace; // the interval between comparisons: reset after a difference, then doubled up to the maximum
    private Instant _nextMeeting;
    private Instant _nextSweep;
    private (long Version, int Seeds, ImmutableArray<(string Host, int Port)> Missing) _missing = (-1, 0, []);

    /// <param name="self">
    /// This node's record, with the status alive. Incarnation 0 also works after a restart. An invalid field causes an
    /// <see cref="ArgumentException"/>.
    /// </param>
    public Swim(MemberRecord self, SwimOptions options, Random random, Instant now)
    {
        Check(MemberLimits.Problem(self), nameof(self));
        Check(self.Status == MemberStatus.Alive ? null : $"status {self.Status} is not alive", nameof(self));
        _options = options.Validated();
        _random = random;
        _now = now;
        _health = new LocalHealth(options.MaxHealthScore);
        _oneself = new LocalMember(self, _rumours, _changes);
        _table = new MemberTable(_oneself, options, _rumours, _changes);
        _outbox = new Outbox(_oneself, _table, _rumours, options);
        _relays = new ProbeRelays(_outbox, options);

        // A random start, so that nodes which start together do not probe at the same time.
        _prober = new Prober(_table, _outbox, _health, options, random, now + (options.Period * random.NextDouble()));
        _nextGossip = now + options.GossipPeriod;
        _nextRejoin = now;
        _nextSweep = now + options.Period;
        _nextExchange = now + (options.ExchangePeriod * (0.5 + random.NextDouble()));
        _pace = TimeSpan.FromDays(1);
        _rumours.Add(_oneself.Update);
    }

    /// <summary>All known members, this node included, sorted by id.</summary>
    public IReadOnlyCollection<MemberRecord> Members => _table.All;

    public MemberRecord Self => _oneself.Record;

    /// <summary>The member's record; null if the member is unknown.</summary>
    public MemberRecord? Find(NodeId id) => id == _oneself.Id ? _oneself.Record : _table.Find(id)?.Record;

    /// <summary>Lifeguard's local health: 0 is healthy, <see cref="SwimOptions.MaxHealthScore"/> worst.</summary>
    public int HealthScore => _health.Score;

    /// <summary>When <see cref="Tick"/> must be called next.</summary>
    public Instant NextDeadline => NextAwake + _slept;

    /// <summary>
    /// The next deadline in awake time. It is never before the last step, so work that this step made due (an update, or an accusation that
    /// shortens a suspicion) does not count as late.
    /// </summary>
    private Instant NextAwake
    {
        get
        {
            var next = Instant.Earlier(_relays.NextDeadline, _rumours.IsEmpty || _table.Size == 1 ? Instant.Never : _nextGossip);
            if (!_oneself.HasLeft)
            {
                next = Earliest(next, _prober.NextDeadline, _table.NextSuspicionEnd, _nextRejoin, _nextExchange, _nextSweep);
            }

            return Instant.Later(next, _now);
        }
    }

    /// <summary>
    /// Adds addresses at which to find the ring, at most 256. A seed is pinged whenever no living member is known at its address. Throws
    /// <see cref="ArgumentException"/> for an invalid address.
    /// </summary>
    public void AddSeeds(IEnumerable<(string Host, int Port)> seeds)
    {
        foreach (var seed in seeds)
        {
            Check(MemberLimits.ProblemOfHost(seed.Host) ?? MemberLimits.ProblemOfPort("port", seed.Port), nameof(seeds));
            var full = _seeds.Count == MemberLimits.Seeds && !_seeds.Contains(seed);
            Check(full ? $"more than {MemberLimits.Seeds} seeds" : null, nameof(seeds));
            _ = _seeds.Add(seed);
        }

        _nextRejoin = _now;
    }

    /// <summary>Pings an unknown address once. If an agent of this ring runs there, it learns about this node and answers.</summary>
    public void Greet(Instant now, (string Host, int Port) address)
    {
        Check(MemberLimits.ProblemOfHost(address.Host) ?? MemberLimits.ProblemOfPort("port", address.Port), nameof(address));
        Wake(now);
        if (!_oneself.HasLeft)
        {
            _outbox.PingAddress(address);
        }
    }

    public void Tick(Instant now)
    {
        Wake(now);
        _relays.Tick(_now);
        if (!_oneself.HasLeft)
        {
            _table.EndSuspicions(_now);
            _prober.Tick(_now);
            Rejoin();
            ExchangeWithRandomMember();
            if (_nextSweep <= _now)
            {
                _nextSweep = _now + _options.Period;
                _table.Sweep(_now);
            }
        }

        Gossip();
    }

    public void StepDatagram(Instant now, (string Host, int Port) from, GossipMessage message)
    {
        Wake(now);
        var knew = _table.Find(message.Sender) is { IsLiving: true };
        foreach (var update in message.Updates)
        {
            Apply(update);
        }

        if (message.Sender == _oneself.Id || MemberLimits.ProblemOfHost(from.Host) is not null)
        {
            return; // this node pinged itself as a seed, or another node has its id; the updates were applied above
        }

        switch (message)
        {
            case Ping ping:
                _outbox.Ack(from, ping, ping.Updates.FirstOrDefault(u => u.Record.Id == ping.Sender)?.Record);
                break;
            case Ack ack:
                _prober.OnAck(ack);
                _relays.OnAck(ack);
                break;
            case Nack nack:
                _prober.OnNack(nack);
                break;
            case PingRequest request when request.Target != _oneself.Id:
                _relays.Begin(_now, from, request);
                break;
            default:
                break; // The updates were applied above.
        }

        // A new member, or one that is back, has a table of its own, so tables are compared with it; this is how the halves of a healed
        // ring meet. One comparison per period is enough, because hundreds of members would all send the same table.
        if (!knew && !_oneself.HasLeft && _nextMeeting <= _now && _table.Find(message.Sender) is { IsLiving: true })
        {
            _nextMeeting = _now + _options.Period;
            _outbox.Compare(message.Sender);
        }
    }

    /// <param name="from">The node at the other end of the connection.</param>
    public void StepExchange(Instant now, NodeId from, StateExchange message)
    {
        Wake(now);

        // For a node that joins a large ring alone, every member is new. That is no news for the ring, and spreading it would take minutes.
        var strangers = message.Members.Count(m => Find(m.Id) is null);
        var news = strangers <= Crowd || strangers <= _table.Size;
        var held = _table.Version;
        foreach (var record in message.Members)
        {
            Apply(new MemberUpdate(record, record.Status is MemberStatus.Alive ? record.Id : from), news);
        }

        if (from == _oneself.Id)
        {
            return;
        }

        var differs = _table.Version != held || message.Kind == ExchangeKind.Difference;
        switch (message.Kind)
        {
            case ExchangeKind.Compare:
                differs |= _outbox.Difference(from, message.Sums);
                break;
            case ExchangeKind.Difference:
                _outbox.SendRemaining(from, message);
                break;
            default:
                break; // An answer's records were applied above.
        }

        // Gossip has missed something, and perhaps more, so the next comparison comes sooner. This way a large ring whose members join by
        // the hundred converges in seconds.
        if (differs && _table.Size > Crowd)
        {
            _pace = _options.RejoinPeriod;
            _nextExchange = Instant.Earlier(_nextExchange, _now + _pace);
        }
    }

    /// <summary>Announces new facts about this node. Throws <see cref="ArgumentException"/> if a fact is invalid.</summary>
    public void SetFacts(Instant now, MemberFacts facts)
    {
        Check(MemberLimits.Problem(facts), nameof(facts));
        Wake(now);
        _oneself.SetFacts(facts);
        _table.LocalMemberChanged();
    }

    /// <summary>
    /// Leaves the ring. The other members treat this node as departed until a later run of its agent refutes that. This node stops probing,
    /// but still answers.
    /// </summary>
    public void Leave(Instant now)
    {
        Wake(now);
        _oneself.Leave();
        _table.LocalMemberChanged();
        _nextGossip = _now; // The process may end soon.
        Gossip();
    }

    /// <summary>Returns the output collected since the last call.</summary>
    public SwimOutput TakeOutput() => _outbox.Take(_changes);

    private void Apply(MemberUpdate update, bool news = true)
    {
        if (update.Record.Id != _oneself.Id)
        {
            _table.Apply(_now, update, news);
            return;
        }

        if (_oneself.Apply(update, _table.NameOf))
        {
            _health.Degrade(1);
        }

        _table.LocalMemberChanged();
    }

    private void Gossip()
    {
        var living = _table.Living;
        if (_nextGossip > _now || _rumours.IsEmpty || living.Count == 0)
        {
            return;
        }

        _nextGossip = _now + _options.GossipPeriod;
        for (var told = 0; told < Math.Min(_options.Fanout, living.Count); told++)
        {
            _outbox.News(living[_random.Next(living.Count)]);
        }
    }

    private void Rejoin()
    {
        if (_nextRejoin > _now)
        {
            return;
        }

        _nextRejoin = _now + _options.RejoinPeriod;
        var confirmed = _table.Gone.Where(m => m.Record.Status == MemberStatus.Confirmed).Select(m => m.Record).ToImmutableArray();
        if (!confirmed.IsEmpty)
        {
            _outbox.Ping(confirmed[_random.Next(confirmed.Length)], _outbox.NextSequence());
        }

        var missing = MissingSeeds();
        _random.Shuffle(missing);

        // Without other members, all seeds are asked; otherwise one, so that separate rings find each other too.
        foreach (var seed in missing.Take(_table.Living.Count == 0 ? MemberLimits.Seeds : 1))
        {
            _outbox.PingAddress(seed);
        }
    }

    /// <summary>The seeds at which no living member is known. The result is cached until the table or the seeds change.</summary>
    private (string Host, int Port)[] MissingSeeds()
    {
        if (_missing.Version != _table.Version || _missing.Seeds != _seeds.Count)
        {
            var known = _table.Living.Append(_oneself.Record).Select(m => m.Gossip).Where(_seeds.Contains).ToHashSet();
            _missing = (_table.Version, _seeds.Count, [.. _seeds.Where(s => !known.Contains(s))]);
        }

        return [.. _missing.Missing];
    }

    private void ExchangeWithRandomMember()
    {
        if (_nextExchange > _now)
        {
            return;
        }

        var alive = _table.Living.Where(m => m.Status == MemberStatus.Alive).ToImmutableArray();
        var longest = _options.ExchangePeriod * Math.Ceiling(Math.Log2(Math.Max(1, _table.Size / 32.0)) + 1);
        var next = _pace < longest ? _pace : longest;
        _nextExchange = _now + next;
        _pace = next * 2;
        if (!alive.IsEmpty)
        {
            _outbox.Compare(alive[_random.Next(alive.Length)].Id);
        }
    }

    /// <summary>Advances the awake time, which excludes the time in which this node was suspended.</summary>
    private void Wake(Instant now)
    {
        var next = NextAwake;
        var awake = now - _slept;
        if (next != Instant.Never && awake - next > _options.ProbeTimeout)
        {
            _slept += awake - next;
            awake = next;
            _health.Degrade(1);
        }

        _now = Instant.Later(_now, awake);
    }

    private static Instant Earliest(params ReadOnlySpan<Instant> instants)
    {
        var earliest = Instant.Never;
        foreach (var instant in instants)
        {
            earliest = Instant.Earlier(earliest, instant);
        }

        return earliest;
    }

    private static void Check(string? problem, string parameter)
    {
        if (problem is not null)
        {
            throw new ArgumentException($"gossip: {problem}", parameter);
        }
    }
}
