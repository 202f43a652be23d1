using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>The sessions that a restart or a clone of this node would end, and the requests that wait here for such sessions.</summary>
internal sealed class BusyClients(NodeState node) : NodePart
{
    private readonly List<(NodeId From, ForwardedRequest Ask, NodeId Target, Instant Until)> _waiting = [];
    private ImmutableArray<ClientSession> _sessions = [];

    /// <summary>See <see cref="MemberReport.OpenReads"/>.</summary>
    public ImmutableArray<OpenRead> OpenReads { get; private set; } = [];

    /// <summary>See <see cref="MemberReport.AtWork"/>.</summary>
    public string? AtWork => _sessions.IsEmpty || node.Mysqld.State != MysqldState.Running ? null : BlockingSessions.Named(_sessions);

    public override Instant NextDeadline => _waiting.Count == 0 ? Instant.Never : _waiting.Min(w => w.Until);

    public void Noted(ClientsNoted noted) => (_sessions, OpenReads) = (noted.Sessions, noted.Reads);

    public override void MysqldExited() => (_sessions, OpenReads) = ([], []);

    public string? AtWorkOn(NodeId member) => member == node.Self ? AtWork : node.Reports.Of(member)?.AtWork;

    public void LogEnded(string why) => node.Out.SessionsEnded(_sessions, why);

    /// <summary>Whether the request waits for the target's clients. It is handled again when they are done or time is up.</summary>
    public bool Delays(NodeId from, ForwardedRequest ask, NodeId target)
    {
        var time = ClientGrace.Of(ask.Request).BeforeRestart();
        if (time <= TimeSpan.Zero || AtWorkOn(target) is not { } atWork)
        {
            return false;
        }

        _waiting.Add((from, ask, target, node.Now + time));
        node.Out.Event(EventCodes.ClientsAwaited, $"'{RequestText.Of(ask.Request, node.NameOf)}' waits for {atWork}", target);
        return true;
    }

    /// <summary>Returns a request that waits no longer; null: there is none.</summary>
    public (NodeId From, ForwardedRequest Ask)? TakeDue()
    {
        for (var i = _waiting.Count - 1; i >= 0; i--)
        {
            var (from, ask, target, until) = _waiting[i];
            if (node.Now >= until || AtWorkOn(target) is null || (ask.Request is RestartRequest && !node.IsController))
            {
                _waiting.RemoveAt(i);
                return (from, ask);
            }
        }

        return null;
    }
}
