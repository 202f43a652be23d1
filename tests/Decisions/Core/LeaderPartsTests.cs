using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;
using static MySqlHa.Tests.Decisions.Core.LoneNode;

namespace MySqlHa.Tests.Decisions.Core;

/// <summary>The parts that work on a leader beside its main step.</summary>
public sealed class LeaderPartsTests
{
    private readonly LoneNode _node = new(leads: true);
    private readonly SwitchoverProgress _switchovers;
    private readonly HostConditions _host;
    private readonly LeaderClients _clients;
    private readonly ProxyDrain _drain;
    private readonly LogProposals _proposals;
    private readonly LeaseCoordinator _leases;
    private readonly AuditTrail _audit;

    public LeaderPartsTests()
    {
        _switchovers = new SwitchoverProgress(_node.State);
        _host = new HostConditions(_node.State);
        _clients = new LeaderClients(_node.State, _switchovers, _host);
        _drain = new ProxyDrain(_node.State, _switchovers, _clients);
        _proposals = new LogProposals(_node.State);
        _leases = new LeaseCoordinator(_node.State, _proposals, _node.Restored);
        _audit = new AuditTrail(_node.State, _proposals);
    }

    [Fact]
    public void Account_statements_wait_while_no_follower_is_connected_and_a_failed_hold_is_repeated()
    {
        var hold = new AccountStatementHold(_node.State, _switchovers);
        _node.BeginsNothing(hold);
        _node.Shows(_node.Status with { AttachedAckers = 0 });

        _node.Fails(_node.Begins<HoldAccountStatements>(hold));
        Assert.False(hold.IsOn);
        _node.Waits(_node.State.Timing.Probe);

        Assert.Equal(AccountStatementMode.Wait, _node.Begins<HoldAccountStatements>(hold).Mode);
        Assert.True(hold.IsOn);
    }

    [Fact]
    public void The_commit_delay_of_an_adopted_server_is_reset_until_that_succeeds()
    {
        var throttle = new CommitThrottle(_node.State, _switchovers);
        _node.Fails(_node.Begins<DelayCommits>(throttle));
        _node.Waits(TimeSpan.FromSeconds(5));

        var reset = _node.Begins<DelayCommits>(throttle);
        Assert.Equal(0, reset.Microseconds);
        Assert.True(_node.Ends(reset, new EffectResult()));
        _node.Waits(TimeSpan.FromSeconds(5));
        _node.BeginsNothing(throttle);
    }

    [Fact]
    public void A_switchover_has_the_clients_checked_at_once_and_waits_for_a_writer()
    {
        _node.Answers(_node.Begins<ProbeClients>(_clients), ClientsFound.None);
        _node.BeginsNothing(_clients);
        BeginSwitchover();

        _node.Answers(_node.Begins<ProbeClients>(_clients), new ClientsFound([Session with { KeepsWritable = true }]));
        Assert.True(_drain.ClientsInTheWay);

        _node.Waits(_node.State.Timing.LongStatement + _node.Lease);
        _node.Answers(_node.Begins<ProbeClients>(_clients), ClientsFound.None);
        Assert.False(_drain.ClientsInTheWay);
    }

    [Fact]
    public void A_link_does_not_start_while_a_member_is_not_heard()
    {
        var link = new LinkDriver(_node.State, _leases, _proposals, _audit, _drain);
        var start = new LinkRequest(0, LinkAction.Start);

        link.Requested(Peer, new ForwardedRequest(5, start), start);

        Assert.True(_node.Sent<ForwardedResponse>().Answer.Reason.Is(ReasonCodes.NotHeard));
        _node.BeginsNothing(link);
    }

    [Fact]
    public void A_cluster_without_a_standby_refuses_a_promotion()
    {
        var standby = new StandbyDriver(_node.State, _leases, _proposals, _audit, new PrimaryTermTracker(_node.State));
        var promote = new StandbyRequest(0, StandbyAction.Promote);

        standby.Requested(Peer, new ForwardedRequest(5, promote), promote);

        Assert.Equal(OperatorOutcome.Refused, _node.Sent<ForwardedResponse>().Answer.Outcome);
        Assert.False(standby.HasRequest);
    }

    [Fact]
    public void The_outcome_of_a_request_is_unknown_if_its_effect_fails()
    {
        var steps = new MysqldSteps(_node.State);
        var terms = new PrimaryTermTracker(_node.State);
        var requests = new ServerRequests(
            _node.State, _audit, new LinkDriver(_node.State, _leases, _proposals, _audit, _drain),
            new StandbyDriver(_node.State, _leases, _proposals, _audit, terms), _host,
            new StepResults(
                _node.State, steps, new SettingsReconciler(_node.State), new DataRepairs(_node.State, _host), terms,
                new ErrantReconciler(_node.State, steps)),
            new AccountStatementHold(_node.State, _switchovers));
        var slowLog = new SlowLogRequest(0, Self, Most: 10);
        requests.Requested(Peer, new ForwardedRequest(5, slowLog), slowLog);

        _node.Fails(_node.Begun<RunRequest>());

        var response = _node.Sent<ForwardedResponse>();
        Assert.Equal((5, OperatorOutcome.Unknown, Failure), (response.CallId, response.Answer.Outcome, response.Answer.Reason));
    }

    private void BeginSwitchover()
    {
        _node.State.State = _node.State.State with { Switchover = new Switchover(1, Peer, "asked") { Index = 9 } };
        _switchovers.Restored();
    }
}
