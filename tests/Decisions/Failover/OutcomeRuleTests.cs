using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>R19. Transactions 1 to 9 of the lost server have survived. Each was committed by the connection of the same number.</summary>
public sealed class OutcomeRuleTests
{
    private const string Lost = "aaaaaaaa-0000-0000-0000-000000000001";
    private static readonly OutcomeQuestion Question = new(1, Lost, Set("1-3"), Connection: 7, Mark: 5, TimeSpan.FromSeconds(100));
    private static readonly EpochRecord Next = Epoch(2, B) with { Established = true, FirstSet = Set("1-9") };

    [Theory]
    [InlineData(5, CommitOutcome.NotCommitted)]
    [InlineData(6, CommitOutcome.Committed)]
    [InlineData(9, CommitOutcome.Committed)]
    [InlineData(10, CommitOutcome.NotCommitted)]
    public void Only_surviving_transactions_after_the_mark_count(uint connection, CommitOutcome outcome) =>
        Assert.Equal(outcome, Answer([Next], Question with { Connection = connection }));

    [Fact]
    public void Only_the_leader_of_a_later_established_epoch_answers()
    {
        Assert.Null(Answer([]));
        Assert.Null(Answer([Next with { Established = false }]));
        Assert.Null(Answer([Next with { Leader = C }]));
        Assert.Null(Answer([Next], Question with { Epoch = 2 }));
    }

    [Theory]
    [InlineData(5, CommitOutcome.NotCommitted)]
    [InlineData(6, CommitOutcome.Unknown)]
    public void A_gap_in_the_logs_matters_only_after_the_mark(long gap, CommitOutcome outcome) =>
        Assert.Equal(outcome, Answer([Next], Question with { Connection = 1 }, gap: gap));

    [Theory]
    [InlineData(97, false, CommitOutcome.Committed)]
    [InlineData(99, false, CommitOutcome.Unknown)] // within the drift of the clocks
    [InlineData(1, true, CommitOutcome.Unknown)]
    public void The_same_server_answers_only_if_it_leads_after_a_restart(int age, bool closed, CommitOutcome outcome) =>
        Assert.Equal(outcome, Answer([Next with { ServerUuid = Lost, Closed = closed }], age: age));

    [Fact]
    public void The_lost_server_must_not_have_led_in_between()
    {
        var third = Next with { Number = 3 };
        Assert.Equal(CommitOutcome.Committed, Answer([Epoch(2, C), third]));
        Assert.Equal(CommitOutcome.Unknown, Answer([Epoch(2, A) with { ServerUuid = Lost }, third]));
        Assert.Equal(CommitOutcome.Unknown, Answer([third]));
    }

    [Fact]
    public void The_first_set_must_contain_what_the_proxy_has_seen()
    {
        Assert.Equal(CommitOutcome.Unknown, Answer([Next with { FirstSetUnknown = true }]));
        Assert.Equal(CommitOutcome.Unknown, Answer([Next], Question with { Executed = Set("1-10") }));
        Assert.Equal(CommitOutcome.Unknown, Answer([Next], Question with { Mark = 10 }));
    }

    [Fact]
    public void Numbers_with_a_gap_prove_nothing()
    {
        Assert.Equal(CommitOutcome.Unknown, Answer([Next], Question with { Executed = Set("1:3") }));
        Assert.Equal(CommitOutcome.Unknown, Answer([Next with { FirstSet = Set("1-7:9") }]));
    }

    private static GtidSet Set(string numbers) => GtidSet.Parse($"{Lost}:{numbers}");

    private static CommitOutcome? Answer(EpochRecord[] epochs, OutcomeQuestion? question = null, int age = 1000, long gap = 0) =>
        OutcomeRule.Rules.Answer(
            Founded with { Epochs = [.. epochs] }, B, Timing.Lan, TimeSpan.FromSeconds(age), question ?? Question,
            number => number == gap ? null : (uint)number);
}
