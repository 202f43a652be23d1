using Xunit;

namespace MySqlHa.Tests.Clusters.Histories;

/// <summary>The histories that the checker rejects and accepts.</summary>
public sealed class HistoryCheckTests
{
    [Fact]
    public void A_serial_history_has_no_anomaly()
    {
        var random = new Random(1);
        var (lists, place) = (new Dictionary<long, List<long>>(), new ListPool());
        var history = new List<ListTransaction>();
        for (var n = 0; n < 2000; n++)
        {
            var steps = new List<ListStep>();
            var rolledBack = random.Next(10) == 0;
            for (var left = 1 + random.Next(4); left > 0; left--)
            {
                if (random.Next(2) == 0 && !rolledBack)
                {
                    steps.Add(place.Append(random));
                    lists.TryAdd(steps[^1].List, []);
                    lists[steps[^1].List].Add(steps[^1].Appended);
                }
                else
                {
                    var list = place.Any(random);
                    steps.Add(ListStep.Reads(list, [.. lists.GetValueOrDefault(list, [])]));
                }
            }

            var outcome = rolledBack ? Outcome.RolledBack : random.Next(9) == 0 ? Outcome.Unknown : Outcome.Committed;
            history.Add(Done(n * 10, 5, [.. steps]) with { Outcome = outcome });
        }

        history.AddRange(lists.Select((l, i) => Done(1_000_000 + (i * 10), 5, ListStep.Reads(l.Key, [.. l.Value]))));
        Assert.Empty(HistoryCheck.Check(history));

        // Remove one acknowledged append from all reads of its list.
        var gone = history.First(t => t.Outcome == Outcome.Committed && t.Steps.Any(s => s.Appended > 0)).Steps.First(s => s.Appended > 0);
        var without = history.Select(t => t with
        {
            Steps = [.. t.Steps.Select(s => s.Appended == 0 ? ListStep.Reads(s.List, [.. s.Read.Where(v => v != gone.Appended)]) : s)],
        });
        Assert.Contains(HistoryCheck.Check([.. without]), a => a.Kind == "lost-append");
    }

    [Fact]
    public void Each_anomaly_has_its_name()
    {
        Finds("lost-append", Done(0, 5, ListStep.Append(1, 1)), Done(10, 5, ListStep.Reads(1)));
        Finds(
            "torn",
            Done(0, 5, ListStep.Append(1, 1), ListStep.Append(2, 2)) with { Outcome = Outcome.Unknown },
            Done(10, 5, ListStep.Reads(1, 1), ListStep.Reads(2)));
        Finds("aborted-read", Done(0, 5, ListStep.Append(1, 1)) with { Outcome = Outcome.RolledBack }, Done(10, 5, ListStep.Reads(1, 1)));
        Finds("unknown-value", Done(0, 5, ListStep.Reads(1, 1)));
        Finds("doubled-value", Done(0, 5, ListStep.Append(1, 1)), Done(10, 5, ListStep.Reads(1, 1, 1)));
        Finds("internal", Done(0, 5, ListStep.Append(1, 1), ListStep.Reads(1)));
        Finds(
            "intermediate-read",
            Done(0, 50, ListStep.Append(1, 1), ListStep.Append(1, 2)),
            Done(10, 5, ListStep.Reads(1, 1)), Done(60, 5, ListStep.Reads(1, 1, 2)));
        Finds(
            "incompatible-orders",
            Done(0, 5, ListStep.Append(1, 1)), Done(0, 5, ListStep.Append(1, 2)),
            Done(10, 5, ListStep.Reads(1, 2)), Done(10, 5, ListStep.Reads(1, 1, 2)));
    }

