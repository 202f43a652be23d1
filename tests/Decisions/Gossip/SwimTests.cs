using MySqlHa.Gossip;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Gossip;

public sealed class SwimTests
{
    private static readonly SwimOptions Lan = GossipRuns.Lan;
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);
    private static readonly NodeId Me = Id('0');
    private static readonly NodeId A = Id('a');
    private static readonly NodeId B = Id('b');
    private static readonly NodeId C = Id('c');
    private readonly List<MemberChange> _changes = [];
    private Instant _now = Instant.Zero + TimeSpan.FromHours(1);
    private SwimOutput _last = new();
    private readonly Swim _swim;

    public SwimTests() => _swim = new Swim(Record(Me, "10.0.0.9", 0), Lan with { DepartedAfter = Long }, new Random(1), _now);

    [Fact]
    public void The_higher_incarnation_wins_in_any_order()
    {
        Receive(Record(A, "10.0.0.1", 5));
        Receive(Record(A, "10.0.0.1", 4) with { Status = MemberStatus.Confirmed });
        Assert.Equal((5, MemberStatus.Alive), StateOf(A));
        Receive(Record(A, "10.0.0.1", 5) with { Status = MemberStatus.Suspect }, B);
        Receive(Record(A, "10.0.0.1", 5));
        Assert.Equal((5, MemberStatus.Suspect), StateOf(A));
        Receive(Record(A, "10.0.0.1", 6));
        Assert.Equal((6, MemberStatus.Alive), StateOf(A));
        Assert.Equal(["joined the ring", $"is suspected by {B}", "is alive: it refuted the suspicion"], _changes.Select(c => c.Reason));
    }

    [Fact]
    public void A_member_reported_dead_is_only_suspect_until_the_suspicion_timeout()
    {
        Receive(Record(A, "10.0.0.1", 5));
        var dead = Record(A, "10.0.0.1", 5) with { Status = MemberStatus.Confirmed };
        Receive(dead, B);
        Receive(dead, C);
        Assert.Equal((5, MemberStatus.Suspect), StateOf(A));
        TickFor(Lan.SuspicionMin(3) - Lan.GossipPeriod);
        Assert.Equal((5, MemberStatus.Suspect), StateOf(A));
        TickFor(Lan.GossipPeriod * 2);
        Assert.Equal((5, MemberStatus.Confirmed), StateOf(A));
    }

    [Theory]
    [InlineData(0, MemberStatus.Suspect, 1)]
    [InlineData(0, MemberStatus.Confirmed, 1)]
    [InlineData(0, MemberStatus.Departed, 1)]
    [InlineData(7, MemberStatus.Alive, 8)] // of a former life
    [InlineData(7, MemberStatus.Confirmed, 8)]
    [InlineData(0, MemberStatus.Alive, 0)]
    public void A_claim_about_this_node_is_refuted_with_a_higher_incarnation(long said, MemberStatus status, long mine)
    {
        Receive(Record(Me, "10.0.0.9", said) with { Status = status }, A);
        Assert.Equal((mine, MemberStatus.Alive), StateOf(Me));
        Assert.Equal(mine > 0, _changes.Count == 1);
    }

    [Fact]
    public void An_accusation_worsens_the_nodes_health_score()
    {
        Receive(Record(Me, "10.0.0.9", 0) with { Status = MemberStatus.Suspect }, A);
        Assert.Equal(1, _swim.HealthScore);
    }

    [Fact]
    public void A_suspect_is_notified_in_its_ping_and_a_stale_member_in_the_ack()
    {
        Receive(Record(A, "10.0.0.1", 5) with { Status = MemberStatus.Suspect }, B);
        var told = TickUntil(o => o.Datagrams.FirstOrDefault(d => d.Message is Ping { Target: { } target } && target == A).Message);
        Assert.Contains(told.Updates, u => u.Record is { Status: MemberStatus.Suspect, Incarnation: 5 } && u.Record.Id == A && u.From == B);

        Step(new Ping(A, 1, Me, [new MemberUpdate(Record(A, "10.0.0.1", 2), A)]), "10.0.0.1");
        var ack = Assert.IsType<Ack>(Assert.Single(_last.Datagrams, d => d.Message is Ack).Message);
        Assert.Contains(ack.Updates, u => u.Record.Id == A && u.Record.Incarnation == 5);
    }

    [Fact]
    public void A_moved_member_gets_its_new_address_and_a_possible_duplicate_id_is_reported()
    {
        Receive(Record(A, "10.0.0.1", 1));
        Receive(Record(A, "10.0.0.2", 2));
        Assert.Equal("10.0.0.2", _swim.Members.Single(m => m.Id == A).Address.Host);
        Assert.Equal("gossips from 10.0.0.2:9638 while alive at 10.0.0.1:9638: it moved, or two nodes share one id", _changes[^1].Reason);

        Receive(Record(Me, "10.0.0.7", 0));
        Assert.Equal((1, MemberStatus.Alive), StateOf(Me));
        Assert.Equal("found its id at 10.0.0.7:9638: it ran there before, or two nodes share one id", _changes[^1].Reason);
    }

    [Fact]
    public void A_dead_member_departs_when_another_has_its_address()
    {
        Receive(Record(A, "10.0.0.1", 1) with { Status = MemberStatus.Confirmed });
        Receive(Record(B, "10.0.0.1", 0));
        Assert.Equal((1, MemberStatus.Departed), StateOf(A));
        Assert.Equal((0, MemberStatus.Alive), StateOf(B));

        Receive(Record(A, "10.0.0.3", 2));
        Assert.Equal((2, MemberStatus.Alive), StateOf(A));
    }

    [Fact]
    public void A_member_that_left_stays_departed_until_it_has_a_higher_incarnation()
    {
        Receive(Record(A, "10.0.0.1", 1));
        Receive(Record(A, "10.0.0.1", 2) with { Status = MemberStatus.Departed });
        Receive(Record(A, "10.0.0.1", 2));
        Receive(Record(A, "10.0.0.1", 1) with { Status = MemberStatus.Suspect }, B);
        Assert.Equal((2, MemberStatus.Departed), StateOf(A));
        Receive(Record(A, "10.0.0.1", 3));
        Assert.Equal((3, MemberStatus.Alive), StateOf(A));
    }

    [Fact]
    public void A_leaving_node_announces_it_at_once_and_stops_refuting()
    {
        Receive(Record(A, "10.0.0.1", 1));
        _ = _swim.TakeOutput();
        _swim.Leave(_now);
        Assert.Contains(
            _swim.TakeOutput().Datagrams, d => d.Message.Updates.Any(u => u.Record.Id == Me && u.Record.Status == MemberStatus.Departed));
        Receive(Record(Me, "10.0.0.9", 1) with { Status = MemberStatus.Departed }, A);
        Assert.Equal((1, MemberStatus.Departed), StateOf(Me));
    }

    [Fact]
    public void A_dead_member_departs_after_a_timeout_and_is_forgotten_after_another()
    {
        Receive(Record(A, "10.0.0.1", 1) with { Status = MemberStatus.Confirmed });
        TickFor(Long + Lan.Period);
        Assert.Equal((1, MemberStatus.Departed), StateOf(A));
        TickFor(Long + Lan.Period);
        Assert.DoesNotContain(_swim.Members, m => m.Id == A);
        Receive(Record(A, "10.0.0.1", 1) with { Status = MemberStatus.Departed }, B);
        Assert.DoesNotContain(_swim.Members, m => m.Id == A);
    }

    [Fact]
    public void An_ack_from_the_wrong_member_does_not_answer_a_probe()
    {
        Receive(Record(A, "10.0.0.1", 1));
        var ping = TickUntil(o => o.Datagrams.FirstOrDefault(d => d.Message is Ping { Target: not null }).Message);
        Step(new Ack(B, ping.Sequence, B, []), "10.0.0.1");
        TickFor(Lan.Period * 2);
        Assert.Equal((1, MemberStatus.Suspect), StateOf(A));
    }

    [Fact]
    public void The_table_is_bounded_and_departed_members_make_room()
    {
        for (var i = 1; i <= 4200; i++)
        {
            Receive(Record(NodeId.Parse(i.ToString("x32", null)), $"10.1.{i / 250}.{i % 250}", 1));
        }

        Assert.Equal(4096, _swim.Members.Count);
        var first = NodeId.Parse(1.ToString("x32", null));
        Receive(Record(first, "10.1.0.1", 2) with { Status = MemberStatus.Departed });
        Receive(Record(A, "10.2.0.1", 1));
        Assert.Equal(4096, _swim.Members.Count);
        Assert.DoesNotContain(_swim.Members, m => m.Id == first);
        Assert.Contains(_swim.Members, m => m.Id == A);
        Assert.Equal(_swim.Members.Select(m => m.Id).Order(), _swim.Members.Select(m => m.Id));
    }

    [Fact]
    public void Tables_are_compared_by_digest_and_only_differences_are_sent()
    {
        var other = new Swim(Record(A, "10.0.0.1", 1), Lan, new Random(2), _now);
        var crowd = Enumerable.Range(1, 300)
            .Select(i => Record(NodeId.Parse(i.ToString("x32", null)), $"10.1.{i / 250}.{i % 250}", 1)).ToList();
        _swim.StepExchange(_now, A, new StateExchange(ExchangeKind.Answer, [Record(A, "10.0.0.1", 1), .. crowd]));
        other.StepExchange(_now, Me, new StateExchange(ExchangeKind.Answer, [Record(Me, "10.0.0.9", 0), .. crowd]));
        Compare();
        Assert.Empty(_swim.TakeOutput().Exchanges);

        // Each knows of one change that the other does not.
        Receive(Record(B, "10.0.0.2", 1));
        other.StepExchange(_now, Me, new StateExchange(ExchangeKind.Answer, [crowd[7] with { Incarnation = 2 }]));
        _ = other.TakeOutput();
        Compare();
        var difference = Assert.Single(_swim.TakeOutput().Exchanges, e => e.To == A).Message;
        Assert.Equal(ExchangeKind.Difference, difference.Kind);
        Assert.InRange(difference.Members.Length, 2, 60);
        other.StepExchange(_now, Me, difference);
        var rest = Assert.Single(other.TakeOutput().Exchanges).Message;
        Assert.Equal((ExchangeKind.Answer, crowd[7].Id), (rest.Kind, Assert.Single(rest.Members).Id));
        _swim.StepExchange(_now, A, rest);
        Assert.Equal(other.Members, _swim.Members);

        void Compare() => _swim.StepExchange(_now, A, new StateExchange(ExchangeKind.Compare, [], TableDigest.Of([.. other.Members])));
    }

    [Fact]
    public void Bad_facts_seeds_and_times_are_refused_with_a_sentence()
    {
        var facts = _swim.Self.Facts;
        Assert.Contains("name", Refused(() => _swim.SetFacts(_now, facts with { Name = "a\"b" })), StringComparison.Ordinal);
        Assert.Contains(
            "clusterId", Refused(() => _swim.SetFacts(_now, facts with { ClusterId = new string('x', 37) })), StringComparison.Ordinal);
        Assert.Contains("port 0", Refused(() => _swim.AddSeeds([("10.0.0.1", 0)])), StringComparison.Ordinal);
        Assert.Contains("gossip.period", Refused(Lan with { ProbeTimeout = Lan.Period }), StringComparison.Ordinal);
        Assert.Contains("gossip.gossipPeriod", Refused(Lan with { GossipPeriod = Lan.Period * 2 }), StringComparison.Ordinal);
        Assert.Contains(
            "gossip.suspicionMult: 1 must be within 2 to 20", Refused(Lan with { SuspicionMult = 1 }), StringComparison.Ordinal);
        Assert.Contains("gossip.maxDatagramBytes", Refused(Lan with { MaxDatagramBytes = 500 }), StringComparison.Ordinal);
        Assert.Contains("gossip.departedAfter", Refused(Lan with { DepartedAfter = TimeSpan.FromSeconds(10) }), StringComparison.Ordinal);
        foreach (var timing in new[] { Timing.Fast, Timing.Lan, Timing.Balanced, Timing.Wan })
        {
            _ = SwimOptions.From(timing).Validated();
        }
    }

    private static string Refused(SwimOptions options) => Refused(() => _ = options.Validated());

    private static string Refused(Action action) => Assert.Throws<ArgumentException>(action).Message;

    private static NodeId Id(char digit) => NodeId.Parse(new string(digit, 32));

    private static MemberRecord Record(NodeId id, string host, long incarnation) =>
        new(id, new NodeAddress(host), incarnation, MemberStatus.Alive, new MemberFacts("production", "db", "", "0.1.0"));

    private (long Incarnation, MemberStatus Status) StateOf(NodeId id)
    {
        var held = _swim.Members.Single(m => m.Id == id);
        return (held.Incarnation, held.Status);
    }

    /// <summary>Delivers an update from a sender that is not in the member table.</summary>
    private void Receive(MemberRecord record, NodeId? from = null) =>
        Step(new News(Id('f'), 0, [new MemberUpdate(record, from ?? record.Id)]), "10.0.0.15");

    private void Step(GossipMessage message, string host)
    {
        _swim.StepDatagram(_now, (host, 9638), message);
        _last = _swim.TakeOutput();
        _changes.AddRange(_last.Changes);
    }

    private void TickFor(TimeSpan time)
    {
        for (var end = _now + time; _now < end;)
        {
            _now = Instant.Earlier(end, Instant.Later(_swim.NextDeadline, _now + TimeSpan.FromMicroseconds(1)));
            _swim.Tick(_now);
            _ = _swim.TakeOutput();
        }
    }

    private T TickUntil<T>(Func<SwimOutput, T?> found)
        where T : class
    {
        for (var ticks = 0; ticks < 1000; ticks++)
        {
            _now = Instant.Later(_swim.NextDeadline, _now + TimeSpan.FromMicroseconds(1));
            _swim.Tick(_now);
            if (found(_swim.TakeOutput()) is { } it)
            {
                return it;
            }
        }

        throw new Xunit.Sdk.XunitException("not found within 1000 ticks");
    }
}
