using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Sessions;

/// <summary>Listens to all agents, and joins their notices into one <see cref="Gate"/>. Thread-safe.</summary>
/// <param name="changed">Gets the gate before and after a change.</param>
internal sealed class ClusterWatch(SessionProxyOptions options, JobLocks jobs, Action<Gate, Gate> changed, CancellationToken stopping)
    : IDisposable
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<DnsEndPoint, AgentLink> _links = new();
    private readonly ConcurrentDictionary<string, KnownServer> _servers = new();
    private readonly ConcurrentDictionary<NodeId, string> _ownersCertificates = new();
    private CancellationTokenSource _closing = new();
    private TaskCompletionSource _news = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Authorities _authorities = new("");
    private volatile RemoteCertificateValidationCallback _isSource = (_, _, _, _) => false;
    private volatile SessionTerms _terms = new();
    private bool _changesDirection;
    private volatile Gate _gate = new("", 0, null, null, CancellationToken.None);

    public Gate Gate => _gate;

    public ICollection<AgentLink> Links => _links.Values;

    /// <summary>When an agent was last heard.</summary>
    public Instant HeardAt { get; private set; } = Instant.Zero;

    public Instant DrainSince { get; private set; }

    /// <summary>Completes at the next notice.</summary>
    public Task News => _news.Task;

    public void Start() => Connect(options.Agents);

    public KnownServer Server(string uuid) => _servers.GetOrAdd(uuid, static known => new KnownServer(known));

    /// <summary>
    /// Passwords go only to a server with a certificate of the cluster, or with the one that its agent has named. A link's source is
    /// verified as the link verifies it.
    /// </summary>
    public SslClientAuthenticationOptions TlsFor(RouteTarget target) => target.IsSource()
        ? new SslClientAuthenticationOptions { TargetHost = target.Name, RemoteCertificateValidationCallback = _isSource }
        : Authorities.Verifying(
            $"{target.Node.Hex}.mysqlha",
            shown => _authorities.Issued(shown, MysqldCertificate.Subject)
                || shown.GetCertHashString(HashAlgorithmName.SHA256) == _ownersCertificates.GetValueOrDefault(target.Node));

    public long TermOf(AgentLink link) => link.Notice is { } notice ? _terms.Of(notice.Route) : -1;

    public void Dispose() => _closing.Dispose();

    /// <summary>The agent that speaks for a server. Any agent does so for a link's source, and first the one that drains it.</summary>
    public AgentLink? LinkOf(RouteTarget? node) => node is null ? null
        : node.IsSource() ? Links.MaxBy(link => (TermOf(link), link.Notice?.Route.Step > DrainStep.None))
        : _gate.Drain?.Agent is { } draining && draining.Notice?.Node == node.Node ? draining
        : Links.FirstOrDefault(link => link.Notice?.Node == node.Node);

    private void Connect(IEnumerable<DnsEndPoint> addresses)
    {
        foreach (var address in addresses.Where(a => !_links.ContainsKey(a)))
        {
            var link = new AgentLink(address, options, Heard);
            if (_links.TryAdd(address, link))
            {
                _ = Task.Run(() => link.RunAsync(stopping), CancellationToken.None);
            }
        }
    }

    private void Heard(AgentLink from)
    {
        lock (_lock)
        {
            var (before, gate) = (_gate, _gate);
            var wasOpen = before.IsOpen;
            HeardAt = from.Notice is null ? HeardAt : Clock.Now;
            if (from.Notice is { Route.Cluster.Length: > 0 } notice && !stopping.IsCancellationRequested
                && (notice.Route.Cluster == gate.Cluster || gate.Cluster == "" || Links.All(l => l.Notice?.Route.Cluster != gate.Cluster)))
            {
                gate = Follow(gate.Cluster == notice.Route.Cluster ? gate : Replace(notice.Route.Cluster, 0, null), notice);
            }

            // A hold ends with the connection to the agent that asked for it.
            var drain = LinkOf(gate.Leader) is { Notice.Route: { Step: not DrainStep.None } route } leader
                && TermOf(leader) == gate.Term
                ? new Drain(leader, route.Round, route.Step, route.Wait, route.Next)
                : null;
            DrainSince = drain == gate.Drain ? DrainSince : Clock.Now;
            _gate = gate = drain == gate.Drain ? gate : gate with { Drain = drain };
            if (gate != before || gate.IsOpen != wasOpen)
            {
                changed(before, gate);
            }

            Interlocked.Exchange(ref _news, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }
    }

    private Gate Follow(Gate gate, AgentNotice notice)
    {
        jobs.Heard(notice.Locks ?? []);
        var route = notice.Route;
        _terms.Heard(route);
        var (term, source) = (_terms.Of(route), route.Link?.Source);
        if (term > gate.Term && source is not null && notice.SourceAuthority is { } pem)
        {
            _isSource = pem.Length > 0 ? SourceTrust.Of(source.Name, pem) : (_, shown, _, _) => shown is not null;
        }

        if (term > gate.Term && (source ?? route.Writer) is { } writer)
        {
            gate = Replace(route.Cluster, term, writer);
        }
        else if (term > gate.Term || (term == gate.Term && route.Closed && source is null))
        {
            _changesDirection |= route.Link?.ChangesDirection == true;
            _ = _closing.CancelAsync();
        }

        if (notice.OwnersCertificate.Length > 0)
        {
            _ownersCertificates[notice.Node] = notice.OwnersCertificate;
        }

        var members = notice.Members.Select(m => new DnsEndPoint(m.Host, m.HttpPort)).ToList();
        if (notice.Node == gate.Leader?.Node)
        {
            Server(notice.ServerUuid).Committed(notice.Newest);
            foreach (var gone in _links.Keys.Except(members).Except(options.Agents))
            {
                _links[gone].IsDismissed = true;
                _ = _links.TryRemove(gone, out _);
            }
        }

        var lacksLeadersAgent = gate.LeadsToSource || LinkOf(gate.Leader) is null;
        if (notice.Node == gate.Leader?.Node || lacksLeadersAgent || gate.Closing.IsCancellationRequested)
        {
            _authorities = notice.Authority == _authorities.Pem ? _authorities : new Authorities(notice.Authority);
            Connect(members);
        }

        return gate;
    }

    private Gate Replace(string cluster, long term, RouteTarget? leader)
    {
        _ = _closing.CancelAsync();
        _closing = new CancellationTokenSource();
        _terms = leader is null ? new SessionTerms() : _terms;
        var involvesSource = _gate.LeadsToSource || leader?.IsSource() == true;
        var keepsCommits = cluster == _gate.Cluster && (_changesDirection || !involvesSource);
        _changesDirection = false;
        return new Gate(cluster, term, leader, null, _closing.Token) { Lineage = _gate.Lineage + (keepsCommits ? 0 : 1) };
    }
}
