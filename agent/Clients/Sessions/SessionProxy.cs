using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>All sessions of one proxy: accepts them, drains them when the leader asks (R20), and reports on them.</summary>
public sealed class SessionProxy : IDisposable
{
    /// <summary>The period of reports, and of all work that time alone makes due.</summary>
    public static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(1);

    /// <summary>Keeps a report short, however many sessions are in the way of a switchover.</summary>
    private const int MostNamed = 5;

    /// <summary>See <see cref="AgentQuestions.PrepareFollowers"/>. It is rare, because it only saves time after a crash.</summary>
    private static readonly TimeSpan FollowersEvery = TimeSpan.FromMinutes(1);

    /// <summary>Code that came and went since the last index counts against the next statements, so an idle proxy asks too.</summary>
    private static readonly TimeSpan IdleIndexEvery = TimeSpan.FromMinutes(1);

    /// <summary>Time alone can settle a session, so a drain looks again about twelve times in the shortest hold.</summary>
    private static readonly TimeSpan DrainCheck = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan LibrariesEvery = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan GreetingTimeout = 3 * Heartbeat;

    /// <summary>For so long a leaving proxy closes only sessions that a pool is checking, so no application sees it.</summary>
    private static readonly TimeSpan PoolTime = TimeSpan.FromSeconds(10);

    /// <summary>Spares frequent logins the exchange of the password. A longer time keeps it in memory for longer.</summary>
    private static readonly TimeSpan PasswordMemory = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<uint, ProxySession> _sessions = new();
    private readonly CancellationTokenSource _ends = new();
    private readonly Lock _reporting = new();
    private readonly Guid _run = Guid.NewGuid();
    private volatile ProxyReport _report;
    private volatile bool _wasActive;
    private int _clients;
    private long _beats;
    private Instant _followersDue = Instant.Zero;
    private Instant _stopAt = Instant.Never;
    private Instant _librariesDue = Instant.Zero;
    private string? _replacedLibraries;

    public SessionProxy(SessionProxyOptions options)
    {
        Options = options;
        Jobs = new JobLocks(_run, SendReports, LockLost);
        Cluster = new ClusterTracker(options, Jobs, GateChanged, _ends.Token);
        Agents = new AgentQuestions(Cluster);
        _report = Report();
        Cluster.Start();
    }

    public SessionProxyOptions Options { get; }

    internal ClusterTracker Cluster { get; }

    internal AgentQuestions Agents { get; }

    internal JobLocks Jobs { get; }

    /// <summary>See <see cref="ClientLogin.Accepted"/>.</summary>
    internal ShortCache<(string User, IPAddress? From), byte[]> Passwords { get; } = new(PasswordMemory);

    internal FreeLinks FreeLinks { get; } = new();

    internal SessionDefaults Defaults { get; } = new();

    internal SessionCounters Counters { get; } = new();

    internal LoginQueue Turns { get; } = new();

    internal LoginPatience Patience { get; } = new(TimeProvider.System);

    /// <summary>Set by a session that has done its part of a drain.</summary>
    public Wakeup Settled { get; private set; } = new();

    /// <summary>The leader's last greeting, from which clients learn its version.</summary>
    public Greeting? Greeting { get; set; }

    public bool IsStopping { get; private set; }

    /// <summary>R23: the proxy's machine is about to reboot. It accepts no more clients, and will <see cref="Stop"/>.</summary>
    public bool IsLeaving => _stopAt != Instant.Never;

    public int Clients => Volatile.Read(ref _clients);

    private IEnumerable<Attachment> Attachments =>
        _sessions.Select(s => s.Value.Attachment).OfType<Attachment>();

    internal ProxySession? Find(uint id) => _sessions.GetValueOrDefault(id);

    public void NoteActivity()
    {
        if (!_wasActive)
        {
            _wasActive = true;
        }
    }

    internal SessionClosedException NoLeader(string problem)
    {
        var seconds = Options.Wait.TotalSeconds;
        var cause = problem.Length > 0 ? $" ({problem})" : "";
        var text = $"No leader has served for {seconds:0.#} s{cause}; see 'mysqlha status'";
        return new(CloseReasons.NoLeader, SqlError.Of(SqlError.Shutdown, state: null, text));
    }

