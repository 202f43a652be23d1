using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Sessions;

/// <summary>
/// Listens to all agents, and joins their notices into one <see cref="Gate"/>. Thread-safe. The gate is
/// <list type="bullet">
/// <item>open when an agent has named the writer of the highest term,</item>
/// <item>held while the agent of that writer asks for it, and</item>
/// <item>closed once any agent reports that term as over, or a later one without a writer.</item>
/// </list>
/// Within a cluster the term only grows, and a closed one never opens again. So an agent that lags cannot send sessions back to a former
/// leader.
/// </summary>
/// <param name="changed">Gets the gate before and after a change.</param>
internal sealed class ClusterTracker(
    SessionProxyOptions options,
    JobLocks jobs,
    Action<Gate, Gate> changed,
    CancellationToken stopping)
    : IDisposable
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<DnsEndPoint, AgentConnection> _links = new();
    private readonly ConcurrentDictionary<string, KnownServer> _servers = new();
    private readonly ConcurrentDictionary<NodeId, string> _ownersCertificates = new();
    private CancellationTokenSource _closing = new();
    private TaskCompletionSource _news = NewSignal();
    private volatile Authorities _authorities = new("");
    private volatile RemoteCertificateValidationCallback _isSource = (_, _, _, _) => false;
    private volatile SessionTerms _terms = new();
    private bool _changesDirection;
    private volatile Gate _gate = new("", 0, null, null, CancellationToken.None);

    public Gate Gate => _gate;

    public ICollection<AgentConnection> Links => _links.Values;

    public LeaderFates Fates { get; } = new();

    /// <summary>When an agent was last heard.</summary>
    public Instant HeardAt { get; private set; } = Instant.Zero;

    public Instant DrainSince { get; private set; }

    /// <summary>Completes at the next notice.</summary>
    public Task News => _news.Task;

    public void Start() => Connect(options.Agents);

    public KnownServer Server(string uuid) =>
        _servers.GetOrAdd(uuid, static known => new KnownServer(known));

    /// <summary>
    /// Passwords go only to a server with a certificate of the cluster, or with the one that its agent has named. A link's source is
    /// verified as the link verifies it.
    /// </summary>
    public SslClientAuthenticationOptions TlsFor(RouteTarget target)
    {
        if (target.IsSource())
        {
            return new SslClientAuthenticationOptions
            {
                TargetHost = target.Name,
                RemoteCertificateValidationCallback = _isSource,
            };
        }

        var serverName = $"{target.Node.Hex}.mysqlha";
        return Authorities.Verifying(serverName, shown => IsTrusted(shown, target.Node));
    }

    public long TermOf(AgentConnection link) => link.Notice is { } notice ? _terms.Of(notice.Route) : -1;

    public void Dispose() => _closing.Dispose();

    /// <summary>The agent that speaks for a server. Any agent does so for a link's source, and first the one that drains it.</summary>
    public AgentConnection? LinkOf(RouteTarget? node)
    {
        if (node is null)
        {
            return null;
        }

        if (node.IsSource())
        {
            return Links.MaxBy(link => (TermOf(link), link.Notice?.Route.Step > DrainStep.None));
        }

        if (_gate.Drain?.Agent is { } draining && draining.Notice?.Node == node.Node)
        {
            return draining;
        }

        return Links.FirstOrDefault(link => link.Notice?.Node == node.Node);
    }

    private static TaskCompletionSource NewSignal() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private bool IsTrusted(X509Certificate2 shown, NodeId node)
    {
        if (_authorities.Issued(shown, MysqldCertificate.Subject))
        {
            return true;
        }

        var fingerprint = shown.GetCertHashString(HashAlgorithmName.SHA256);
        return fingerprint == _ownersCertificates.GetValueOrDefault(node);
    }

    private void Connect(IEnumerable<DnsEndPoint> addresses)
    {
        foreach (var address in addresses.Where(a => !_links.ContainsKey(a)))
        {
            var link = new AgentConnection(address, options, Heard);
            if (_links.TryAdd(address, link))
            {
                _ = Task.Run(() => link.RunAsync(stopping), CancellationToken.None);
            }
        }
    }

    private void Heard(AgentConnection from)
    {
        lock (_lock)
        {
            var before = _gate;
            var gate = before;
            var wasOpen = before.IsOpen;
            if (from.Notice is not null)
            {
                HeardAt = Clock.Now;
            }

            if (from.Notice is { Route.Cluster: { Length: > 0 } cluster } notice && Follows(cluster))
            {
                if (cluster != gate.Cluster)
                {
                    gate = Replace(cluster, term: 0, leader: null);
                }

                gate = Follow(gate, notice);
            }

            var drain = DrainOf(gate);
            if (drain != gate.Drain)
            {
                DrainSince = Clock.Now;
                gate = gate with { Drain = drain };
            }

            Fates.Heard(gate, from.Notice, Clock.Now);
            _gate = gate;
            if (gate != before || gate.IsOpen != wasOpen)
            {
                changed(before, gate);
            }

            var news = Interlocked.Exchange(ref _news, NewSignal());
            news.SetResult();
        }
    }

    /// <summary>Another cluster is followed only when no agent of the present one is heard.</summary>
    private bool Follows(string cluster)
    {
        if (stopping.IsCancellationRequested)
        {
            return false;
        }

        var present = _gate.Cluster;
        if (cluster == present || present == "")
        {
            return true;
        }

        return Links.All(link => link.Notice?.Route.Cluster != present);
    }

    /// <summary>A hold ends with the connection to the agent that asked for it.</summary>
    private Drain? DrainOf(Gate gate)
    {
        var leader = LinkOf(gate.Leader);
        if (leader is not { Notice.Route: { Step: not DrainStep.None } route })
        {
            return null;
        }

        return TermOf(leader) == gate.Term
            ? new Drain(leader, route.Round, route.Step, route.Wait, route.Next)
            : null;
    }

    private Gate Follow(Gate gate, AgentNotice notice)
    {
        jobs.Heard(notice.Locks ?? []);
        var route = notice.Route;
        _terms.Heard(route);
        var term = _terms.Of(route);
        var source = route.Link?.Source;
        var isLaterTerm = term > gate.Term;
        var closesPresentTerm = term == gate.Term && route.Closed && source is null;
        if (isLaterTerm && source is not null && notice.SourceAuthority is { } pem)
        {
            _isSource = pem.Length > 0
                ? SourceTrust.Of(source.Name, pem)
                : (_, shown, _, _) => shown is not null;
        }

        if (isLaterTerm && (source ?? route.Writer) is { } writer)
        {
            gate = Replace(route.Cluster, term, writer);
        }
        else if (isLaterTerm || closesPresentTerm)
        {
            _changesDirection |= route.Link?.ChangesDirection == true;
            _ = _closing.CancelAsync();
        }

        // The role changes within a term. Other agents may learn of that later than the leader's.
        var knowsRole = isLaterTerm || notice.Node == gate.Leader?.Node || LinkOf(gate.Leader) is null;
        if (term == gate.Term && knowsRole)
        {
            gate = gate with { ReadOnly = route.ReadOnly };
        }

        LearnMembers(gate, notice);
        return gate;
    }

    private void LearnMembers(Gate gate, AgentNotice notice)
    {
        if (notice.OwnersCertificate.Length > 0)
        {
            _ownersCertificates[notice.Node] = notice.OwnersCertificate;
        }

        var members = notice.Members.Select(m => new DnsEndPoint(m.Host, m.HttpPort)).ToList();
        var isFromLeader = notice.Node == gate.Leader?.Node;
        if (isFromLeader)
        {
            Server(notice.ServerUuid).Committed(notice.Newest);
            foreach (var gone in _links.Keys.Except(members).Except(options.Agents))
            {
                _links[gone].IsDismissed = true;
                _ = _links.TryRemove(gone, out _);
            }
        }

        var lacksLeadersAgent = gate.LeadsToSource || LinkOf(gate.Leader) is null;
        if (isFromLeader || lacksLeadersAgent || gate.Closing.IsCancellationRequested)
        {
            if (notice.Authority != _authorities.Pem)
            {
                _authorities = new Authorities(notice.Authority);
            }

            Connect(members);
        }
    }

    private Gate Replace(string cluster, long term, RouteTarget? leader)
    {
        _ = _closing.CancelAsync();
        _closing = new CancellationTokenSource();
        if (leader is null)
        {
            _terms = new SessionTerms();
        }

        var involvesSource = _gate.LeadsToSource || leader?.IsSource() == true;
        var keepsCommits = cluster == _gate.Cluster && (_changesDirection || !involvesSource);
        _changesDirection = false;
        var lineage = keepsCommits ? _gate.Lineage : _gate.Lineage + 1;
        return new Gate(cluster, term, leader, Drain: null, _closing.Token) { Lineage = lineage };
    }
}
