using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Fixtures.Api.SampleCluster;
using static MySqlHa.Tests.Units.Runtime.SampleHistory;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>The files of the history, and its copies between nodes.</summary>
public sealed class HistoryStoreTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_torn_line_costs_one_slice_and_the_others_survive_a_restart()
    {
        Open("a").Record(Id1, Night, minutes: 2, Slice("db1"));
        var file = Directory.GetFiles(_folder.File("a")).Single();
        File.WriteAllBytes(file, File.ReadAllBytes(file)[..^20]);

        Open("a").Record(Id1, Night.AddMinutes(2), minutes: 0.5, Slice("db1"));

        Assert.Equal([0, 30, 60, 120], All(Open("a")).Select(slice => (slice.From - Night).TotalSeconds));
        Assert.All(All(Open("a")), slice => Assert.Equal("db1", HistorySlice.Unpack(slice)!.Name));
    }

    [Fact]
    public void Eight_days_are_kept_and_a_wrong_clock_costs_only_an_hour()
    {
        var store = Open("a");
        for (var hour = 0; hour < 200; hour++)
        {
            store.Record(Id1, Night.AddHours(hour), minutes: 0.5, Slice("db1"));
        }

        Assert.Equal(Night.AddHours(7), All(store)[0].From);

        store.Record(Id1, Night.AddYears(5), minutes: 1, Slice("db1"));
        store.Record(Id1, Night.AddHours(199.5), minutes: 0.5, Slice("db1"));

        Assert.Equal((Night.AddHours(8), Night.AddHours(199.5)), (All(store)[0].From, All(Open("a"))[^1].From));
    }

    [Fact]
    public void Beyond_the_size_the_oldest_hours_are_deleted()
    {
        const long Most = 20_000;
        var store = new HistoryStore(_folder.File("a"), Most);
        for (var hour = 0; hour < 30; hour++)
        {
            store.Record(Id1, Night.AddHours(hour), minutes: 2, Slice("db1"));
            store.Record(Id2, Night.AddHours(hour), minutes: 2, Slice("db2"));
        }

        Assert.InRange(new DirectoryInfo(_folder.File("a")).GetFiles().Sum(file => file.Length), Most / 2, Most);
        Assert.Equal(Night.AddHours(29).AddMinutes(2), All(store).Max(slice => slice.Until));
    }

    [Fact]
    public void Copies_in_any_order_and_with_restarts_give_each_node_every_slice_once()
    {
        NodeId[] nodes = [Id1, Id2, Id3];
        for (var seed = 0; seed < 10; seed++)
        {
            var random = new Random(seed);
            var stores = nodes.Select(node => Open($"{seed}-{node.Hex}")).ToArray();
            var recorded = 0;
            for (var step = 0; step < 100; step++)
            {
                var (one, other) = (random.Next(3), random.Next(3));
                var clock = Night.AddMinutes((step * 3) + random.Next(-90, 90));
                stores[one] = random.Next(10) == 0 ? Open($"{seed}-{nodes[one].Hex}") : stores[one];
                stores[one].Record(nodes[one], clock, minutes: 0.5, Slice($"slice {recorded++}"));
                stores[other].Add(stores[one].After(stores[other].Marks(), default, nodes[one], random.Next(1, 1000)).Slices);
            }

            foreach (var to in stores)
            {
                Array.ForEach(stores, from => to.Add(from.After(to.Marks(), default, Id1, int.MaxValue).Slices));
                var names = All(to).Select(slice => HistorySlice.Unpack(slice)!.Name).ToList();
                Assert.Equal((seed, recorded, recorded), (seed, names.Count, names.Distinct().Count()));
            }
        }
    }

    [Fact]
    public async Task A_new_node_gets_the_history_of_a_lost_machine_from_a_third_one()
    {
        var (third, fresh) = (Open("third"), Open("new"));
        third.Record(Id1, DateTimeOffset.UtcNow.AddHours(-3), minutes: 90, Slice("db1"));
        var copier = new HistoryCopier(fresh, () => Cluster, (request, _) => Task.FromResult(Answer(request)));

        var unreached = await copier.CopyAsync(upToNow: false, TimeSpan.FromMinutes(1), CancellationToken.None);

        Assert.Equal([KeyValuePair.Create(Id1, "it does not answer")], unreached);
        Assert.Equal(180, fresh.Ending(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow).Count());

        OperatorAnswer Answer(OperatorRequest request) => request is CopyHistoryRequest copy && copy.Node == Id3
            ? new(OperatorOutcome.Done, new Reason(RequestCodes.Queries, ""))
            {
                HistoryCopy = third.After(copy.Has, copy.Since, Id3, 10_000),
            }
            : new(OperatorOutcome.Refused, new Reason(ReasonCodes.NotHeard, "db1 is not heard"));
    }

    [Fact]
    public async Task Events_survive_a_restart_also_with_a_clock_that_went_back()
    {
        var path = _folder.File("events");
        foreach (var (firstId, code) in new[] { (500, "first"), (900, "second"), (100, "third") })
        {
            var run = new EventHistory(firstId);
            run.Add(Night, [new ClusterEvent(code, "it happened", EventScope.Node)]);
            new KeptEvents(path, run).Save();
        }

        var live = new EventHistory(200);
        var events = new KeptEvents(path, live);
        var earlier = await events.WaitAsync(0, CancellationToken.None);
        var next = events.WaitAsync(earlier[^1].Id, CancellationToken.None);
        live.Add(Night, [new ClusterEvent("fourth", "it happens", EventScope.Node)]);

        Assert.Equal(["first", "second", "third"], earlier.Select(one => one.Code));
        Assert.Equal(["fourth"], (await next).Select(one => one.Code));
        Assert.Equal(["third", "fourth"], events.After(earlier[1].Id).Select(one => one.Code));
        Assert.Equal(4, events.After(long.MaxValue).Count);
        Assert.Equal(["fourth"], live.After(0).Select(one => one.Code));
    }

    private static List<PackedSlice> All(HistoryStore store) => [.. store.Ending(Night.AddDays(-1), Night.AddDays(30))];

    private HistoryStore Open(string name) => new(_folder.File(name));
}
