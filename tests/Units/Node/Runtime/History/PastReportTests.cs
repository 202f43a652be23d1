using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Fixtures.Api.SampleCluster;
using static MySqlHa.Tests.Units.Runtime.SampleHistory;

namespace MySqlHa.Tests.Units.Runtime;

public sealed class PastReportTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly HistoryStore _store;
    private readonly Dictionary<NodeId, string> _unreached = [];
    private ClusterView _view = Cluster with { History = [] };

    public PastReportTests() => _store = new HistoryStore(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Both_leaders_of_a_span_are_summed_and_each_gap_is_named()
    {
        _store.Record(Id1, Night.AddMinutes(-5), minutes: 10, Slice("db1", led: true, Statement("A", 30_000)));
        _store.Record(Id2, Night, minutes: 2, Slice("db2"));
        _store.Record(Id2, Night.AddMinutes(5), minutes: 10, Slice("db2", led: true, Statement("A", 45_000), Statement("B", 15_000, 999)));
        _unreached[Id1] = "it is not heard";
        _unreached[Id3] = "its agent is too old to keep a history";

        var past = Report(minutes: 10);

        Assert.Equal([("A", 750_000, 200), ("B", 150_000, 9990)], past.Statements.Select(one => (one.Text, one.Milliseconds, one.Count)));
        Assert.Equal(["db1", "db2"], past.Statements[0].Nodes.Order());
        Assert.Equal([.. Enumerable.Repeat<double?>(1, 10), .. Enumerable.Repeat<double?>(2, 10)], past.Steps.Select(s => s.Sessions));
        Assert.Equal(
            ["db3 0 10 its agent is too old to keep a history", "db2 2 5 its agent recorded nothing", "db1 5 10 it is not heard"],
            Gaps(past));
        Assert.Equal("B", Report(minutes: 10, by: "count").Statements[0].Text);
        Assert.Equal(300_000, Report(minutes: 10, only: Id1).Milliseconds);
    }

    [Fact]
    public void A_removed_leader_without_slices_and_a_server_that_was_down_are_missing()
    {
        var epoch = SeenByLeader.History[0] with { Leader = OtherId, LeaderName = "old", OpenedAt = Night.AddDays(-1), ClosedAt = null };
        _view = _view with { History = [epoch], Members = [_view.Member(Id2)!] };
        foreach (var from in new[] { Night, Night.AddSeconds(30) })
        {
            _store.Record(Id2, from, minutes: 0.5, Slice("db2") with { Unseen = [new("db2", from, from.AddSeconds(30), "it was down")] });
        }

        Assert.Equal(["db2 0 1 it was down", "old 0 1 it has left the cluster"], Gaps(Report(minutes: 1)));
    }

    [Fact]
    public void A_change_is_shown_once_and_not_again_when_a_node_learns_of_it_late()
    {
        var opened = new PastChange(Night.AddSeconds(10), "epoch-opened", "db2 leads", null, 20);
        var altered = new PastChange(Night.AddSeconds(59), PastChange.Schema, "DROP TABLE t", null, 0);
        _store.Record(Id1, Night.AddMinutes(-1), minutes: 1, Slice("db1") with { Index = 15 });
        _store.Record(Id1, Night, minutes: 0.5, Slice("db1") with { Changes = [opened] });
        _store.Record(Id2, Night, minutes: 0.5, Slice("db2") with { Changes = [opened with { At = Night.AddSeconds(12) }] });
        _store.Record(Id3, Night, minutes: 0.5, Slice("db3") with { Changes = [opened with { Index = 9, Text = "db1 leads" }] });
        _store.Record(Id1, Night.AddMinutes(1), minutes: 0.5, Slice("db1") with { Changes = [altered] });
        _store.Record(Id2, Night.AddMinutes(1), minutes: 0.5, Slice("db2") with { Changes = [altered] });

        Assert.Equal([opened, altered], Report(minutes: 1).Changes);
    }

    [Fact]
    public void Only_statements_that_take_much_more_time_than_a_day_earlier_have_grown()
    {
        var (usual, nightly, scan) = (Statement("USUAL", 5000), Statement("NIGHTLY", 20_000), Statement("SCAN", 100));
        _store.Record(Id1, Night.AddDays(-1).AddMinutes(-30), minutes: 30, Slice("db1", led: true, usual, scan, Statement("LATE", 9000)));
        _store.Record(Id1, Night.AddDays(-1), minutes: 4, Slice("db1", led: true, usual, scan, nightly));
        _store.Record(Id2, Night, minutes: 5, Slice(
            "db2", led: true, usual with { Milliseconds = 9000 }, nightly, scan with { Milliseconds = 8000 }, Statement("LATE", 9000),
            Statement("NEW", 6000), Statement("TINY", 200)));

        var compared = Report(minutes: 5).DayBefore;

        Assert.Null(compared.NotCompared);
        Assert.Equal(
            [("SCAN", 80_000, 1000), ("NEW", 60_000, 0)],
            compared.Grown.Select(one => (one.Now.Text, one.Now.Milliseconds, Math.Round(one.Before?.Milliseconds ?? 0))));
    }

    [Fact]
    public void Without_the_leader_of_a_day_earlier_nothing_is_compared()
    {
        _store.Record(Id2, Night.AddDays(-1), minutes: 5, Slice("db2"));
        _store.Record(Id2, Night, minutes: 5, Slice("db2", led: true, Statement("A", 9000)));

        Assert.Equal("too little is known of that time", Report(minutes: 5).DayBefore.NotCompared);
    }

    [Theory]
    [InlineData(-610, -290, "-630 -270")]
    [InlineData(null, null, "-3600 0")]
    [InlineData(-60, 600, "-60 0")]
    [InlineData(-9_000_000, null, "-691200 0")]
    [InlineData(60, null, "ask for an earlier beginning")]
    [InlineData(null, -700_000, "ask for a later time")]
    public void A_span_is_widened_to_periods_and_cut_to_what_is_kept(int? since, int? until, string expected)
    {
        var request = new PastQueriesRequest(0, At(since), At(until), null, "", 1);

        var (from, to) = PastSpan.Of(request, Night);

        Assert.EndsWith(expected, PastSpan.Refusal(request, Night) ?? $"{(from - Night).TotalSeconds} {(to - Night).TotalSeconds}");
    }

    private static DateTimeOffset? At(int? seconds) => seconds is { } given ? Night.AddSeconds(given) : null;

    private static IEnumerable<string> Gaps(PastLoad past) =>
        past.Missing.Select(gap => $"{gap.Node} {(gap.From - Night).TotalMinutes} {(gap.Until - Night).TotalMinutes} {gap.Why}");

    private PastLoad Report(int minutes, string by = "total", NodeId? only = null) =>
        new PastReport(_store, new PastQueriesRequest(0, null, null, only, by, 10), CancellationToken.None)
            .Make(Night, Night.AddMinutes(minutes), _view, _unreached);
}
