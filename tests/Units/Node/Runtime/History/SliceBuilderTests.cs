using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.Runtime;
using Xunit;
using static MySqlHa.Tests.Units.Runtime.SampleHistory;

namespace MySqlHa.Tests.Units.Runtime;

public sealed class SliceBuilderTests
{
    private readonly SliceBuilder _builder = new("db1");

    [Fact]
    public void A_long_statement_counts_in_each_slice_for_the_time_that_it_ran_there()
    {
        Sample(Running("REPORT", 20_000));
        var first = End(0);
        Sample(Running("REPORT", 50_000));
        var second = End(0);
        Sample();
        var third = End(55_000, Counted("REPORT", 55_000, 1));

        Assert.Equal([20_000, 30_000, 5_000], new[] { first, second, third }.Select(slice => slice.Statements.Single().Milliseconds));
        Assert.Equal([20_000, 30_000, 5_000], new[] { first, second, third }.Select(slice => slice.Milliseconds));
        Assert.Equal(55_000, third.Statements[0].Mean());
    }

    [Fact]
    public void Samples_share_out_only_the_time_that_the_counters_do_not_itemise()
    {
        Sample(Running("QUICK", 0), Running("CLOSED", 0) with { IsPrepared = true });
        Sample();

        var slice = End(400, Counted("QUICK", 100, 50));

        Assert.Equal([("CLOSED", 300, 0), ("QUICK", 100, 50)], slice.Statements.Select(one => (one.Text, one.Milliseconds, one.Count)));
        Assert.All(slice.Statements, one => Assert.Equal(["app"], one.Accounts));
    }

    [Fact]
    public void A_follower_leaves_out_what_its_applier_has_run()
    {
        CountedKind[] kinds = [Counted("ALTER TABLE `t` FORCE", 9000, 1), Counted("BEGIN", 5, 900), Counted("SELECT `a`", 40, 2)];

        var slice = _builder.End(new CountedStatements(40, 2, kinds), Night, led: false, 0);

        Assert.Equal(("SELECT `a`", 40), (slice.Statements.Single().Text, slice.Milliseconds));
    }

    [Fact]
    public void The_samples_stand_for_a_server_that_has_died()
    {
        Sample(Running("KILLER", 300));
        Sample(Running("KILLER", 1300));

        Assert.Equal(2000, _builder.End(counted: null, Night, led: true, 0).Statements.Single().Milliseconds);
    }

    /// <summary>The manual's figure: the limit on disk holds a week of three such nodes.</summary>
    [Fact]
    public void A_slice_of_a_busy_server_is_small_whatever_the_number_of_sessions_and_tables()
    {
        var random = new Random(1);
        string[] columns = ["id", "name", "created_at", "updated_at", "customer_id", "status", "total", "note", "price", "email"];
        var texts = Enumerable.Range(0, 5000).Select(n => StatementText.Short(
            $"SELECT {string.Join(" , ", random.GetItems(columns, 25).Select(name => $"`t{n}` . `{name}`"))} FROM `t{n}` WHERE `id` = ?"));
        var sessions = texts.Select(text => Running(text, 0)).ToArray();
        Sample(sessions);

        var slice = End(1e7, [.. sessions.Select(session => Counted(session.Statement, random.NextDouble() * 2000, random.Next(100_000)))]);

        Assert.Equal(30, slice.Statements.Count);
        Assert.InRange(slice.Pack().Length * 3 * (TimeSpan.FromDays(7) / HistorySlice.Period), 0, HistoryStore.MostBytes);
    }

    [Fact]
    public void A_migration_of_many_tables_does_not_hide_a_change_of_leader()
    {
        for (var n = 0; n < 10_000; n++)
        {
            _builder.Add(new PastChange(Night, PastChange.Schema, $"DROP TABLE t{n}", null, 0));
        }

        _builder.Add(new PastChange(Night, "epoch-opened", "db2 leads", null, 9));

        Assert.Equal(
            ["DROP TABLE t49", "db2 leads", "and 9950 more changes of definitions"], End(0).Changes.TakeLast(3).Select(c => c.Text));
    }

    private static SampledSession Running(string text, double milliseconds) =>
        new(1, 1, "app", "10.0.0.5", "shop", text, TimeIn.Work) { Milliseconds = milliseconds };

    private static CountedKind Counted(string text, double milliseconds, long count) =>
        new(new StatementCost("shop", text, count, 0, milliseconds, 0, count * 7, 0, 0, 0), IsPrepared: false, []);

    private void Sample(params SampledSession[] sessions) => _builder.Add(new ActivitySample(sessions, []), Night, TimeSpan.FromSeconds(1));

    private HistorySlice End(double whole, params CountedKind[] kinds) =>
        _builder.End(new CountedStatements(whole, kinds.Sum(kind => kind.Cost.Count), kinds), Night, led: true, 0);
}
