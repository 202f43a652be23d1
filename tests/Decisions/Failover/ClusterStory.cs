using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>
/// Three nodes without a network, clock or disk. Each step asks the real policies for the next action of a node or the controller, and
/// applies it to the state.
/// </summary>
internal sealed class ClusterStory
{
    private static readonly GtidSet History = GtidSet.Of("11111111-1111-1111-1111-111111111111", 7);
    private readonly Dictionary<NodeId, Node> _nodes = [];
    private readonly HashSet<NodeId> _silent = [];
    private ClusterState _state;
    private bool _lapsed;

    public ClusterStory(NodeId leader)
    {
        var first = ThreeNodes.Epoch(1, leader) with { ServerUuid = UuidOf(leader), FirstSet = History, Established = true };
        _state = ThreeNodes.Founded with { Epochs = [first] };
        foreach (var node in _state.Members.Keys)
        {
            var leads = node == leader;
            _nodes[node] = new Node(
                new LocalRecord
                {
                    ClusterId = "c", Led = leads ? 1 : 0, Attachment = leads ? null : new Attachment(1, "boot", AckHistory.Complete),
                },
                new MysqldView
                {
                    State = MysqldState.Running, Role = leads ? MysqldRole.Leading : MysqldRole.Following, RoleEpoch = 1,
                    EventsHandled = true, Status = StatusOf(node, leads ? null : leader),
                },
                leads ? 1 : 0,
                null);
        }
    }

    /// <param name="given">Describes the situation for the reader.</param>
    /// <param name="who">The deciding party: <c>A</c>, <c>B</c>, <c>C</c> or <c>controller</c>.</param>
    /// <param name="then">The expected prefix of the decision's description.</param>
    /// <param name="change">An event to apply before the decision.</param>
    public ClusterStory Step(string given, string who, string then, Action<ClusterStory>? change = null)
    {
        change?.Invoke(this);
        var decided = who == "controller" ? Control() : Act(_state.Members.Keys.Single(n => Letter(n) == who));
        Assert.True(decided.StartsWith(then, StringComparison.Ordinal), $"{given}: {who} {decided}, not {then}");
        return this;
    }

    public void Crash(NodeId node) => Change(node, n => n with { Mysqld = new MysqldView { State = MysqldState.Stopped } });

    public void Silence(NodeId node) => _silent.Add(node);

    public void LetLeaseLapse() => _lapsed = true;

    public void Ask(NodeId next) =>
        _state = _state.Apply(ControllerPolicy.SwitchoverTo(Observed, _state.Current!, next, "an operator asked"));

    private static string Letter(NodeId node) => node.Hex[..1].ToUpperInvariant();

    private static string UuidOf(NodeId node) => $"{node.Hex[..8]}-0000-0000-0000-000000000000";

    private ControllerInput Observed => new()
    {
        State = _state,
        Voters = [.. _state.Members.Keys],
        Reports = Reports,
        LeaseLapsed = _lapsed,
        PreferredTimedOut = false,
        SuccessorTimedOut = false,
        Self = ThreeNodes.C,
        VotersWanted = 3,
    };

    private ImmutableSortedDictionary<NodeId, MemberReport> Reports =>
        _nodes.Keys.Where(n => !_silent.Contains(n)).ToImmutableSortedDictionary(n => n, ReportOf);

    private static MysqldStatus StatusOf(NodeId node, NodeId? source) => new()
    {
        ServerUuid = UuidOf(node),
        Executed = History,
        Writable = source is null,
        SemiSyncSource = source is null,
        ReceiverRunning = source is not null,
        ApplierRunning = source is not null,
        SourceHost = source is { } from ? HostOf(from) : "",
        LagSeconds = source is null ? null : 0,
    };

    private static string HostOf(NodeId node) => ThreeNodes.Founded.Members[node].Address.Host;

    private MemberReport ReportOf(NodeId node)
    {
        var (local, mysqld, marker, final) = _nodes[node];
        return ThreeNodes.Report(node, History) with
        {
            Mysqld = mysqld.State,
            Status = mysqld.Status is { } status ? status with { AttachedAckers = Followers(node) } : null,
            Promise = local.Promise,
            Led = local.Led,
            Released = local.Released,
            RoleEpoch = mysqld.Role is MysqldRole.Leading or MysqldRole.Following ? mysqld.RoleEpoch : 0,
            Leading = mysqld.Role == MysqldRole.Leading,
            Demoted = mysqld.Role == MysqldRole.Demoted,
            Final = final,
            MarkerAcknowledged = marker,
            ClearFor = _state.Switchover?.Index ?? 0,
            CountsAtRest = true,
            Understands = MemberReport.Present,
        };
    }

