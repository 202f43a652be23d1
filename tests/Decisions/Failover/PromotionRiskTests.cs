using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>What a promotion does and says when no commit is lost, but something else is not in order.</summary>
public sealed class PromotionRiskTests
{
    private const string Server = "3f0c9a52-7b1e-11f0-9d44-0242ac110002";
    private static readonly DateTimeOffset Now = new(2026, 3, 1, 14, 0, 0, TimeSpan.Zero);
    private static readonly ArchivePosition End = new(1, 9, GtidSet.Of(Server, 1, 9), Now);
    private static readonly NumberedRows Numbered = new("shop.tags", GtidSet.Of(Server, 5));

    [Theory]
    [InlineData(false, 0, "standby-differs")]
    [InlineData(true, 0, null)]
    [InlineData(false, 60, null)] // the primary is silent, which has a question of its own
    public void A_risk_keeps_the_primary_open_unless_the_operator_accepts_it(bool accepts, int silentSeconds, string? refusal)
    {
        var input = Input(new PrimaryTerm(1, "a"), accepts) with { WallClock = Now.AddSeconds(silentSeconds) };

        var move = StandbyPolicy.After(input, StandbyStep.CatchUp, Result(new StandbyStatus("b") { Risk = "it lacks a setting" }));

        Assert.Equal(refusal, move.Answer?.Reason.Code);
        Assert.Equal(refusal is null ? PrimaryTermStage.Asked : null, move.Turn?.Stage);
    }

    [Theory]
    [InlineData(null, null, "becomes its standby; nothing is lost")]
    [InlineData("rows differ", null, "has all commits of cluster a. When it was the standby, this was not in order: rows differ")]
    [InlineData(null, "no way back", "has all commits of cluster a. When it was the standby, this was not in order: no way back")]
    public void Nothing_is_lost_only_if_rows_settings_and_the_way_back_are_in_order(string? risk, string? caveat, string ending)
    {
        var released = new PrimaryTerm(3, "a") { Stage = PrimaryTermStage.Released, Next = "b", Final = End.Transactions };
        var input = Input(released, accepts: true);
        var drained = Result(new StandbyStatus("b") { Risk = risk, Caveat = caveat });
        var claimed = StandbyPolicy.After(input, StandbyStep.Drain, drained).Record!;
        var promoted = StandbyPolicy.After(input with { Record = claimed }, StandbyStep.Finish, new StandbyResult()).Record!;

        var answer = StandbyPolicy.Next(input with { Record = promoted, Seen = promoted.Turn }).Answer!;

        Assert.EndsWith(ending, answer.Reason.Text, StringComparison.Ordinal);
        Assert.Equal((true, risk ?? caveat), (answer.Promotion!.Planned, answer.Promotion.Caveat));
    }

    [Theory]
    [InlineData(4, false, false, "'mysqlha backup now --queue' on the primary")]
    [InlineData(5, false, true, "has skipped tables")]
    [InlineData(5, true, false, "differ from the primary's backups; run 'mysqlha standby recopy'")]
    [InlineData(5, false, false, null)]
    public void Numbered_rows_are_proved_only_by_a_whole_comparison_with_a_later_base_copy(
        int copiedUpTo, bool differs, bool skips, string? risk)
    {
        var proof = new ProofStatus(Now, 1, !differs, 3) { Copied = GtidSet.Of(Server, 1, copiedUpTo), Differs = differs, Skips = skips };

        Assert.Equal(risk is null, PromotionRisks.IsProved(Numbered, proof));
        Assert.Contains(risk ?? "", PromotionRisks.OfRows(Numbered, proof), StringComparison.Ordinal);
    }

    [Fact]
    public void A_proof_says_nothing_about_a_later_copy_or_another_primary()
    {
        var record = StandbyRecord.OfNewStandby("a") with { Mark = GtidSet.Of(Server, 1) };
        var proof = new ProofStatus(Now, 1, Holds: false, 3) { Primary = "a", Mark = record.Mark };

        Assert.True(proof.IsAbout(record));
        Assert.False(proof.IsAbout(record with { Mark = GtidSet.Of(Server, 2) }));
        Assert.False(proof.IsAbout(record with { Turn = new PrimaryTerm(2, "c") }));
    }

    [Fact]
    public void A_former_primary_goes_on_from_the_common_settings_and_doubts_the_rows_that_its_successor_has_numbered()
    {
        var common = SettingValues.Empty.Add("time_zone", "+09:00");
        var promotion = new Promotion("b", Planned: true, End)
        {
            Applied = End with { Numbered = Numbered },
            IsExact = true,
            Inherited = common,
        };
        var closed = Input(new PrimaryTerm(4, "a") { Generation = 1, Promotion = promotion }, accepts: false) with { Call = null };
        closed = closed with { Record = closed.Record with { Phase = StandbyPhase.Closing, Position = null } };
        var counted = new StandbyResult { Own = End, Lost = new LostWrites(GtidSet.Empty) };

        var standby = StandbyPolicy.After(closed, StandbyStep.FindLostWrites, counted).Record!;

        Assert.Equal((StandbyPhase.Following, Numbered, common), (standby.Phase, standby.Position!.Numbered, standby.Inherited));
    }

    [Theory]
    [InlineData("8.4.2", "9.7.4", true)]
    [InlineData("8.4.0", "8.4.2", false)]
    public void A_newer_series_on_the_standby_leaves_no_way_back(string primary, string standby, bool lacksWayBack)
    {
        var (theirs, own) = (new SideSettings(primary, SettingValues.Empty), new SideSettings(standby, SettingValues.Empty));

        Assert.Equal(lacksWayBack, PromotionRisks.LacksWayBack(theirs, own));
        Assert.Equal(lacksWayBack, PromotionRisks.Caveat(theirs, own, []) is not null);
        Assert.Contains("has not sent its settings", PromotionRisks.Caveat(null, own, []), StringComparison.Ordinal);
    }

    private static StandbyResult Result(StandbyStatus status) =>
        new() { Applied = End, Own = End, Progress = new StandbyProgress { Standbys = [status] } };

    private static StandbyInput Input(PrimaryTerm turn, bool accepts) =>
        new(ClusterState.Empty with { ClusterId = "b" }, new StandbyRecord("a", StandbyPhase.Following, turn) { Position = End }, turn)
        {
            Executed = End.Transactions,
            HasBaseCopy = true,
            OwnsRecord = true,
            WallClock = Now,
            Call = new StandbyCall(new StandbyRequest(0, StandbyAction.Promote, accepts), Generation: 0),
        };
}
