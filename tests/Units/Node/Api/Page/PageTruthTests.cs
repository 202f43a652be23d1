using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Page;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Api.Page;

/// <summary>The page shows the commands' verdict, and marks or removes what is old or unknown.</summary>
[Collection(ChromiumCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class PageTruthTests(Chromium browser)
{
    private const string Idle =
        """{"outcome":"done","load":{"running":[],"statements":[],"blocked":[],"runningCount":0,"blockedCount":0}}""";

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task A_dead_node_is_shown_as_dead_and_what_it_has_as_unknown()
    {
        var view = PageViews.Of(3, 3);
        await using var door = await PageProxy.StartAsync(view.With(PageViews.Id(2), Dead));
        await using var tab = await OpenAsync(door);
        await tab.ShowsAsync($"#m-{PageViews.Id(2).Hex} [data-label=Gap]", "unknown");
        Assert.True(await tab.HoldsAsync("byId('gtids').textContent.includes('database-2executed unknown')"));

        door.Api.View = view.With(PageViews.Id(1), Dead) with { Paused = true, LeaderWritable = false, LeaderServes = false };
        await tab.ShowsAsync("#verdict-text", "The leader database-1 is down, and failover is paused");
        await tab.ClickAsync("#actions button");
        await tab.ShowsAsync("#dialog", "an election may start immediately");
        await CloseAsync(tab);
        await tab.ClickAsync("#work");
        await tab.ShowsAsync("#dialog", "Elect a leader");
        await CloseAsync(tab);

        door.Api.View = view with { History = [.. view.History.Select(e => e with { OpenedAt = DateTimeOffset.UtcNow.AddHours(-3) })] };
        await tab.ShowsAsync("#reasons", "database-1 took over from database-3 at");

        door.Silent = true;
        await tab.ShowsAsync("#reasons a[href='http://10.0.20.101:9631/census']", "Try the page of database-1");
        Assert.True(await tab.HoldsAsync(
            "[...document.querySelectorAll('#members button, #work')].every(b => !b.checkVisibility({visibilityProperty: true}))"));
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task Statements_are_those_of_the_chosen_node_which_is_the_leader_by_default()
    {
        var view = PageViews.Of(3, 3);
        await using var door = await PageProxy.StartAsync(view);
        door.Answer = _ => (200, Idle);
        await using var tab = await OpenAsync(door);
        await tab.ClickAsync("#load-ask");
        await tab.ShowsAsync("#load-state", "database-1");

        door.Api.View = view with { Leader = PageViews.Id(2) };
        await tab.UntilAsync("the old leader's answer is gone", "byId('load').hidden");
        await tab.ClickAsync("#load-ask");
        await tab.ShowsAsync("#load-state", "database-2");

        await ChooseAsync(tab, "load-node", PageViews.Id(3).Hex);
        Assert.True(await tab.HoldsAsync("byId('load').hidden"));
        door.Api.View = view;
        await tab.ShowsAsync("#load-node", "database-1 (leader)");
        await tab.ClickAsync("#load-ask");
        await tab.ShowsAsync("#load-state", "database-3");
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task Connect_has_the_string_of_each_driver_and_a_bad_token_can_be_forgotten()
    {
        await using var api = await RunningApi.StartAsync(PageViews.Of(3, 3));
        await using var tab = await browser.OpenAsync();
        await tab.NavigateAsync(api.Address, "mhr_cut…");
        await tab.ShowsAsync("#answers", "does not know the token of this tab");
        await tab.ClickAsync("#actions button:last-child");
        await tab.ShowsAsync("#driver-string", "mysql --host");

        var wanted = new DriverString.Wanted(
            ["10.0.20.103", "10.0.20.101", "10.0.20.102"], api.View.Proxy!.Sessions?.Port ?? 6446, "app", "", "mysqlha-ca.pem");
        foreach (var form in DriverChoice.Forms)
        {
            await ChooseAsync(tab, "driver", form.Name);
            Assert.Equal(form.Of(wanted), (await tab.ValueAsync("byId('driver-string').textContent")).GetString());
            Assert.Equal(form.Note is null, await tab.HoldsAsync("byId('driver-note').textContent === ''"));
        }
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task A_refused_setting_can_be_corrected_and_a_new_password_outlasts_Escape()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        door.Answer = _ => (409, PageProxy.Reply("refused", "configuration-refused", "allowed: 32 to 100000"));
        await using var tab = await OpenAsync(door);
        await tab.ClickAsync("#work");
        await tab.TabToAsync("#typed");
        await tab.TypeAsync("max_connections");
        Assert.True(await tab.HoldsAsync("byId('dialog-do').disabled"));
        await tab.TypeAsync(" = 6");
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#dialog-answer", "allowed: 32 to 100000");
        door.Answer = _ => (200, """{"outcome":"done","reason":{"text":"made"},"user":"anna","password":"shown-once"}""");
        await tab.TypeAsync("00");
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#dialog-answer", "Done");
        Assert.Contains("\"max_connections\":\"600\"", door.Done[^1].Body, StringComparison.Ordinal);
        await CloseAsync(tab);

        var answered = new TaskCompletionSource();
        door.Delay = answered.Task;
        await tab.ClickAsync("#accounts");
        await tab.ClickAsync("#dialog .choice label:nth-of-type(2) input");
        await tab.TabToAsync("#typed");
        await tab.TypeAsync("anna");
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#dialog-answer", "waiting for the result");
        await tab.PressAsync("Escape");
        await tab.PressAsync("Escape");
        answered.SetResult();
        await tab.ShowsAsync("#dialog[open] #dialog-answer", "password: shown-once");
        await tab.ClickAsync("#dialog-answer button");
        Assert.Equal("shown-once", (await tab.ValueAsync("getSelection().toString()")).GetString());
    }

    private static MemberView Dead(MemberView member) => member with
    {
        Liveness = MemberLiveness.Dead,
        Role = MemberRole.None,
        Mysqld = MysqldState.Unknown,
        Executed = GtidSet.Empty,
        Received = GtidSet.Empty,
    };

    private static async Task ChooseAsync(Tab tab, string id, string value) =>
        _ = await tab.ValueAsync($"byId('{id}').value = '{value}', byId('{id}').dispatchEvent(new Event('change'))");

    private static async Task CloseAsync(Tab tab)
    {
        await tab.PressAsync("Escape");
        await tab.UntilAsync("the dialog is closed", "action === null");
    }

    private async Task<Tab> OpenAsync(PageProxy door)
    {
        var tab = await browser.OpenAsync();
        await tab.SizeAsync(1280, 900);
        await tab.GoAsync(door.Address, PageProxy.Token);
        return tab;
    }
}
