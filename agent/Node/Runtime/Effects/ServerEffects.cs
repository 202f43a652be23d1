using System.Globalization;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Standby;
using MySqlHa.Supervision;
using MySqlHa.Verification;
using static MySqlHa.Connections.ServerCalls;
using static MySqlHa.Runtime.EffectResults;

namespace MySqlHa.Runtime;

/// <summary>Effects on the running server. Before a statement that makes it writable, the lease is read once more.</summary>
internal sealed class ServerEffects(
    AgentOptions options, NodeId self, MysqldSetup setup, MysqldHost host, ServerProbe prober, LoopPort loop, GuardClient guard,
    BackupJobs backups, Verifier verifier, DiskReserve reserve)
{
    /// <summary>
    /// How many errant transactions are committed at a time. Each waits for its acknowledgement, and the next status query names the rest.
    /// </summary>
    private const int ErrantBatchSize = 200;

    private const long SlowToSearch = 1 << 20;
    private static readonly TimeSpan RotateTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);
    private readonly SettingsEffects _settings = new(setup);
    private readonly RoomEffects _room = new(options, host, backups, reserve, loop);
    private readonly ApplierThreads _appliers = new();

    private TimeSpan Lease => options.Timing.Lease;

    public async Task<EffectResult> DoAsync(LocalServer server, Effect effect, Task kept, CancellationToken life) => effect switch
    {
        ProbeMysqld probe => await ProbeAsync(server, probe, life),
        StopReceiving stop => await PromiseAsync(server, stop, life),
        ReceiveCommits commits => await ReceiveAsync(server, commits, life),
        FollowSource follow => await FollowAsync(server, follow, life),
        AwaitApplied wait => await AwaitAppliedAsync(server, wait, life),
        PromoteServer promote => await PromoteAsync(server, promote, kept, life),
        DemoteServer demote => await DemoteAsync(server, demote, life),
        DropRelayLog => await WithStatusAsync(server, await PatientlyAsync(server, Lease * 5, server.DropRelayLogAsync, life), life),
        StartApplier => await StartApplierAsync(server, life),
        RepairTables repair => await RepairAsync(server, repair, life),
        ProbeClients clients => await ClientsAsync(server, clients, life),
        FreeApplier free => await FreeAsync(server, free, life),
        ForgetSource => await WithStatusAsync(server, await server.ForgetSourceAsync(Within(Lease * 2, life)), life),
        RequireAcks require => await WithStatusAsync(server, await server.RearmAsync(require.Count, Within(Lease * 2, life)), life),
        DelayCommits delay => Of(await server.DelayCommitsAsync(
            Math.Max(delay.Microseconds, setup.OwnCommitDelay ?? delay.Usual), Within(Lease * 5, life))),
        HoldAccountStatements hold => Hold(server, hold.Mode),
        PurgeLogs purge => await _room.PurgeAsync(server, purge, life),
        FindDiskConsumers find => await _room.FindUsersAsync(server, find, life),
        EndClients end => await _room.EndAsync(server, end.Remedy, life),
        SetAccess set => await SetAccessAsync(server, set.Access, life),
        WriteMarker marker => Of(await server.MarkerAsync(marker.Epoch, life)),
        OpenServerToClients => await OpenAsync(server, life),
        EnableEvents => Of(await server.EnableEventsAsync(life)),
        RunRequest asked => await RequestedAsync(server, asked, life),
        CommitErrants order => await ImportAsync(server, order, life),
        PassKnownEnd pass => await PassKnownEndAsync(server, pass, life),
        ApplySettings apply => await _settings.ApplyAsync(server, apply, life),
        CheckSettings check => await _settings.CheckAsync(server, check, life),
        InitialiseData or StartMysqld or KillMysqld or CloseData or DiscardData or ReseedServer or AbandonClone or InstallCopy
            or RewindBinlog or ReadOwnLog or ReadRelayLog or ReadErrants or MeasureReach or RunLinkStep or ReadPrimaryTerm
            or RunStandbyStep =>
            throw new InvalidOperationException($"{effect.GetType().Name} is an effect of {nameof(EffectRunner)}"),
    };

    /// <summary>A proof's pause takes a few statements. If it hangs, the applier goes first, and the proof notices that.</summary>
    private async Task<EffectResult> StartApplierAsync(LocalServer server, CancellationToken life)
    {
        await backups.ApplierPauseEnded.WaitAsync(Lease, life).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await WithStatusAsync(server, await server.StartApplierAsync(Within(Lease * 5, life)), life);
    }

    private async Task<EffectResult> ProbeAsync(LocalServer server, ProbeMysqld probe, CancellationToken life)
    {
        var seen = await host.ProbeAsync(server, life);
        if (seen.Status is { } status)
        {
            _ = _appliers.Update(seen.MysqldPid, status.ApplierRunning, probe.LeaderChanges);
            if (ApplierPolicy.HasFailed(status) && status.RelayLogProblem.Length == 0)
            {
                backups.ApplierFailedAfter(status.Executed);
            }
        }

        return seen;
    }

    private Task<EffectResult> StatusAsync(LocalServer server, CancellationToken life) =>
        prober.ProbeAsync(server, host.Running?.Pid ?? 0, life);

    private async Task<EffectResult> WithStatusAsync<T>(LocalServer server, Outcome<T> outcome, CancellationToken life) =>
        await StatusAsync(server, life) with { Failure = outcome is Outcome<T>.Done ? null : Of(outcome).Failure };

    /// <summary>For effects whose failure gets mysqld killed. The status queries notice a server that hangs.</summary>
    private Task<T> PatientlyAsync<T>(LocalServer server, TimeSpan time, Func<CancellationToken, Task<T>> work, CancellationToken life) =>
        ServerCalls.WhileBusyAsync(
            time, async spent => server.IsDisconnectingClients || (spent < options.Timing.Starved && host.Running is { Pid: var pid }
                && await LinuxScheduler.IsStarvedAsync(pid, options.Timing.Probe, life)),
            work, life);

    private async Task<EffectResult> RepairAsync(LocalServer server, RepairTables repair, CancellationToken life)
    {
        var (outcome, hasChanged) = await verifier.RepairAsync(repair.Epoch, repair.Leader.Address, repair.Tables, life, repair.StopWords);
        if (outcome is Outcome<Nothing>.Done && hasChanged)
        {
            backups.RequestCopy();
        }

        var result = await WithStatusAsync(server, outcome, life);
        return repair.Returns(new RepairResult(IsIncomplete: hasChanged && !result.Ok), result);
    }

    private async Task<EffectResult> PromiseAsync(LocalServer server, StopReceiving stop, CancellationToken life)
    {
        _ = Task.Run(() => ShortenLogAsync(server, life), life);
        // A receiver that is connecting stops only after that attempt. The status queries notice a mysqld that hangs sooner.
        var outcome = await PatientlyAsync(server, options.Timing.HungTimeout, server.PromiseAsync, life);
        return outcome is Outcome<GtidSet>.Done done
            ? stop.Returns(done.Value, await StatusAsync(server, life) with { Failure = null })
            : Of(outcome);
    }

    /// <summary>
    /// A leader reads its binary log file from the beginning for each follower that connects, and commits wait meanwhile. So a node that
    /// may lead next begins a new file. Nothing waits for that, and a failure costs only time.
    /// </summary>
    private async Task ShortenLogAsync(LocalServer server, CancellationToken life)
    {
        if (BinlogSizes.LastBytesIn(options.MysqldDirectory) >= SlowToSearch)
        {
            _ = await server.RotateLogsAsync(Within(RotateTimeout, life));
        }
    }

    private async Task<EffectResult> FollowAsync(LocalServer server, FollowSource follow, CancellationToken life)
    {
        var account = setup.Accounts.Replication(self);
        var leader = follow.Leader.Address;
        var order = new FollowOrder(
            leader.Host, leader.MysqlPort, account.User, account.Password, options.Listen, follow.SemiSync, OpenToReaders: true)
        {
            Check = setup.Peers.CheckOf(follow.Leader.Id),
            ConnectTimeout = Lease / 4,
            AfterFinalSet = follow.ReportedFinalSet,
            RowsOnly = !loop.BeganWithData(),
        };
        var outcome = await PatientlyAsync(server, Lease * 5, limit => server.FollowAsync(order, limit), life);
        var result = await WithStatusAsync(server, outcome, life);
        return outcome is Outcome<Following>.Done { Value.Lost: { IsEmpty: false } lost } ? follow.Returns(lost, result) : result;
    }

    private async Task<EffectResult> ReceiveAsync(LocalServer server, ReceiveCommits commits, CancellationToken life)
    {
        async Task<bool> HoldsAsync() => (await StatusAsync(server, life)).Status?.Holds.Contains(commits.Set) == true;
        var before = await StatusAsync(server, life);
        if (before.Status is not { } status)
        {
            return before;
        }

        var outcome = await CommitFeed.RunAsync(server, status.Version, commits.Events, HoldsAsync, Within(Lease * 5, life));
        return await WithStatusAsync(server, outcome, life);
    }

    private async Task<EffectResult> AwaitAppliedAsync(LocalServer server, AwaitApplied wait, CancellationToken life)
    {
        var outcome = await server.AwaitAppliedAsync(wait.Set, options.Timing.Heartbeat, Within(Lease * 2, life));
        return outcome is Outcome<bool>.Done { Value: true } ? wait.Returns(wait.Set) : Of(outcome);
    }

    private async Task<EffectResult> PromoteAsync(LocalServer server, PromoteServer promote, Task kept, CancellationToken life)
    {
        var timeout = Within(Lease, life);
        var recorded = kept.WaitAsync(timeout);
        // The guard has its order already and answers in a millisecond or two, while the server is being prepared.
        var guarded = guard.ConfirmAsync(timeout);
        var setsAside = false;
        var order = new PromoteOrder(promote.AcksNeeded, async () => await guarded && loop.LeaseRuns())
        {
            Recorded = recorded,
            ReadOnly = promote.ReadOnly,
            After = promote.After,
            ClosedToClients = executed => (setsAside = verifier.MustSetAside(promote.ReadOnly)) || promote.ClosesWith(executed),
            LockedOut = [.. promote.Access.LockedOut.Select(m => setup.Accounts.Replication(m).User)],
        };
        var outcome = await PatientlyAsync(server, Lease * 3, limit => server.PromoteAsync(order, limit), life);
        if (!await guarded)
        {
            return Failed(ReasonCodes.Unguarded, "the guard of this node does not answer, so this node does not become leader");
        }

        // No status query follows, because clients wait, and the promotion has read the result back.
        return outcome is Outcome<Promoted>.Done done
            ? promote.Returns(new PromoteResult(done.Value.First, setsAside))
            : await WithStatusAsync(server, outcome, life);
    }

    private async Task<EffectResult> OpenAsync(LocalServer server, CancellationToken life)
    {
        var aside = await verifier.SetAsideAsync(Within(Lease * 2, life));
        return aside is Outcome<Nothing>.Done
            ? await WithStatusAsync(server, await server.OpenToClientsAsync(loop.LeaseRuns, Within(Lease * 2, life)), life)
            : await WithStatusAsync(server, aside, life);
    }

    private async Task<EffectResult> DemoteAsync(LocalServer server, DemoteServer demote, CancellationToken life)
    {
        var outcome = await PatientlyAsync(
            server, demote.Deadline, limit => server.DemoteAsync(Timeout.InfiniteTimeSpan, options.Timing.LongStatement, limit), life);
        // No status query follows, because the next leader waits for the set.
        return outcome is Outcome<Demoted>.Done { Value: var done }
            ? demote.Returns(new DemoteResult(done.Final, [.. done.Ended.Select(SessionOf)]))
            : Of(outcome);
    }

    private async Task<EffectResult> SetAccessAsync(LocalServer server, ReplicationAccess access, CancellationToken life)
    {
        var letIn = access.LetIn.Select(setup.Accounts.Replication).ToList();
        var lockedOut = access.LockedOut.Select(m => setup.Accounts.Replication(m).User).ToList();
        return await WithStatusAsync(server, await server.SetAccessAsync(letIn, lockedOut, Within(Lease * 2, life)), life);
    }

    private EffectResult Hold(LocalServer server, AccountStatementMode mode)
    {
        if (mode == AccountStatementMode.Run)
        {
            server.AccountGate.Open();
        }
        else
        {
            server.AccountGate.Hold(mode == AccountStatementMode.Fail, what => loop.PostOrWait(new EventRaised(what)));
        }

        return new EffectResult();
    }

    private async Task<EffectResult> RequestedAsync(LocalServer server, RunRequest asked, CancellationToken life)
    {
        var request = asked.Request;
        if (request is BackupRequest or ListBackupsRequest or KeepKeyRequest or VerifyBackupsRequest)
        {
            return asked.Returns(await backups.AnswerAsync(request, Within(RequestTimeout, life)));
        }

        var outcome = await server.HandleAsync(request, setup.WantedAccounts(loop), Within(RequestTimeout, life));
        return outcome switch
        {
            Outcome<OperatorAnswer>.Done { Value.Rotation: not null } done =>
                asked.Returns(await NotesJob.SpreadAsync(done.Value, loop, life)),
            Outcome<OperatorAnswer>.Done { Value.ToolLogins: not null } done =>
                asked.Returns(await ToolSessionJob.AwaitAsync(done.Value, loop, life)),
            Outcome<OperatorAnswer>.Done done => asked.Returns(done.Value),
            Outcome<OperatorAnswer>.Refused or Outcome<OperatorAnswer>.Failed =>
                asked.Returns(new OperatorAnswer(OperatorOutcome.Refused, Of(outcome).Failure!)),
            _ => Of(outcome),
        };
    }

    private async Task<EffectResult> FreeAsync(LocalServer server, FreeApplier free, CancellationToken life)
    {
        // The search times out before the effect does, so that a long search is not repeated for ever.
        var search = Within(Lease * 4, life);
        var outcome = await server.FreeApplierAsync(
            free.Ends, (branches, enough) => ErrantLog.Prepared(options.MysqldDirectory, branches, enough, search),
            Within(Lease * 6, life));
        return outcome is Outcome<LockHolders>.Done { Value: var found }
            ? free.Returns(new ApplierBlockers(
                [.. found.Sessions.Select(SessionOf), .. found.Branches.Select(xid => ClientSession.OfPrepared(xid, 0))], found.Unknown))
            : Of(outcome);
    }

    private async Task<EffectResult> ClientsAsync(LocalServer server, ProbeClients clients, CancellationToken life)
    {
        bool IsEnded(ServerSession session) => clients.Ends && clients.Grace.WaitsFor(SessionOf(session));
        var outcome = await server.ClientsAtWorkAsync(options.Timing.LongStatement, IsEnded, Within(Lease * 2, life));
        await verifier.ReadAlteredTablesAsync(life);
        if (outcome is not Outcome<ClientsAtWork>.Done { Value: var found })
        {
            return Of(outcome);
        }

        // Appliers and prepared transactions are never ended, so a forced switchover goes on in spite of them.
        return clients.Returns(new ClientsFound(
            [
                .. found.Sessions.Select(SessionOf),
                .. found.Appliers.Where(_ => !clients.Ends).Select(SessionOf),
                .. found.Prepared.Where(_ => !clients.Ends).Select(b => ClientSession.OfPrepared(b.Xid, b.Milliseconds)),
            ],
            found.Commit is { } commit ? new LargeCommit(SessionOf(commit.Session), commit.Rows) : null));
    }

    private static async Task<EffectResult> ImportAsync(LocalServer server, CommitErrants order, CancellationToken life)
    {
        var ends = order.Errant.Ends.ToDictionary(e => (e.Source, e.Number), e => e.ToStatement());
        var errant = order.Errant.All.Each().Take(ErrantBatchSize).Select(t =>
            new ErrantTransaction(string.Create(CultureInfo.InvariantCulture, $"{t.Source}:{t.Number}"), ends.GetValueOrDefault(t)));
        return Of(await server.ImportAsync([.. errant], order.AsLeader, life));
    }

    private async Task<EffectResult> PassKnownEndAsync(LocalServer server, PassKnownEnd pass, CancellationToken life)
    {
        var ended = "";
        bool? EndOf(string branch)
        {
            ended = branch;
            return ErrantLog.EndOf(options.MysqldDirectory, branch, life);
        }

        return await server.PassKnownEndAsync(EndOf, pass.Force, Within(Lease * 10, life)) switch
        {
            Outcome<bool>.Done { Value: false } =>
                Failed(ReasonCodes.EndedOtherwise, $"the XA transaction {ended} ended differently here than on the leader"),
            var outcome => Of(outcome),
        };
    }

    internal static ClientSession SessionOf(ServerSession session) =>
        new(session.Id, session.Account, session.Doing, session.Milliseconds) { KeepsWritable = session.KeepsWritable };
}
