using System.Text;
using System.Text.Json;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Sessions;
using MySqlHa.SqlText;
using MySqlHa.Supervision;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Sessions;

/// <summary>Which interrupted statements go to the next leader, and the facts from which that is decided.</summary>
public sealed class ResendTests
{
    private const long Epoch = 7;
    private static readonly RouteTarget Leader = new(default, "node1", "127.0.0.1", 3306);
    private static readonly Gate Open = new("c", Epoch, Leader, Drain: null, CancellationToken.None);
    private static readonly SuspectStatement Suspect = new("DO f(?)", "app@%", "10.0.0.7", "node1", "it ran");
    private static readonly Gate Closed = Open with { Closing = new CancellationToken(canceled: true) };

    [Theory]
    [InlineData(LeaderEnd.Crashed, false, 9.9, 0, ResendVerdict.Send)]
    [InlineData(LeaderEnd.Crashed, false, 10, 0, ResendVerdict.RanLong)]
    [InlineData(LeaderEnd.Crashed, false, 0, 1, ResendVerdict.SecondDeath)]
    [InlineData(LeaderEnd.Crashed, true, 10, 0, ResendVerdict.RanLong)]
    [InlineData(LeaderEnd.Unknown, false, -3, 0, ResendVerdict.Send)]
    [InlineData(LeaderEnd.Unknown, false, -3, 1, ResendVerdict.SecondDeath)]
    [InlineData(LeaderEnd.Unknown, false, 10, 0, ResendVerdict.RanLong)]
    [InlineData(LeaderEnd.Unknown, true, 600, 1, ResendVerdict.Send)]
    [InlineData(LeaderEnd.Fenced, false, 9.9, 0, ResendVerdict.Send)]
    [InlineData(LeaderEnd.Fenced, false, 10, 0, ResendVerdict.RanLong)]
    [InlineData(LeaderEnd.Fenced, true, 600, 1, ResendVerdict.Send)]
    [InlineData(LeaderEnd.SteppedDown, false, 600, 1, ResendVerdict.Send)]
    [InlineData(LeaderEnd.OutOfMemory, false, 0.9, 0, ResendVerdict.Send)]
    [InlineData(LeaderEnd.OutOfMemory, false, 0.9, 1, ResendVerdict.SecondDeath)]
    [InlineData(LeaderEnd.OutOfMemory, false, 1, 0, ResendVerdict.ExhaustedMemory)]
    [InlineData(LeaderEnd.OutOfMemory, true, 600, 0, ResendVerdict.ExhaustedMemory)]
    [InlineData(LeaderEnd.DiskFull, false, 0.9, 0, ResendVerdict.Send)]
    [InlineData(LeaderEnd.DiskFull, false, 1, 0, ResendVerdict.FilledDisk)]
    [InlineData(LeaderEnd.DiskFull, true, 600, 0, ResendVerdict.FilledDisk)]
    [InlineData((LeaderEnd)99, true, 10, 0, ResendVerdict.RanLong)]
    public void Only_a_likely_bystander_is_sent_again(LeaderEnd end, bool wasDrained, double seconds, int deaths, ResendVerdict expected) =>
        Assert.Equal(expected, ResendRule.Judge(new Interruption(end, wasDrained, TimeSpan.FromSeconds(seconds), deaths)));

    [Fact]
    public void A_leader_does_not_work_while_it_is_frozen_or_its_commits_stand_still()
    {
        var mysqld = new MysqldTracker(Timing.Wan);
        mysqld.Begin(MysqldState.Running, pid: 1);
        var working = new MysqldStatus { ServerUuid = "u" };
        Assert.Equal(At(12), Probe(10, working));
        Assert.Equal(At(12), Probe(12, status: null));
        Assert.Equal(At(32), Probe(30, working with { WaitingSessions = 1 }));
        Assert.Equal(At(32), Probe(32, working with { WaitingSessions = 1 }));
        Assert.Equal(At(36), Probe(34, working));

        Instant Probe(double second, MysqldStatus? status)
        {
            var probe = new ProbeMysqld(LeaderChanges: false) { Id = (long)second };
            mysqld.Started(probe, At(second));
            _ = mysqld.Ended(probe.Id, new EffectResult { Status = status }, At(second));
            return mysqld.WorksUntil;
        }
    }

