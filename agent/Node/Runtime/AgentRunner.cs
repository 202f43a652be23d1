using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using MySqlHa.Api;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Consensus;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Forwarding;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Notifications;
using MySqlHa.Sessions;
using MySqlHa.Supervision;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>
/// Runs one agent: checks the machine, adopts a running mysqld, starts the ring, the API and the loop, and leaves mysqld running at the
/// end.
/// </summary>
public static class AgentRunner
{
    private static readonly TimeSpan CertificatesEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RelayLogsEvery = TimeSpan.FromSeconds(0.2);
    private static readonly TimeSpan StoredCodeEvery = TimeSpan.FromSeconds(1);

    public static string Version { get; } =
        typeof(AgentRunner).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0] ?? "0";

    /// <summary>
    /// The options have passed <see cref="StartChecks"/>. Runs until cancelled: 0. Returns 1, with one sentence in the log, if the agent
    /// cannot start or must not continue.
    /// </summary>
    public static async Task<int> RunAsync(AgentOptions options, ILoggerFactory loggers, CancellationToken stopping)
    {
        var logger = loggers.CreateLogger("mysqlha");
        PoolThreads.AllowBlocking();
        if (!options.NeedsSystemCertificates)
        {
            SystemCertificates.Ignore();
        }

        try
        {
            Confinement.OfProcess = NodeConfinement.Choose(Environment.GetEnvironmentVariable(Confinement.Variable), options, logger);
            var life = await RunNodeAsync(options, logger, stopping);
            while (life.DiskFull)
            {
                NodeLog.WaitsForRoom(logger, options.Data);
                await DiskWatch.WaitForSpaceAsync(options.Data, stopping);
                NodeLog.HasRoom(logger, options.Data);
                life = await RunNodeAsync(options, logger, stopping);
            }

            return life.Code;
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            return 0;
        }
        catch (Exception e) when (e is StorageException or SupervisionException or RingKeyException or RingBindException
            or ApiListenException or ProxyListenException or RestoreRefusedException
            or IOException or UnauthorizedAccessException or FormatException)
        {
            NodeLog.CannotStart(logger, e.Message);
            return 1;
        }
    }

    private static async Task<(int Code, bool DiskFull)> RunNodeAsync(AgentOptions options, ILogger logger, CancellationToken stopping)
    {
        var files = OpenFiles.Raise(); // before the guard and mysqld are started, which inherit it
        var keys = RingKeys.Load(options.RingKeyPath);
        foreach (var directory in new[] { options.Data, options.StateDirectory, options.RunDirectory })
        {
            _ = Directory.CreateDirectory(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        using var log = RaftLogFile.Open(Path.Combine(options.StateDirectory, "raft"));
        if (log.TornTail is { } torn)
        {
            NodeLog.Recovered(logger, torn);
        }

        if (KeptLog.Unreadable(log.Kept) is { } unreadable)
        {
            throw new StorageException(
                $"{Path.Combine(options.StateDirectory, "raft")} was written by a later version than this agent ({Version}), "
                + $"which cannot read it ({PlainText.OneLine(unreadable)}). "
                + "Start the later version again on this node; nothing was changed");
        }

        var kept = KeptListeners(options);
        var self = NodeIdentity.LoadOrMake(Path.Combine(options.StateDirectory, "node-id"));
        var localFile = Path.Combine(options.StateDirectory, "local.json");
        var local = LoadLocal(localFile);
        RequireGroup(options, local);
        StandaloneCheck.Require(options, self, local, log.Kept);
        using var lease = new LeaseFile(Path.Combine(options.RunDirectory, "lease"));
        using var announced = new AnnouncedFile(Path.Combine(options.StateDirectory, "announced"));
        using var notes = new RestartNotes(lease, announced);
        using var disk = new SyncWatch(Path.Combine(options.StateDirectory, "sync-probe"), options.Timing, logger);
        using var guard = new GuardClient(
            options.RunDirectory, Path.Combine(options.Data, "guard.log"), options.Guard == GuardOwner.Agent, options.Timing, logger);
        local = local.WithConfigured(options.Mysqld);
        // The effect runner needs the loop, the loop needs the core, and the core needs what the runner finds. This object breaks the
        // cycle.
        var late = new DeferredLoop();
        var certificate = new CertificateKeeper(options, keys, late.MembersNames);
        await using var effects = new EffectRunner(options, self, late, () => late.Local(local), guard, certificate, logger);
        var (state, pid) = effects.Find(local.ClusterId);
        await StartPorts.RequireFreeAsync(options, mysqldRuns: state == MysqldState.Running, kept, stopping);
        if (state == MysqldState.Absent)
        {
            DiskWatch.RequireRoom(options.Data); // a node with data can make room by itself
        }

        // A running mysqld shows that its program works. Calling the program for its version would take a tenth of the lease.
        var binary = state == MysqldState.Running ? null : await MysqldBinary.InspectAsync(effects.Program, stopping);
        var adopted = AdoptedSettings.Of(options, effects.Adopts);
        if (effects.Adopts)
        {
            effects.RequireFit(binary!.Version);
        }

        var followed = await FollowedPrimary.FindAsync(options, local.ClusterId.Length == 0 ? binary : null, stopping);
        var server = binary?.VersionText ?? $"pid {pid}, taken over";
        var restored = new CoreRestored(log.Kept, local, state, lease.Read(BootClock.Now + options.Timing.Rest), pid, announced.Index);
        using var binlog = options.Proxy is { Binlog: { } port }
            ? ClientProxy.ListenForBinlog(options.Proxy.Listen, port, logger, kept)
            : null;
        var coreOptions = CoreOptionsOf(options, self) with
        {
            Adopts = effects.Adopts,
            Zone = adopted.Zone,
            AdoptedSettings = adopted.Settings,
            StandbyOf = followed.Root,
            CannotFound = followed.Ambiguity,
            BinlogPort = PortForPeers(binlog, options),
        };
        var core = new NodeCore(coreOptions, restored, new Random(BitConverter.ToInt32(RandomNumberGenerator.GetBytes(4))), BootClock.Now);
        var loop = new NodeLoop(core, log, localFile, notes, guard, disk, logger) { Effects = effects };
        late.Attach(loop, core);
        await using var ring = RingTransport.Start(
            new RingOptions(self, options.Listen, options.Ports.Ring, keys) { NameOf = node => loop.View.NameOf(node) }, loop, logger);
        loop.Ring = ring;
        await using var hosts = new HostLimits(
            target => effects.ProxyAnswers.AccessTo(target, late.State), new RelayTls(certificate));
        using var proxy = options.Proxy is { } settings
            ? ClientProxy.Start(
                ProxyOptionsOf(settings) with
                {
                    Self = self,
                    MostFiles = files,
                    LeaseRuns = () => loop.LeaseLeft > TimeSpan.Zero,
                    BinlogListener = binlog,
                    HostLimits = hosts,
                },
                logger, kept)
            : null;
        loop.Proxy = proxy;
        loop.Proxies = new ProxyHub(self, effects.ProxyAnswers, effects.Leading, certificate, loop.PostOrWait);
        var history = new TrendHistory(options.StateDirectory);
        await using var usage = new UsageWatch(options, effects, loop, history);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var living = RunLoopAsync(loop, logger, ends.Token);
        var watching = Task.WhenAll(
            new DiskWatch(options.Data, DiskWatch.Measure, effects.Reserve, loop.PostOrWait).RunAsync(logger, ends.Token),
            Watching.UntilCancelledAsync(
                "the kernel's kills for memory", OomKills.Every, () => effects.OomKills.Look(BootClock.Now), logger, ends.Token),
            SizeWatch.WatchAsync(options.MysqldDirectory, loop.PostOrWait, logger, ends.Token),
            disk.WatchAsync(loop.PostOrWait, ends.Token),
            ErrorLogWatch.WatchAsync(effects.ErrorLog, effects.Upkeep.ReopenErrorLog, logger, ends.Token),
            Watching.UntilCancelledAsync("the system's certificates", CertificatesEvery, SystemCertificates.Refresh, logger, ends.Token),
            Watching.UntilCancelledAsync(
                "the relay logs", RelayLogsEvery, () => effects.ProxyAnswers.Evidence.Keep(always: false), logger, ends.Token),
            Watching.UntilCancelledAsync("stored code", StoredCodeEvery, effects.ProxyAnswers.FollowCode, logger, ends.Token),
            hosts.RunAsync(logger, ends.Token),
            usage.RunAsync(logger, ends.Token),
            new MachineWatch(options, effects, loop).RunAsync(logger, ends.Token),
            new OwnJobWatch(effects, loop).RunAsync(logger, ends.Token),
            guard.WatchAsync(loop, ends.Token),
            effects.Upkeep.RunAsync(ends.Token),
            effects.Backups.RunAsync(ends.Token),
            effects.Standby.EndRefusedWritersAsync(ends.Token),
            effects.Standby.TidyAsync(why => NodeLog.CheckFailed(logger, "the files of an earlier copy", why), ends.Token),
            effects.UpgradeChecks.RunAsync(ends.Token),
            effects.Record.RunAsync(logger, ends.Token),
            effects.Verifier.RunAsync(Watching.PauseAsync, ends.Token),
            RunHooksAsync(options, loop, logger, ends.Token));
        try
        {
            var apiOptions = ApiOptionsOf(options, keys, certificate, loop) with
            {
                Trends = range => history.Last(range, DateTimeOffset.UtcNow),
                Connect = () => new ConnectView(options.ClientUser, certificate.Keys.AuthorityPem)
                {
                    CaFile = effects.Upkeep.ClientAuthority.Pem(),
                },
            };
            await using var api = await ApiServer.StartAsync(apiOptions, new NodeClusterPort(loop, options.Timing), logger, stopping);
            loop.Api = api;
            watching = Task.WhenAll(
                watching,
                WatchKeysAsync(options, keys, ring, api, certificate, loop, logger, ends.Token),
                loop.Proxies.RunAsync(ends.Token),
                new ProxyKeeper(options, self, certificate, loop.Proxies, () => loop.View, loop.PostOrWait).RunAsync(logger, ends.Token));
            await using var publisher = EventPublisher.Start(loop.Events, () => loop.View, WebhooksOf(options), TracesOf(options), logger);
            loop.Publisher = publisher;
            NodeLog.Started(logger, Version, options.Name, self.Hex, options.Listen, Environment.ProcessId, server);
            var code = await living;
            if (loop.EndedByFullDisk)
            {
                await effects.MakeRoomAsync(core.PurgeableLogs(), stopping);
            }

            return (code, loop.EndedByFullDisk);
        }
        finally
        {
            await ends.CancelAsync();
            _ = await living;
            await watching;
            if (proxy is not null && stopping.IsCancellationRequested)
            {
                NodeProxy.ControlOf(options.Data).Deposit(proxy.Listeners);
            }
        }
    }

    /// <summary>The listening sockets that the agent's last run left with the session proxy, if their addresses are still right.</summary>
    private static List<Socket> KeptListeners(AgentOptions options)
    {
        var left = NodeProxy.ControlOf(options.Data).Withdraw();
        var kept = left.FindAll(socket => options.Proxy is { } proxy && socket.LocalEndPoint is IPEndPoint at
            && at.Address.Equals(IPAddress.Parse(proxy.Listen))
            && (at.Port == proxy.ReadWrite || at.Port == proxy.ReadOnly || at.Port == proxy.Binlog));
        left.Except(kept).ToList().ForEach(socket => socket.Dispose());
        return kept;
    }

    /// <summary>Null: it does not listen on the address at which the other nodes know this one.</summary>
    private static int? PortForPeers(Socket? listener, AgentOptions options)
    {
        var own = IPAddress.Parse(options.Listen);
        var wildcard = own.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
        return listener?.LocalEndPoint is IPEndPoint at && (at.Address.Equals(own) || at.Address.Equals(wildcard)) ? at.Port : null;
    }

    /// <summary>The loop has a thread of its own, so that work in the thread pool never delays it.</summary>
    private static Task<int> RunLoopAsync(NodeLoop loop, ILogger logger, CancellationToken stopping)
    {
        var done = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        var thread = new Thread(() =>
        {
            try
            {
                done.SetResult(loop.Run(stopping));
            }
            catch (Exception e)
            {
                NodeLog.CoreFailed(logger, e);
                done.SetResult(1);
            }
        })
        { Name = "node-loop", Priority = ThreadPriority.AboveNormal };
        thread.Start();
        return done.Task;
    }

    private static Task RunHooksAsync(AgentOptions options, NodeLoop loop, ILogger logger, CancellationToken stopping)
    {
        if (options.Hooks is not { } settings)
        {
            return Task.CompletedTask;
        }

        var runner = new HookRunner(
            new HookOptions(settings.Directory, settings.Timeout, settings.SuitabilityEvery), loop.Events, () => loop.View, logger);
        return Task.WhenAll(
            Task.Run(() => runner.FollowEventsAsync(stopping), CancellationToken.None),
            Task.Run(
                () => runner.WatchSuitabilityAsync(
                    s => loop.Post(new SuitabilityNoted(s.Suitable ? "" : $"not suitable to lead: {s.Problem}", s.Priority)), stopping),
                CancellationToken.None));
    }

    private static Task WatchKeysAsync(
        AgentOptions options, RingKeys keys, RingTransport ring, ApiServer api, CertificateKeeper certificate, NodeLoop loop,
        ILogger logger, CancellationToken stopping)
    {
        var watch = new RingKeyWatch(
            options.RingKeyPath,
            keys,
            now =>
            {
                ring.Use(now);
                certificate.Use(now);
                api.UseRing(now.All.Select(k => k.ApiToken), certificate.OfApi());
            },
            loop.PostOrWait);
        return Task.Run(() => watch.WatchAsync(logger, stopping), CancellationToken.None);
    }

    private static LocalRecord LoadLocal(string path)
    {
        try
        {
            return DurableFile.ReadChecked(path) is { } bytes
                ? JsonSerializer.Deserialize(bytes, FailoverJson.Default.LocalRecord) ?? LocalRecord.Initial
                : LocalRecord.Initial with { Sized = true };
        }
        catch (JsonException e)
        {
            throw new StorageException($"{path} is not in this release's format ({e.Message}). Start the release that wrote it", e);
        }
    }

    /// <summary>With another group's name, this node would draw nodes of that group into its own cluster.</summary>
    private static void RequireGroup(AgentOptions options, LocalRecord local)
    {
        if (local is { ClusterId.Length: > 0, Group.Length: > 0 } && local.Group != options.Group)
        {
            throw new StorageException($"group: '{options.Group}' is not the group of this node, which belongs to a cluster of "
                + $"{new ServiceGroup(local.Group)}; allowed: '{local.Group}'. "
                + "It can join another group only with an empty data directory");
        }
    }

    private static CoreOptions CoreOptionsOf(AgentOptions options, NodeId self) => new()
    {
        Self = self,
        Name = options.Name,
        Address = options.Address,
        Group = options.ServiceGroup,
        Seeds = [.. options.Peers.Select(p => (p.Host, p.Port))],
        Voters = options.Topology == Topology.Standalone ? 1 : options.Voters,
        Standalone = options.Topology == Topology.Standalone,
        Timing = options.Timing,
        BootId = BootClock.BootId,
        AgentVersion = Version,
        AgentPid = Environment.ProcessId,
        Run = 1 + (long)(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)) >> 12),
        NewClusterId = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16)),
        NewClusterSecret = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)),
        MostLag = options.Proxy?.MaxLag ?? TimeSpan.FromSeconds(10),
        CloseLag = options.Proxy?.CloseLag,
        FlowControl = options.FlowControl,
        ReaderPatience = options.ReaderPatience,
        Tags = options.Tags,
        RelayLogSurvivesPowerLoss = options.Durability == Durability.Power,
        OwnSettings = [.. options.Settings.Keys.Select(ClusterWideSettings.Bare)],
        AgainstSetting = SettingRules.Refusal,
        SettingHolds = (name, value) => SettingNames.Holds(name, value, options.Settings.GetValueOrDefault(name)),
        BackupsConfigured = options.Backup is not null,
    };

    private static ProxyOptions ProxyOptionsOf(ProxySettings proxy) =>
        new(proxy.Listen, proxy.ReadWrite, proxy.ReadOnly) { MostConnections = proxy.MaxConnections, Threads = proxy.Threads };

    private static ImmutableArray<WebhookTarget> WebhooksOf(AgentOptions options) =>
    [
        .. options.Webhooks.Select(h => new WebhookTarget(
            h.Url, h.Events, h.SecretFile is { } file ? WebhookSecret.In(File.ReadAllBytes(file)) : [])),
    ];

    private static TraceTarget? TracesOf(AgentOptions options) =>
        options.Telemetry is { } telemetry ? new TraceTarget(telemetry.Traces, telemetry.Grpc, telemetry.Headers, Version) : null;

    private static ApiOptions ApiOptionsOf(
        AgentOptions options, RingKeys keys, CertificateKeeper certificate, NodeLoop loop) => new(options.HttpListen, options.Ports.Http)
        {
            ServeProxy = loop.Proxies!.ServeAsync,
            Access = new AccessOptions
            {
                RingTokens = [.. keys.All.Select(k => k.ApiToken)],
                RingCertificate = certificate.OfApi(),
                RingServerName = ApiCertificate.ServerName,
                TokensPath = options.Api.Tokens,
                ReadNeedsToken = options.Api.ReadNeedsToken,
                CensusOnly = options.Api.CensusOnly,
                TlsRequired = options.Api.TlsRequired,
                CertificatePath = options.Api.Certificate,
                KeyPath = options.Api.Key,
                OnProblem = problem => loop.PostOrWait(new ConditionChanged(Condition.ApiAccess, problem)),
            },
        };
}
