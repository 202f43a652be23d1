using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using MySqlHa.Api;
using MySqlHa.Auditing;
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
                NodeLog.WaitsForDiskSpace(logger, options.Data);
                await DataDisk.WaitForSpaceAsync(options.Data, stopping);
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
        using var disk = new DiskSpeedJob(Path.Combine(options.StateDirectory, "sync-probe"), options.Timing, logger);
        using var guard = new GuardClient(
            options.RunDirectory, Path.Combine(options.Data, "guard.log"), options.Guard == GuardOwner.Agent, options.Timing, logger);
        local = local.WithConfigured(options.Mysqld);
        var loop = new LoopPort(local);
        var certificate = new NodeCertificate(options, keys, loop.MembersNames);
        await using var services = new NodeServices(options, self, loop, guard, certificate, logger);
        var (state, pid) = services.Find(local.ClusterId);
        await StartPorts.RequireFreeAsync(options, mysqldRuns: state == MysqldState.Running, kept, stopping);
        if (state == MysqldState.Absent)
        {
            DataDisk.RequireRoom(options.Data); // a node with data can make room by itself
        }

        // A running mysqld shows that its program works. Calling the program for its version would take a tenth of the lease.
        var binary = state == MysqldState.Running
            ? null
            : await MysqldBinary.InspectAsync(services.Setup.Options.Command, stopping);
        var adopts = services.Ownership.Adopts;
        var adopted = AdoptedSettings.Of(options, adopts);
        if (adopts)
        {
            services.Data.RequireFit(binary!.Version);
        }

        var followed = await FollowedPrimary.FindAsync(options, local.ClusterId.Length == 0 ? binary : null, stopping);
        var server = binary?.VersionText ?? $"pid {pid}, taken over";
        var restored = new CoreRestored(log.Kept, local, state, lease.Read(BootClock.Now + options.Timing.Rest), pid, announced.Index);
        using var binlog = options.Proxy is { Binlog: { } binlogPort }
            ? ClientProxy.ListenForBinlog(options.Proxy.Listen, binlogPort, logger, kept)
            : null;
        var coreOptions = CoreOptionsOf(options, self) with
        {
            Adopts = adopts,
            Zone = adopted.Zone,
            AdoptedSettings = adopted.Settings,
            StandbyOf = followed.Root,
            CannotFound = followed.Ambiguity,
            BinlogPort = PortForPeers(binlog, options),
        };
        var core = new NodeCore(coreOptions, restored, new Random(BitConverter.ToInt32(RandomNumberGenerator.GetBytes(4))), BootClock.Now);
        loop.Open(core);
        await using var ring = RingTransport.Start(
            new RingOptions(self, options.Listen, options.Ports.Ring, keys) { NameOf = node => loop.KnownView.NameOf(node) },
            new RingInput(loop, logger), logger);
        loop.Count(() => CountersOf(ring));
        await using var hosts = new HostLimits(
            target => services.ProxyAnswers.AccessTo(target, loop.State), new RelayTls(certificate), services.ProxyNotes);
        using var proxy = options.Proxy is { } settings
            ? ClientProxy.Start(
                ProxyOptionsOf(settings) with
                {
                    Self = self,
                    MostFiles = files,
                    LeaseRuns = loop.LeaseRuns,
                    BinlogListener = binlog,
                    HostLimits = hosts,
                    Greeted = services.ProxyNotes is { } clients ? clients.Add : null,
                },
                logger, kept)
            : null;
        var proxies = new ProxyHub(self, services.ProxyAnswers, services.Host.Leading, certificate, services.ProxyNotes, loop.PostOrWait);
        var history = new TrendHistory(options.StateDirectory);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var jobs = new JobHost(
            problem => loop.PostOrWait(new ConditionChanged(Condition.JobFails, problem)), TimeProvider.System, logger, ends.Token);
        var steps = new NodeLoop(
            core, loop, new LoopStorage(log, localFile, notes, disk),
            new LoopOutlets(ring, services.Effects, services.Host, guard, proxies, proxy), jobs, logger);
        var living = RunLoopAsync(steps, logger, ends.Token);
        try
        {
            var usage = new UsageJob(options, services.Setup, services.Host, loop, history);
            jobs.Start(guard.Job(loop), disk.Define(loop.PostOrWait), hosts.Job(), usage.Define());
            jobs.Start(NodeJobs.All(options, services, certificate, proxies, loop, logger));
            var apiOptions = ApiOptionsOf(options, keys, certificate, loop) with
            {
                ServeProxy = proxies.ServeAsync,
                Trends = range => history.Last(range, DateTimeOffset.UtcNow),
                Report = period => NodeReports.Of(options, DateTimeOffset.UtcNow - period),
                Connect = () => new ConnectView(options.ClientUser, certificate.Keys.AuthorityPem)
                {
                    CaFile = services.ClientAuthority.Pem(),
                },
            };
            var clusterPort = new NodeClusterPort(loop, services.History.Events, ring, options.Timing);
            await using var api = await ApiServer.StartAsync(apiOptions, clusterPort, logger, stopping);
            loop.Count(() => [new("requests_refused", api.Refused)]);
            jobs.Start(new RingKeyJob(options.RingKeyPath, keys, UseKeys, loop.PostOrWait).Define(), proxies.Job());
            jobs.Start(new SessionProxyJob(options, self, certificate, proxies, () => loop.KnownView, loop.PostOrWait).Define());
            await using var publisher = EventPublisher.Start(
                loop.History, () => loop.KnownView, WebhooksOf(options), TracesOf(options), logger);
            loop.Count(() => publisher?.Counters ?? []);
            NodeLog.Started(logger, Version, options.Name, self.Hex, options.Listen, Environment.ProcessId, server);
            var code = await living;
            if (steps.EndedByFullDisk)
            {
                await services.Effects.MakeRoomAsync(core.PurgeableLogs(), stopping);
            }

            return (code, steps.EndedByFullDisk);

            void UseKeys(RingKeys present)
            {
                ring.Use(present);
                certificate.Use(present);
                api.UseRing(present.All.Select(key => key.ApiToken), certificate.OfApi());
            }
        }
        finally
        {
            await ends.CancelAsync();
            _ = await living;
            await jobs.Stopped;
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

    private static IEnumerable<KeyValuePair<string, long>> CountersOf(RingTransport transport)
    {
        var ring = transport.Counters;
        return
        [
            new("datagrams_sent", ring.DatagramsSent),
            new("datagrams_received", ring.DatagramsReceived),
            new("datagrams_refused", ring.DatagramsRefused),
            new("connections_refused", ring.ConnectionsRefused),
            new("frames_sent", ring.FramesSent),
            new("frames_received", ring.FramesReceived),
            new("frames_dropped", ring.FramesDropped),
        ];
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
        OwnSettings =
            [.. options.Settings.Keys.Select(ClusterWideSettings.Bare), .. options.Audit is null ? [] : AuditSettings.ServerSettings],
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
        AgentOptions options, RingKeys keys, NodeCertificate certificate, LoopPort loop) => new(options.HttpListen, options.Ports.Http)
        {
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
