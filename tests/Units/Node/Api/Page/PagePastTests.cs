using System.Text.Json;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Page;
using MySqlHa.Tests.Support;
using MySqlHa.Tests.Units.Runtime;
using Xunit;

namespace MySqlHa.Tests.Units.Api.Page;

/// <summary>Choosing a span in a chart, in a real browser.</summary>
[Collection(ChromiumCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class PagePastTests(Chromium browser)
{
    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task A_drag_across_a_chart_shows_what_happened_in_that_span()
    {
        var now = DateTimeOffset.UtcNow;
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        door.Trends["hour"] = [.. Enumerable.Range(-359, 360).Select(n => new Trend(now.AddSeconds(10 * n), n % 7 + 9, 0, 5, 0.4))];
        var answer = new OperatorAnswer(OperatorOutcome.Done, new Reason("queries", "the history")) { Past = SampleHistory.Busy(now) };
        door.Answer = _ => (200, JsonSerializer.Serialize(answer, ViewJson.Default.OperatorAnswer));
        await using var tab = await browser.OpenAsync();
        await tab.SizeAsync(1280, 900);
        await tab.GoAsync(door.Address, PageProxy.Token);

        await tab.ClickAsync(".curve svg");
        await tab.DragAsync(".curve svg", from: 0.9, to: 0.5);

        await tab.ShowsAsync("#past-locks", "Held by session 34 (report@10.0.0.6), idle after");
        var asked = JsonElement.Parse(Assert.Single(door.Done).Body);
        Assert.InRange((now - asked.GetProperty("since").GetDateTimeOffset()).TotalMinutes, 32, 37);
        Assert.InRange((now - asked.GetProperty("until").GetDateTimeOffset()).TotalMinutes, 5, 9);
        await tab.ShowsAsync("#past-locks", "SET `note` = ? <b>");
        await tab.ShowsAsync("#past-missing", "it is not heard");
        await tab.ShowsAsync("#past-steps", "schema: in shop: ALTER TABLE orders DROP INDEX note");
        await tab.ShowsAsync("#past-statements", "by shop · on db1 and db2 · shop · prepared · 100 without an index");
        await tab.ShowsAsync("#past-grown", "then 50 ms (100 times 0.50 ms, 1 rows read each)");
        await tab.ShowsAsync("#past-transactions", "at least 60 s");
        await tab.ShowsAsync("#past-deadlocks", "Rolled back: session 12 (shop@10.0.0.5), waited for shop.orders, index PRIMARY");
        await PageMeasures.AssertReadableAsync(tab, "a span of the past");
        await tab.ShootAsync("past", whole: true);
        await tab.SizeAsync(390, 900);
        await PageMeasures.AssertReadableAsync(tab, "a span of the past on a phone");

        door.Answer = _ => (200, PageProxy.Reply("refused", "bad-span", "ask for a shorter span"));
        await tab.ClickAsync("#past-ask");
        await tab.ShowsAsync("#past-state", "not shown: ask for a shorter span");
        Assert.Empty(await tab.TextsAsync("#past-parts li"));
        PageMeasures.AssertClean(tab, door.Address);
    }
}