    [Fact]
    public void An_agent_tells_the_first_end_of_its_leader_until_that_leads_again()
    {
        var watch = new LeaderLifeTracker();
        var leading = new MysqldWork(MysqldRole.Leading, Epoch, WorksUntil: At(12), IsDiskFull: false);
        watch.Follow(leading with { Role = MysqldRole.Following });
        Assert.Null(watch.At(At(1)));

        watch.Follow(leading);
        Assert.Equal(Life(0, LeaderEnd.Unknown), watch.At(At(11)));
        watch.Ends(LeaderEnd.Fenced, At(32));
        watch.Ends(LeaderEnd.Crashed, At(32));
        watch.Follow(leading with { WorksUntil = At(40) });
        Assert.Equal(Life(21, LeaderEnd.Fenced), watch.At(At(33)));

        watch.Follow(leading with { Epoch = Epoch + 1, WorksUntil = At(52), IsDiskFull = true });
        watch.Ends(LeaderEnd.Fenced, At(51));
        Assert.Equal(Life(2, LeaderEnd.DiskFull) with { Epoch = Epoch + 1 }, watch.At(At(53)));
    }

    [Fact]
    public void A_restart_after_a_switchover_is_no_death_of_a_leader()
    {
        var watch = new LeaderLifeTracker();
        var demoted = new MysqldWork(MysqldRole.Demoted, Epoch, WorksUntil: At(1), IsDiskFull: false);
        watch.Follow(demoted);
        watch.Follow(demoted with { Role = MysqldRole.Leading });
        Assert.Equal(LeaderEnd.Unknown, watch.End);
        watch.Follow(demoted);
        watch.Ends(LeaderEnd.Fenced, At(2));
        Assert.Equal(LeaderEnd.SteppedDown, watch.End);
    }

    [Fact]
    public void A_lost_machine_has_worked_until_it_was_last_heard()
    {
        var fates = new LeaderFates();
        fates.Heard(Open, Notice(Life(0, LeaderEnd.Unknown)), At(5));
        fates.Heard(Open, notice: null, At(8));
        fates.Heard(Closed, notice: null, At(17));
        Assert.Equal(new LeaderFate(LeaderEnd.Unknown, WasDrained: false, At(5)), fates.Of(Leader.Node, Epoch));
    }

    [Fact]
    public void A_death_is_remembered_when_the_same_node_leads_again()
    {
        var fates = new LeaderFates();
        fates.Heard(Open, Notice(Life(2, LeaderEnd.OutOfMemory)), At(5));
        fates.Heard(Open with { Term = Epoch + 1 }, Notice(Life(0, LeaderEnd.Unknown) with { Epoch = Epoch + 1 }), At(9));
        Assert.Equal(new LeaderFate(LeaderEnd.OutOfMemory, WasDrained: false, At(3)), fates.Of(Leader.Node, Epoch));
    }

    [Fact]
    public void The_switchover_of_an_older_agent_is_known_by_its_hold()
    {
        var fates = new LeaderFates();
        var hold = new Drain(null!, Round: 1, DrainStep.Hold, DrainWait.Usual, Next: null);
        fates.Heard(Open with { Drain = hold }, Notice(life: null), At(5));
        fates.Heard(Closed, Notice(life: null), At(6));
        Assert.Equal(new LeaderFate(LeaderEnd.Unknown, WasDrained: true, Instant.Zero), fates.Of(Leader.Node, Epoch));
    }

    [Fact]
    public void A_proxy_reads_an_end_that_a_later_version_adds()
    {
        var message = new AgentMessage { Notice = Notice(Life(1, (LeaderEnd)99)) };
        var json = JsonSerializer.Serialize(message, ProxyJson.Default.AgentMessage);
        Assert.Equal(message.Notice.Life, JsonSerializer.Deserialize(json, ProxyJson.Default.AgentMessage)!.Notice!.Life);
    }

