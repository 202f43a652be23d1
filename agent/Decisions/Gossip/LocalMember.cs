using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>
/// This node's own record, which only this node changes. Each change raises the incarnation above that of any accusation, and above any
/// that an earlier run of this agent, or another node with its id, announced.
/// </summary>
internal sealed class LocalMember(MemberRecord record, BroadcastQueue rumours, List<MemberChange> changes)
{
    public MemberRecord Record { get; private set; } = record;

    public NodeId Id => Record.Id;

    public bool HasLeft => Record.Status == MemberStatus.Departed;

    public MemberUpdate Update => new(Record, Record.Id);

    /// <summary>
    /// Handles an update about this node. Returns true if the node was suspected at its current incarnation, so it was slow.
    /// </summary>
    public bool Apply(MemberUpdate heard, Func<NodeId, string> nameOf)
    {
        var said = heard.Record;
        if (HasLeft)
        {
            return false;
        }

        if (said.Incarnation > Record.Incarnation)
        {
            Raise(said.Incarnation, ReasonToRaise(heard));
            return false;
        }

        var accused = said.Status != MemberStatus.Alive;
        if (said.Incarnation == Record.Incarnation && accused)
        {
            var status = said.Status == MemberStatus.Confirmed ? "dead" : said.Status.ToString().ToLowerInvariant();
            Raise(said.Incarnation, $"refuted a report by {nameOf(heard.From)} that it was {status}");
            return true;
        }

        if (said.Incarnation == Record.Incarnation && said != Record)
        {
            Raise(said.Incarnation, ReasonToRaise(heard));
        }
        else if (accused)
        {
            // The accusation was already refuted, but the refutation has not reached every node.
            rumours.Add(Update);
        }

        return false;
    }

    public void SetFacts(MemberFacts facts)
    {
        if (facts != Record.Facts)
        {
            Change(Record with { Facts = facts, Incarnation = Above(Record.Incarnation) }, "updated its gossip metadata");
        }
    }

    public void Leave()
    {
        if (!HasLeft)
        {
            Change(Record with { Status = MemberStatus.Departed, Incarnation = Above(Record.Incarnation) }, "left the ring");
        }
    }

    private string ReasonToRaise(MemberUpdate heard) =>
        heard.Record.Address != Record.Address
            ? $"found its id at {heard.Record.Place}: it ran there before, or two nodes share one id"
            : "replaced the gossip record from before its restart";

    private void Raise(long above, string reason) => Change(Record with { Incarnation = Above(above) }, reason);

    private static long Above(long incarnation) => Math.Min(incarnation + 1, MemberLimits.Incarnation);

    private void Change(MemberRecord next, string reason)
    {
        var before = Record;
        Record = next;
        rumours.Add(Update);
        if (before != next)
        {
            changes.Add(new MemberChange(before, next, reason));
        }
    }
}
