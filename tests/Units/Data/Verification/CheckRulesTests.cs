using System.Collections.Immutable;
using Microsoft.Extensions.Time.Testing;
using MySqlHa.Api;
using MySqlHa.Backups;
using MySqlHa.Cli;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tables;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Verification;
using Xunit;

namespace MySqlHa.Tests.Units.Verification;

/// <summary>The pace and order of checks, and what commands conclude from them.</summary>
public sealed class CheckRulesTests
{
    [Fact]
    public void Work_keeps_to_its_share_even_after_a_long_rest()
    {
        var clock = new FakeTimeProvider();
        var step = TimeSpan.FromMilliseconds(100);
        var pace = new CheckPace(0.02, clock);
        clock.Advance(TimeSpan.FromDays(1));
        var begun = clock.GetTimestamp();
        for (var steps = 0; steps < 1000; steps++)
        {
            clock.Advance(step);
            clock.Advance(pace.After(step));
        }

        Assert.InRange(step * 1000 / clock.GetElapsedTime(begun), 0.02, 0.0203);
    }

    [Theory]
    [InlineData(0.01, 190)]
    [InlineData(0.2, 40)]
    [InlineData(CheckPace.Urgent, 0)]
    public void Only_an_urgent_check_spends_saved_time_without_a_rest(double share, int milliseconds) =>
        Assert.Equal(
            TimeSpan.FromMilliseconds(milliseconds), new CheckPace(share, new FakeTimeProvider()).After(TimeSpan.FromMilliseconds(10)));

    [Theory]
    [InlineData(0.1, false, 9.9, 10.1)]
    [InlineData(5, false, 45, 48)]
    [InlineData(20, false, 80, 84)]
    [InlineData(10, true, 80, 84)]
    public void A_pass_takes_the_share_that_it_needs_to_end_in_time(double hoursOfWork, bool clientsSuffer, double least, double most)
    {
        var clock = new FakeTimeProvider();
        var step = TimeSpan.FromMilliseconds(100);
        var pace = new CheckPace(0.01, clock);
        var begun = clock.GetTimestamp();
        for (var left = TimeSpan.FromHours(hoursOfWork); left > TimeSpan.Zero; left -= step)
        {
            clock.Advance(step);
            clock.Advance(pace.After(step, CheckSchedule.NeededShare(clock.GetElapsedTime(begun), clientsSuffer)));
        }

        Assert.InRange(clock.GetElapsedTime(begun).TotalHours, least, most);
    }

    [Fact]
    public void The_first_pass_after_a_clone_is_on_schedule_until_it_is_late_or_leaves_something_out()
    {
        var began = DateTimeOffset.UnixEpoch;
        var cloned = new CheckRecord(DataChecks.None, new RowsPass(began), new PagesPass(began));
        var skipping = cloned with { Checks = new DataChecks { LeftOut = "table shop.log was not compared" } };
        var promoted = cloned with { Pages = new PagesPass(began.AddDays(3)) };

        Assert.Equal((true, false), After(3, cloned));
        Assert.Equal((false, true), After(4, cloned));
        Assert.Equal((false, false), After(1, skipping));
        Assert.Equal((false, false), After(1, cloned with { Rows = null }));
        Assert.Equal((false, false), After(4, cloned, isSwitchedOff: true));
        Assert.Equal((true, false), After(4, promoted, leads: true));

        (bool OnSchedule, bool Late) After(int days, CheckRecord record, bool leads = false, bool isSwitchedOff = false)
        {
            var checks = CheckSchedule.Judged(record, leads, isSwitchedOff, began.AddDays(days)).Checks;
            return (checks.IsOnSchedule, checks.IsLate);
        }
    }

    [Fact]
    public void A_table_that_used_up_the_time_of_a_proof_comes_last_in_the_next()
    {
        ImmutableArray<TableShape> tables = [.. "abc".Select(n => new TableShape(new TableName("s", $"{n}"), [], "", []))];
        var order = SummedTables.InOrder(tables, [new("s.b", "the time ended while it was read"), new("s.c", "there was no time left")]);
        Assert.Equal(["c", "a", "b"], order.Select(t => t.Name.Name));
    }

    [Fact]
    public void Compare_succeeds_only_if_everything_was_compared_and_equal()
    {
        var refused = new OperatorAnswer(OperatorOutcome.Refused, new Reason("not-heard", ""));
        var equal = new OperatorAnswer(OperatorOutcome.Done, refused.Reason) { Comparison = new ComparisonView(1, Done: true, 1, 1) };
        var part = equal with { Comparison = equal.Comparison with { NotCompared = ["t"] } };
        var differs = equal with { Comparison = equal.Comparison with { Differences = [new DifferenceView("t", "is missing")] } };
        OperatorAnswer[][] results = [[equal, equal], [refused, differs], [refused, refused], [equal, refused], [equal, part]];
        Assert.Equal([0, 1, 4, 5, 5], results.Select(CompareCommand.ExitCodeOf));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_follower_is_ready_only_if_it_admits_clients_also_for_a_caller_without_a_token(bool admits)
    {
        var view = SampleCluster.SeenByLeader;
        var follower = view.Members.First(m => m.Role == MemberRole.Follower);
        view = view with { Members = view.Members.Replace(follower, follower with { Readable = admits }) };

        Assert.All([view, PublicView.Of(view)], shown => Assert.Equal(admits, WaitCommand.Follows(shown, shown.Member(follower.Id)!)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Wait_needs_the_session_proxy_of_this_agent(bool isStarting)
    {
        var view = SampleCluster.SeenByLeader with { SessionsStarting = isStarting };

        Assert.All([view, PublicView.Of(view)], shown => Assert.Equal(isStarting, WaitCommand.WaitReasons(shown, selfOnly: true).Any()));
    }

    [Fact]
    public void Wait_needs_a_known_lag_and_a_possible_failover()
    {
        var view = SampleCluster.SeenByLeader;
        var why = new Reason("no-ackers-left", "");
        var follower = view.Members.First(m => m.Role == MemberRole.Follower);
        var behind = view with { Self = follower.Id, Members = view.Members.Replace(follower, follower with { LagSeconds = null }) };
        Assert.Equal(["catching-up"], WaitCommand.WaitReasons(behind, selfOnly: true).Select(r => r.Code));

        var exposed =
            view with { VotersExpected = 3, Explanation = new Explanation { Epoch = 1, Why = why, Loss = why, Obstacles = [why] } };
        Assert.Equal([why.Code], WaitCommand.WaitReasons(exposed).Select(r => r.Code));
        Assert.Empty(WaitCommand.WaitReasons(exposed, selfOnly: true));
        Assert.Empty(WaitCommand.WaitReasons(exposed with { VotersExpected = 1 }));
    }

    [Fact]
    public async Task A_deadline_ends_work_only_when_the_server_is_no_longer_busy_with_it()
    {
        var looks = 0;
        var endedAt = await ServerCalls.WhileBusyAsync(TimeSpan.FromMilliseconds(1), _ => Task.FromResult(++looks <= 10), limit =>
        {
            var ended = new TaskCompletionSource<int>();
            _ = limit.Register(() => ended.SetResult(looks));
            return ended.Task;
        }, CancellationToken.None);
        Assert.Equal(12, endedAt);
    }

    [Theory]
    [InlineData("mysql_native_password", true)]
    [InlineData("disconnect_on_expired_password", true)]
    [InlineData("report_password", false)]
    public void A_switch_that_is_named_like_a_password_is_no_secret(string name, bool allowed) =>
        Assert.Equal(allowed, SettingRules.Refusal(name, "ON") is null);
}
