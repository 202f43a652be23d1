using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>Another member in this node's table. <see cref="Suspicion"/> is set exactly while the status is suspect.</summary>
/// <param name="From">The node that originated the record's last update.</param>
/// <param name="Since">When the status last changed here.</param>
internal sealed record Member(MemberRecord Record, NodeId From, Instant Since, Suspicion? Suspicion)
{
    public bool IsLiving => Record.Status is MemberStatus.Alive or MemberStatus.Suspect;

    public MemberUpdate Update => new(Record, From);
}
