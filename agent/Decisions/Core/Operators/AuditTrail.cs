using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>Records operators' requests. A request is in the Raft log before anything is done for it, so every node can show it.</summary>
internal sealed class AuditTrail(NodeState node, LogProposals proposals)
{
    /// <summary>The entry for a request; null: nobody is named, or the request changes nothing.</summary>
    public AuditEntry? EntryOf(NodeId via, ForwardedRequest ask) => ask.Caller is { } caller && !RequestText.IsDryRun(ask.Request)
        ? new AuditEntry(via, ask.CallId, node.WallClock, caller, RequestText.Of(ask.Request, node.NameOf))
        : null;

    /// <summary>Proposes the entry. False: this node may not propose.</summary>
    public bool Propose(AuditEntry? entry) => entry is null || (node.IsController && proposals.Propose(new NoteRequest(entry)));

    /// <summary>Records how a request ended, together with the request itself if that is not in the log yet.</summary>
    public void ProposeAnswer(AuditEntry entry, OperatorAnswer answer)
    {
        _ = IsKept(entry)
            ? proposals.Propose(new NoteAnswer(entry.Via, entry.Call, entry.At, AuditEntry.Short(answer)))
            : Propose(entry.With(answer));
    }

    public bool IsKept(AuditEntry entry) => node.State.Audit.Any(e => e.Via == entry.Via && e.Call == entry.Call && e.At == entry.At);

    /// <summary>Sends the controller a request that was carried out without it, to be recorded.</summary>
    public void Send(NodeId via, ForwardedRequest ask, OperatorAnswer ended)
    {
        if (EntryOf(via, ask) is { } entry && node.Raft?.Leader is { } controller)
        {
            node.Send(controller, new AuditFrame(entry.With(ended)));
        }
    }

    /// <summary>Answers a request that this node has carried out on its server, and has it recorded unless it only reads.</summary>
    public void Answer(NodeId from, ForwardedRequest ask, OperatorAnswer answer)
    {
        if (ask.Request is not (ListUsersRequest or QueriesRequest or SlowLogRequest or ListBackupsRequest or CompareRequest
            or PastQueriesRequest or CopyHistoryRequest))
        {
            Send(from, ask, answer);
        }

        node.Send(from, new ForwardedResponse(ask.CallId, answer));
    }
}
