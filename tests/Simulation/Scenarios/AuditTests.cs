using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>A request and its caller are logged before the request takes effect.</summary>
public sealed class AuditTests
{
    [Fact]
    public void Every_node_audits_a_request_before_applying_it()
    {
        var script = Founded();
        script.Ask(script.Controller!, new PauseRequest(0, Paused: true));
        script.Until("all are paused, and know the outcome", () => All(script).All(n =>
        {
            var state = n.Core!.State;
            Assert.True(!state.Paused || state.Audit is [{ Request: "pause" }], "paused without an audit entry");
            return state is { Paused: true, Audit: [{ Answer: not null }] };
        }));
        foreach (var entry in All(script).Select(n => n.Core!.State.Audit[0]))
        {
            Assert.Equal((1, "anna", "admin", "10.9.9.9"), (entry.Number, entry.Caller.Name, entry.Caller.Role, entry.Caller.From));
            Assert.Equal((OperatorOutcome.Done, "paused"), (entry.Answer!.Outcome, entry.Answer.Reason.Code));
        }

        var view = script[1].Core!.View(script.World.Now);
        Assert.Equal(("anna", "pause", OperatorOutcome.Done), (view.Audit[0].Who, view.Audit[0].Request, view.Audit[0].Outcome));
    }

    [Fact]
    public void Refused_requests_are_audited_but_dry_runs_are_not()
    {
        var script = Founded();
        script.Ask(script.Controller!, new DrillRequest(0, DryRun: true));
        script.Ask(script.Controller!, new SwitchoverCheckRequest(0, null));
        script.Ask(script.Controller!, new FailoverRequest(0, null, AcceptDataLoss: true));
        script.Until("all know of it", () => All(script).All(n => n.Core!.State.Audit.Length > 0));
        script.For(1);
        var entry = Assert.Single(script[2].Core!.State.Audit);
        Assert.Equal(("failover, data loss accepted", "no-target"), (entry.Request, entry.Answer!.Reason.Code));
    }

    [Fact]
    public void Requests_handled_without_the_controller_are_audited()
    {
        var script = Founded();
        var follower = All(script).First(n => n != script.Controller && !script.Leads(n, 1));
        script.Ask(script.Controller!, new ReinitRequest(0, follower.Id));
        script.Until("all know of it", () => All(script).All(n => n.Core!.State.Audit is [{ Answer.Outcome: OperatorOutcome.Done }]));
        Assert.StartsWith("reinit ", script.Controller!.Core!.State.Audit[0].Request, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Requests_refused_by_the_receiving_node_are_audited(bool atController)
    {
        var script = Founded();
        var asked = atController ? script.Controller! : All(script).First(n => n != script.Controller);
        var why = new Reason("no-answer", "nobody answers there");
        asked.Step(new OperatorCalled(7, new AddRequest(0, "10.9.9.8", 9638, null), World.Operator, why));
        script.Until("all know of it", () => All(script).All(n => n.Core!.State.Audit.Length > 0));
        var entry = Assert.Single(script[2].Core!.State.Audit);
        Assert.Equal((asked.Id, "anna", why), (entry.Via, entry.Caller.Name, entry.Answer!.Reason));
        Assert.StartsWith("add ", entry.Request, StringComparison.Ordinal);
    }

    [Fact]
    public void The_last_200_entries_are_kept_with_truncated_texts_and_continuous_numbers()
    {
        var state = ThreeNodes.Founded;
        for (var call = 1; call <= 250; call++)
        {
            state = state.Apply(new NoteRequest(Entry(call)));
            state = state.Apply(new NoteAnswer(
                ThreeNodes.A, call, call, new OperatorAnswer(OperatorOutcome.Refused, new Reason("c", new string('x', 2000)))));
        }

        Assert.Equal(ClusterState.AuditLimit, state.Audit.Length);
        Assert.Equal((51, 250), (state.Audit[0].Number, state.Audit[^1].Number));
        Assert.All(state.Audit, e => Assert.InRange(e.Answer!.Reason.Text.Length, 1, 400));
        Assert.InRange(JsonSerializer.SerializeToUtf8Bytes(state, FailoverJson.Default.ClusterState).Length, 0, 200_000);
        var late = new NoteAnswer(ThreeNodes.A, 3, 3, new OperatorAnswer(OperatorOutcome.Done, new Reason("c", "")));
        Assert.Equal(state.Audit, state.Apply(late).Audit);
    }

    [Fact]
    public void State_and_messages_of_an_older_agent_can_be_read()
    {
        var state = ThreeNodes.Founded.Apply(new NoteRequest(Entry(1)));
        var json = JsonNode.Parse(JsonSerializer.Serialize(state, FailoverJson.Default.ClusterState))!;
        Assert.Equal([.. state.Audit], JsonSerializer.Deserialize(json.ToJsonString(), FailoverJson.Default.ClusterState)!.Audit.ToArray());
        Assert.True(json.AsObject().Remove("audit"));
        var older = JsonSerializer.Deserialize(json.ToJsonString(), FailoverJson.Default.ClusterState)!;
        Assert.Empty(older.Audit);
        Assert.Single(older.Apply(new NoteRequest(Entry(1))).Audit);

        byte[] ask = [3, .. Encoding.UTF8.GetBytes("""{"t":"operator-ask","callId":7,"request":{"verb":"pause","paused":true}}""")];
        Assert.Null(Assert.IsType<ForwardedRequest>(PeerCodec.Decode(ask)).Caller);
        var asked = new ForwardedRequest(7, new PauseRequest(0, true), new Caller("anna", "admin", "::1"));
        Assert.Equal(asked, PeerCodec.Decode(PeerCodec.Encode(asked)));
        var frame = new AuditFrame(Entry(3).With(new OperatorAnswer(OperatorOutcome.Done, new Reason("a", "b"))));
        Assert.Equal(frame, PeerCodec.Decode(PeerCodec.Encode(frame)));
    }

    private static AuditEntry Entry(long call) => new(ThreeNodes.A, call, call, new Caller("anna", "admin", "10.0.0.1"), "pause");

    private static IEnumerable<SimNode> All(Script script) => script.World.Nodes;

    private static Script Founded()
    {
        var script = new Script(3, 1, mutation: null, verbose: false);
        script.Found();
        return script;
    }
}
