using MySqlHa.Tests.Fixtures.Page;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Api.Page;

/// <summary>Tests the page's display of statements and locks in a real browser.</summary>
[Collection(ChromiumCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class PageLoadTests(Chromium browser)
{
    private const string Busy =
        """
        {"outcome":"done","reason":{"code":"queries","text":"1 kinds of statements; 1 sessions wait for another one"},
          "load":{"since":"2026-03-01T10:00:00Z","otherShare":0.38,"unlistedShare":0.2,"runningCount":3,
          "running":[{"id":56,"account":"shop@10.0.0.5","doing":"SELECT `SLEEP` (?)","milliseconds":11000}],
          "statements":[{"schema":"shop","text":"SELECT * FROM `orders` WHERE `note` = ? <b>","count":12000,"share":0.42,
            "totalMilliseconds":12300,
            "meanMilliseconds":1.025,"slowMilliseconds":2.1,"rowsExamined":99000000,"rowsSent":12000,"errors":0,"withoutIndex":12000}],
          "blocked":[{"on":"shop.orders","waits":{"id":12,"account":"shop@10.0.0.5","doing":"UPDATE `orders`","milliseconds":12000},
            "blocks":{"id":34,"account":"report@10.0.0.6","doing":"idle","milliseconds":30000,"stamp":"9f3a1c"}}]}}
        """;

    private const string Slow =
        """
        {"outcome":"done","slowLog":{"enabled":true,"thresholdSeconds":1,"more":true,"file":"/data/slow.log","entries":[
          {"at":"2026-03-01T10:00:00Z","account":"shop@10.0.0.5","schema":null,"milliseconds":2500,"lockMilliseconds":0,
            "rowsExamined":9,"rowsSent":1,"text":"SELECT '<b>secret</b>'"}]}}
        """;

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task The_page_lists_costly_running_and_slow_statements_and_kills_a_blocking_session()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        door.Answer = asked => (200, asked.Path.EndsWith("/queries", StringComparison.Ordinal)
            ? Busy : PageProxy.Reply("done", "killed", "session 34 (report@10.0.0.6) is ended; what it had not committed is rolled back"));
        await using var tab = await browser.OpenAsync();
        await tab.SizeAsync(1280, 900);
        await tab.GoAsync(door.Address);
        await tab.UntilAsync("members can be chosen", "document.querySelectorAll('#load-node option').length === 3");

        await tab.ClickAsync("#load-ask");
        await tab.ShowsAsync("#dialog", "Load on database-1");
        await tab.TabToAsync("#token");
        await tab.TypeAsync(PageProxy.Token);
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#load-rows", "SELECT * FROM `orders` WHERE `note` = ? <b>");
        await tab.PressAsync("Escape");
        await tab.UntilAsync("it is closed", "!document.querySelector('#dialog').open");
        await tab.ShowsAsync("#load-blocked", "which session 34 (report@10.0.0.6) holds: idle, for 30 s");
        await tab.ShowsAsync("#load-running", "End session 56");
        await tab.ShowsAsync("#load-running", "and 2 more");
        await tab.ShowsAsync("#load-rest", "Other statements took 38 % of the time. 20 % of the time is not itemised");
        await PageMeasures.AssertReadableAsync(tab, "statements");
        await tab.ShootAsync("statements", whole: true);

        await tab.ClickAsync("#load-blocked button");
        await tab.ShowsAsync("#dialog", "its open transaction is rolled back");
        await tab.ClickAsync("#dialog-do");
        await tab.ShowsAsync("#dialog-answer", "session 34 (report@10.0.0.6) is ended");
        var id = PageViews.Id(1).Hex;
        Assert.Equal(
            [($"/v1/members/{id}/queries", """{"by":"total","most":10}"""),
                ($"/v1/members/{id}/kill", """{"session":34,"stamp":"9f3a1c"}"""),
                ($"/v1/members/{id}/queries", """{"by":"total","most":10}""")],
            door.Done.Select(a => (a.Path, a.Body)));

        door.Answer = _ => (200, Slow);
        await tab.PressAsync("Escape");
        await tab.ClickAsync("#slow-ask");
        await tab.ShowsAsync("#slow", "SELECT '<b>secret</b>'");
        await tab.ShowsAsync("#slow", "Older entries are in /data/slow.log");
        await tab.ClickAsync("#forget");
        Assert.Empty(await tab.TextsAsync("#slow li"));
        PageMeasures.AssertClean(tab, door.Address);
    }
}
