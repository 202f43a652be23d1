using Microsoft.Extensions.Logging;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Linking;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Standby;
using MySqlHa.Supervision;
using MySqlHa.Verification;

namespace MySqlHa.Runtime;

/// <summary>
/// Carries out the effects on mysqld that the core requests, beside the loop, and answers with inputs. It decides nothing.
/// </summary>
internal sealed class EffectRunner : IAsyncDisposable
{
    private static readonly TimeSpan PurgeTimeout = TimeSpan.FromSeconds(10);
    private readonly AgentOptions _options;
    private readonly MysqldSetup _setup;
    private readonly MysqldHost _host;
    private readonly DataOwnership _ownership;
    private readonly DataEffects _data;
    private readonly ServerEffects _server;
    private readonly LinkRunner _link;
    private readonly DeferredLoop _loop;
    private readonly ILogger _logger;
    private readonly Lock _deleting = new();
    private ArchivedTail? _archivedRelayLog;

    public EffectRunner(
        AgentOptions options, NodeId self, DeferredLoop loop, Func<LocalRecord> local, GuardClient guard, CertificateKeeper certificate,
        ILogger logger)
    {
        _options = options;
        _loop = loop;
        _logger = logger;
        _setup = new MysqldSetup(options, self, local, certificate, why => EffectLog.CertificateNotKept(logger, why), () => loop.View);
        var look = new ServerProbe(options, _setup.Options.Socket, loop, () => Verifier?.IsRepairing == true);
        _host = new MysqldHost(options, _setup, look, loop, logger);
        _ownership = new DataOwnership(options, self);
        _data = new DataEffects(options, self, _setup, _host, _ownership, local, loop, logger);
        var node = new RunningNode(options, _setup, _host, loop, logger);
        Verifier = new Verifier(node);
        node.HasNumbered = Verifier.HasNumbered;
        node.StopWords = Verifier.LeaderWords;
        Backups = new BackupKeeper(node, () => Verifier.Requested.CompareAllAsync(self, node.Life), logger);
        _link = new LinkRunner(node);
        Standby = new StandbyRunner(node, Backups, _data.Staged);
        Reserve = new DiskReserve(options.Data, logger);
        _server = new ServerEffects(options, self, _setup, _host, look, loop, guard, Backups, Verifier, Reserve);
        Upkeep = new ServerUpkeep(options, _setup, _host, certificate, loop, logger);
        ProxyAnswers = new ProxyAnswers(options, self, _setup, _host, Upkeep.Notes);
        UpgradeChecks = new UpgradeChecks(options, _setup, Backups, loop);
        Record = new RecordUpkeep(node, loop);
    }

    /// <summary>Regular work on the running server that the core does not request.</summary>
    public ServerUpkeep Upkeep { get; }

    public ProxyAnswers ProxyAnswers { get; }

    public DiskReserve Reserve { get; }

    public LeaderLifeWatch Leading => _host.Leading;

    public OomKills OomKills => _host.OomKills;

    public UpgradeChecks UpgradeChecks { get; }

    public RecordUpkeep Record { get; }

    public BackupKeeper Backups { get; }

    public StandbyRunner Standby { get; }

    public Verifier Verifier { get; }

    /// <summary>The running mysqld; null: there is none.</summary>
    public RunningMysqld? Running => _host.Running;

    /// <summary>There is existing data, and it may be adopted.</summary>
    public bool Adopts => _ownership.Adopts;

    public ServerAccess Agent => _setup.Agent;

    public string ErrorLog => _setup.Options.ErrorLog;

    public string Program => _setup.Options.Command;

    /// <summary>What the newest attempt of a clone has received.</summary>
    public long ClonedBytes => _data.ClonedBytes;

    public JobProgress? ProgressOfStart() => MysqldProcess.ProgressOfStart(_setup.Options);

    /// <summary>What the agent finds at its start: nothing, data, or a running mysqld from before its restart, which is adopted.</summary>
    /// <param name="cluster">The cluster of this node; empty: none yet.</param>
    public (MysqldState State, int Pid) Find(string cluster)
    {
        var data = _ownership.Inspect(cluster);
        if (_host.Flushes.MayBeInForce)
        {
            PrivateMysqld.KillEarlier(_options.RunDirectory); // of an agent that ended during a replay
        }

        if (cluster.Length == 0 || MysqldProcess.TryAdopt(_setup.Options) is not { } running)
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

        _host.Adopt(running);
        return (MysqldState.Running, running.Pid);
    }

    /// <summary>Throws <see cref="SupervisionException"/> with every reason why the data cannot be adopted. Changes nothing.</summary>
    public void RequireFit(Version server) => _data.RequireFit(server);

