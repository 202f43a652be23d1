using MySqlHa.Model;
using MySqlHa.Consensus;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>
/// How this node gets into a cluster: it founds one together with others, or joins an existing one. Also how members answer a node that
/// wants to join.
/// </summary>
internal sealed class ClusterJoin(NodeContext node) : NodePart
{
    private static readonly TimeSpan AskEvery = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan NewcomerFresh = TimeSpan.FromSeconds(3);

    /// <summary>How long a node that knows no cluster waits for peers that have not answered, before it helps to found one.</summary>
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(3);

    private readonly Founding _founding = new(node.Options);
    private readonly SortedDictionary<NodeId, (Newcomer Newcomer, Instant At)> _newcomers = [];
    private Instant _nextAsk = Instant.Zero;
    private Reason? _joining;

    /// <summary>What a node without a cluster waits for.</summary>
    public Reason Waiting => _joining ?? _founding.Waiting;

    public override Instant NextDeadline =>
        node.Raft is not null ? node.WaitsForTheLog ? _nextAsk : Instant.Never
        : node.Local.RemovedBecause.Length > 0 ? Instant.Never
        : IsFounding ? _founding.NextDeadline
        : node.Ring.KnownClusters switch
        {
            [] when PeersHadTime => _founding.NextDeadline,
            [] => node.StartedAt + PeerTimeout,
            [_] => _nextAsk,
            _ => Instant.Never, // the next gossip message causes a step anyway
        };

    private bool IsFounding => node.Local.Pledge is not null || node.Options.Standalone;

    /// <summary>
    /// Whether all configured peers had time to answer. One of them may know a cluster, and then no second one may be founded beside it. A
    /// member of this service group has named its cluster when it answered; one of another group may not yet have named the members that it
    /// knows.
    /// </summary>
    private bool PeersHadTime => node.Now - node.StartedAt >= PeerTimeout
        || node.Options.Seeds.All(s =>
            node.Gossip.Members.Any(m => (m.Address.Host, m.Address.RingPort) == s && node.Ring.IsOfThisGroup(m)));

    /// <summary>The next step towards a cluster, if this node has none.</summary>
    public override void BeforeRounds()
    {
        if (node.Raft is not null)
        {
            if (node.WaitsForTheLog)
            {
                Ask(node.Local.ClusterId);
            }
        }
        else if (node.Local.RemovedBecause.Length > 0)
        {
            // A removed node never joins again.
        }
        else if (IsFounding)
        {
            Found();
        }
        else
        {
            FoundOrJoin();
        }
    }

    /// <summary>Handles the messages of a node that founds a cluster together with this one.</summary>
    public void HandleFounding(NodeId from, PeerMessage message)
    {
        var local = node.Local;
        var pledged = node.Local.Pledge;
        switch (message)
        {
            case FoundingRequest ask when node.Raft is null && node.Ring.KnownClusters.Count == 0:
                var (changed, answer) = _founding.Asked(from, local, ask.Pledge);
                if (answer is not null)
                {
                    node.KeepLocal(changed);
                    node.Send(from, answer);
                }

                break;
            case FoundingPledged given when node.Raft is null:
                if (_founding.Pledged(from, local, given) is var completed && !ReferenceEquals(completed, local))
                {
                    node.KeepLocal(completed);
                }

                break;
            case FoundingDone done when node.Raft is null && done.Pledge.Members.Any(m => m.Id == node.Self)
                && done.Pledge.Members.Min(m => m.Id) == from:
                BecomeFounded(done.Pledge);
                break;
            case FoundingDropped dropped when node.Raft is null && pledged?.ClusterId == dropped.ClusterId
                && pledged.Members.Min(m => m.Id) == from:
                node.KeepLocal(local with { Pledge = null });
                break;
            case FoundingQuery how when local.ClusterId == how.ClusterId && pledged is not null:
                node.Send(from, new FoundingDone(pledged));
                break;
            case FoundingQuery how when pledged?.ClusterId != how.ClusterId:
                node.Send(from, new FoundingDropped(how.ClusterId));
                break;
        }
    }

    /// <summary>A node wants to join this node's cluster.</summary>
    public void Requested(NodeId from, JoinRequest ask)
    {
        if (node.Raft is not { } raft || ask.ClusterId != node.Local.ClusterId || ask.Newcomer.Info.Id != from
            || (node.Gossip.Find(from) is { } known && !node.Ring.IsOfThisGroup(known) && node.Options.Rules.JoinWithinGroup))
        {
            return;
        }

        if (node.IsMember(from))
        {
            _ = _newcomers.Remove(from);
            node.Send(from, Welcome(ask, votes: raft.Configuration.Voters.Contains(from)));
        }
        else if (node.IsController)
        {
            var invitedToVote = node.Greeter.InvitedToVote(ask.Newcomer.Info.Address);
            var newcomer = ask.Newcomer with
            {
                Info = ask.Newcomer.Info with { Votes = invitedToVote },
                AgentVersion = node.Gossip.Find(from)?.Facts.AgentVersion,
            };
            _newcomers[from] = (newcomer, node.Now);
            if (Refusal(newcomer) is { } refusal)
            {
                node.Send(from, new JoinRefused(node.Local.ClusterId, refusal));
            }
        }
    }

    /// <summary>Whether the node wants to join, and why it may not. Null: there is no recent request, or nothing prevents it.</summary>
    public (bool HasAsked, Reason? Refusal) RefusalOf(NodeId newcomer) =>
        _newcomers.TryGetValue(newcomer, out var asked) ? (true, Refusal(asked.Newcomer)) : (false, null);

