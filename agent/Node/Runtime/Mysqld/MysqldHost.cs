using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using MySqlHa.Administration;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>Owns this node's mysqld process, from its start or adoption until it ends, and the connection to it.</summary>
internal sealed class MysqldHost(AgentOptions options, MysqldSetup setup, ServerProbe probe, LoopPort loop, ILogger logger)
    : IAsyncDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _ended = new();
    private RunningMysqld? _mysqld;
    private LocalServer? _server;
    private CancellationTokenSource _life = new();
    private CancellationTokenSource _dataLife = new();
    private CancellationTokenSource? _starting;
    private bool _startUnwanted;
    private bool _expectExit;
    private LocalServer? _justAdopted;

    /// <summary>The running mysqld; null: there is none.</summary>
    public RunningMysqld? Running
    {
        get
        {
            lock (_gate)
            {
                return _mysqld;
            }
        }
    }

    public LocalServer? Server => _server;

    public FlushSwitch Flushes { get; } = new(options.MysqldDirectory, () => setup.Agent);

    public LeaderLifeTracker Leading { get; } = new();

    public OomKills OomKills { get; } = new();

    /// <summary>Cancelled when the running mysqld ends.</summary>
    public CancellationToken Life => _life.Token;

    /// <summary>Like <see cref="Life"/>, but already cancelled before a clone begins to drop the tables.</summary>
    public CancellationToken DataLife => _dataLife.Token;

    /// <summary>Cancelled when the agent ends.</summary>
    public CancellationToken AgentEnded => _ended.Token;

    /// <summary>Effects on an adopted mysqld have to wait for this.</summary>
    public Task Adopted { get; private set; } = Task.CompletedTask;

    /// <summary>Done when the last mysqld that died has released its ports and files. Effects on its data have to wait for this.</summary>
    public Task Gone { get; private set; } = Task.CompletedTask;

    /// <summary>A new one for each start of mysqld, because the data may have been replaced.</summary>
    public ErrantLog Errants { get; private set; } = new(options.MysqldDirectory);

    /// <summary>
    /// Adopts a mysqld that was running before the agent started. Its effects lock is taken in the background, because the agent has less
    /// than a lease to start.
    /// </summary>
    public void Adopt(RunningMysqld running)
    {
        var server = Track(running);
        _justAdopted = server;
        Adopted = Task.Run(async () =>
        {
            var lockTaken = await server.TakeLockAsync(ServerCalls.Within(options.Timing.Hung, _ended.Token));
            EffectLog.Adopted(logger, running.Pid, lockTaken is Outcome<Nothing>.Done ? "the effects lock is taken" : "it does not answer");
        });
    }

    /// <summary>
    /// Reads the status. An adopted server may still be as its start left it, because the agent that started it ended during the recovery.
    /// It is then prepared before the core gets the first status, without which it opens nothing and starts no applier.
    /// </summary>
    public async Task<EffectResult> ProbeAsync(LocalServer server, CancellationToken life)
    {
        var seen = await probe.ProbeAsync(server, Running?.Pid ?? 0, life);
        if (seen.Status is not { } status || _justAdopted != server)
        {
            return seen;
        }

        if (status is { Writable: false, OfflineMode: true, ApplierRunning: false })
        {
            var preparation = PrepareAsync(server, life);
            await probe.WaitAsync(preparation, seen.MysqldPid, life);
            if (await preparation is { } failure)
            {
                return failure; // the next probe tries again
            }
        }

        _justAdopted = null;
        return seen;
    }

    /// <summary>Called right before <see cref="StartAsync"/>: from now on a kill ends the start.</summary>
    public void BeginStart()
    {
        lock (_gate)
        {
            _starting = CancellationTokenSource.CreateLinkedTokenSource(_ended.Token);
            _startUnwanted = false;
        }
    }

    /// <summary>Done when mysqld answers, its effects lock is taken, and it is prepared for writes.</summary>
    public async Task<(EffectResult Result, bool EndedByItself)> StartAsync()
    {
        if (_starting is null)
        {
            BeginStart(); // within a clone
        }

        using var timeout = _starting!;
        try
        {
            var running = await StartedOrFoundAsync(timeout.Token);
            timeout.CancelAfter(StartTimeout);
            var server = Track(running);
            var lockTaken = await server.TakeLockAsync(timeout.Token);
            var failure = lockTaken is Outcome<Nothing>.Done
                ? await PrepareAsync(server, _ended.Token)
                : EffectResults.Failed(ReasonCodes.NoAccess, ServerCalls.Sentence(lockTaken));
            if (failure is not null)
            {
                running.Kill();
                _ = await running.Exited;
                return (failure, false);
            }

            if (!File.Exists(options.ClientFile))
            {
                ClientFile.Write(options.ClientFile, setup.Accounts.Application); // NotesJob follows rotations
            }

            ClientFile.Write(options.ElectionFile, setup.Accounts.Election);
            var seen = await probe.ProbeAsync(server, running.Pid, ServerCalls.Within(StartTimeout, _ended.Token));
            return (seen with { MysqldPid = running.Pid }, false);
        }
        catch (SupervisionException e) when (e.Error == SupervisionError.ExitedDuringStart && !_startUnwanted)
        {
            return (EffectResults.Failed(ReasonCodes.EffectFailed, e.Message), true);
        }
        catch (OperationCanceledException) when (_startUnwanted)
        {
            if (MysqldProcess.TryAdopt(setup.Options) is { } unwanted)
            {
                unwanted.Kill();
                _ = await unwanted.Exited;
            }

            return (EffectResults.Failed(ReasonCodes.Killed, "mysqld was killed during startup"), false);
        }
        finally
        {
            lock (_gate)
            {
                _starting = null;
            }
        }
    }

    /// <summary>R24: call it before a server opens the data. Data that cannot be made whole is reported as damaged.</summary>
    public async Task RecoverAsync(MysqldOptions wanted, CancellationToken cancellation)
    {
        try
        {
            await ReplayAsync(wanted, cancellation);
        }
        catch (SupervisionException e) when (e.Error == SupervisionError.ReplayFailed)
        {
            loop.PostOrWait(new DefectFound(DataDefect.OfFile(null, e.Message)));
            throw;
        }
    }

    /// <summary>Like <see cref="RecoverAsync"/>, but records no defect. It is for data that is not the node's yet.</summary>
    public async Task ReplayAsync(MysqldOptions wanted, CancellationToken cancellation)
    {
        var replayed = await Flushes.RecoverAsync(wanted, cancellation);
        if (replayed is { } count)
        {
            loop.PostOrWait(
                new EventRaised(new Reason(EventCodes.LogReplayed, $"{count} transactions were replayed from the binary log")));
        }
    }

    /// <summary>
    /// Fences with SIGKILL at once. Clients lose their connections, which tells them nothing about their commits. Anything gentler could
    /// confirm a commit that no replica has.
    /// </summary>
    public void Kill(KillMysqld kill)
    {
        EffectLog.Killing(logger, kill.Why.Text);
        RunningMysqld? running;
        lock (_gate)
        {
            running = _mysqld;
            if (running is null && _starting is { } starting)
            {
                // The start under way kills its mysqld, and answers that it failed.
                _startUnwanted = true;
                starting.CancelAfter(TimeSpan.Zero);
                return;
            }
        }

        if (running is null)
        {
            loop.PostOrWait(new MysqldExited("it did not run"));
        }
        else
        {
            Leading.Ends(LeaderEnd.Fenced, BootClock.Now);
            running.Kill();
        }
    }

    /// <summary>The next end of mysqld belongs to a clone, and is not reported to the core. Ends <see cref="DataLife"/>.</summary>
    public RunningMysqld? ExpectExit()
    {
        _dataLife.Cancel();
        lock (_gate)
        {
            _expectExit = true;
            return _mysqld;
        }
    }

    public async Task KillExpectedlyAsync()
    {
        var running = ExpectExit();
        if (running is not null)
        {
            running.Kill();
            _ = await running.Exited;
        }

        await Gone;
    }

    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync();
        await Flushes.DisposeAsync();
        if (_server is { } server)
        {
            await server.DisposeAsync();
        }
    }

    /// <summary>Watches a running mysqld, and notifies the loop when it ends.</summary>
    private LocalServer Track(RunningMysqld running)
    {
        lock (_gate)
        {
            _mysqld = running;
            _server = new LocalServer(setup.Agent);
            _life = new CancellationTokenSource();
            _dataLife = CancellationTokenSource.CreateLinkedTokenSource(_life.Token);
            _expectExit = false;
            _starting = null;
            Errants = new ErrantLog(options.MysqldDirectory);
        }

        _ = running.Died.ContinueWith(exit => Ended(running, exit.Result), TaskScheduler.Default);
        return _server;
    }

    private void Ended(RunningMysqld running, ExitReport report)
    {
        LocalServer? server;
        bool expected;
        lock (_gate)
        {
            if (_mysqld != running)
            {
                return;
            }

            server = _server;
            expected = _expectExit;
            _mysqld = null;
            _server = null;
            Gone = running.Exited;
            _life.Cancel();
        }

        if (!expected)
        {
            var now = BootClock.Now;
            var lackedMemory = Leading.End == LeaderEnd.Unknown && OomKills.Explain(report, now);
            Leading.Ends(lackedMemory ? LeaderEnd.OutOfMemory : LeaderEnd.Crashed, now);
            loop.PostOrWait(new MysqldExited(report.Sentence));
        }

        _ = server?.DisposeAsync().AsTask();
    }

    /// <summary>
    /// There is no time limit, because a crash recovery or an upgrade of the data can take any time.
    /// </summary>
    private async Task<RunningMysqld> StartedOrFoundAsync(CancellationToken timeout)
    {
        if (MysqldProcess.TryAdopt(setup.Options) is not { } found)
        {
            PrivateMysqld.EndEarlier(setup.Options); // of an agent that ended while it closed the data
            var wanted = setup.ToStart();
            var settings = wanted.Defaults.SetItems(wanted.Settings);
            var allowedFiles = OpenFiles.Raise();
            if (OpenFiles.TooFewFor(settings, allowedFiles) is { } few)
            {
                EffectLog.FewFiles(logger, few.Clients, few.Wanted, few.Files, few.Needed);
            }

            NodeConfinement.WarnOfExposed(wanted, logger);
            await RecoverAsync(wanted, timeout);
            return await MysqldProcess.StartAsync(wanted, timeout);
        }

        await MysqldProcess.WaitUntilReadyAsync(setup.Options, found, timeout);
        return found;
    }

    /// <summary>
    /// What a server needs between its start and its first write. There is no time limit, because the time grows with the number of tables.
    /// Returns the failure; null: it is prepared.
    /// </summary>
    private async Task<EffectResult?> PrepareAsync(LocalServer server, CancellationToken cancellation)
    {
        await RemoveUnownedFoldersAsync(server, ServerCalls.Within(StartTimeout, cancellation));
        var loaded = await ForeignKeys.LoadAsync(setup.Agent, cancellation);
        cancellation.ThrowIfCancellationRequested(); // an agent that ends leaves its mysqld to the next one
        if (loaded is not Outcome<ImmutableArray<string>>.Done { Value: var broken })
        {
            return EffectResults.Failed(ReasonCodes.EffectFailed, $"the foreign keys were not loaded: {ServerCalls.Sentence(loaded)}");
        }

        if (!broken.IsEmpty)
        {
            EffectLog.TablesNotOpened(logger, broken.Length, broken[0]);
        }

        return null;
    }

    /// <summary>This runs before anybody can create or drop a schema.</summary>
    private async Task RemoveUnownedFoldersAsync(LocalServer server, CancellationToken cancellation)
    {
        var outcome = await server.SchemasAsync(cancellation);
        if (outcome is not Outcome<IReadOnlyList<string>>.Done { Value: var schemas })
        {
            return;
        }

        var removed = SchemaFolders.RemoveUnowned(options.MysqldDirectory, schemas, setup.WithCluster().Settings.Values);
        if (!removed.IsEmpty)
        {
            EffectLog.FoldersRemoved(logger, string.Join(", ", removed));
        }
    }
}