    /// <param name="kept">
    /// For a promotion, which begins at the same time: completes when this node has recorded on its disk that it may lead. Null for all
    /// other effects, which begin after everything is durable.
    /// </param>
    public void Begin(Effect effect, Task? kept = null)
    {
        if (effect is KillMysqld kill)
        {
            _host.Kill(kill);
            return;
        }

        if (effect is AbandonClone)
        {
            _data.AbandonClone();
            return;
        }

        if (effect is StartMysqld start)
        {
            _host.BeginStart();
            _setup.Taken = start.Settings;
        }

        if (effect is DemoteServer)
        {
            _link.Stop();
        }

        var life = _host.Life;
        var leads = _link.Leads;
        _ = Task.Run(async () =>
        {
            EffectResult result;
            try
            {
                result = await DoAsync(effect, kept ?? Task.CompletedTask, leads, life);
            }
            catch (Exception e) when (e is SupervisionException or IOException or UnauthorizedAccessException or InvalidOperationException
                or OperationCanceledException)
            {
                result = Interrupted(effect, ReasonCodes.EffectFailed, e);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                EffectLog.Broke(_logger, effect.GetType().Name, e);
                result = Interrupted(effect, ReasonCodes.EffectBroke, e);
            }

            _loop.PostOrWait(new EffectDone(effect.Id, result));
        });
    }

