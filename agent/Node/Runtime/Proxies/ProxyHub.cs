using System.Collections.Immutable;
using System.Net.WebSockets;
using MySqlHa.Auditing;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Sessions;
using Peer = MySqlHa.Sessions.MessageSocket<MySqlHa.Model.ProxyMessage, MySqlHa.Model.AgentMessage>;

namespace MySqlHa.Runtime;

/// <summary>The session proxies that are connected to this agent: tells them the route, and passes their reports to the core.</summary>
/// <param name="notes">Null: the audit is off.</param>
internal sealed class ProxyHub(
    NodeId self, ProxyAnswers answers, LeaderLifeTracker leading, NodeCertificate certificate, ProxyNotes? notes, Action<CoreInput> post)
{
    private const int MostNamed = 5;
    private const int LongestText = 200;
    private readonly Lock _lock = new();
    private readonly Lock _posting = new();
    private readonly Dictionary<Peer, ProxyReport?> _proxies = [];
    private readonly SuspectEvents _suspects = new();
    private ProxiesNoted _noted = ProxiesNoted.None;
    private SessionRoute _route = SessionRoute.None;
    private volatile ClusterState _state = ClusterState.Empty;
    private volatile MysqldStatus? _status;
    private LinkSource? _source;
    private bool _mayReconnect = true;
    private LeaderEnd _toldEnd;

    /// <summary>The node's proxy is told to close its sessions and to exit.</summary>
    public bool Reboots => _route.Reboots;

    /// <summary>How often it was told so.</summary>
    public int Closings { get; private set; }

    /// <summary>See <see cref="ClusterView.SessionsStarting"/>.</summary>
    public bool IsStarting { get; set; } = true;

    public List<ProxyReport> OfThisNode() => Reports().FindAll(r => r.Node == self.Hex);

    /// <summary>Called by the loop after each step.</summary>
    public void Follow(NodeCore core)
    {
        _state = core.State;
        _status = core.MysqldStatus;
        leading.Follow(core.MysqldWork);
        var route = core.SessionRoute;
        if (route != _route)
        {
            lock (_lock)
            {
                Closings += route.Reboots && !_route.Reboots ? 1 : 0;
                _route = route;
                _source = route.Link?.Source is null ? null : core.State.Link!.Source;
                Notify(_proxies.Keys, isNewRoute: true);
            }
        }

        TellEnd();
    }

    /// <summary>Called by the loop. Proxies learn of a leader's end before other agents do, and so before the next one serves.</summary>
    public void TellEnd()
    {
        var end = leading.End;
        if (end != _toldEnd)
        {
            _toldEnd = end;
            lock (_lock)
            {
                Notify(_proxies.Keys);
            }
        }
    }

    public ProxyView? AddTo(ProxyView? view)
    {
        var reports = Reports();
        return view is null ? null : view with
        {
            Sessions = Summed(reports.Where(r => r.Node == self.Hex)).FirstOrDefault(),
            Sidecars = _state.Current?.Leader == self ? [.. Summed(reports.Where(r => r.Node.Length == 0))] : [],
        };
    }

    /// <summary>Start it when the API listens. For one heartbeat, a switchover waits for the proxies of the agent's last run.</summary>
    public BackgroundJob Job()
    {
        Tell();
        return new("proxy-heartbeat", "send session proxies a heartbeat", () => SessionProxy.Heartbeat, Beat)
        {
            FirstDelay = SessionProxy.Heartbeat,
        };

        void Beat()
        {
            lock (_lock)
            {
                _mayReconnect = false;
                Notify(_proxies.Keys);
            }

            Tell();
        }
    }

    public async Task ServeAsync(WebSocket socket, Func<bool> isAllowed, CancellationToken stopping)
    {
        var peer = new Peer(socket, ProxyJson.Default.ProxyMessage, ProxyJson.Default.AgentMessage);
        lock (_lock)
        {
            _proxies[peer] = null;
            Notify([peer], isNewRoute: true);
        }

        try
        {
            Tell();
            await peer.RunAsync(message => Receive(peer, isAllowed() ? message : throw new IOException("the token was removed")), stopping);
        }
        finally
        {
            lock (_lock)
            {
                _ = _proxies.Remove(peer);
            }

            Tell();
        }
    }

    /// <summary>An old and a new version of one proxy may run at the same time.</summary>
    private static IEnumerable<SessionProxyView> Summed(IEnumerable<ProxyReport> reports)
    {
        static ImmutableSortedDictionary<string, long> Sum(IEnumerable<KeyValuePair<string, long>> counts) =>
            counts.GroupBy(c => c.Key, c => c.Value).ToImmutableSortedDictionary(g => g.Key, g => g.Aggregate((a, b) => a + b));

        return reports.GroupBy(r => r.View.Name, r => r.View).Select(same => same.Aggregate((a, b) => new SessionProxyView(
            a.Name, b.Port, a.Clients + b.Clients, a.Pinned + b.Pinned, a.Moved + b.Moved, Sum(a.Closed.Concat(b.Closed)),
            Sum(a.Interrupted.Concat(b.Interrupted)))));
    }

    /// <summary>Names the sessions that a switchover could cost an error; null: there are none.</summary>
    private static string? DescribeLosses(List<ProxyReport> reports)
    {
        var text = Sentence("Proxies would close these, whose state cannot move", r => r.Pinned, r => r.View.Pinned)
            + Sentence("These transactions may get error 1213", r => r.Open ?? [], r => r.OpenCount);
        return text.Length == 0 ? null : PlainText.OneLine($"{text}Use --grace to give them time");

        string Sentence(string subject, Func<ProxyReport, IEnumerable<string>> sessions, Func<ProxyReport, double> count)
        {
            var named = reports.SelectMany(sessions).Where(session => session?.Length <= LongestText).Take(MostNamed).ToList();
            var more = reports.Sum(count) - named.Count;
            return named.Count == 0 ? "" : $"{subject}: {string.Join("; ", named)}{(more > 0 ? $"; {more} more" : "")}. ";
        }
    }

    private void Receive(Peer peer, ProxyMessage message)
    {
        if (message.Suspect is { } suspect)
        {
            Publish(suspect);
            peer.Send(new AgentMessage { Call = message.Call, IsNoted = true });
            return;
        }

        if (message.Clients is var (server, clients))
        {
            foreach (var client in _state.Members.ContainsKey(server) ? clients.OfType<ProxiedClient>() : [])
            {
                notes?.Add(server, client);
            }

            return;
        }

        if (message.Report is not { } report)
        {
            _ = Task.Run(async () => peer.Send(await answers.AnswerAsync(message, _state, _route) with { Call = message.Call }));
            return;
        }

        lock (_lock)
        {
            var claimsChanged = _proxies[peer]?.Locks?.Version != report.Locks?.Version;
            _proxies[peer] = report;
            if (claimsChanged)
            {
                Notify(_proxies.Keys);
            }
        }

        Tell();
    }

    private void Publish(SuspectStatement suspect)
    {
        if (_suspects.Of(suspect, _state.Current?.Number ?? 0) is { } happened)
        {
            post(new EventRaised(happened));
        }
    }

    /// <summary>A proxy that knows this agent by two addresses reports twice.</summary>
    private List<ProxyReport> Reports()
    {
        lock (_lock)
        {
            return [.. _proxies.Values.OfType<ProxyReport>().DistinctBy(r => r.Run)];
        }
    }

    private void Notify(IEnumerable<Peer> peers, bool isNewRoute = false)
    {
        var (uuid, executed) = _status is { Writable: true } status ? (status.ServerUuid, status.Executed) : ("", GtidSet.Empty);
        var notice = new AgentNotice(
            self, _route, [.. _state.Members.Values.Select(m => m.Address)], certificate.Keys.AuthorityPem, certificate.Owners?.Hash ?? "",
            uuid, executed.UnbrokenEnd(uuid) ?? 0)
        {
            Locks = [.. _proxies.Values.Select(report => report?.Locks).OfType<LockClaims>()],
            SourceAuthority = isNewRoute && _source is not null ? _source.Authority ?? "" : null,
            Life = leading.At(BootClock.Now),
            Audits = notes is not null,
        };
        foreach (var peer in peers)
        {
            peer.Send(new AgentMessage { Notice = notice });
        }
    }

    /// <summary>The loop takes the first lock, so nothing may wait for its inbox with that one.</summary>
    private void Tell()
    {
        lock (_posting)
        {
            long? round;
            lock (_lock)
            {
                round = _mayReconnect ? 0 : _proxies.Values.Min(r => (long?)(r?.Round ?? 0));
            }

            var noted = new ProxiesNoted(round, DescribeLosses(Reports()));
            if (noted != _noted)
            {
                _noted = noted;
                post(noted);
            }
        }
    }
}