    [Theory]
    [InlineData(null, 9, 0.5, true)]
    [InlineData(null, null, 0.5, true)]
    [InlineData(null, 9, 3, false)]
    [InlineData(null, 11, 0.5, false)]
    [InlineData(2, null, 0.5, false)]
    public void Only_a_kill_right_after_the_kernel_counted_one_is_for_memory(int? exitCode, int? signal, double later, bool expected)
    {
        using var root = new TemporaryDirectory();
        _ = Directory.CreateDirectory(root.File("proc"));
        var kills = new OomKills(root.Path);
        var exit = new ExitReport(Pid: 1, exitCode, signal, LastErrors: []);
        Assert.False(kills.Explain(exit, At(0)));
        File.WriteAllText(root.File("proc/vmstat"), "pgfault 5\noom_kill 3\n");
        Assert.False(kills.Explain(exit, At(1)));

        File.WriteAllText(root.File("proc/vmstat"), "pgfault 5\noom_kill 4\n");
        kills.Look(At(2));
        Assert.Equal(expected, kills.Explain(exit, At(2 + later)));
    }

    [Theory]
    [InlineData("SELECT a.b, f(1.5e3, 0xAB, x'AB')\n FROM `t 1`", "SELECT a.b, f(?.?, ?, x?) FROM `t 1`")]
    [InlineData("DELETE FROM t /* secret */ WHERE c=\"secret\"", "DELETE FROM t WHERE c=?")]
    [InlineData(@"CREATE USER u IDENTIFIED BY 'a\'secret' -- secret", "CREATE USER u IDENTIFIED BY ?")]
    [InlineData("DO 'an open secret", "DO ?")]
    public void A_statement_is_named_without_its_values(string sql, string expected) =>
        Assert.Equal(expected, StatementShape.Of(Encoding.UTF8.GetBytes(sql), default));

    [Theory]
    [InlineData("CREATE USER IF NOT EXISTS 'a'@'%' IDENTIFIED BY 'x', 'b' IDENTIFIED WITH 'p' AS 'x' COMMENT 'x'",
        "CREATE USER IF NOT EXISTS 'a'@'%' IDENTIFIED BY ?, 'b' IDENTIFIED WITH ? AS ? COMMENT ?")]
    [InlineData("SET PASSWORD FOR 'a'@'h' = 'x' REPLACE 'x'", "SET PASSWORD FOR 'a'@'h' = ? REPLACE ?")]
    [InlineData("GRANT 'r' TO 'a', \"b\"@\"h\"", "GRANT 'r' TO 'a', \"b\"@\"h\"")]
    public void A_statement_about_accounts_keeps_their_names(string sql, string expected) =>
        Assert.Equal(expected, StatementShape.Of(Encoding.UTF8.GetBytes(sql), default, isAboutAccounts: true));

    [Fact]
    public void A_long_statement_is_cut() =>
        Assert.Equal($"DO {new string('a', 197)}…", StatementShape.Of(Encoding.UTF8.GetBytes($"DO {new string('a', 5000)}"), default));

    [Fact]
    public void Only_a_reader_with_a_token_sees_the_account_and_the_statement_of_an_event()
    {
        var happened = new SuspectEvents().Of(Suspect, Epoch)!;
        Assert.Equal("a statement of ‹app@%› from ‹10.0.0.7› may have killed node1, because it ran: ‹DO f(?)›", happened.Text);
        Assert.Equal("a statement of ‹…› from ‹…› may have killed node1, because it ran: ‹…›", Quoted.Without(happened.Text));
    }

    [Fact]
    public void One_death_causes_few_events()
    {
        var events = new SuspectEvents();
        Assert.NotNull(events.Of(Suspect, Epoch));
        Assert.Null(events.Of(Suspect with { Client = "10.0.0.8" }, Epoch));

        var others = Enumerable.Range(0, 100).Select(n => events.Of(Suspect with { Account = $"user{n}@%" }, Epoch));
        Assert.Equal(SuspectEvents.MostPerEpoch - 1, others.OfType<Reason>().Count());
        Assert.NotNull(events.Of(Suspect, Epoch + 1));
    }

    private static Instant At(double seconds) => Instant.Zero + TimeSpan.FromSeconds(seconds);

    private static LeaderLife Life(double workedAgo, LeaderEnd end) => new(Epoch, TimeSpan.FromSeconds(workedAgo), end);

    private static AgentNotice Notice(LeaderLife? life) => new(Leader.Node, SessionRoute.None, [], "", "", "", 0) { Life = life };
}
