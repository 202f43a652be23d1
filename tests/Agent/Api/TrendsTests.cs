using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Tests.Agent.Page;
using MySqlHa.Tests.Fixtures.Api;
using Xunit;

namespace MySqlHa.Tests.Agent.Api;

/// <summary>The samples that a node keeps of the last hour.</summary>
public sealed class TrendsTests
{
    private static readonly DateTimeOffset Start = new(2026, 3, 1, 10, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task A_point_has_writes_per_second_worst_lag_total_connections_and_fullest_disk()
    {
        await using var api = await RunningApi.StartAsync(PageViews.Of(3, 3));
        var trends = new Trends(api);
        trends.Note(ViewWith(executed: 100), Start);
        trends.Note(ViewWith(executed: 400), Start.AddSeconds(10));
        Trend[] wanted = [new(Start, null, 0.4, 60, 0.75), new(Start.AddSeconds(10), 30, 0.4, 60, 0.75)];
        Assert.Equal(wanted, trends.Points.ToArray());
    }

    [Fact]
    public async Task Unreported_values_are_null_and_one_hour_is_kept()
    {
        await using var api = await RunningApi.StartAsync(PageViews.Of(3, 3));
        var trends = new Trends(api);
        for (var n = 0; n < 500; n++)
        {
            trends.Note(PageViews.Of(3, 3) with { Members = [] }, Start.AddSeconds(10 * n));
        }

        Assert.Equal(360, trends.Points.Length);
        Assert.Equal(new Trend(Start.AddSeconds(4990), null, null, null, null), trends.Points[^1]);
        trends.Note(ViewWith(executed: 100), Start.AddSeconds(5000));
        trends.Note(ViewWith(executed: 90), Start.AddSeconds(5010));
        Assert.Null(trends.Points[^1].Writes); // a new leader lacks the rolled-back transactions
    }

    private static ClusterView ViewWith(int executed)
    {
        var view = PageViews.Of(3, 3);
        return view with
        {
            Members =
            [
                .. view.Members.Select(m => m with
                {
                    Executed = GtidSet.Parse($"{SampleCluster.Uuid1}:1-{executed}"),
                    Connections = 20, DiskSize = 1000, DiskFree = 1000 - (250 * m.Number),
                }),
            ],
        };
    }
}
