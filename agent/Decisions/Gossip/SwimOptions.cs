using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>
/// Times and sizes of gossip; <see cref="From"/> derives the times from the lease L. In an otherwise healthy ring of three, a dead member
/// is confirmed after at most 8 periods, or 4 L: up to 3 periods until a survivor probes it (each probes its two peers in random order), 1
/// period for the probe to fail, and 4 periods (SuspicionMult) to refute. With two survivors, the first probe comes after 0.7 periods on
/// average, so the mean is 2.9 L.
/// </summary>
public sealed record SwimOptions
{
    /// <summary>
    /// One member is probed each period. Default L/2; at least twice <see cref="ProbeTimeout"/>. A shorter period detects failures sooner.
    /// Each period costs every member a ping and an answer, about 600 bytes each.
    /// </summary>
    public required TimeSpan Period { get; init; }

    /// <summary>
    /// How long a direct answer may take before indirect probes begin. Default L/5; it should exceed nearly all round trips. A shorter
    /// timeout causes needless indirect probes on a slow network (three more datagrams). A longer one leaves them less time: Period −
    /// ProbeTimeout.
    /// </summary>
    public required TimeSpan ProbeTimeout { get; init; }

    /// <summary>
    /// How often pending updates are pushed, in addition to those that probes carry. Default L/10. A shorter period spreads updates sooner.
    /// Each push costs <see cref="Fanout"/> datagrams; nothing is sent if no update is pending.
    /// </summary>
    public required TimeSpan GossipPeriod { get; init; }

    /// <summary>
    /// How often one dead member and one seed that is not in the ring are pinged. Default L. This rejoins the halves of a healed partition,
    /// and costs up to two datagrams each time.
    /// </summary>
    public required TimeSpan RejoinPeriod { get; init; }

    /// <summary>
    /// How often the table is compared with a random member's over TCP, to repair what gossip missed. Default 10 L. Above 32 members it is
    /// multiplied by ceil(log2(n/32) + 1), and shortened after a comparison found a difference. Equal tables cost about one byte per
    /// member; differences are sent in parts of about 16 records, 200 bytes each.
    /// </summary>
    public required TimeSpan ExchangePeriod { get; init; }

    /// <summary>
    /// How many members are asked for an indirect probe, 1 to 16. More members tolerate more packet loss; each costs two datagrams per
    /// failing probe.
    /// </summary>
    public int IndirectProbes { get; init; } = 3;

    /// <summary>How many members receive each push of updates, 1 to 16.</summary>
    public int Fanout { get; init; } = 3;

    /// <summary>
    /// The shortest time to refute is SuspicionMult × max(1, log10 n) × Period. It applies after SuspicionMult − 2 more nodes suspect the
    /// member, or at once in a ring too small for that. 2 to 20. A smaller value confirms deaths sooner, but tolerates only shorter pauses.
    /// </summary>
    public int SuspicionMult { get; init; } = 4;

    /// <summary>
    /// The time to refute a single accuser, as a multiple of the shortest time. 1 to 20. A larger value protects against one slow accuser.
    /// </summary>
    public int SuspicionMaxMult { get; init; } = 6;

    /// <summary>
    /// Each member sends each update RetransmitMult × ceil(log10(n + 1)) times. 1 to 20. A larger value reaches more members of a lossy
    /// ring without a table exchange.
    /// </summary>
    public int RetransmitMult { get; init; } = 4;

    /// <summary>
    /// The maximum of Lifeguard's local health score, 0 to 16. Probing slows down by a factor of score + 1, so a larger value causes fewer
    /// accusations when this node itself is slow.
    /// </summary>
    public int MaxHealthScore { get; init; } = 8;

    /// <summary>
    /// The size limit of an encoded message: 1100 (two of the largest records and a header) to 60000. Keep it below the path's MTU, because
    /// one lost fragment loses the whole datagram.
    /// </summary>
    public int MaxDatagramBytes { get; init; } = 1200;

    /// <summary>
    /// A member that has been dead for this long counts as departed, and is forgotten after the same time again. Default 3 days. It can
    /// still return after a longer outage; it is only missing from the census meanwhile.
    /// </summary>
    public TimeSpan DepartedAfter { get; init; } = TimeSpan.FromDays(3);

    public static SwimOptions From(Timing timing) => new()
    {
        Period = timing.Lease / 2,
        ProbeTimeout = timing.Lease / 5,
        GossipPeriod = timing.Lease / 10,
        RejoinPeriod = timing.Lease,
        ExchangePeriod = timing.Lease * 10,
    };

    /// <summary>Shortest time that a suspect has to refute in a ring of <paramref name="members"/>.</summary>
    public TimeSpan SuspicionMin(int members) => Period * (SuspicionMult * Math.Max(1, Math.Log10(Math.Max(1, members))));

    /// <summary>How often one member sends one update.</summary>
    public int Transmissions(int members) => RetransmitMult * (int)Math.Ceiling(Math.Log10(members + 1));

    /// <summary>These options; throws <see cref="ArgumentException"/> naming the first key whose value is not allowed.</summary>
    public SwimOptions Validated()
    {
        Positive(nameof(ProbeTimeout), ProbeTimeout);
        Positive(nameof(GossipPeriod), GossipPeriod);
        Require(ProbeTimeout * 2 <= Period, nameof(Period), Period, $"must be at least twice the probe timeout of {ProbeTimeout}");
        Require(GossipPeriod <= Period, nameof(GossipPeriod), GossipPeriod, $"must be at most the period of {Period}");
        Require(RejoinPeriod >= Period, nameof(RejoinPeriod), RejoinPeriod, $"must be at least the period of {Period}");
        Require(ExchangePeriod >= Period, nameof(ExchangePeriod), ExchangePeriod, $"must be at least the period of {Period}");
        Within(nameof(IndirectProbes), IndirectProbes, 1, 16);
        Within(nameof(Fanout), Fanout, 1, 16);
        Within(nameof(SuspicionMult), SuspicionMult, 2, 20);
        Within(nameof(SuspicionMaxMult), SuspicionMaxMult, 1, 20);
        Within(nameof(RetransmitMult), RetransmitMult, 1, 20);
        Within(nameof(MaxHealthScore), MaxHealthScore, 0, 16);
        Within(nameof(MaxDatagramBytes), MaxDatagramBytes, 1100, 60000);
        var longest = SuspicionMin(MemberLimits.Members) * SuspicionMaxMult;
        Require(DepartedAfter > longest, nameof(DepartedAfter), DepartedAfter, $"must be longer than the longest suspicion, {longest}");
        return this;
    }

    private static void Positive(string key, TimeSpan value) =>
        Require(value > TimeSpan.Zero, key, value, "must be longer than zero");

    private static void Within(string key, int value, int least, int most) =>
        Require(value >= least && value <= most, key, value, $"must be within {least} to {most}");

    private static void Require(bool holds, string key, object value, string rule)
    {
        if (!holds)
        {
            throw new ArgumentException($"gossip.{char.ToLowerInvariant(key[0])}{key[1..]}: {value} {rule}");
        }
    }
}