    /// <summary>Nodes with a recent request to join.</summary>
    public IEnumerable<Newcomer> FreshNewcomers()
    {
        if (_newcomers.Count == 0)
        {
            return [];
        }

        foreach (var (id, (_, at)) in _newcomers.ToList())
        {
            if (node.Now - at > NewcomerFresh || node.IsMember(id))
            {
                _ = _newcomers.Remove(id);
            }
        }

        return _newcomers.Values.Select(n => n.Newcomer);
    }

    public void ForgetNewcomers() => _newcomers.Clear();

    public void Welcomed(JoinAccepted welcome)
    {
        if (node.Raft is not null || node.Local is not { ClusterId: "", RemovedBecause: "", Pledge: null }
            || node.Ring.KnownClusters is not [var known] || known != welcome.ClusterId)
        {
            return;
        }

        node.KeepLocal(node.Local with
        {
            ClusterId = welcome.ClusterId,
            ClusterSecret = welcome.Secret,
            Joined = true,
            Zone = welcome.Zone,
            Collation = welcome.Collation,
            Group = node.Options.Group.Group,
        });
        node.Log.Start(RaftPersistent.Initial);
        AnnounceCluster();
        node.Out.Event(EventCodes.Joined, $"this node joins cluster {welcome.ClusterId}");
    }

    public void Refused(JoinRefused refused)
    {
        if (node.Raft is null && node.Local.ClusterId.Length == 0 && _joining != refused.Why)
        {
            _joining = refused.Why;
            node.Out.Event(EventCodes.JoinRefused, refused.Why.Text);
        }
    }

    private void FoundOrJoin()
    {
        switch (node.Ring.KnownClusters)
        {
            case []:
                _joining = null;
                if (PeersHadTime)
                {
                    Found();
                }

                break;
            case [var cluster]:
                Ask(cluster);
                break;
            case var several:
                _joining = new Reason(
                    ReasonCodes.TwoClusters,
                    $"the ring holds two clusters of this group, so this node joins neither: {string.Join(", ", several)}");
                break;
        }
    }

    private void Found()
    {
        var (local, messages, founded) =
            _founding.Run(node.Now, node.Local, node.Options.Standalone ? [node.Gossip.Self] : node.Gossip.Members);
        if (!ReferenceEquals(local, node.Local))
        {
            node.KeepLocal(local);
        }

        foreach (var (to, message) in messages)
        {
            node.Send(to, message);
        }

        if (founded is not null)
        {
            BecomeFounded(founded);
        }
    }

    private void BecomeFounded(Pledge pledge)
    {
        node.KeepLocal(node.Local with
        {
            Pledge = pledge,
            ClusterId = pledge.ClusterId,
            ClusterSecret = pledge.Secret,
            Zone = pledge.Zone is { } zone ? new ClusterZone(0, zone) : null,
            Collation = pledge.Zone is null ? null : SettingsRecord.UsualCollation,
            Group = node.Options.Group.Group,
        });
        node.Log.Found(ClusterState.Founded(pledge));
        AnnounceCluster();
        node.Out.Event(
            EventCodes.Founded,
            $"cluster {pledge.ClusterId} is founded with {string.Join(", ", pledge.Members.Select(m => $"{m.Name} ({m.Address.Host})"))}");
    }

    /// <summary>Tells the other nodes by gossip which cluster this node belongs to.</summary>
    private void AnnounceCluster()
    {
        var options = node.Options;
        node.Gossip.SetFacts(node.Now, new MemberFacts(options.Group.Group, options.Name, node.Local.ClusterId, options.AgentVersion));
        node.ReportSoon();
    }

    private void Ask(string cluster)
    {
        if (node.Now < _nextAsk)
        {
            return;
        }

        _nextAsk = node.Now + AskEvery;
        _joining ??= new Reason(ReasonCodes.Joining, $"this node asks to join cluster {cluster}");
        var hasData = node.Raft is null && (node.Options.Adopts || node.Mysqld.State != MysqldState.Absent);
        var ask = new JoinRequest(cluster, new Newcomer(new MemberInfo(node.Self, node.Options.Name, node.Options.Address), hasData));
        foreach (var member in node.Gossip.Members.Where(m => m.Status == MemberStatus.Alive && m.Facts.ClusterId == cluster))
        {
            node.Send(member.Id, ask);
        }
    }

    /// <summary>The answer to a member that has lost its record of the cluster.</summary>
    private PeerMessage Welcome(JoinRequest ask, bool votes) =>
        ask.Newcomer.HasData
            ? new JoinRefused(node.Local.ClusterId, new Reason(
                ReasonCodes.DataWithoutRecord, "this member has MySQL data, but its record of the cluster is "
                + "lost: empty its data directory completely, and it joins as a new node"))
        : votes && node.Options.Rules.RefuseForgetfulVoters
            ? new JoinRefused(node.Local.ClusterId, new Reason(
                ReasonCodes.VoteWithoutRecord, "this member votes, but its record of the cluster, with its "
                + "votes and acknowledgements, is lost: empty its data directory, including node-id, and it joins as a new node"))
        : new JoinAccepted(node.Local.ClusterId, node.Local.ClusterSecret) { Zone = node.Local.Zone, Collation = node.Local.Collation };

    private Reason? Refusal(Newcomer newcomer) => ControllerPolicy.JoinRefusal(node.Observer.Observe(), newcomer);
}