    [Fact]
    public void Each_cycle_has_its_name()
    {
        Finds(
            "G0",
            Done(0, 50, ListStep.Append(1, 1), ListStep.Append(2, 2)), Done(0, 50, ListStep.Append(1, 3), ListStep.Append(2, 4)),
            Done(60, 5, ListStep.Reads(1, 1, 3), ListStep.Reads(2, 4, 2)));
        Finds(
            "G1c",
            Done(0, 50, ListStep.Append(1, 1), ListStep.Reads(2, 2)), Done(0, 50, ListStep.Append(2, 2), ListStep.Reads(1, 1)));
        // Read skew: one transaction read the first list before, and the second after, another appended to both.
        Finds(
            "G-single",
            Done(0, 50, ListStep.Append(1, 1), ListStep.Append(2, 2)), Done(0, 50, ListStep.Reads(1), ListStep.Reads(2, 2)),
            Done(60, 5, ListStep.Reads(1, 1)));
        Finds(
            "G2",
            Done(0, 50, ListStep.Reads(1), ListStep.Append(2, 2)), Done(0, 50, ListStep.Reads(2), ListStep.Append(1, 1)),
            Done(60, 5, ListStep.Reads(1, 1), ListStep.Reads(2, 2)));
        Finds("stale-read", Done(0, 5, ListStep.Append(1, 1)), Done(10, 5, ListStep.Reads(1)), Done(20, 5, ListStep.Reads(1, 1)));
    }

    [Fact]
    public void A_stale_read_is_found_among_many_write_skews()
    {
        ListTransaction[] stale = [Done(0, 5, ListStep.Append(1, 1)), Done(10, 5, ListStep.Reads(1)), Done(20, 5, ListStep.Reads(1, 1))];
        var skews = Enumerable.Range(1, 50).SelectMany(n => WriteSkew(began: n * 100, x: n * 2, y: (n * 2) + 1));

        var kinds = HistoryCheck.Check([.. stale, .. skews]).CountBy(anomaly => anomaly.Kind).ToDictionary();

        Assert.Equal(new Dictionary<string, int> { ["stale-read"] = 1, ["G2"] = 50 }, kinds);

        static ListTransaction[] WriteSkew(int began, long x, long y) =>
        [
            Done(began, 50, ListStep.Reads(x), ListStep.Append(y, y)), Done(began, 50, ListStep.Reads(y), ListStep.Append(x, x)),
            Done(began + 60, 5, ListStep.Reads(x, x), ListStep.Reads(y, y)),
        ];
    }

    [Fact]
    public void A_follower_may_lag_but_not_show_a_state_that_never_existed()
    {
        ListTransaction[] writes =
        [
            Done(0, 5, ListStep.Append(1, 1)), Done(10, 5, ListStep.Append(2, 2)),
            Done(50, 5, ListStep.Reads(1, 1), ListStep.Reads(2, 2)),
        ];
        Assert.Empty(HistoryCheck.Check([.. writes, Done(20, 5, ListStep.Reads(1), ListStep.Reads(2)) with { Follower = true }]));
        Assert.Equal("G-single-realtime", Assert.Single(
            HistoryCheck.Check([.. writes, Done(20, 5, ListStep.Reads(1), ListStep.Reads(2, 2)) with { Follower = true }])).Kind);
    }

    [Fact]
    public void A_history_round_trips_through_a_file()
    {
        var path = Path.GetTempFileName();
        ListTransaction[] history =
        [
            Done(0, 5, ListStep.Append(1, 1), ListStep.Reads(1, 1)),
            Done(7, 2, ListStep.Reads(9)) with { Follower = true, Outcome = Outcome.Unknown },
        ];
        HistoryFile.Write(path, history);
        Assert.Equal(history.Select(t => t.ToString()), HistoryFile.Read(path).Select(t => t.ToString()));
        File.Delete(path);
    }

    private static void Finds(string kind, params ListTransaction[] history) =>
        Assert.Contains(kind, HistoryCheck.Check(history).Select(a => a.Kind));

    private static ListTransaction Done(long began, long took, params ListStep[] steps) =>
        new(1, Follower: false, began, began + took, Outcome.Committed, [.. steps]);
}
