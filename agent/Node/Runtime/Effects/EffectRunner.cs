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
internal sealed class EffectRunner(
    AgentOptions options, MysqldSetup setup, MysqldHost host, DataEffects data, ServerEffects serverEffects, LinkRunner link,
    StandbyRunner standbys, Verifier verifier, BackupJobs backups, DiskReserve reserve, CommitEvidence evidence, NodeHistory history,
    LoopPort loop, ILogger logger)
{
    private static readonly TimeSpan PurgeTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _deleting = new();
    private ArchivedTail? _archivedRelayLog;

    /// <param name="kept">
    /// For a promotion, which begins at the same time: completes when this node has recorded on its disk that it may lead. Null for all
    /// other effects, which begin after everything is durable.
    /// </param>
    public void Begin(Effect effect, Task? kept = null)
    {
        if (effect is KillMysqld kill)
        {
            host.Kill(kill);
            return;
        }

        if (effect is AbandonClone)
        {
            data.AbandonClone();
            return;
        }

        if (effect is StartMysqld start)
        {
            host.BeginStart();
            setup.Taken = start.Settings;
        }

        if (effect is DemoteServer)
        {
            link.Stop();
        }

        var life = host.Life;
        var leads = link.Leads;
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
                EffectLog.Broke(logger, effect.GetType().Name, e);
                result = Interrupted(effect, ReasonCodes.EffectBroke, e);
            }

            loop.PostOrWait(new EffectDone(effect.Id, result));
        });
    }

    /// <summary>Called after a full disk has ended the loop. Deletes binary logs by the node's last known state, or the reserve.</summary>
    public async Task MakeRoomAsync(GtidSet had, CancellationToken stopping)
    {
        try
        {
            // A leader's mysqld is just being killed. A follower's runs on, and its files are left alone.
            var exited = host.Running?.Exited ?? host.Gone;
            _ = await exited.EndsWithinAsync(PurgeTimeout, stopping);
            _ = await FreeDiskAsync(had);
        }
        catch (Exception e) when (e is SupervisionException or IOException or UnauthorizedAccessException)
        {
            NodeLog.NotPurged(logger, e.Message);
        }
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
            await host.Gone.WaitAsync(host.AgentEnded);
        }

        switch (effect)
        {
            case InitialiseData initialise:
                verifier.DataReplaced(byClone: false);
                return await data.InitialiseAsync(initialise);
            case DiscardData discard:
                return await data.DiscardAsync(discard);
            case RunRequest { Request: CompareRequest compare } asked:
                return asked.Returns(await verifier.Requested.AnswerAsync(compare, host.AgentEnded));
            case RunRequest { Request: PastQueriesRequest past } asked:
                return asked.Returns(await history.AnswerAsync(past, host.AgentEnded));
            case RunRequest { Request: CopyHistoryRequest copy } asked:
                return asked.Returns(await history.AnswerAsync(copy, host.AgentEnded));
            case ReadPrimaryTerm turn:
                return turn.Returns(await standbys.ReadPrimaryTermAsync(turn.Root, turn.Known, ReadPrimaryTerm.Timeout));
            case InstallCopy install:
                verifier.DataReplaced(byClone: false);
                return await data.InstallAsync(install);
            case CloseData:
                return await data.CloseAsync();
            case ReadOwnLog read:
                return data.ReadLog(read);
            case RewindBinlog rewind:
                return await data.RewindAsync(rewind);
            case PurgeLogs { Stopped: true } purge:
                return purge.Returns(new PurgeResult(await FreeDiskAsync(purge.Had), BinlogPurge.Committed(options.MysqldDirectory)));
            case StartMysqld start:
                DataDisk.RequireRoom(options.Data); // an agent that has just started may not have detected a full disk yet
                var (started, endedByItself) = await host.StartAsync();
                await verifier.StartedAsync(endedByItself);
                return start.Returns(new StartResult(endedByItself), started);
            case MeasureReach measure:
                return await MeasureAsync(measure);
            case ReadRelayLog read:
                var extract = RelayLogExtract.Read(options.MysqldDirectory, read.Wanted, LastCommits.MostBytes);
                return read.Returns(new RelayLogPiece(extract.Set, extract.Events));
            case ReadErrants read:
                var found = host.Errants.Read(read.Errant, life);
                return read.Returns(new ErrantFindings(found.Data, found.NotFound, found.Ends));
        }

        await host.Adopted;
        if (host.Server is not { } server)
        {
            return EffectResults.Failed(ReasonCodes.MysqldDown, "mysqld does not run");
        }

        var needsTwoFlushes = effect is RepairTables or ReseedServer or RunLinkStep or ApplySettings or CheckSettings
            or RunStandbyStep { Record.Phase: not (StandbyPhase.Primary or StandbyPhase.Closing) };
        return needsTwoFlushes ? await host.Flushes.WithTwoFlushesAsync(RunAsync, RefuseAsync) : await RunAsync();

        Task<EffectResult> RunAsync() => DoOnServerAsync(server, effect, kept, leads, life);

        async Task<EffectResult> RefuseAsync(string why)
        {
            if (effect is ReseedServer)
            {
                await host.KillExpectedlyAsync(); // the core takes mysqld for stopped after each clone
            }

            return EffectResults.Failed(ReasonCodes.EffectFailed, $"mysqld did not return to two flushes: {why}");
        }
    }

    private async Task<EffectResult> DoOnServerAsync(
        LocalServer server, Effect effect, Task kept, CancellationToken leads, CancellationToken life)
    {
        if (effect is RunRequest { Request: LinkRequest check } asked)
        {
            return asked.Returns((await link.RunAsync(server, LinkStep.Enrol, null, check, leads, life)).Answer);
        }

        if (effect is RunLinkStep step)
        {
            var done = await link.RunAsync(server, step.Step, step.Link, step.Request, leads, life);
            var failure = done.Answer is { Outcome: not OperatorOutcome.Done } refused ? refused.Reason : null;
            return step.Returns(new LinkStepResult(done.Link, done.Progress, done.Answer), new EffectResult { Failure = failure });
        }

        if (effect is RunStandbyStep standby)
        {
            return standby.Returns(await standbys.RunAsync(server, standby.Step, standby.Record, standby.Turn, leads));
        }

        if (effect is PromoteServer)
        {
            // R19: the new leader deletes its relay logs after its first commit.
            _ = Task.Run(() => evidence.Keep(always: true), CancellationToken.None);
        }

        return effect switch
        {
            ReseedServer reseed => await ReseedAsync(server, reseed),
            DropRelayLog drop => drop.Returns(await ArchiveOnceAsync(drop.Extra), await serverEffects.DoAsync(server, effect, kept, life)),
            _ => await serverEffects.DoAsync(server, effect, kept, life),
        };
    }

    /// <summary>The deletion of a relay log is repeated for as long as the applier rolls back.</summary>
    private async Task<ArchivedTail?> ArchiveOnceAsync(GtidSet extra)
    {
        var isArchived = _archivedRelayLog is { } before && before.Transactions.Equals(extra) && Directory.Exists(before.Path);
        if (!isArchived)
        {
            _archivedRelayLog = await data.ArchiveAsync(extra);
        }

        return _archivedRelayLog;
    }

    private async Task<EffectResult> ReseedAsync(LocalServer server, ReseedServer reseed)
    {
        var result = await data.ReseedAsync(server, reseed);
        if (result.Ok)
        {
            verifier.DataReplaced(byClone: true);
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
            reserve.UseIfFull();
        }
    }

    private async Task<long> DeleteLogsAsync(GtidSet had)
    {
        var needless = await backups.ArchivedOfAsync(had, ServerCalls.Within(PurgeTimeout, host.AgentEnded));
        lock (_deleting) // a purge that the loop began may still run when the loop has ended
        {
            var wanted = DataDisk.Measure(options.Data).Lacks(DiskRoom.Low);
            var freed = needless.IsEmpty ? 0 : BinlogPurge.Run(options.MysqldDirectory, needless, wanted);
            if (freed > 0)
            {
                NodeLog.Purged(logger, freed >> 20); // the loop may end before it can report the result
            }

            return freed;
        }
    }

    private async Task<EffectResult> MeasureAsync(MeasureReach measure)
    {
        var answers = await Task.WhenAll(measure.Others.Select(async other =>
            (other.Id, Reached: await Greeting.WaitAsync(
                options.Listen, other.Address.Host, other.Address.MysqlPort, measure.Deadline, host.AgentEnded))));
        return measure.Returns([.. answers.Where(a => a.Reached).Select(a => a.Id)]);
    }
}
