using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>
/// How new nodes found a cluster, once. Among the required number of nodes without a cluster, the one with the lowest id asks all of them
/// to pledge to exactly this set of members. When all have pledged, the cluster is founded. A node pledges to one set at a time, durably,
/// so two overlapping sets are never both founded.
/// </summary>
internal sealed class Founding(CoreOptions options)
{
    /// <summary>The pause between attempts. It trades the time until the cluster is founded for repeated messages.</summary>
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(200);

    /// <summary>Then the founder may choose another set. It trades patience with a slow member for the delay by a dead one.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private ImmutableSortedSet<NodeId> _pledged = [];
    private Instant _nextTry = Instant.Zero;
    private Instant _began = Instant.Never;
    private bool _disagrees;

    /// <summary>A member's agent would found the cluster without the settings of the adopted data.</summary>
    private bool _hasOlderAgent;

    /// <summary>What the node waits for.</summary>
    public Reason Waiting
    {
        get => _hasOlderAgent
            ? new(ReasonCodes.Founding,
                "the adopted data has settings that an older agent cannot begin with; upgrade the agents of all nodes")
            : field;
        private set;
    } = new(ReasonCodes.WaitingForQuorum, "this node is looking for the other members");

    public Instant NextDeadline => _nextTry;

    /// <summary>
    /// One round: returns the messages to send, and the new local record if it changed. Called until the cluster is founded.
    /// </summary>
    public (LocalRecord Local, ImmutableArray<(NodeId To, PeerMessage Message)> Messages, Pledge? Founded) Run(
        Instant now, LocalRecord local, IReadOnlyCollection<MemberRecord> members)
    {
        if (now < _nextTry)
        {
            return (local, [], null);
        }

        _nextTry = now + Retry;
        var unfounded = members
            .Where(m => m.Status == MemberStatus.Alive && IsOurs(m.Facts.Group) && m.Facts.ClusterId.Length == 0).ToList();
        if (local.Pledge is { } pledge)
        {
            return Founder(pledge) == options.Self ? CollectPledges(now, local, pledge) : QueryFounder(local, pledge);
        }

        if (options.CannotFound is { } why)
        {
            Waiting = new Reason(RequestCodes.Standby, $"this node can only join a cluster that exists, because {why}");
            return (local, [], null);
        }

        if (unfounded.Count == 1 && options.Seeds.IsEmpty && options.Voters > 1)
        {
            Waiting = new Reason(
                ReasonCodes.WaitsToBeAdded,
                $"this node waits to be added: run 'mysqlha add {options.Address.Host}' on a node of the cluster;"
                + $" or, for a new cluster, start {options.Voters - 1} more agents with --peer {options.Address.Host}");
            return (local, [], null);
        }

        if (unfounded.Count < options.Voters)
        {
            Waiting = new Reason(ReasonCodes.WaitingForQuorum, $"{unfounded.Count} of {options.Voters}: waiting for a quorum");
            return (local, [], null);
        }

        var adopters = unfounded.Where(m => m.Facts.Adopts).OrderBy(m => m.Facts.Name, StringComparer.Ordinal).ThenBy(m => m.Id).ToList();
        if (adopters.Count > 1)
        {
            var who = string.Join(" and ", adopters.Select(m => $"{m.Facts.Name} ({m.Address.Host})"));
            Waiting = new Reason(
                ReasonCodes.DataDiffers, $"{who} each bring data of their own (--adopt), but a cluster begins with one node's data:"
                + " move it away on all but one of them and start these without --adopt");
            return (local, [], null);
        }

        var chosen = unfounded.OrderByDescending(m => m.Facts.Adopts).ThenBy(m => m.Id).Take(options.Voters).OrderBy(m => m.Id).ToList();
        if (chosen[0].Id != options.Self)
        {
            Waiting = new Reason(
                ReasonCodes.WaitingForFounder,
                $"{unfounded.Count} of {options.Voters}: waiting for {chosen[0].Facts.Name} ({chosen[0].Address.Host})"
                + " to found the cluster" + (_disagrees ? "; give both nodes the same 'standby-of'" : ""));
            return (local, [], null);
        }

        var mine = new Pledge(
            options.NewClusterId, options.NewClusterSecret, [.. chosen.Select(m => new MemberInfo(m.Id, m.Facts.Name, m.Address))])
        {
            Adopter = adopters.Count == 1 ? adopters[0].Id : null,
            Group = options.Group.Group,
            StandbyOf = options.StandbyOf,
            Zone = options.Zone,
            Settings = options.AdoptedSettings,
        };
        _began = now;
        _pledged = [options.Self];
        return CollectPledges(now, local with { Pledge = mine }, mine);
    }