    private int Followers(NodeId leader) =>
        _nodes.Values.Count(n => n.Mysqld.Status is { ReceiverRunning: true } status && status.SourceHost == HostOf(leader));

    private string Control()
    {
        var decision = ControllerPolicy.Decide(Observed);
        if (decision.Proposal is not { } command)
        {
            return decision.Reasons is [var reason, ..] ? $"waits: {reason.Text}" : "watches";
        }

        _state = _state.Apply(command);
        return command switch
        {
            CloseEpoch close => $"closes epoch {close.Epoch}: {close.Reason}",
            OpenEpoch { Epoch: var open } => $"opens epoch {open.Number} for {Letter(open.Leader)}",
            HandOver hand => $"hands epoch {hand.Epoch} over: epoch {hand.Next.Number} for {Letter(hand.Next.Leader)}",
            EstablishEpoch established => $"establishes epoch {established.Epoch}",
            _ => command.GetType().Name,
        };
    }

    private string Act(NodeId node)
    {
        while (true)
        {
            var (local, mysqld, marker, _) = _nodes[node];
            var act = MysqldPolicy.Decide(new MysqldInput
            {
                Self = node,
                State = _state,
                Local = local,
                Mysqld = mysqld with { Status = ReportOf(node).Status },
                BootId = "boot",
                LeaseHeld = !_lapsed || _state.Current?.Leader != node,
                Fresh = true,
                Reports = Reports,
                MarkerAcknowledged = marker == _state.Current?.Number,
            });
            if (Apply(node, act) is { } description)
            {
                return description;
            }
        }
    }

    /// <summary>Applies an action and returns its description, or null for a detail that the steps omit.</summary>
    private string? Apply(NodeId node, MysqldAction act)
    {
        switch (act)
        {
            case MysqldAction.SetAccess set:
                Change(node, n => n with { Mysqld = n.Mysqld with { Access = set.Access } });
                return null;
            case MysqldAction.EnableEvents or MysqldAction.ForgetSource:
                Change(node, n => n with { Mysqld = n.Mysqld with { EventsHandled = true, SourceHeldBack = true } });
                return null;
            case MysqldAction.Release release:
                Change(node, n => n with { Local = n.Local with { Released = release.Epoch } });
                return $"releases epoch {release.Epoch}";
            case MysqldAction.Kill:
                Crash(node);
                return "kills mysqld";
            case MysqldAction.Start:
                var started = StatusOf(node, null) with { Writable = false, SemiSyncSource = false };
                Change(node, n => n with { Mysqld = new MysqldView { State = MysqldState.Running, Status = started } });
                return "starts mysqld";
            case MysqldAction.MakePromise promise:
                Change(node, n => n with
                {
                    Local = n.Local with { Promise = new Promise(promise.Epoch, History, "boot", promise.AckHistory) },
                    Mysqld = n.Mysqld with
                    {
                        Role = MysqldRole.Promised,
                        RoleEpoch = promise.Epoch,
                        Status = n.Mysqld.Status! with { ReceiverRunning = false },
                    },
                });
                return $"promises to take nothing more from epoch {promise.Epoch}";
            case MysqldAction.Follow follow:
                Change(node, n => n with
                {
                    Local = n.Local with { Attachment = follow.Attachment },
                    Mysqld = n.Mysqld with
                    {
                        Role = MysqldRole.Following,
                        RoleEpoch = follow.Epoch,
                        Status = StatusOf(node, follow.Leader),
                    },
                });
                return $"follows {Letter(follow.Leader)} in epoch {follow.Epoch}";
            case MysqldAction.Promote promote:
                Change(node, n => n with
                {
                    Local = n.Local with { Led = promote.Epoch },
                    Mysqld = n.Mysqld with
                    {
                        Role = MysqldRole.Leading,
                        RoleEpoch = promote.Epoch,
                        Status = StatusOf(node, null),
                        Access = promote.Access,
                    },
                });
                return $"becomes writable in epoch {promote.Epoch}";
            case MysqldAction.Demote demote:
                Change(node, n => n with
                {
                    Mysqld = n.Mysqld with
                    {
                        Role = MysqldRole.Demoted,
                        FinalSet = History,
                        Status = n.Mysqld.Status! with { Writable = false },
                    },
                    Final = new FinalGtidSet(demote.Epoch, History),
                });
                return "becomes read-only";
            case MysqldAction.Mark mark:
                Change(node, n => n with { Marker = mark.Epoch });
                return "commits a marker";
            case MysqldAction.Hold:
                return $"waits: {act.Why.Text}";
            default:
                return act.GetType().Name;
        }
    }

    private void Change(NodeId node, Func<Node, Node> how) => _nodes[node] = how(_nodes[node]);

    private sealed record Node(LocalRecord Local, MysqldView Mysqld, long Marker, FinalGtidSet? Final);
}
