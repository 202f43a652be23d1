using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Page;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Api.Page;

/// <summary>The page in a real browser, on a node that shows only its census without a token.</summary>
[Collection(ChromiumCollection.Name)]
[Trait(Tier.Name, Tier.Full)]
public sealed class PageTokenTests(Chromium browser)
{
    private static readonly AccessOptions CensusOnly = new() { RingTokens = [RunningApi.Token], CensusOnly = true };
    private static readonly string Reader = TokenText.OfReaders(RunningApi.Token);

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task Without_a_token_the_page_shows_members_and_leader_and_asks_for_one()
    {
        var view = PageViews.Of(3, 3);
        await using var api = await RunningApi.StartAsync(view, CensusOnly);
        await using var tab = await browser.OpenAsync();
        await tab.NavigateAsync(api.Address);

        await tab.ShowsAsync("#verdict.ok", "database-1 leads");
        Assert.Equal(["1 · database-1", "2 · database-2", "3 · database-3"], await tab.TextsAsync("#census .name"));
        Assert.Equal(["leader", "follower", "follower"], await tab.TextsAsync("#census .tag"));
        await tab.ShowsAsync("main", "sudo mysqlha token read");
        foreach (var width in (int[])[360, 1280])
        {
            await tab.SizeAsync(width, 900);
            await PageMeasures.AssertReadableAsync(tab, $"the census, {width} wide");
            await tab.ShootAsync($"census-{width}");
        }

        api.View = view.WithoutLeader();
        await tab.ShowsAsync("#verdict.critical", "No leader");
        api.View = view with { Election = ElectionStatus.NoQuorum };
        await tab.ShowsAsync("#verdict.critical", "No quorum");
        _ = Assert.Single(tab.Requests, request => request.EndsWith("/view", StringComparison.Ordinal));

        api.View = view;
        await tab.ClickAsync("#actions button");
        await tab.TypeAsync(Reader);
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#verdict", "database-1 leads and takes writes");
        await tab.ShowsAsync("#events-state", "as they happen");
        await tab.ShowsAsync("#trends-state", "No measurements yet");

        await tab.PressAsync("Escape");
        await tab.ReloadsAfterAsync(() => tab.ClickAsync("#forget"));
        await tab.ShowsAsync("#verdict", "The rest of this page needs a token");
        Assert.Empty(await tab.TextsAsync("#members tr"));
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task A_link_brings_a_readers_token_which_outlasts_refused_changes()
    {
        await using var api = await RunningApi.StartAsync(PageViews.Of(3, 3), CensusOnly);
        await using var tab = await browser.OpenAsync();
        await tab.SizeAsync(1280, 900);
        await tab.GoAsync(api.Address, Reader);

        await tab.ShowsAsync("#events-state", "as they happen");
        Assert.Equal($"{api.Address}census", (await tab.ValueAsync("location.href")).GetString());
        Assert.False(await tab.HoldsAsync("byId('forget').hidden"));
        PageMeasures.AssertClean(tab, api.Address);

        await tab.ClickAsync("#actions button:nth-child(2)");
        await tab.ClickAsync("#dialog-do");
        await tab.ShowsAsync("#dialog-answer", "An operator token is required");
        await tab.TypeAsync("mistyped");
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#dialog-answer", "The token was rejected");
        Assert.Equal(Reader, (await tab.ValueAsync("token()")).GetString());
        Assert.Empty(api.Asked);

        await tab.TypeAsync(RunningApi.Token);
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#dialog-answer", "Done");
        _ = Assert.IsType<PauseRequest>(Assert.Single(api.Asked));
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task A_link_that_cannot_open_the_page_says_why()
    {
        await using var api = await RunningApi.StartAsync(
            PageViews.Of(3, 3), CensusOnly with { ReadNeedsToken = true }, host: Chromium.Host);
        await using var tab = await browser.OpenAsync();
        await tab.NavigateAsync(api.Address, "of-another-cluster");
        await tab.ShowsAsync("#verdict", "This node requires a token");
        await tab.ShowsAsync("#verdict", "this node does not know the token");
        Assert.DoesNotContain("database-1", await tab.TextAsync("main"), StringComparison.Ordinal);

        _ = await tab.ValueAsync($"location.hash = 'token={Reader}'");
        await tab.ShowsAsync("#verdict", "database-1 leads and takes writes");

        // The node would accept the token, because this browser is on its machine.
        var far = new Uri($"http://{Chromium.FarHost}:{api.Address.Port}");
        await tab.NavigateAsync(far, Reader);
        await tab.ShowsAsync("#reasons", $"open https://{far.Authority}/census");
        Assert.Empty(await tab.TextsAsync("#actions button"));
    }
}