    /// <summary>Answers a founder. The pledge, in the returned record, has to be durable before the answer is sent.</summary>
    public (LocalRecord Local, PeerMessage? Answer) Asked(NodeId from, LocalRecord local, Pledge pledge)
    {
        _disagrees = pledge.StandbyOf != options.StandbyOf;

        // The founder may have old information about this node, from before a restart. It must neither ignore existing data of this node
        // nor wait for data that is gone, and the service group may have changed.
        var fits = (pledge.Group.Length == 0 || IsOurs(pledge.Group)) && pledge.Members.Any(m => m.Id == options.Self)
            && Founder(pledge) == from && pledge.Members.Length == options.Voters
            && (pledge.Adopter == options.Self) == options.Adopts
            && !_disagrees;
        if (!fits || (local.Pledge is { } mine && mine.ClusterId != pledge.ClusterId && Founder(mine) != from))
        {
            return (local, null);
        }

        if (pledge.Zone is null && !options.AdoptedSettings.IsEmpty)
        {
            _hasOlderAgent = true;
            return (local, null);
        }

        // A newer set by the same founder replaces its older one: it asks for one set at a time.
        var answer = new FoundingPledged(pledge.ClusterId) { Zone = options.Zone, Settings = options.AdoptedSettings };
        return (local with { Pledge = pledge }, answer);
    }

    /// <summary>R28: returns the record with what the member adds to the pledge. The adopter's data decides zone and settings.</summary>
    public LocalRecord Pledged(NodeId from, LocalRecord local, FoundingPledged given)
    {
        if (local.Pledge is not { } pledge || pledge.ClusterId != given.ClusterId)
        {
            return local;
        }

        _pledged = _pledged.Add(from);
        _nextTry = Instant.Zero;
        var adopts = from == pledge.Adopter;
        var zone = pledge.Zone is null || given.Zone is null ? null : adopts ? given.Zone : pledge.Zone;
        var settings = adopts ? given.Settings : pledge.Settings;
        return zone == pledge.Zone && SettingValues.Same(settings, pledge.Settings)
            ? local
            : local with { Pledge = pledge with { Zone = zone, Settings = settings } };
    }

    private (LocalRecord Local, ImmutableArray<(NodeId To, PeerMessage Message)> Messages, Pledge? Founded) CollectPledges(
        Instant now, LocalRecord local, Pledge pledge)
    {
        _pledged = _pledged.Add(options.Self);
        _began = _began == Instant.Never ? now : _began;
        var others = pledge.Members.Where(m => m.Id != options.Self).ToList();
        var missing = others.Where(m => !_pledged.Contains(m.Id)).ToList();
        _hasOlderAgent = pledge is { Zone: null, Settings.IsEmpty: false };
        if (missing.Count == 0 && !_hasOlderAgent)
        {
            return (local, [.. others.Select(m => (m.Id, (PeerMessage)new FoundingDone(pledge)))], pledge);
        }

        Waiting = new Reason(
            ReasonCodes.Founding,
            $"this node is founding the cluster; waiting for {string.Join(", ", missing.Select(m => m.Address.Host))}");
        if (now - _began > Timeout)
        {
            // Nothing was founded, and only this node could have founded it. So it may choose a new set, without members that are gone.
            _began = Instant.Never;
            _pledged = [];
            return (
                local with { Pledge = null }, [.. others.Select(m => (m.Id, (PeerMessage)new FoundingDropped(pledge.ClusterId)))], null);
        }

        return (local, [.. missing.Select(m => (m.Id, (PeerMessage)new FoundingRequest(pledge)))], null);
    }

    private (LocalRecord Local, ImmutableArray<(NodeId To, PeerMessage Message)> Messages, Pledge? Founded) QueryFounder(
        LocalRecord local, Pledge pledge)
    {
        var founder = Founder(pledge);
        Waiting = new Reason(
            ReasonCodes.Founding,
            $"this node agreed to found a cluster with {pledge.Members.Single(m => m.Id == founder).Address.Host};"
            + " waiting for its confirmation");
        return (local, [(founder, new FoundingQuery(pledge.ClusterId))], null);
    }

    private bool IsOurs(string group) => group == options.Group.Group || !options.Rules.FoundWithinGroup;

    private static NodeId Founder(Pledge pledge) => pledge.Members.Min(m => m.Id);
}
