using Microsoft.Extensions.Logging;
using MySqlHa.Administration;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>
/// Effects on this node's data directory: creating it, adopting existing data, cutting off unacknowledged transactions, and cloning another
/// member.
/// </summary>
internal sealed class DataEffects(
    AgentOptions options, NodeId self, MysqldSetup setup, MysqldHost host, DataOwnership ownership, Func<LocalRecord> local,
    LoopPort loop, ILogger logger)
{
    private bool _droppedData;
    private volatile RunningMysqld? _recipient;

    public StagedData Staged { get; } = new(options.MysqldDirectory);

    public long ClonedBytes { get; private set; }

    private string Directory => options.MysqldDirectory;

    /// <summary>Throws <see cref="SupervisionException"/> with every reason why the data cannot be adopted. Changes nothing.</summary>
    public void RequireFit(Version server)
    {
        PrivateMysqld.EndEarlier(setup.Options);
        ForeignData.RequireFit(Directory, server);
    }

    public async Task<EffectResult> InitialiseAsync(InitialiseData initialise)
    {
        if (initialise.Adopt)
        {
            return await AdoptAsync(initialise);
        }

        if (ownership.Adopts)
        {
            return EffectResults.Failed(
                ReasonCodes.ForeignData, $"adopt: '{Directory}' holds data that no agent made, and this cluster began without it;"
                + " it is left alone. Move it away, and this node is cloned from the others");
        }

        await MysqldProcess.InitialiseAsync(
            setup.Options with { Cluster = local().ClusterId, Node = self.Hex }, setup.Accounts.InitialSql(initialise.Members),
            host.AgentEnded);
        return new EffectResult();
    }

    /// <summary>R22: leaves the data as after a clean shutdown.</summary>
    public async Task<EffectResult> CloseAsync()
    {
        await KillStartingAsync();
        await host.RecoverAsync(setup.WithCluster(), host.AgentEnded);
        var mysqld = await PrivateMysqld.StartAsync(setup.WithCluster(), host.AgentEnded);
        mysqld.ShutDown();
        var exit = await mysqld.Exited;
        return exit.ExitCode != 0 ? EffectResults.Failed(ReasonCodes.EffectFailed, exit.Sentence) : new EffectResult();
    }

    /// <summary>R10: reads which transactions a stopped mysqld holds.</summary>
    public EffectResult ReadLog(ReadOwnLog read)
    {
        var held = BinlogHeld.Read(Directory);
        return held.Refusal is null
            ? read.Returns(new ServerAtRest(held.ServerUuid, held.Transactions.Union(read.Began)))
            : EffectResults.Failed(ReasonCodes.LogUnread, $"this node's transactions are known only when its mysqld runs: {held.Refusal}");
    }

    /// <summary>
    /// R10: cuts the unacknowledged transactions from a crashed leader's binary log. If that is not safe, the node is cloned later.
    /// </summary>
    public async Task<EffectResult> RewindAsync(RewindBinlog rewind)
    {
        var order = new RewindOrder(rewind.Epoch, rewind.ServerUuid, rewind.Began, rewind.Keep);
        var now = DateTimeOffset.UtcNow;
        switch (await BinlogRewind.RunAsync(Directory, order, options.ArchiveDirectory, now, host.AgentEnded))
        {
            case RewindOutcome.Cut cut:
                EffectLog.Archived(logger, cut.Transactions.ToString(), cut.Archive);
                return rewind.Returns(new ArchivedTail(self, cut.Transactions, cut.Archive, now));
            case RewindOutcome.Refused refused:
                return EffectResults.Failed(ReasonCodes.NotRewound, refused.Sentence);
            default:
                return new EffectResult();
        }
    }

    /// <summary>Archives the transactions that no other node has (I5), clones the donor, and gives the server a new server_uuid.</summary>
    public async Task<EffectResult> ReseedAsync(LocalServer server, ReseedServer reseed)
    {
        if (reseed.Donor.Id == self)
        {
            await host.KillExpectedlyAsync(); // the core takes mysqld for stopped after each clone
            return EffectResults.Failed(
                ReasonCodes.CloneFailed, $"clone from {reseed.Donor.Address.Host} refused: the donor is this node itself");
        }

        ArchivedTail? archived = null;
        if (!reseed.Extra.IsEmpty)
        {
            // The logs are copied while mysqld is down, so that they do not change meanwhile.
            await host.KillExpectedlyAsync();
            archived = await ArchiveAsync(reseed.Extra);
            var (again, _) = await host.StartAsync();
            if (!again.Ok || host.Server is not { } fresh)
            {
                return reseed.Returns(new CloneResult(archived), again);
            }

            server = fresh;
        }

        var running = host.ExpectExit();
        _recipient = running;
        string? problem;
        try
        {
            problem = await CloneAsync(server, reseed, running);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidOperationException)
        {
            problem = e.Message; // for example, the disk filled up or mysqld exited
        }
        finally
        {
            _recipient = null;
        }

        if (problem is null)
        {
            return reseed.Returns(new CloneResult(archived));
        }

        if (running is not null)
        {
            running.Kill();
            _ = await running.Exited;
        }

        if (!_droppedData)
        {
            DataDirectory.MarkComplete(Directory, local().ClusterId, self.Hex);
        }

        // If the directory is marked as incomplete, it is never served and has to be created again. If it could not be marked, or the clone
        // was refused before, the old data is unchanged.
        var lost = DataDirectory.Inspect(Directory) == DataDirectoryState.HalfInitialised;
        var failed = EffectResults.Failed(ReasonCodes.CloneFailed, $"clone from {reseed.Donor.Address.Host} failed: {problem}");
        return reseed.Returns(new CloneResult(archived, lost), failed);
    }

    /// <summary>I5: copies the logs with these transactions to the archive. Null: there are none.</summary>
    public async Task<ArchivedTail?> ArchiveAsync(GtidSet extra)
    {
        if (extra.IsEmpty)
        {
            return null;
        }

        var (path, _) =
            await BinlogArchive.ArchiveAsync(Directory, extra, options.ArchiveDirectory, DateTimeOffset.UtcNow, host.AgentEnded);
        EffectLog.Archived(logger, extra.ToString(), path);
        return new ArchivedTail(self, extra, path, DateTimeOffset.UtcNow);
    }

    /// <summary>
    /// Gives up data on which mysqld cannot run. What is still readable of its last binary log tells what no other node has.
    /// </summary>
    public async Task<EffectResult> DiscardAsync(DiscardData discard)
    {
        await KillStartingAsync();
        if (ownership.AgainstReplacing(local().ClusterId) is { } why)
        {
            return EffectResults.Failed(ReasonCodes.ForeignData, why);
        }

        if (DataDirectory.Inspect(Directory) != DataDirectoryState.OurData)
        {
            return new EffectResult();
        }

        var archived = await ArchiveAsync(Logged().Minus(discard.Keep));
        DataDirectory.MarkIncomplete(Directory);
        return discard.Returns(archived);
    }

    /// <summary>R26. The lost writes are archived only from data that has them.</summary>
    public async Task<EffectResult> InstallAsync(InstallCopy install)
    {
        await KillStartingAsync();
        // What is exchanged for the copy gets deleted later.
        if (ownership.AgainstReplacing(local().ClusterId) is { } why)
        {
            return EffectResults.Failed(ReasonCodes.ForeignData, why);
        }

        var archived = Staged.Has(install.Mark) ? await ArchiveAsync(install.Lost.Common(Logged())) : null;
        Staged.Install(install.Mark);
        return install.Returns(archived);
    }

    /// <summary>Kills the mysqld that receives a clone, if there is one. The clone then fails as after a crash of that process.</summary>
    public void AbandonClone() => _recipient?.Kill();

    /// <summary>The transactions that the last binary log names, as far as it is readable.</summary>
    private GtidSet Logged()
    {
        var last = BinlogArchive.LogFiles(Directory, "binlog").TakeLast(1).Select(BinlogFile.Read).FirstOrDefault();
        return (last?.Before ?? GtidSet.Empty).Union(last?.Inside ?? GtidSet.Empty);
    }

    private async Task KillStartingAsync()
    {
        if (MysqldProcess.TryAdopt(setup.Options) is { } starting)
        {
            starting.Kill();
            _ = await starting.Exited;
        }
    }

    private async Task<EffectResult> AdoptAsync(InitialiseData initialise)
    {
        if (DataDirectory.Inspect(Directory) != DataDirectoryState.ForeignData)
        {
            throw ownership.NothingToAdopt();
        }

        RequireFit((await MysqldBinary.InspectAsync(setup.Options.Command, host.AgentEnded)).Version);
        EffectLog.TakingOver(logger, Directory);
        if (PersistedSettings.In(Directory).Keys.Except(local().Pledge!.Settings.Keys).ToList() is [_, ..] persisted)
        {
            Note($"persisted settings are not read any more: {string.Join(", ", persisted)}. Remedy: give them under 'settings'");
        }

        await host.ReplayAsync(setup.ForAdoption(), host.AgentEnded);
        var mysqld = await PrivateMysqld.StartAsync(setup.ForAdoption(), host.AgentEnded);
        Outcome<Nothing> outcome;
        ExitReport exit;
        try
        {
            outcome = await Adopting.AdoptAsync(
                PrivateMysqld.SocketOf(setup.Options), setup.Accounts.AdoptionSql(initialise.Members), setup.Accounts.Application,
                Guid.NewGuid(), Note, host.AgentEnded);
        }
        finally
        {
            mysqld.ShutDown();
            exit = await mysqld.Exited;
        }

        if (outcome is not Outcome<Nothing>.Done || exit.ExitCode != 0)
        {
            var why = outcome is Outcome<Nothing>.Done ? exit.Sentence : ServerCalls.Sentence(outcome);
            return EffectResults.Failed(ReasonCodes.AdoptRefused, $"adopt: '{Directory}' cannot be taken over: {why}");
        }

        // The donor may still be running with this server_uuid, and the old data's uuid may belong to lost transactions. No GTID may be
        // used twice, so the server gets a new one.
        DataDirectory.ForgetServerUuid(Directory);
        DataDirectory.MarkComplete(Directory, local().ClusterId, self.Hex);
        ownership.Adopted();
        EffectLog.TakenOver(logger, Directory);
        return new EffectResult();

        void Note(string note) => loop.PostOrWait(new EventRaised(new Reason(EventCodes.AdoptNote, PlainText.OneLine(note))));
    }

    /// <summary>Null: the clone is complete, and mysqld is down. Otherwise the reason.</summary>
    private async Task<string?> CloneAsync(LocalServer server, ReseedServer reseed, RunningMysqld? running)
    {
        _droppedData = true;
        ClonedBytes = 0;
        DataDirectory.MarkIncomplete(Directory);
        var account = setup.Accounts.Cloning;
        var donor = reseed.Donor.Address;
        var progress = new Progress<CloneProgress>(reached =>
        {
            ClonedBytes = reached.DoneBytes;
            loop.Post(new ActivityNoted(Describe(reseed.Donor, reached)));
        });
        using var tunnel = donor.Host.Contains(':', StringComparison.Ordinal) ? new LoopbackTunnel(donor.Host, donor.MysqlPort) : null;
        var (address, port) = tunnel?.Entrance ?? (donor.Host, donor.MysqlPort);
        var pace = new ClonePace(reseed.Donor.Id, loop.View?.Member(reseed.Donor.Id)?.SyncMilliseconds);
        var order = new CloneOrder(address, port, account.User, account.Password)
        {
            Check = setup.Peers.CheckOf(reseed.Donor.Id),
            Pace = (limit, speed) => pace.Next(loop.View, limit, speed),
        };
        var outcome = await server.CloneAsync(order, progress, host.AgentEnded);
        if (outcome is not Outcome<Nothing>.Done)
        {
            _droppedData = server.CloneDroppedData;
            return ServerCalls.Sentence(outcome);
        }

        if (running is not null)
        {
            _ = await running.Exited;
        }

        DataDirectory.ForgetReplacedData(Directory);
        DataDirectory.MarkComplete(Directory, local().ClusterId, self.Hex);
        return null;
    }

    private static string Describe(MemberInfo donor, CloneProgress progress) => progress.EstimatedBytes > 0
        ? $"cloning from {donor.Address.Host}: {Math.Min(100, progress.DoneBytes * 100 / progress.EstimatedBytes)} %"
            + $" ({progress.Stage.ToLowerInvariant()}{(progress.IsSlowed ? ", slowed down to spare the donor" : "")})"
        : $"cloning from {donor.Address.Host} ({progress.Stage.ToLowerInvariant()})";
}
