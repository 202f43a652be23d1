using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Requests that an agent carries out on its own server: accounts for tools on the leader, statements and sessions on any member. Any node
/// accepts them and forwards them.
/// </summary>
internal sealed class ServerRequests(
    NodeState node, AuditTrail audit, LinkDriver links, StandbyDriver standbys, HostConditions host, StepResults results,
    AccountStatementHold accountHold)
{
    /// <summary>The member that has to carry out a request that has arrived at this node. Null: the request is refused.</summary>
    public NodeId? DestinationOf(long callId, ServerRequest request)
    {
        var destination = request switch
        {
            QueriesRequest queries => queries.Node,
            SlowLogRequest slow => slow.Node,
            PastQueriesRequest => node.Self,
            CopyHistoryRequest copy => copy.Node,
            KillRequest kill => kill.Node,
            BackupRequest backup => backup.Node,
            ListBackupsRequest list => list.Node,
            KeepKeyRequest keep => keep.Node,
            VerifyBackupsRequest verify => verify.Node,
            CompareRequest compare => compare.Node,
            UserRequest or LinkRequest or StandbyRequest => node.State.Current is { Closed: false } open ? open.Leader : default(NodeId?),
        };
        if ((Obstacle(destination) ?? AgainstName(request) ?? AgainstHistory(request, destination!.Value)) is { } against)
        {
            node.Out.Reply(callId, OperatorRequestHandler.Refused(against));
            return null;
        }

        return destination;
    }

    /// <summary>Another node forwarded a request for this node's server.</summary>
    public void Requested(NodeId from, ForwardedRequest ask, ServerRequest request)
    {
        if (Refusal(request) is { } against)
        {
            audit.Answer(from, ask, against);
            return;
        }

        if (request is LinkRequest { Action: not LinkAction.Check } link)
        {
            links.Requested(from, ask, link);
            return;
        }

        if (request is StandbyRequest standby)
        {
            standbys.Requested(from, ask, standby);
            return;
        }

        _ = node.Effects.Begin(new RunRequest(request), (answer, failure) => audit.Answer(from, ask, answer ?? new OperatorAnswer(
            OperatorOutcome.Unknown, failure ?? new Reason(RequestCodes.TimedOut, "the server did not answer in time"))));
    }

    private Reason? Obstacle(NodeId? destination) =>
        destination is not { } there
            ? new Reason(ReasonCodes.NoLeader, "there is no leader, and only a leader can do that; try again when there is one")
        : !node.IsMember(there) ? new Reason(RequestCodes.NoMember, $"{there} is not a member of this cluster; see 'mysqlha status'")
        : node.Reports.Of(there) is null
            ? new Reason(ReasonCodes.NotHeard, $"{node.NameOf(there)} is not heard; start its agent, or see 'mysqlha status'")
        : null;

    /// <summary>An older agent would make the copy without its name, or retire it.</summary>
    private Reason? AgainstName(ServerRequest request)
    {
        if (request is not BackupRequest { Name: not null })
        {
            return null;
        }

        var older = node.State.Members.Keys.Where(member => node.Reports.Of(member) is { Understands: < MemberReport.NamedCopies });
        var names = string.Join(", ", older.Select(node.NameOf));
        return names.Length == 0
            ? null
            : new Reason(ReasonCodes.Backups, $"an older agent would not keep a named copy; first upgrade {names}, or leave out the name");
    }

    /// <summary>An older agent could not read the request, or would ignore its times.</summary>
    private Reason? AgainstHistory(ServerRequest request, NodeId destination)
    {
        var isAboutPast = request is CopyHistoryRequest or SlowLogRequest { Since: not null } or SlowLogRequest { Until: not null };
        return isAboutPast && node.Reports.Of(destination) is { Understands: < MemberReport.KeepsHistory }
            ? new Reason(RequestCodes.UnknownVerb, $"the agent of {node.NameOf(destination)} is too old for that; upgrade it")
            : null;
    }

    private OperatorAnswer? Refusal(ServerRequest request)
    {
        var epoch = node.CurrentEpoch;
        if (request.SeenEpoch != 0 && request.SeenEpoch != epoch)
        {
            return OperatorRequestHandler.Refused(
                RequestCodes.OtherEpoch, $"the request names epoch {request.SeenEpoch}, but the current one is {epoch}");
        }

        if (request is BackupRequest or VerifyBackupsRequest && node.Local.Defect is { } defect && defect.SpoilsTables())
        {
            return OperatorRequestHandler.Refused(
                defect.ToReason() with { Text = $"this node needs a repair ({defect.What}); choose another one" });
        }

        if (request is BackupRequest && host.Checks is { HasUnprovedIds: true })
        {
            return OperatorRequestHandler.Refused(
                ReasonCodes.UnprovedIds, "this node has not compared rows that it numbered; try again soon");
        }

        var writes = request is (UserRequest and not ListUsersRequest) or LinkRequest { Action: not LinkAction.End };
        if (writes && node.State.Standby is { } role && role.KeepsReadOnly())
        {
            return OperatorRequestHandler.Refused(RequestCodes.Standby, $"{StandbyView.SummaryOf(role)}; run the command on the primary");
        }

        if (request is not UserRequest)
        {
            return node.Mysqld.State == MysqldState.Running || request is CompareRequest or PastQueriesRequest or CopyHistoryRequest ? null
                : OperatorRequestHandler.Refused(ReasonCodes.MysqldDown, "the mysqld of this node does not run");
        }

        if (!node.State.IsOpenFor(node.Self, epoch) || node.Mysqld.Role != MysqldRole.Leading || results.MarkerAcknowledged != epoch)
        {
            return OperatorRequestHandler.Refused(ReasonCodes.NoLeader, "the leader is changing; try again");
        }

        if (request is not ListUsersRequest && accountHold.IsOn)
        {
            return OperatorRequestHandler.Refused(
                RequestCodes.TooFewFollowers, "too few followers are connected to acknowledge a change of accounts; see 'mysqlha status'");
        }

        // A member that is not heard may have a server that stores the replication password, which an account for backups could read.
        return request is AddUserRequest { For: UserRules.Backup } && node.Reports.Unheard() is [_, ..] unheard
            ? OperatorRequestHandler.Refused(
                ReasonCodes.NotHeard,
                $"an account for backups has to wait for members that are not heard: {string.Join(", ", unheard)}; start or remove them")
            : null;
    }
}
