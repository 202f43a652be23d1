using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Page;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Api.Page;

/// <summary>The page's dialogs in a real browser: each explains the action, sends one request and shows the result.</summary>
[Collection(ChromiumCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class PageDialogTests(Chromium browser)
{
    private const string Do = "#dialog-do";

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task A_keyboard_only_switchover_names_the_next_leader_and_sends_one_request()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        await using var tab = await OpenAsync(door);

        await tab.TabToAsync("#actions button");
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#dialog-answer", "The action is possible now");
        Assert.Contains(
            "The best follower will lead, which is database-2 (10.0.20.102) now; database-1 (10.0.20.101) becomes its follower.",
            await tab.TextAsync("#dialog"),
            StringComparison.Ordinal);
        await tab.PressAsync("ArrowDown"); // the next choice: a specific follower
        await tab.PressAsync("ArrowDown");
        await tab.ShowsAsync("#dialog", "database-3 (10.0.20.103) will lead; database-1 (10.0.20.101) becomes its follower.");
        await tab.ShowsAsync("#dialog", "no commit is lost");
        await tab.ShowsAsync("#dialog", "closed once (3 connections through this node)");
        await PageMeasures.AssertReadableAsync(tab, "a dialog");
        await tab.ShootAsync("dialog");

        await tab.TabToAsync("#token");
        await tab.TypeAsync(PageProxy.Token);
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#dialog-answer", "db2 (127.0.61.2) leads epoch 8");
        Assert.True(await tab.HoldsAsync("document.activeElement.id === 'dialog-close' && document.querySelector('#dialog-do').hidden"));

        var asked = Assert.Single(door.Done);
        Assert.Equal(("POST", "/v1/switchover"), (asked.Method, asked.Path));
        Assert.Equal($$"""{"to":"{{PageViews.Id(3).Hex}}","seenEpoch":7,"dryRun":false}""", asked.Body);
        await tab.PressAsync("Escape");
        await tab.UntilAsync("the dialog is closed and the focus is restored",
            "!document.querySelector('#dialog').open && document.activeElement.matches('#actions button')");
        PageMeasures.AssertClean(tab, door.Address);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task A_session_proxy_is_recommended_and_its_clients_are_counted()
    {
        await using var door = await PageProxy.StartAsync(SampleCluster.WithSessions(PageViews.Of(3, 3)));
        await using var tab = await OpenAsync(door);

        await tab.ShowsAsync("#answers", "port 6450 of any node routes there");
        await tab.ShowsAsync("#facts", "43 write, 2 read");
        await tab.ClickAsync("#actions button");
        await tab.ShowsAsync("#dialog", "Connections on port 6450 stay open, except 2 through this node whose state cannot move.");
        PageMeasures.AssertClean(tab, door.Address);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task Escape_closes_the_dialog_without_a_request()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        await using var tab = await OpenAsync(door);

        await tab.ClickAsync("#actions button:nth-child(2)");
        await tab.ShowsAsync("#dialog", "If database-1 (10.0.20.101) is lost, no node takes over: writes stop until an operator acts.");
        await tab.PressAsync("Escape");

        await tab.UntilAsync("it is closed", "!document.querySelector('#dialog').open");
        Assert.Empty(door.Requests);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task A_double_click_sends_one_request()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        var held = new TaskCompletionSource();
        door.Answer = _ => (200, PageProxy.Reply("done", "paused", "automatic failover is paused"));
        await using var tab = await OpenAsync(door, signedIn: true);
        door.Delay = held.Task;

        await tab.ClickAsync("#actions button:nth-child(2)");
        await tab.ShowsAsync("#dialog", "writes stop until an operator acts");
        await tab.ClickAsync(Do, times: 2);
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#dialog-answer", "Request sent");
        held.SetResult();
        await tab.ShowsAsync("#dialog-answer", "automatic failover is paused");

        var asked = Assert.Single(door.Done);
        Assert.Equal(("PUT", "/v1/pause", """{"seenEpoch":7}"""), (asked.Method, asked.Path, asked.Body));
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task An_unsafe_action_is_disabled_and_the_reasons_are_shown()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        door.Answer = _ => (409, PageProxy.Reply("refused", "behind", "database-3 lags 31 s"));
        await using var tab = await OpenAsync(door, signedIn: true);

        await tab.ClickAsync($"#m-{PageViews.Id(3).Hex} .actions button");
        await tab.ShowsAsync("#dialog-answer", "database-3 lags 31 s");

        Assert.True(await tab.HoldsAsync("document.querySelector('#dialog-do').disabled"));
        Assert.True(await tab.HoldsAsync("document.querySelectorAll('#dialog input[type=radio]')[2].checked"));
        Assert.Empty(door.Done);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task Discarding_data_requires_typing_the_members_name()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        door.Answer = _ => (504, PageProxy.Reply("unknown", "timed-out", "still in progress after 30 s"));
        await using var tab = await OpenAsync(door, signedIn: true);

        await tab.ClickAsync($"#m-{PageViews.Id(2).Hex} .actions button:nth-child(2)");
        await tab.ShowsAsync("#dialog", "All data of database-2 (10.0.20.102) is deleted and cloned again from another member.");
        await tab.ShowsAsync(
            "#dialog", "Meanwhile database-3 can acknowledge commits, and each needs 1: if one more is lost, writes wait.");
        await tab.TypeAsync("database-");
        Assert.True(await tab.HoldsAsync("document.querySelector('#dialog-do').disabled"));
        await tab.PressAsync("Enter");
        Assert.Empty(door.Requests);
        await tab.TypeAsync("2");
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#dialog-answer", "check the cluster before you retry");

        var asked = Assert.Single(door.Done);
        Assert.Equal($"/v1/members/{PageViews.Id(2).Hex}/reinit", asked.Path);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task A_switchover_is_planned_for_a_time()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        await using var tab = await OpenAsync(door, signedIn: true);

        await tab.ClickAsync("#actions button");
        await tab.ShowsAsync("#dialog-answer", "The action is possible now");
        const string At = "document.querySelector('#plan-at')";
        _ = await tab.ValueAsync($"{At}.value = '2030-03-01T14:00', {At}.dispatchEvent(new Event('change'))");
        await tab.UntilAsync("the label changes", "document.querySelector('#dialog-do').textContent === 'Plan the switchover'");
        await tab.ShowsAsync("#dialog", "until then it can be cancelled");
        await tab.UntilAsync("the button is enabled", "!document.querySelector('#dialog-do').disabled");
        await PageMeasures.AssertReadableAsync(tab, "a dialog with a time");
        await tab.ShootAsync("dialog-time");
        await tab.ClickAsync(Do);
        await tab.ShowsAsync("#dialog-answer", "Done");

        var checkedFor = door.Requests[^2];
        var asked = Assert.Single(door.Done);
        var at = await tab.ValueAsync("new Date('2030-03-01T14:00').toISOString()");
        Assert.Equal($$"""{"to":null,"seenEpoch":7,"dryRun":false,"at":"{{at}}"}""", asked.Body);
        Assert.Equal($$"""{"to":null,"seenEpoch":7,"dryRun":true,"at":"{{at}}"}""", checkedFor.Body);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task A_planned_switchover_is_cancelled()
    {
        var at = DateTimeOffset.UtcNow.AddHours(1);
        var plan = new PlanView(at, PageViews.Id(2), at.AddHours(-2), "the switchover to database-2 at 14:00");
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3) with { Plan = plan, Paused = true });
        await using var tab = await OpenAsync(door, signedIn: true);

        Assert.Equal(["Switch over …", "Cancel the planned switchover …", "Resume failover …"], await tab.TextsAsync("#actions button"));
        await tab.ClickAsync("#actions button:nth-child(2)");
        await tab.ShowsAsync("#dialog", "The switchover to database-2 at 14:00, which is planned, is cancelled; ");
        await tab.ShowsAsync("#dialog", "database-1 (10.0.20.101) remains leader.");
        await tab.ClickAsync(Do);
        await tab.ShowsAsync("#dialog-answer", "Done");

        Assert.Equal(("DELETE", "/v1/switchover"), (door.Done.Single().Method, door.Done.Single().Path));
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task A_rejected_token_is_requested_again_and_a_valid_one_stays_in_the_tab_until_forgotten()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        await using var tab = await OpenAsync(door);

        await tab.ClickAsync("#actions button:nth-child(2)");
        await tab.ClickAsync(Do);
        await tab.ShowsAsync("#dialog-answer", "a change needs a token of role admin");
        await tab.TypeAsync("wrong");
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#dialog-answer", "this node does not know the token: send a valid one");
        await tab.TypeAsync(PageProxy.Token);
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#dialog-answer", "Done");
        await tab.PressAsync("Escape");

        Assert.Equal("password", (await tab.ValueAsync("document.querySelector('#token').type")).GetString());
        Assert.Equal("", (await tab.ValueAsync("document.querySelector('#token').value")).GetString());
        var elsewhere = (await tab.ValueAsync("JSON.stringify({ ...localStorage }) + document.cookie")).GetString()!;
        Assert.DoesNotContain(PageProxy.Token, elsewhere, StringComparison.Ordinal);
        await tab.ClickAsync("#forget");
        Assert.Equal(0, (await tab.ValueAsync("sessionStorage.length")).GetInt32());
        Assert.True(await tab.HoldsAsync("document.querySelector('#forget').hidden"));
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task An_unencrypted_remote_connection_allows_no_change_and_sends_no_token()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        await using var tab = await browser.OpenAsync();
        await tab.SizeAsync(360, 900);
        await tab.GoAsync(new Uri($"http://{Chromium.FarHost}:{door.Address.Port}"));
        _ = await tab.ValueAsync($"sessionStorage.setItem('mysqlha-token', '{PageProxy.Token}')");

        await tab.ClickAsync("#actions button");
        await tab.ShowsAsync("#dialog", $"https://{Chromium.FarHost}:{door.Address.Port}/census");
        await tab.ShowsAsync("#dialog-answer", "The action is possible now");

        Assert.True(await tab.HoldsAsync("document.querySelector('#dialog-do').disabled"));
        Assert.True(await tab.HoldsAsync("document.querySelector('#dialog-token').hidden"));
        Assert.All(door.Requests, a => Assert.Equal("", a.Token));
        Assert.NotEmpty(door.Requests);
        await PageMeasures.AssertReadableAsync(tab, "the dialog on a phone, over plain HTTP");
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task An_epoch_change_disables_the_open_dialog()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        await using var tab = await OpenAsync(door, signedIn: true);

        await tab.ClickAsync("#actions button");
        await tab.ShowsAsync("#dialog-answer", "The action is possible now");
        door.Api.View = door.Api.View with { Epoch = 8 };
        await tab.ShowsAsync("#dialog-answer", "Epoch 7 is now 8");

        Assert.True(await tab.HoldsAsync("document.querySelector('#dialog-do').disabled"));
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task The_real_api_accepts_the_pages_requests()
    {
        await using var api = await RunningApi.StartAsync(PageViews.Of(3, 3) with
        {
            Plan = new PlanView(DateTimeOffset.UtcNow.AddHours(1), null, DateTimeOffset.UtcNow, "the switchover at 14:00"),
        });
        await using var tab = await browser.OpenAsync();
        await tab.SizeAsync(1280, 900);
        await tab.GoAsync(api.Address);
        api.EventLog.Add(
            DateTimeOffset.UtcNow, [new ClusterEvent("epoch-opened", "epoch 7 is open", EventScope.Cluster, PageViews.Id(1), 7)]);
        await tab.ShowsAsync("#events li", "epoch 7 is open");
        await tab.ShowsAsync("#events-state", "as they happen");
        _ = await tab.ValueAsync($"sessionStorage.setItem('mysqlha-token', '{RunningApi.Token}')");

        await DoAsync(tab, $"#m-{PageViews.Id(3).Hex} .actions button:first-child");
        await DoAsync(tab, "#actions button:nth-child(2)");
        await DoAsync(tab, "#actions button:nth-child(3)");
        await DoAsync(tab, $"#m-{PageViews.Id(2).Hex} .actions button:nth-child(2)", typed: "database-2");
        api.View = api.View with { Paused = true };
        await tab.ShowsAsync("#verdict-text", "failover is paused");
        await DoAsync(tab, "#actions button:nth-child(3)");

        OperatorRequest[] wanted =
        [
            new SwitchoverCheckRequest(7, PageViews.Id(3)), new SwitchoverRequest(7, PageViews.Id(3)), new CancelSwitchoverRequest(7),
            new PauseRequest(7, Paused: true), new ReinitRequest(7, PageViews.Id(2)), new PauseRequest(7, Paused: false),
        ];
        Assert.Equal(wanted, api.Asked);
        PageMeasures.AssertClean(tab, api.Address);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task The_page_offers_the_operations_of_the_command_line()
    {
        await using var api = await RunningApi.StartAsync(PageViews.Of(3, 3) with { Backups = new BackupsStatus() });
        await using var tab = await browser.OpenAsync();
        await tab.SizeAsync(360, 900);
        await tab.GoAsync(api.Address);
        _ = await tab.ValueAsync($"sessionStorage.setItem('mysqlha-token', '{RunningApi.Token}')");
        var (leader, follower) = ($"#m-{PageViews.Id(1).Hex} .actions button", $"#m-{PageViews.Id(2).Hex} .actions button:last-child");

        await WorkAsync(leader, "Maintenance");
        await WorkAsync(follower, "Restart mysqld");
        await WorkAsync(follower, "Remove the node", "database-2");
        await WorkAsync("#work", "Change a setting", "max_connections = 500");
        api.View = api.View with { Configuration = new() { Settings = SettingValues.Empty.Add("sql_mode", "ANSI") } };
        await tab.UntilAsync("the setting is known", "lastView.configuration?.settings.sql_mode === 'ANSI'");
        await WorkAsync("#work", "Unset a setting", "sql_mode");
        await WorkAsync("#work", "Restart for pending settings");
        await WorkAsync("#work", "Restart every mysqld");
        await WorkAsync("#work", "Add a node", "10.0.0.14");
        await WorkAsync("#work", "Change the voter count", "5");
        await WorkAsync("#work", "Test a failover", "database-1");
        await WorkAsync("#work", "Force a failover", "database-1");
        var begun = DateTimeOffset.UtcNow;
        api.View = api.View.With(PageViews.Id(2), m => m with { Maintenance = new MaintenanceView(begun, begun.AddHours(1), "a disk") });
        await tab.ShowsAsync("#members", "in maintenance until");
        await WorkAsync(follower, "End the maintenance");
        await WorkAsync(follower, "Verify the backups");
        await WorkAsync("#accounts", "Remove an account", "mon");
        await WorkAsync("#accounts", "Repair the application");
        api.Answer = api.Answer with { Users = [new UserView("<b>max", "cdc", "maxwell")] };
        await WorkAsync("#accounts", "List the accounts", shown: "<b>max: cdc, schema maxwell");
        api.Answer = api.Answer with { User = "mon", Password = "shown-once" };
        await WorkAsync("#accounts", "Add one for backup", "mon", "password: shown-once");
        await WorkAsync("#accounts", "Add one for cdc", "max, maxwell");
        await WorkAsync("#accounts", "Change a password", "mon", "password: shown-once");
        await tab.UntilAsync("the password is gone", "!document.body.textContent.includes('shown-once')");
        api.View = api.View with { EpochOpen = false };
        await tab.UntilAsync("nobody leads", "byId('accounts').disabled");
        await WorkAsync("#work", "Elect a leader");
        await WorkAsync("#work", "Accept a loss of data", "database-2");
        Assert.Equal(new FailoverRequest(7, PageViews.Id(2), AcceptDataLoss: true), api.Asked[^1]);

        Assert.Equal(
            [
                "maintenance 1 for 3600 s", "restart 2", "remove 2", "config max_connections=500", "config unset sql_mode",
                "restart --rolling", "restart --rolling --all", "add 10.0.0.14:9638", "voters 5", "drill", "failover",
                "maintenance 2, over", "backup verify 2", "user remove mon", "user repair", "user list --all",
                "user add mon --for backup", "user add max --for cdc --schema maxwell", "user password mon", "failover",
            ],
            api.Asked.SkipLast(1).Select(a => RequestText.Of(a, id => id == PageViews.Id(1) ? "1" : "2")));
        PageMeasures.AssertClean(tab, api.Address);

        async Task WorkAsync(string button, string work, string typed = "", string shown = "Done")
        {
            await tab.ClickAsync(button);
            var row = $"[...document.querySelectorAll('#dialog .choice label')].find(l => l.textContent.startsWith('{work}'))";
            await tab.UntilAsync($"'{work}' is offered", $"byId('dialog').open && {row} !== undefined");
            _ = await tab.ValueAsync($"{row}.querySelector('input').click()");
            if (typed.Length > 0)
            {
                _ = await tab.ValueAsync("byId('typed').value = '', byId('typed').focus(), readyAction()");
                Assert.True(await tab.HoldsAsync("document.querySelector('#dialog-do').disabled"), work);
                await tab.TypeAsync(typed);
            }

            await PageMeasures.AssertReadableAsync(tab, work);
            await tab.UntilAsync("the button is enabled", "!document.querySelector('#dialog-do').disabled");
            await tab.ClickAsync(Do);
            await tab.ShowsAsync("#dialog-answer", shown);
            await tab.PressAsync("Escape");
            await tab.UntilAsync("it is closed", "!document.querySelector('#dialog').open");
        }
    }

    private static async Task DoAsync(Tab tab, string button, string typed = "")
    {
        await tab.ClickAsync(button);
        await tab.UntilAsync("a dialog", "document.querySelector('#dialog').open");
        if (typed.Length > 0)
        {
            await tab.TypeAsync(typed);
        }

        await tab.UntilAsync("the button is enabled", "!document.querySelector('#dialog-do').disabled");
        await tab.ClickAsync(Do);
        await tab.ShowsAsync("#dialog-answer", "Done");
        await tab.PressAsync("Escape");
        await tab.UntilAsync("it is closed", "!document.querySelector('#dialog').open");
    }

    private async Task<Tab> OpenAsync(PageProxy door, bool signedIn = false)
    {
        var tab = await browser.OpenAsync();
        await tab.SizeAsync(1280, 900);
        await tab.GoAsync(door.Address);
        if (signedIn)
        {
            _ = await tab.ValueAsync($"sessionStorage.setItem('mysqlha-token', '{PageProxy.Token}')");
        }

        return tab;
    }
}
