using Microsoft.Extensions.Logging;
using MySqlHa.Auditing;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Linking;
using MySqlHa.Model;
using MySqlHa.Standby;
using MySqlHa.Supervision;
using MySqlHa.Verification;

namespace MySqlHa.Runtime;

/// <summary>Builds and owns what works on this node's mysqld and its data. Effects and background jobs share these objects.</summary>
internal sealed class NodeServices : IAsyncDisposable
{
    private readonly AgentOptions _options;
    private readonly LinkRunner _link;
    private readonly ILogger _logger;

    public NodeServices(AgentOptions options, NodeId self, LoopPort loop, GuardClient guard, NodeCertificate certificate, ILogger logger)
    {
        _options = options;
        _logger = logger;
        Setup = new MysqldSetup(options, self, loop.Local, certificate, why => EffectLog.CertificateNotKept(logger, why), () => loop.View);
        var probe = new ServerProbe(options, Setup.Options.Socket, loop, () => Verifier?.IsRepairing == true);
        Host = new MysqldHost(options, Setup, probe, loop, logger);
        Ownership = new DataOwnership(options, self);
        Data = new DataEffects(options, self, Setup, Host, Ownership, loop.Local, loop, logger);
        Node = new RunningNode(options, Setup, Host, loop, logger);
        Verifier = new Verifier(Node);
        Node.HasNumbered = Verifier.HasNumbered;
        Node.StopWords = Verifier.LeaderWords;
        Backups = new BackupJobs(Node, () => Verifier.Requested.CompareAllAsync(self, Node.Life), logger);
        Audit = new AuditJobs(Node, self, options.Audit, () => Backups.Vault);
        ProxyNotes = options.Audit is null
            ? null
            : new ProxyNotes(node => loop.State.Members.GetValueOrDefault(node) is { } member ? Node.AccessTo(member.Address) : null);
        _link = new LinkRunner(Node);
        Standby = new StandbyRunner(Node, Backups, Data.Staged);
        Reserve = new DiskReserve(options.Data, logger);
        Notes = new NotesJob(options.ClientFile, Setup, loop);
        ClientAuthority = new ClientAuthority(Setup.Peers, () => loop.View, () => loop.Link);
        History = new NodeHistory(options, self, Setup, Host, loop);
        ProxyAnswers = new ProxyAnswers(options, self, Setup, Host, Notes, History.Recorder);
        var server = new ServerEffects(options, self, Setup, Host, probe, loop, guard, Backups, Verifier, Reserve);
        Effects = new EffectRunner(
            options, Setup, Host, Data, server, _link, Standby, Verifier, Backups, Reserve, ProxyAnswers.Evidence, History, loop, logger);
    }

    public MysqldSetup Setup { get; }

    public MysqldHost Host { get; }

    public DataOwnership Ownership { get; }

    public DataEffects Data { get; }

    public RunningNode Node { get; }

    public Verifier Verifier { get; }

    public BackupJobs Backups { get; }

    public AuditJobs Audit { get; }

    /// <summary>Null: the audit is off.</summary>
    public ProxyNotes? ProxyNotes { get; }

    public StandbyRunner Standby { get; }

    public DiskReserve Reserve { get; }

    public NotesJob Notes { get; }

    public ClientAuthority ClientAuthority { get; }

    public NodeHistory History { get; }

    public ProxyAnswers ProxyAnswers { get; }

    public EffectRunner Effects { get; }

    /// <summary>What the agent finds at its start: nothing, data, or a running mysqld from before its restart, which is adopted.</summary>
    /// <param name="cluster">The cluster of this node; empty: none yet.</param>
    public (MysqldState State, int Pid) Find(string cluster)
    {
        var data = Ownership.Inspect(cluster);
        if (Host.Flushes.MayBeInForce)
        {
            PrivateMysqld.KillEarlier(_options.RunDirectory); // of an agent that ended during a replay
        }

        if (cluster.Length == 0 || MysqldProcess.TryAdopt(Setup.Options) is not { } running)
        {
            return (data == DataDirectoryState.OurData ? MysqldState.Stopped : MysqldState.Absent, 0);
        }

        if (data == DataDirectoryState.HalfInitialised)
        {
            // A clone that an earlier agent began: nobody would notice its end, and incomplete data is never served.
            EffectLog.HalfCloned(_logger, running.Pid);
            running.Kill();
            _ = running.Exited.GetAwaiter().GetResult();
            return (MysqldState.Absent, 0);
        }

        Host.Adopt(running);
        return (MysqldState.Running, running.Pid);
    }

    public async ValueTask DisposeAsync()
    {
        _link.Dispose();
        History.Recorder.Dispose();
        await Standby.DisposeAsync();
        await Audit.DisposeAsync();
        await (ProxyNotes?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Backups.DisposeAsync();
        await Host.DisposeAsync();
        await ProxyAnswers.DisposeAsync();
    }
}
