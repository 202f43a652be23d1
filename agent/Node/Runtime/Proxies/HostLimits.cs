using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.Administration;
using MySqlHa.Auditing;
using MySqlHa.Connections;
using MySqlHa.Forwarding;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Sessions;

namespace MySqlHa.Runtime;

/// <summary>
/// The host limits of accounts on the forwarding ports. It asks the very server that a client is connected to, after the client came, so
/// neither a follower's lag nor an account of a moment ago matters, and that server's agent may be of any version. Thread-safe.
/// </summary>
/// <param name="accessTo">Null: the server is not known any more.</param>
/// <param name="notes">Gets the refused logins, which no server sees. Null: the audit is off.</param>
internal sealed class HostLimits(Func<RouteTarget, ServerAccess?> accessTo, RelayTls tls, ProxyNotes? notes) : IHostLimits, IAsyncDisposable
{
    private static readonly TimeSpan WatchEvery = TimeSpan.FromMilliseconds(500);

    /// <summary>The connection to a server is kept for so many milliseconds after its last client.</summary>
    private const long KeptIdle = 600_000;

    private readonly ConcurrentDictionary<RouteTarget, Server> _servers = new();

    public async Task<bool?> TellApartAsync(Passage passage) =>
        ServerOf(passage) is { } server && await server.HostsAsync() is { } hosts ? TellApart(hosts, passage) : null;

    public void Watch(Passage passage)
    {
        if (ServerOf(passage) is { } server)
        {
            server.Unread[passage] = null;
        }
    }

    public void Relay(Socket client, Socket server, Func<Passage> passage) =>
        _ = Task.Run(() => CheckedRelay.RunAsync(client, server, new RelayedLogin(this, tls, passage)));

    public BackgroundJob Job() => new("host-limits", "check the hosts of accounts", () => WatchEvery, WatchAll);

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers.Values)
        {
            await server.DisposeAsync();
        }
    }

    private static bool TellApart(ServerHosts hosts, Passage passage) => hosts.TellApart(passage.Client, hosts.SeenFor(passage.Proxy));

    private ServerAccess AccessTo(RouteTarget target) =>
        accessTo(target) ?? throw new AuthenticationException("the server is not known any more");

    private Server? ServerOf(Passage passage)
    {
        var target = passage.Target;
        if (!_servers.TryGetValue(target, out var server) && accessTo(target) is { } access)
        {
            server = _servers.GetOrAdd(target, new Server(access, () => accessTo(target)));
        }

        server?.UsedAt = Environment.TickCount64;
        return server;
    }

    private async Task<Admission?> AdmitAsync(Passage passage, string user)
    {
        var admission = ServerOf(passage) is { } server ? await server.AdmitAsync(passage, user) : null;
        if (admission is { SameAccount: false })
        {
            notes?.Add(passage.Target.Node, new ProxiedClient(0, $"{passage.Client}") { Refused = user });
        }

        return admission;
    }

    private void WatchAll()
    {
        foreach (var (target, server) in _servers)
        {
            if (!server.Unread.IsEmpty)
            {
                server.UsedAt = Environment.TickCount64;
                server.Watch();
            }
            else if (Environment.TickCount64 - server.UsedAt > KeptIdle && _servers.TryRemove(target, out _))
            {
                _ = server.RetireAsync();
            }
        }
    }

    /// <param name="renew">Returns the present access, for a server that has stopped accepting the former one.</param>
    private sealed class Server(ServerAccess access, Func<ServerAccess?> renew) : IAsyncDisposable
    {
        private readonly SharedQuery<ServerHosts?> _query = new();
        private volatile ServerAnswers _answers = new(access, () => CancellationToken.None);
        private volatile ServerHosts? _hosts;
        private Task _watching = Task.CompletedTask;

        /// <summary>The passages whose bytes pass unread, each with the name under which it was last admitted.</summary>
        public ConcurrentDictionary<Passage, string?> Unread { get; } = new();

        public long UsedAt { get; set; } = Environment.TickCount64;

        public Task<ServerHosts?> HostsAsync() => _query.NextAsync(async () =>
        {
            var hosts = await _answers.AskAsync(connection => ServerHosts.ReadAsync(connection, _hosts));
            if (hosts is null && renew() is { } present && present != _answers.Access)
            {
                _ = _answers.RetireAsync();
                _answers = new(present, () => CancellationToken.None);
            }

            _hosts = hosts ?? _hosts;
            return hosts;
        });

        public async Task<Admission?> AdmitAsync(Passage passage, string user)
        {
            if ((_hosts ?? await HostsAsync()) is not { } hosts)
            {
                return null;
            }

            var question = new AdmissionQuestion(user, $"{passage.Client}", $"{hosts.SeenFor(passage.Proxy)}");
            return await _answers.AskAsync(connection => ProxyQueries.AdmitAsync(connection, question, passesCertificate: true));
        }

        /// <summary>A server that hangs delays no other.</summary>
        public void Watch() => _watching = _watching.IsCompleted ? WatchAsync() : _watching;

        public Task RetireAsync() => _answers.RetireAsync();

        public ValueTask DisposeAsync() => _answers.DisposeAsync();

        /// <summary>A connection that is older than an account could still change to it. Those that keep their accounts stay.</summary>
        private async Task WatchAsync()
        {
            foreach (var (passage, _) in Unread.Where(unread => unread.Key.IsOver))
            {
                _ = Unread.TryRemove(passage, out _);
            }

            if (Unread.IsEmpty || await HostsAsync() is not { } hosts)
            {
                return;
            }

            var doubtful = Unread.Where(unread => unread.Key.Id is not null && TellApart(hosts, unread.Key)).ToList();
            if (doubtful.Count == 0 || await _answers.AskAsync(ServerHosts.UsersAsync) is not { } users)
            {
                return;
            }

            foreach (var (passage, admitted) in doubtful)
            {
                if (!users.TryGetValue(passage.Id!.Value, out var user))
                {
                    passage.Refuse();
                }
                else if (user.Length > 0 && user != admitted && await AdmitAsync(passage, user) is { } admission)
                {
                    Unread[passage] = user;
                    if (!admission.SameAccount)
                    {
                        passage.Refuse();
                    }
                }
            }
        }
    }

    private sealed class RelayedLogin(HostLimits limits, RelayTls tls, Func<Passage> passage) : IRelayedLogin
    {
        public IPAddress Client => passage().Client;

        public bool IsOver => passage().IsOver;

        public Task<Admission?> AdmitAsync(string user) => limits.AdmitAsync(passage(), user);

        public SslServerAuthenticationOptions TlsForClient() => tls.ForClient();

        public SslClientAuthenticationOptions TlsForServer(X509Certificate2? client) =>
            tls.ForServer(passage().Target, limits.AccessTo(passage().Target), client);
    }
}
