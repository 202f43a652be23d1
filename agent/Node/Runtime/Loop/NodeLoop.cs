using System.Collections.Immutable;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using MySqlHa.Api;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Forwarding;
using MySqlHa.Gossip;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>Where the loop keeps what a restart needs.</summary>
internal sealed record LoopStorage(RaftLogFile Log, string LocalFile, RestartNotes Notes, DiskSpeedJob Sync);

/// <summary>What carries out the output of a step.</summary>
/// <param name="Proxy">Null: this node has none.</param>
internal sealed record LoopOutlets(
    RingTransport Ring, EffectRunner Effects, MysqldHost Mysqld, GuardClient Guard, ProxyHub Proxies, ClientProxy? Proxy);

/// <summary>
/// Runs the <see cref="NodeCore"/> in one thread, and is the only place that waits. Sockets, SQL results and process exits only add inputs
/// to its inbox. The output of each step is made durable (fsync) before anything of it is sent or begun. A promotion begins at the same
/// time, and makes nothing writable before.
/// </summary>
internal sealed class NodeLoop(NodeCore core, LoopPort port, LoopStorage storage, LoopOutlets outlets, JobHost jobs, ILogger logger)
{
    private readonly FrameSender _frames = new(logger, node => port.KnownView.NameOf(node));

    /// <summary>The node stopped because its disk was full. It may be started again when there is room.</summary>
    public bool EndedByFullDisk { get; private set; }

    /// <summary>Runs until cancelled (0), until the node can no longer store what it has to (1), or until it has to reboot.</summary>
    public int Run(CancellationToken stopping)
    {
        CoreInput? input = Tick.Instance;
        while (!core.MustReboot)
        {
            try
            {
                // A node that can store nothing stays silent, so that it neither leads nor is counted on.
                storage.Sync.WaitWhileStalled(stopping);
                Step(input ?? Tick.Instance);
                var wait = core.NextDeadline - BootClock.Now;
                var milliseconds = (int)Math.Clamp(Math.Ceiling(wait.TotalMilliseconds), 0, 1000);
                input = port.Inbox.Take(milliseconds, stopping);
            }
            catch (OperationCanceledException)
            {
                break;
            }
            catch (Exception e) when (e is StorageException or IOException or UnauthorizedAccessException)
            {
                NodeLog.CannotPersist(logger, e.Message);
                EndedByFullDisk = DataDisk.IsFull(e);
                if (core.MysqldMayBeWritable)
                {
                    // Its lease is no longer renewed, so mysqld is killed now.
                    outlets.Mysqld.Leading.Ends(EndedByFullDisk ? LeaderEnd.DiskFull : LeaderEnd.Fenced, BootClock.Now);
                    var why = new Reason(ReasonCodes.NoMemory, "its agent cannot write its state to disk");
                    outlets.Effects.Begin(new KillMysqld(why));
                    outlets.Proxies.TellEnd();
                }

                port.Inbox.Close();
                return 1;
            }
        }

        NodeLog.Stopping(logger);
        Leave();
        return core.MustReboot ? MachineJob.RebootExitCode ?? 0 : 0;
    }

    private void Step(CoreInput input)
    {
        var began = BootClock.Now;
        var output = core.Step(began, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), input);
        port.Follow(core);
        // Clients wait for a promotion, so it begins while the record is being written. It makes nothing writable before that is done.
        var kept = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        foreach (var promote in output.Effects.OfType<PromoteServer>())
        {
            outlets.Guard.Order(outlets.Mysqld.Running, output.FenceAt);
            outlets.Effects.Begin(promote, kept.Task);
        }

        Persist(output);
        port.NoteLease(output.LeaseUntil);
        storage.Notes.KeepLease(output.LeaseUntil, began);
        outlets.Guard.Order(outlets.Mysqld.Running, output.FenceAt);
        kept.SetResult();
        if (output.Routes is { } routes)
        {
            // This comes before an effect that stops a leader, so that its clients are disconnected first.
            outlets.Proxy?.Follow(routes);
        }

        outlets.Proxies.Follow(core);
        foreach (var (host, port, message) in output.Datagrams)
        {
            outlets.Ring.SendDatagram(host, port, GossipCodec.Encode(message));
        }

        _frames.Send(outlets.Ring, output.Frames);

        foreach (var effect in output.Effects.Where(e => e is not PromoteServer))
        {
            outlets.Effects.Begin(effect);
        }

        if (output.Events.Length > 0 || output.Effects.Length > 0 || output.Replies.Length > 0)
        {
            port.Shared.Invalidate();
        }

        foreach (var reply in output.Replies)
        {
            port.Answer(reply);
        }

        if (output.Events.Length > 0)
        {
            PublishEvents(output.Events);
        }

        storage.Notes.KeepAnnounced(core.AppliedIndex);
        port.NoteStep();
        PublishView();
        var took = BootClock.Now - began;
        if (took > TimeSpan.FromMilliseconds(200))
        {
            NodeLog.SlowStep(logger, (long)took.TotalMilliseconds);
        }
    }

    private void PublishEvents(ImmutableArray<ClusterEvent> events)
    {
        var self = port.Shared.Last.Self;
        port.History.Add(
            DateTimeOffset.UtcNow, events.Select(e => e.Scope == EventScope.Node && e.Node is null ? e with { Node = self } : e));
        foreach (var one in events)
        {
            NodeLog.Happened(logger, one.Text, one.Code, one.Node?.Hex ?? "", one.Epoch);
        }
    }

    private void Persist(CoreOutput output)
    {
        foreach (var save in output.RaftSaves)
        {
            storage.Log.Save(save);
        }

        if (output.Local is { } local)
        {
            DurableFile.WriteChecked(
                storage.LocalFile, JsonSerializer.SerializeToUtf8Bytes(local, FailoverJson.Default.LocalRecord), DurableFile.Private);
        }
    }

    private void PublishView()
    {
        if (!port.Shared.IsWanted)
        {
            return;
        }

        port.Shared.IsWanted = false;
        var now = BootClock.Now;
        var view = core.View(now) with
        {
            Counters = port.Counters(),
            Jobs = jobs.Health,
            Proxy = outlets.Proxies.AddTo(outlets.Proxy?.View()),
            SessionsStarting = outlets.Proxies.IsStarting,
        };
        port.Shared.Publish(view, now);
    }

    /// <summary>
    /// Before the agent stops: hands Raft's leadership over, and requests a longer lease for a leader, so that nobody waits for an election
    /// or takes over. It does not wait long if nobody answers.
    /// </summary>
    private void Leave()
    {
        try
        {
            Step(StopAsked.Instance);
            var until = BootClock.Now + TimeSpan.FromSeconds(3);
            while (!core.MayStop && BootClock.Now < until)
            {
                Step(port.Inbox.Take(5, CancellationToken.None) ?? Tick.Instance);
            }
        }
        catch (Exception e) when (e is StorageException or IOException)
        {
            NodeLog.CannotPersist(logger, e.Message);
        }

        port.Inbox.Close();
    }
}