    /// <summary>Called after a full disk has ended the loop. Deletes binary logs by the node's last known state, or the reserve.</summary>
    public async Task MakeRoomAsync(GtidSet had, CancellationToken stopping)
    {
        try
        {
            // A leader's mysqld is just being killed. A follower's runs on, and its files are left alone.
            var exited = Running?.Exited ?? _host.Gone;
            _ = await exited.EndsWithinAsync(PurgeTimeout, stopping);
            _ = await FreeDiskAsync(had);
        }
        catch (Exception e) when (e is SupervisionException or IOException or UnauthorizedAccessException)
        {
            NodeLog.NotPurged(_logger, e.Message);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _link.Dispose();
        await Standby.DisposeAsync();
        await Backups.DisposeAsync();
        await _host.DisposeAsync();
        await ProxyAnswers.DisposeAsync();
    }

    /// <summary>A repair may have changed rows before.</summary>
    private static EffectResult Interrupted(Effect effect, ReasonCode code, Exception cause)
    {
        var failed = EffectResults.Failed(code, cause.Message);
        return effect is RepairTables repair ? repair.Returns(new RepairResult(IsIncomplete: true), failed) : failed;
    }

    private async Task<EffectResult> DoAsync(Effect effect, Task kept, CancellationToken leads, CancellationToken life)
    {
        if (effect is InitialiseData or DiscardData or CloseData or ReadOwnLog or RewindBinlog or PurgeLogs { Stopped: true }
            or StartMysqld or InstallCopy)
        {
            await _host.Gone.WaitAsync(_host.AgentEnded);
        }

        switch (effect)
        {
            case InitialiseData initialise:
                Verifier.DataReplaced(byClone: false);
                return await _data.InitialiseAsync(initialise);
            case DiscardData discard:
                return await _data.DiscardAsync(discard);
            case RunRequest { Request: CompareRequest compare } asked:
                return asked.Returns(await Verifier.Requested.AnswerAsync(compare, _host.AgentEnded));
            case ReadTurn turn:
                return turn.Returns(await Standby.ReadTurnAsync(turn.Root, turn.Known, ReadTurn.Timeout));
            case InstallCopy install:
                Verifier.DataReplaced(byClone: false);
                return await _data.InstallAsync(install);
            case CloseData:
                return await _data.CloseAsync();
            case ReadOwnLog read:
                return _data.ReadLog(read);
            case RewindBinlog rewind:
                return await _data.RewindAsync(rewind);
            case PurgeLogs { Stopped: true } purge:
                return purge.Returns(new PurgeResult(await FreeDiskAsync(purge.Had), BinlogPurge.Committed(_options.MysqldDirectory)));
            case StartMysqld start:
                DiskWatch.RequireRoom(_options.Data); // an agent that has just started may not have detected a full disk yet
                var (started, endedByItself) = await _host.StartAsync();
                await Verifier.StartedAsync(endedByItself);
                return start.Returns(new StartResult(endedByItself), started);
            case MeasureReach measure:
                return await MeasureAsync(measure);
            case ReadRelayLog read:
                var extract = RelayLogExtract.Read(_options.MysqldDirectory, read.Wanted, LastCommits.MostBytes);
                return read.Returns(new RelayLogPiece(extract.Set, extract.Events));
            case ReadErrants read:
                var found = _host.Errants.Read(read.Errant, life);
                return read.Returns(new ErrantsRead(found.Data, found.NotFound, found.Ends));
        }

        await _host.Adopted;
        if (_host.Server is not { } server)
        {
            return EffectResults.Failed(ReasonCodes.MysqldDown, "mysqld does not run");
        }

        var needsTwoFlushes = effect is RepairTables or ReseedServer or RunLinkStep or ApplySettings or CheckSettings
            or RunStandbyStep { Record.Phase: not (StandbyPhase.Primary or StandbyPhase.Closing) };
        return needsTwoFlushes ? await _host.Flushes.WithTwoFlushesAsync(RunAsync, RefuseAsync) : await RunAsync();

        Task<EffectResult> RunAsync() => DoOnServerAsync(server, effect, kept, leads, life);

        async Task<EffectResult> RefuseAsync(string why)
        {
            if (effect is ReseedServer)
            {
                await _host.KillExpectedlyAsync(); // the core takes mysqld for stopped after each clone
            }

            return EffectResults.Failed(ReasonCodes.EffectFailed, $"mysqld did not return to two flushes: {why}");
        }
    }

    private async Task<EffectResult> DoOnServerAsync(
        LocalServer server, Effect effect, Task kept, CancellationToken leads, CancellationToken life)
    {
        if (effect is RunRequest { Request: LinkRequest check } asked)
        {
            return asked.Returns((await _link.RunAsync(server, LinkStep.Enrol, null, check, leads, life)).Answer);
        }

        if (effect is RunLinkStep step)
        {
            var done = await _link.RunAsync(server, step.Step, step.Link, step.Request, leads, life);
            var failure = done.Answer is { Outcome: not OperatorOutcome.Done } refused ? refused.Reason : null;
            return step.Returns(new LinkStepResult(done.Link, done.Progress, done.Answer), new EffectResult { Failure = failure });
        }

        if (effect is RunStandbyStep standby)
        {
            return standby.Returns(await Standby.RunAsync(server, standby.Step, standby.Record, standby.Turn, leads));
        }

        if (effect is PromoteServer)
        {
            // R19: the new leader deletes its relay logs after its first commit.
            _ = Task.Run(() => ProxyAnswers.Evidence.Keep(always: true), CancellationToken.None);
        }

        return effect switch
        {
            ReseedServer reseed => await ReseedAsync(server, reseed),
            DropRelayLog drop => drop.Returns(await ArchiveOnceAsync(drop.Extra), await _server.DoAsync(server, effect, kept, life)),
            _ => await _server.DoAsync(server, effect, kept, life),
        };
    }

    /// <summary>The deletion of a relay log is repeated for as long as the applier rolls back.</summary>
    private async Task<ArchivedTail?> ArchiveOnceAsync(GtidSet extra)
    {
        var isArchived = _archivedRelayLog is { } before && before.Transactions.Equals(extra) && Directory.Exists(before.Path);
        if (!isArchived)
        {
            _archivedRelayLog = await _data.ArchiveAsync(extra);
        }

        return _archivedRelayLog;
    }

    private async Task<EffectResult> ReseedAsync(LocalServer server, ReseedServer reseed)
    {
        var result = await _data.ReseedAsync(server, reseed);
        if (result.Ok)
        {
            Verifier.DataReplaced(byClone: true);
        }

        return result;
    }

    /// <summary>The reserve comes last, because it helps only once. Returns the bytes of the deleted logs.</summary>
    private async Task<long> FreeDiskAsync(GtidSet had)
    {
        try
        {
            return await DeleteLogsAsync(had);
        }
        finally
        {
            Reserve.UseIfFull();
        }
    }

    private async Task<long> DeleteLogsAsync(GtidSet had)
    {
        var needless = await Backups.ArchivedOfAsync(had, ServerCalls.Within(PurgeTimeout, _host.AgentEnded));
        lock (_deleting) // a purge that the loop began may still run when the loop has ended
        {
            var wanted = DiskWatch.Measure(_options.Data).Lacks(DiskRoom.Low);
            var freed = needless.IsEmpty ? 0 : BinlogPurge.Run(_options.MysqldDirectory, needless, wanted);
            if (freed > 0)
            {
                NodeLog.Purged(_logger, freed >> 20); // the loop may end before it can report the result
            }

            return freed;
        }
    }

    private async Task<EffectResult> MeasureAsync(MeasureReach measure)
    {
        var answers = await Task.WhenAll(measure.Others.Select(async other =>
            (other.Id, Reached: await Greeting.WaitAsync(
                _options.Listen, other.Address.Host, other.Address.MysqlPort, measure.Deadline, _host.AgentEnded))));
        return measure.Returns([.. answers.Where(a => a.Reached).Select(a => a.Id)]);
    }
}