    public async ValueTask<Greeting> GreetingAsync()
    {
        var deadline = Clock.Now + Options.Wait;
        var problem = "";
        while (Greeting is null)
        {
            if (Clock.Now >= deadline)
            {
                throw NoLeader(problem);
            }

            var news = Cluster.News;
            try
            {
                using var timeout = new CancellationTokenSource(GreetingTimeout);
                if (Cluster.Gate.Leader is { } leader)
                {
                    using var link = await BackendConnection.ConnectAsync(leader, SessionThread.LeastUsed, timeout.Token);
                    Greeting ??= link.Greeting;
                }
            }
            catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
            {
                problem = e.Message;
            }

            if (Greeting is null)
            {
                await news.WaitAsync(Heartbeat).WithoutThrowing();
            }
        }

        return Greeting;
    }

    public async Task AcceptAsync(Socket listener, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                var client = await listener.AcceptAsync(stopping);
                var isTooMany = Interlocked.Increment(ref _clients) > Options.MostClients;
                _ = Task.Run(() => ServeAsync(client, isTooMany), CancellationToken.None);
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                // The process may be out of files.
                await Task.Delay(DrainCheck, CancellationToken.None);
            }
        }
    }

    /// <summary>Call it once in each <see cref="Heartbeat"/>.</summary>
    public void Beat()
    {
        WatchMachine();
        _report = Report() with { Replaced = _replacedLibraries };
        SendReports();
        Wake(Attachments.Where(a => a.NeedsTending || !Cluster.Gate.IsOpen));
        ClientOrigin.NameAgain(this, Attachments, ++_beats);
        Passwords.RemoveExpired();
        Defaults.Beat();
        FreeLinks.Beat();
        Agents.Accounts.RemoveExpired();
        if (Cluster.Gate is { IsOpen: true } gate)
        {
            Jobs.Expire(gate.Term, Cluster.HeardAt);
        }

        if (_wasActive)
        {
            _wasActive = false;
            _ = Task.Run(UpdateAsync);
        }
        else if (Cluster.Gate.IsOpen && Clock.Now - Agents.CodeAt > IdleIndexEvery)
        {
            _ = Agents.UpdateCodeAsync();
        }
    }

    /// <summary>Closes each session at the end of its transaction.</summary>
    public void Stop()
    {
        IsStopping = true;
        Wake(Attachments);
    }

    public void Dispose()
    {
        _ends.Cancel();
        _ends.Dispose();
        Cluster.Dispose();
    }

    private static void Wake(IEnumerable<Attachment> attachments)
    {
        foreach (var attachment in attachments)
        {
            attachment.Wake();
        }
    }

    private static bool HasLongTransaction(ProxySession session) =>
        session.Attachment is { Obstacle: null, State: { RisksTransaction: true } state }
        && Clock.Now - state.TransactionSince >= SessionRoute.ShortHold;

    private bool AnnouncesOwnReboot(AgentConnection link) =>
        link.Notice is { Route.Reboots: true } notice && notice.Node.Hex == Options.Node;

    private void LockLost(LockClaim lost)
    {
        foreach (var attachment in Attachments.ToList())
        {
            attachment.LockLost(lost);
        }
    }

    private void SendReports()
    {
        // With the lock, no agent gets an older round or older claims after newer ones.
        lock (_reporting)
        {
            foreach (var link in Cluster.Links)
            {
                link.Report(_report with { Locks = Jobs.Own });
            }
        }
    }

    private async Task UpdateAsync()
    {
        var hasAnswered = await Agents.UpdateAsync();
        if (!hasAnswered)
        {
            _wasActive = true;
        }
        else if (Clock.Now >= _followersDue)
        {
            _followersDue = Clock.Now + FollowersEvery;
            Agents.PrepareFollowers();
        }
    }

    private void WatchMachine()
    {
        if (!IsLeaving && Cluster.Links.Any(AnnouncesOwnReboot))
        {
            Options.Log("the machine is about to reboot, so each session is closed between two transactions");
            _stopAt = Clock.Now + PoolTime;
        }

        if (Clock.Now >= _stopAt)
        {
            Stop();
        }

        if (Options.Node.Length > 0 && Clock.Now >= _librariesDue)
        {
            _librariesDue = Clock.Now + LibrariesEvery;
            _replacedLibraries = ReplacedLibraries.Of(Environment.ProcessId);
        }
    }

    private ProxyReport Report()
    {
        var pinned = _sessions
            .Select(s => (Session: s.Value, s.Value.Attachment?.Obstacle))
            .Where(s => s.Obstacle is not null)
            .ToList();
        var open = _sessions.Values.Where(HasLongTransaction).ToList();
        var view = Counters.View(Options.Name, Options.Listen.Port, Clients, pinned.Count);
        var pinnedNames = pinned.Take(MostNamed).Select(s => $"{s.Session} ({s.Obstacle})");
        return new ProxyReport(_run, Options.Node, Round: 0, view, [.. pinnedNames])
        {
            Open = [.. open.Take(MostNamed).Select(session => $"{session}")],
            OpenCount = open.Count,
        };
    }

    private async Task ServeAsync(Socket socket, bool isTooMany)
    {
        var id = 0U;
        try
        {
            var thread = SessionThread.LeastUsed;
            using var client = thread.Adopt(socket);
            if (isTooMany)
            {
                var text = $"The proxy has its maximum of {Options.MostClients} clients already; raise its max-connections";
                client.Output.Whole(SqlError.Of(SqlError.TooManyConnections, null, text).Payload);
                await client.FlushAsync();
                return;
            }

            var isAdded = false;
            while (!isAdded)
            {
                id = (uint)RandomNumberGenerator.GetInt32(ProxySession.FirstId, int.MaxValue);
                isAdded = _sessions.TryAdd(id, new ProxySession(this, client, thread, id));
            }

            await _sessions[id].RunAsync();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            if (e is not (SocketException or IOException))
            {
                Options.Log($"a session failed: {e}");
            }
        }
        finally
        {
            socket.Dispose();
            _ = _sessions.TryRemove(id, out _);
            _ = Interlocked.Decrement(ref _clients);
            Settled.Set();
        }
    }

    private void GateChanged(Gate before, Gate gate)
    {
        if (gate.Drain is { } drain && drain != before.Drain)
        {
            var settled = new Wakeup();
            Settled = settled;
            _ = Task.Run(() => DrainAsync(drain, settled));
            return;
        }

        _ = Task.Run(() => FollowGateAsync(before, gate));
    }

    private async Task FollowGateAsync(Gate before, Gate gate)
    {
        Wake(Attachments);
        if (gate.Term == before.Term || gate.Leader is not { } leader)
        {
            return;
        }

        var role = leader.IsSource()
            ? "is the link's source"
            : $"leads epoch {SessionTerms.EpochOf(gate.Term)}";
        Options.Log($"{leader.Name} {role}");

        // Idle sessions follow too, so that they keep one of the server's connections, and KILL finds them.
        var limit = new ParallelOptions { MaxDegreeOfParallelism = LoginQueue.IdleAtOnce };
        await Parallel.ForEachAsync(
            Attachments, limit, (attachment, _) => new ValueTask(attachment.AttachSoonAsync()));
    }

    private async Task DrainAsync(Drain drain, Wakeup settled)
    {
        await using var timer = new Timer(_ => WakeUnsettled(), null, TimeSpan.Zero, DrainCheck);
        foreach (var (id, session) in _sessions.ToArray())
        {
            while (Cluster.Gate.Drain == drain && IsUnsettled(id, session))
            {
                await settled.WaitAsync();
            }
        }

        foreach (var link in Cluster.Links)
        {
            if (Cluster.Gate.Drain == drain && link.Notice?.Node == drain.Agent.Notice?.Node)
            {
                link.Round = drain.Round;
            }
        }

        SendReports();

        bool IsUnsettled(uint id, ProxySession session) =>
            _sessions.ContainsKey(id) && session.Attachment?.Drain.HasDone(drain) == false;

        void WakeUnsettled()
        {
            Wake(Attachments.Where(a => !a.Drain.HasDone(drain)));
            settled.Set();
        }
    }
}
