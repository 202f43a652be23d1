using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Page;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Stories;

/// <summary>A bad night, and the morning after it: the first leader's machine is gone, and each culprit is still named.</summary>
[Collection(ClusterCollection.Name)]
public sealed class LastNightStoryTests(SandboxCluster cluster, ITestOutputHelper output) : IAsyncLifetime
{
    private const int Waiters = 4;
    private const int Lookups = 100;

    private readonly Chromium _browser = new();
    private int _first;
    private int _second;
    private long _holder;
    private string _began = "";

    private int Third => SandboxCluster.Numbers.Single(n => n != _first && n != _second);

    public ValueTask InitializeAsync() => _browser.InitializeAsync();

    public ValueTask DisposeAsync() => _browser.DisposeAsync();

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_commands_and_the_page_name_each_culprit_after_the_leaders_machine_is_gone()
    {
        await BeginAsync();
        await using (var night = NightOn(_first))
        {
            await night.CreateAsync();
            await PileUpAsync(night);
            await night.DeadlockAsync();
            await night.LoseIndexAsync(Lookups);

            // A question makes the asked node fetch the history at once, which spares this tier the wait of the other test.
            await cluster.UntilAsync("a follower has it all", async () => await PastAsync(Follower()) is var past
                && past.Changes.Any(IsLostIndex) && past.Statements.Any(one => BadNight.IsLookup(one.Text) && one.Count == 2 * Lookups));
        }

        await LoseLeaderAsync();
        await cluster[Third].DoAsync(ClusterNode.SessionPort, "USE night", "DO SLEEP(1.5)");

        await CommandsNameCulpritsAsync();
        await PageNamesCulpritsAsync();
        await cluster.DoAsync(_second, "DROP DATABASE night", within: 60);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_machine_loses_less_than_a_minute_and_restarts_lose_neither_history_nor_events()
    {
        await BeginAsync();
        await using (var night = NightOn(_first))
        {
            await night.CreateAsync();
            await night.DeadlockAsync();
        }

        var (ended, leader) = (DateTimeOffset.UtcNow, (await cluster[_first].ClusterViewAsync()).Self);
        await cluster.ExpectAsync("the others have it unasked", within: 60, () => Task.FromResult(
            SandboxCluster.Numbers.All(node => new HistoryStore(HistoryOf(node)).EndOf(leader) > ended)));
        await LoseLeaderAsync();
        var opened = await cluster[Third].EventsAsync("epoch-opened");
        foreach (var node in new[] { Third, _second })
        {
            await cluster.RestartAsync(node);
        }

        var past = await PastAsync(Third);
        Assert.Contains(past.Deadlocks, deadlock => deadlock.Node == $"node{_first}" && deadlock.At > ended.AddSeconds(-5));
        Assert.NotEmpty(opened);
        Assert.Equal(opened, (await cluster[Third].EventsAsync("epoch-opened")).Take(opened.Count));
        _ = await cluster.DoAsync((await cluster.ReadyAsync(within: 90)).LeaderNumber, "DROP DATABASE night", within: 60);
    }

    private static bool IsLostIndex(PastChange change) => change.Text == "in night: ALTER TABLE orders DROP INDEX by_email";

    private static string HistoryOf(int node) => Path.Combine(SandboxCluster.Node(node).Data, "state", "history");

    private int Follower() => SandboxCluster.Numbers.First(n => n != _first);

    private BadNight NightOn(int node) => new(() => cluster[node].ConnectAsync(ClusterNode.SessionPort));

    private async Task BeginAsync()
    {
        _first = (await cluster.ReadyAsync(within: 90)).LeaderNumber;
        _began = $"{DateTimeOffset.UtcNow:O}";
    }

    private async Task PileUpAsync(BadNight night)
    {
        var update = $"UPDATE stock SET note = '{BadNight.Secret}' WHERE id = 1";
        (var holder, _holder) = await night.PileUpAsync("SELECT * FROM stock FOR UPDATE", Enumerable.Repeat(update, Waiters));
        await cluster.UntilAsync(
            "the transaction is long", async () => (await PastAsync(_first)).LongTransactions.Any(open => open.Session.Id == _holder));
        await night.ReleaseAsync(holder);
    }

    private async Task LoseLeaderAsync()
    {
        await cluster[_first].KillAsync();
        _second = (await cluster.OtherServingLeaderAsync(_first, within: 60)).LeaderNumber;
    }

    private async Task CommandsNameCulpritsAsync()
    {
        await cluster.UntilAsync("it is known to be dead", async () =>
            (await Task.WhenAll(cluster[Third].ClusterViewAsync(), cluster[_second].ClusterViewAsync()))
                .All(view => view.Members.Any(member => member.Liveness == MemberLiveness.Dead)));
        await cluster.UntilAsync("the gap is named", async () => (await PastAsync(Third)).Missing.Any(
            gap => gap.Node == $"node{_first}" && gap.Why == "it does not answer"));
        var past = await PastAsync(Third);
        var text = await QueriesAsync(Third);
        output.WriteLine(text);
        var slow = await MysqlhaProgram.RunAsync("queries", "--slow");
        Assert.Contains($"missing: node{_first}: ", slow.Output, StringComparison.Ordinal);

        var pileUp = past.LockWaits.Single(wait => wait.Holder?.Id == _holder && wait.On == "rows of night.stock");
        Assert.Equal(($"node{_first}", Waiters), (pileUp.Node, pileUp.MostWaiting));
        Assert.Matches($@"held by session {_holder} \(app@[0-9.]+\), idle after: SELECT \* FROM `stock` FOR UPDATE", text);
        Assert.Contains(past.Statements, one => one.Text.StartsWith("UPDATE `stock`") && one.Waits is [{ State: TimeIn.RowLock }, ..]);
        Assert.Contains("DELETE FROM stock WHERE id = ? AND note <> ? [waited for night.stock, index PRIMARY]", text);
        var lookup = past.Statements.Single(one => BadNight.IsLookup(one.Text));
        Assert.Equal((true, 2 * Lookups, Lookups, "app"), (lookup.Prepared, lookup.Count, lookup.WithoutIndex, lookup.Accounts.Single()));
        var sleep = past.Statements.Single(one => one is { Schema: "night", Text: "DO `SLEEP` (?)" });
        Assert.True(sleep.Milliseconds >= 1400 && sleep.Nodes.Contains($"node{_second}"), text);
        Assert.Contains(past.Changes.SkipWhile(change => !IsLostIndex(change)), change => change.Code == "epoch-opened");
        Assert.All(past.Statements, one => Assert.DoesNotMatch("mysqlha(?!_election)|session_track|AS BINARY", one.Text));

        var stored = new HistoryStore(HistoryOf(Third)).Ending(past.Since, past.Until.AddMinutes(1))
            .Select(slice => JsonSerializer.Serialize(HistorySlice.Unpack(slice)!, HistoryJson.Default.HistorySlice));
        Assert.DoesNotContain(BadNight.Secret, text + string.Concat(stored), StringComparison.Ordinal);
    }

    private async Task PageNamesCulpritsAsync()
    {
        var address = new Uri($"http://{SandboxCluster.AddressOf(_second)}:9631");
        await using var tab = await _browser.OpenAsync();
        await tab.SizeAsync(1280, 1000);
        await tab.GoAsync(address, cluster[_second].AdminToken);

        await tab.DragAsync(".curve svg", from: 0.9, to: 1.05);

        await tab.ShowsAsync("#past-locks", $"Held by session {_holder} (app@");
        await tab.ShowsAsync("#past-deadlocks", "DELETE FROM stock WHERE id = ?");
        await tab.ShowsAsync("#past-steps", "ALTER TABLE orders DROP INDEX by_email");
        await tab.ShowsAsync("#past-steps", "epoch-opened");
        await tab.ShowsAsync("#past-statements", $"prepared · {Lookups} without an index");
        await tab.ShowsAsync("#past-missing", "it does not answer");
        await tab.ShootAsync("real-past", whole: true);
        PageMeasures.AssertClean(tab, address);
    }

    private async Task<PastLoad> PastAsync(int node) =>
        JsonSerializer.Deserialize(await QueriesAsync(node, "--json"), ViewJson.Default.OperatorAnswer)!.Past!;

    private async Task<string> QueriesAsync(int node, params string[] options)
    {
        var (exit, text, errors) = await MysqlhaProgram.RunAsync(
            ["queries", "--since", _began, "--top", "100", "--address", SandboxCluster.AddressOf(node), .. options]);
        Assert.True(exit == 0, errors + text);
        return text;
    }
}
