using MySqlHa.Consensus;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// An agent's persistent state. A step's output is stored atomically; if the agent dies first, none of it is stored or sent.
/// </summary>
internal sealed class SimDisk
{
    private KeptState _raft = new(RaftPersistent.Initial);

    public RaftPersistent Raft => _raft.ToPersistent();
    public LocalRecord Local { get; private set; } = LocalRecord.Initial;

    /// <summary>The lease file: survives the agent, not the host.</summary>
    public Instant LeaseUntil { get; set; } = Instant.Zero;

    /// <summary>The log index up to which events were reported. It is not synced, so it survives the agent but not the host.</summary>
    public long Announced { get; set; }

    /// <summary>Erases everything except the node's id.</summary>
    public void Lose() =>
        (_raft, Local, LeaseUntil, Announced) = (new KeptState(RaftPersistent.Initial), LocalRecord.Initial, Instant.Zero, 0);

    /// <summary>Takes a snapshot, and returns an action that restores it.</summary>
    public Action Copy()
    {
        var (raft, local) = (_raft.ToPersistent(), Local);
        return () => (_raft, Local, LeaseUntil, Announced) = (new KeptState(raft), local, Instant.Zero, 0);
    }

    public void Persist(CoreOutput output)
    {
        foreach (var save in output.RaftSaves)
        {
            _raft.Apply(save);
        }

        Local = output.Local ?? Local;
        LeaseUntil = output.LeaseUntil;
    }
}
