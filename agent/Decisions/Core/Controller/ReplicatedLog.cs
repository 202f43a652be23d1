using System.Text.Json;
using MySqlHa.Model;
using MySqlHa.Consensus;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// The cluster's replicated log: applies committed entries to the cluster's state, and informs the other parts.
/// </summary>
/// <param name="node">The context that the parts share.</param>
/// <param name="announced">The index up to which this agent published events before its restart; they are not published again.</param>
internal sealed class ReplicatedLog(NodeContext node, long announced) : NodePart
{
    // Entries that were in the log when this agent started are replayed, so their times are unknown.
    private long _replayedUpTo;

    public override Instant NextDeadline => node.Raft?.NextDeadline ?? Instant.Never;

    /// <summary>All entries from before this agent's start are applied.</summary>
    public bool CaughtUpWithStart => node.Raft is not null && node.AppliedIndex >= _replayedUpTo;

    /// <summary>Begins a cluster's log with its first state.</summary>
    public void Found(ClusterState state)
    {
        var kept = RaftBootstrap.Found(new RaftConfiguration([.. state.Members.Keys], []), Encode(state));
        node.Out.Save(new RaftOutput { Hard = kept.Hard, Install = kept.Snapshot });
        Start(kept);
    }

    public void Start(RaftPersistent kept)
    {
        var timing = node.Timing;
        // A little more than half of the time between two renewals of the lease, so that each renewal's round is every second heartbeat.
        var options = new RaftOptions
        {
            Heartbeat = timing.Heartbeat * 0.55,
            ElectionMin = timing.ElectionMin,
            ElectionMax = timing.ElectionMax,
        };
        node.Raft = new RaftCore(node.Self, options, kept, node.Random, node.Now);
        _replayedUpTo = node.Raft.LastIndex;
        Restore(kept.Snapshot);
    }

    /// <summary>This node no longer belongs to the cluster.</summary>
    public void Stop()
    {
        node.Raft = null;
        node.State = ClusterState.Empty;
        node.AppliedIndex = 0;
    }

    public override void BeforeRounds()
    {
        if (node.Raft is { } raft && node.Now >= raft.NextDeadline)
        {
            raft.Tick(node.Now);
        }
    }

    public override void Advance() => node.RepeatRoundIf(Drain());

    /// <summary>Saves, sends and applies what Raft has ready. True: something changed.</summary>
    private bool Drain()
    {
        if (node.Raft is not { } raft)
        {
            return false;
        }

        var ready = raft.TakeOutput();
        if (ready.NeedsSync)
        {
            node.Out.Save(ready);
        }

        foreach (var (to, message) in ready.Messages)
        {
            node.Send(to, new RaftFrame(node.Local.ClusterId, message));
        }

        if (ready.Restore is { } snapshot)
        {
            Restore(snapshot);
        }

        foreach (var entry in ready.Committed)
        {
            Apply(entry);
        }

        if (node.AppliedIndex - raft.SnapshotIndex >= node.Options.SnapshotEvery)
        {
            raft.Compact(node.AppliedIndex, Encode(node.State));
        }

        node.Controller.NoteRole();
        foreach (var read in ready.Reads)
        {
            if (!node.Epochs.Confirmed(read))
            {
                node.Leases.Confirmed(read);
            }
        }

        return ready.Committed.Length > 0 || ready.Reads.Length > 0 || ready.Restore is not null;
    }

    private void Restore(RaftSnapshot snapshot)
    {
        if (snapshot.Index <= node.AppliedIndex)
        {
            return;
        }

        var before = node.State;
        node.State = JsonSerializer.Deserialize(snapshot.Data.Span, FailoverJson.Default.ClusterState)
            ?? throw new InvalidOperationException("the snapshot holds no state");
        node.AppliedIndex = snapshot.Index;
        node.Changes.Restored(before);
        node.Switchover.Restored();
        node.Leases.Restored();
    }

    private void Apply(LogEntry entry)
    {
        if (entry.Index <= node.AppliedIndex)
        {
            return;
        }

        node.AppliedIndex = entry.Index;
        if (entry.Kind != EntryKind.Command)
        {
            return;
        }

        var command = JsonSerializer.Deserialize(entry.Data.Span, FailoverJson.Default.ClusterCommand)
            ?? throw new InvalidOperationException($"log entry {entry.Index} holds no command");
        var before = node.State;
        node.State = before.Apply(command);
        if (!ReferenceEquals(before, node.State))
        {
            NotifyParts(before, command, entry.Index);
        }
    }

    /// <summary>Informs the parts about each applied entry, in this order.</summary>
    private void NotifyParts(ClusterState before, ClusterCommand command, long index)
    {
        var isNews = index > announced;
        node.ReportSoon();
        if (command is OpenEpoch or HandOver)
        {
            node.Leases.EpochOpened();
        }

        node.Switchover.Applied(command, index);
        node.Restart.Applied(command as ExtendLease, again: !isNews);
        node.Changes.Applied(before, command, isNews);
        if (isNews)
        {
            node.Controller.Applied(command);
            if (command is EndLeaving left && node.State.Removed.ContainsKey(left.Node))
            {
                node.Reports.Forget(left.Node);
            }

            node.Out.Index = index;
            LogAnnouncements.Publish(node, before, command);
            node.Out.Index = 0;
        }
    }

    private static byte[] Encode(ClusterState state) => JsonSerializer.SerializeToUtf8Bytes(state, FailoverJson.Default.ClusterState);
}
