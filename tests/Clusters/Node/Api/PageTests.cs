using System.Text.Json;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Page;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Clusters.Api;

/// <summary>The page of a node of a real cluster, in a real browser, while the cluster changes its leader.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class PageTests(SandboxCluster cluster, ITestOutputHelper output) : IAsyncLifetime
{
    private readonly Chromium _browser = new();

    public ValueTask InitializeAsync() => _browser.InitializeAsync();

    public ValueTask DisposeAsync() => _browser.DisposeAsync();

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task The_page_shows_the_failover_and_then_the_duration_of_each_phase()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var viewed = SandboxCluster.Numbers.First(n => n != leader);
        var address = new Uri($"http://{SandboxCluster.AddressOf(viewed)}:9631");
        var epoch = await cluster[viewed].EpochAsync();
        await using var tab = await _browser.OpenAsync();
        await tab.SizeAsync(1280, 1000);
        await tab.GoAsync(address, await ReadTokenAsync());
        await tab.ShowsAsync("#verdict-text", $"node{leader} leads and takes writes", within: 20);
        await tab.UntilAsync("both followers receive", "document.querySelectorAll('#topology .link.flows').length === 2", within: 20);
        await tab.ShowsAsync("#connect", $"--host={address.Host} --port=6450 --user=app --password --ssl-mode=VERIFY_IDENTITY");
        await tab.ShowsAsync("#space", "Binary logs:");
        await tab.UntilAsync("each chart has a figure", "/^[^–]+rows[^–]+$/.test(document.querySelector('#trends').innerText)", 90);
        await PageMeasures.AssertReadableAsync(tab, "a real cluster");
        await tab.ShootAsync("real-before");

        await SandboxProgram.RunAsync("kill-node", leader.ToString(System.Globalization.CultureInfo.InvariantCulture), "--mysqld");
        await tab.UntilAsync(
            "another leads, as the page says",
            $"/^node[0-9] leads and takes writes/.test(document.querySelector('#verdict-text').innerText) "
            + $"&& !document.querySelector('#verdict-text').innerText.startsWith('node{leader} ')",
            within: 40);
        await tab.ShowsAsync("#change-head", $"Change to epoch {epoch + 1}");
        await tab.UntilAsync("its phases are shown", "document.querySelectorAll('#phases .bar:not(.none)').length >= 4", within: 20);
        await tab.ShootAsync("real-after", whole: true);
        output.WriteLine(await tab.TextAsync("#phases"));

        // The page matches the cluster's history.
        var phases = (await cluster[viewed].ViewAsync()).GetProperty("history").EnumerateArray()
            .Single(e => e.GetProperty("number").GetInt64() == epoch + 1).GetProperty("phases");
        var shown = await tab.TextsAsync("#phases .bar:not(.none) .phase");
        Assert.All(shown, name => Assert.Equal(JsonValueKind.Number, phases.GetProperty(name).ValueKind));
        Assert.Contains("established", shown);
        await tab.UntilAsync("the old leader follows again", "document.querySelectorAll('#topology .link.flows').length === 2", within: 40);
        await tab.ShowsAsync("#verdict.ok", "A failover would work now", within: 20);
        Assert.True(await tab.HoldsAsync("document.querySelectorAll('#events li').length > 2"));
        await tab.ShowsAsync("#events-state", "as they happen");
        PageMeasures.AssertClean(tab, address);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    public async Task A_switchover_requested_in_the_dialog_runs_and_shows_its_result_there()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var (viewed, next) = (SandboxCluster.Numbers.First(n => n != leader), SandboxCluster.Numbers.Last(n => n != leader));
        var address = new Uri($"http://{SandboxCluster.AddressOf(viewed)}:9631");
        await using var tab = await _browser.OpenAsync();
        await tab.SizeAsync(1280, 1000);
        await tab.GoAsync(address, await ReadTokenAsync());
        await tab.ShowsAsync("#verdict.ok", $"node{leader} leads and takes writes", within: 30);

        await tab.ClickAsync($"#members tr:nth-child({next}) .actions button");
        await tab.ShowsAsync("#dialog-answer", "The action is possible now", within: 20);
        var (from, to) = (SandboxCluster.AddressOf(leader), SandboxCluster.AddressOf(next));
        await tab.ShowsAsync("#dialog", $"node{next} ({to}) will lead; node{leader} ({from}) becomes its follower.");
        await tab.ClickAsync("#dialog-do");
        await tab.ShowsAsync("#dialog-answer", "An operator token is required");
        await tab.TypeAsync(RingKey.Load(cluster[viewed].KeyFile).ApiToken);
        await tab.PressAsync("Enter");
        await tab.ShowsAsync("#dialog-answer", "Done", within: 40);
        output.WriteLine(await tab.TextAsync("#dialog-answer"));
        await tab.ShootAsync("real-switchover");
        await tab.PressAsync("Escape");

        await tab.ShowsAsync("#verdict.ok", $"node{next} leads and takes writes", within: 30);
        await tab.ShowsAsync("#phases", "from when the change was requested until a commit was acknowledged", within: 20);
        output.WriteLine(await tab.TextAsync("#phases"));
        _ = await cluster.OtherLeaderAsync(leader, within: 40);
        Assert.Matches("status of 403 .*/v1/switchover$", Assert.Single(tab.Complaints)); // the attempt with the reader's token
    }

    /// <summary>The token of the link that <c>up</c> prints.</summary>
    private static async Task<string> ReadTokenAsync()
    {
        var link = (await SandboxProgram.RunAsync("up")).Split('\n').Single(line => line.StartsWith("page:", StringComparison.Ordinal));
        return link.Split(":9631/#token=")[1];
    }
}
