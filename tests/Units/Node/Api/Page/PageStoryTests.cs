using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Page;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Api.Page;

/// <summary>Tests the page's display of history and live status in a real browser.</summary>
[Collection(ChromiumCollection.Name)]
public sealed class PageStoryTests(Chromium browser)
{
    [Fact]
    public void The_page_includes_each_embedded_resource_exactly_once()
    {
        var parts = typeof(CensusPage).Assembly.GetManifestResourceNames()
            .Where(n => n.StartsWith("MySqlHa.Api.Page.", StringComparison.Ordinal)).Select(n => n["MySqlHa.Api.Page.".Length..]);
        Assert.Equal(parts.Order(), CensusPage.Styles.Concat(CensusPage.Scripts).Append("page.html").Order());
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_answer_about_a_failover_says_how_far_the_next_leader_is_behind()
    {
        var view = PageViews.Of(3, 3);
        await using var door = await PageProxy.StartAsync(view with { Explanation = view.Explanation! with { NextBehindSeconds = 40.2 } });
        await using var tab = await OpenAsync(door);
        await tab.ShowsAsync("#answers", "A failover would be slow now – database-2 would lead next, after it has applied 40 s of work;");

        door.Api.View = view with { Explanation = view.Explanation! with { NextBehindSeconds = null } };
        await tab.ShowsAsync("#answers", "A failover would work now – database-2 would lead next;");
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_failover_is_shown_live_and_then_as_a_timeline_to_scale()
    {
        var view = PageViews.Of(3, 3);
        await using var door = await PageProxy.StartAsync(view);
        await using var tab = await OpenAsync(door);
        await tab.ShowsAsync("#verdict-text", "database-1 leads and takes writes");
        await tab.ShowsAsync("#answers", "A failover would work now – database-2 would lead next; no acknowledged commit would be lost");
        await tab.ShootAsync("page-members", whole: true);

        door.Api.View = view.WithoutLeader();
        await tab.ShowsAsync("#verdict-text", "No leader: epoch 7 is closed");
        await tab.ShowsAsync("#answers", "Clients cannot write");
        await tab.ShowsAsync("#reasons", "waiting for a quorum");
        Assert.Empty(await tab.TextsAsync("#topology .link.flows"));

        door.Api.View = view.WithoutLeader() with { Reasons = [] };
        await tab.UntilAsync("the reason is gone", "!document.querySelector('#reasons').textContent.includes('quorum')");
        await tab.ShootAsync("page-failover");

        door.Api.View = Led(view, new EpochPhases
        {
            Zero = PhaseZero.MysqldEnd, Detect = 8, Close = 32, Promise = 100, Open = 112, Writable = 300, Clients = 300, Established = 400,
        });
        await tab.ShowsAsync("#verdict-text", "database-2 leads and takes writes");
        await tab.ShowsAsync("#change-head", "Change to epoch 8");
        await tab.ShowsAsync("#phases", "400 ms from when mysqld ended until a commit was acknowledged");
        Assert.Equal(["detect", "close", "promise", "open", "writable", "clients", "established", "apply"],
            await tab.TextsAsync("#phases .bar .phase"));
        // The offset and width of each rendered bar, in percent.
        var bars = await tab.ValueAsync("""
            [...document.querySelectorAll("#phases .bar:not(.none) .piece:not(.point)")].map(p => {
              const r = p.getBoundingClientRect(), t = p.parentElement.getBoundingClientRect();
              return [Math.round((r.left - t.left - 1) / (t.width - 2) * 100), Math.round(r.width / (t.width - 2) * 100)];
            })
            """);
        Assert.Equal("[[0,2],[2,6],[8,17],[25,3],[28,47],[75,25]]", bars.GetRawText());
        Assert.Equal(["unknown"], await tab.TextsAsync("#phases .bar.none .ms"));
        await PageMeasures.AssertReadableAsync(tab, "after a failover");
        await tab.ShootAsync("after", whole: true);

        // A failover that took seconds has longer labels.
        door.Api.View = Led(view, new EpochPhases
        {
            Zero = PhaseZero.Known, Close = 21, Apply = 8903, Promise = 9030, Open = 9041, Writable = 9120, Established = 9582,
            Clients = 9641,
        });
        await tab.ShowsAsync("#phases", "9,582 ms from when the failure was detected until a commit was acknowledged");
        await PageMeasures.AssertReadableAsync(tab, "after a slow failover");
        PageMeasures.AssertClean(tab, door.Address);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_standalone_node_shows_no_warnings_about_missing_members()
    {
        var view = PageViews.Alone();
        await using var door = await PageProxy.StartAsync(view);
        await using var tab = await OpenAsync(door);
        await tab.ShowsAsync("#verdict-text", "database-1 leads and takes writes, alone");
        await tab.ShowsAsync("#answers", "No failover – database-1 is alone (topology standalone): after a crash it leads again");
        await tab.ShowsAsync("#answers", "A commit is on database-1 alone – a commit returns once the binary log is synced");
        Assert.Empty(await tab.TextsAsync("#actions button"));
        Assert.Empty(await tab.TextsAsync("#reasons li"));
        Assert.DoesNotContain("automatic", string.Join(' ', await tab.TextsAsync("#facts dd")), StringComparison.Ordinal);
        foreach (var width in (int[])[1280, 360])
        {
            await tab.SizeAsync(width, 900);
            await PageMeasures.AssertReadableAsync(tab, $"alone, {width} wide");
            await tab.ShootAsync($"alone-{width}", whole: true);
        }

        door.Api.View = view with { Paused = true };
        await tab.ShowsAsync("#verdict-text", "automatic recovery is paused");
        Assert.Equal(["Resume failover …"], await tab.TextsAsync("#actions button"));

        // A node that is waiting for two more is not standalone: the page reports the problem, but offers no switchover.
        door.Api.View = view with { Standalone = false };
        await tab.ShowsAsync("#verdict-text", "a failover would not work now");
        await tab.ShowsAsync("#answers", "A failover would not work now – database-1 (10.0.20.101) is the only node");
        Assert.Equal(["Pause failover …"], await tab.TextsAsync("#actions button"));
        PageMeasures.AssertClean(tab, door.Address);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Any_epoch_change_can_be_selected_and_a_switchover_has_its_own_phases()
    {
        var view = PageViews.Of(3, 3);
        await using var door = await PageProxy.StartAsync(Led(view, new EpochPhases
        {
            Zero = PhaseZero.Asked, Detect = 0, Close = 33, Open = 33, Release = 52, Promise = 52, Apply = 58, Writable = 60, Clients = 60,
            Established = 67,
        }));
        await using var tab = await OpenAsync(door);
        await tab.ShowsAsync("#phases", "27 ms pause of writes between the two leaders; 67 ms from when the change was requested");
        Assert.Equal(["close", "open", "release", "promise", "apply", "writable", "clients", "established"],
            await tab.TextsAsync("#phases .bar .phase"));

        await tab.ClickAsync("#epochs-head");
        await tab.ClickAsync("#epochs tr:nth-child(2) button");
        await tab.ShowsAsync("#change-head", "Change to epoch 7");
        await tab.ShowsAsync("#phases", "1,234 ms from when mysqld ended");
        await tab.TabToAsync("#lanes button[data-epoch='8']");
        await tab.PressAsync(" ");
        await tab.ShowsAsync("#change-head", "Change to epoch 8");
        Assert.True(await tab.HoldsAsync("document.activeElement.dataset.epoch === '8'"));
        Assert.Equal(["database-1", "database-2", "database-3"], await tab.TextsAsync("#lanes .lane:not(.axis) .phase"));
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Events_appear_live_but_do_not_shift_the_list_under_the_pointer()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        door.Publish(Event(1), Event(2));
        await using var tab = await OpenAsync(door);
        await tab.ShowsAsync("#events li:first-child", "event number 2");
        await tab.ShowsAsync("#events-state", "as they happen");
        door.Publish(Event(3));
        await tab.ShowsAsync("#events li:first-child", "event number 3");

        await tab.HoverAsync("#events li:first-child");
        await tab.UntilAsync("the pointer is there", "document.querySelector('#events').matches(':hover')");
        const string Place = "document.querySelector('#events li:nth-child(1)').getBoundingClientRect().top";
        var before = (await tab.ValueAsync(Place)).GetDouble();
        door.Publish(Event(4), Event(5));
        await tab.ShowsAsync("#events-more", "2 new events: show");
        Assert.Equal(before, (await tab.ValueAsync(Place)).GetDouble());
        await tab.ShowsAsync("#events li:first-child", "event number 3");
        await PageMeasures.AssertReadableAsync(tab, "new events are offered");
        await tab.ClickAsync("#events-more");
        await tab.ShowsAsync("#events li:first-child", "event number 5");
        Assert.Equal(5, (await tab.TextsAsync("#events li")).Count);
        PageMeasures.AssertClean(tab, door.Address);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_page_polls_if_it_gets_no_event_stream()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        door.Events = EventDelivery.List;
        door.Publish(Event(1));
        await using var tab = await OpenAsync(door);
        await tab.ShowsAsync("#events li:first-child", "event number 1");
        door.Publish(Event(2));
        await tab.ShowsAsync("#events li:first-child", "event number 2");
        await tab.ShowsAsync("#events-state", "every two seconds");
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task An_unresponsive_node_is_not_shown_as_a_healthy_cluster()
    {
        await using var door = await PageProxy.StartAsync(PageViews.Of(3, 3));
        door.Publish(Event(1));
        await using var tab = await OpenAsync(door);
        await tab.ShowsAsync("#events li:first-child", "event number 1");
        door.Silent = true;
        await tab.ShowsAsync("#verdict-text", "database-3 does not answer: cluster state unknown");
        await tab.ShowsAsync("#live", "no answer for");
        Assert.Empty(await tab.TextsAsync("#actions button"));

        door.Silent = false;
        await tab.ShowsAsync("#verdict-text", "database-1 leads and takes writes");
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_number_of_a_short_epoch_is_never_clipped()
    {
        var (view, now) = (PageViews.Of(3, 3), DateTimeOffset.UtcNow);
        DateTimeOffset Begin(int epoch) => now.AddMinutes(5 * (epoch - 25));
        await using var door = await PageProxy.StartAsync(view with
        {
            History =
            [
                .. Enumerable.Range(1, 24).Select(n => view.History[^1] with
                {
                    Number = n, Leader = PageViews.Id(1 + (n % 3)), Open = n == 24, OpenedAt = Begin(n),
                    ClosedAt = n < 24 ? Begin(n + 1) : null,
                }),
            ],
        });
        await using var tab = await OpenAsync(door);

        foreach (var width in (int[])[1280, 360])
        {
            await tab.SizeAsync(width, 900);
            await tab.UntilAsync("some have no room for their number", "document.querySelectorAll('#lanes .piece.slim').length > 3");
            await tab.UntilAsync("and some have", "document.querySelectorAll('#lanes .piece:not(.slim)').length > 0");
            await tab.UntilAsync(
                "no number is clipped",
                "[...document.querySelectorAll('#lanes .piece:not(.slim)')].every(p => p.scrollWidth <= p.clientWidth)");
            await PageMeasures.AssertReadableAsync(tab, $"many epochs, {width} wide");
        }
    }

    /// <summary>This state lasts for one lease after the leader's machine is lost, because its last report says writable.</summary>
    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_page_does_not_claim_that_clients_can_write_if_no_follower_receives()
    {
        var view = PageViews.Of(3, 3);
        await using var door = await PageProxy.StartAsync(view with
        {
            Members = [.. view.Members.Select(m => m with { ReceiverRunning = false })],
        });
        await using var tab = await OpenAsync(door);

        await tab.ShowsAsync("#verdict-text", "database-1 leads, and commits wait: too few followers receive");
        await tab.ShowsAsync("#answers", "Clients wait – commits on 10.0.20.101 block until enough followers acknowledge them");
        await tab.ShowsAsync("#answers", "each needs 1 of database-2 and database-3 to acknowledge; none of them receive");
        Assert.True(await tab.HoldsAsync("document.querySelector('#verdict').classList.contains('critical')"));
        Assert.DoesNotContain("acknowledges", await tab.TextAsync("#members"), StringComparison.Ordinal);

        door.Api.View = view;
        await tab.ShowsAsync("#verdict-text", "database-1 leads and takes writes");
        await tab.ShowsAsync("#members", "acknowledges");
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_page_shows_reboots_and_the_alarms_of_members()
    {
        var view = PageViews.Of(3, 3);
        ClusterView With(MemberView last) => view with { Members = view.Members.SetItem(2, last) };
        var member = view.Members[2] with { NeedsReboot = new RebootNeed(DateTimeOffset.UtcNow, "updates of libc6") };
        await using var door = await PageProxy.StartAsync(With(member));
        await using var tab = await OpenAsync(door);
        await tab.ShowsAsync("#verdict.ok", "database-3 has needed a reboot since");

        door.Api.View = With(member with { Rebooting = true });
        await tab.ShowsAsync("#verdict-text", "database-3 is rebooting");
        door.Api.View = With(member with { Problems = [new Reason("session-proxy", "port 6450 does not answer")] });
        await tab.ShowsAsync("#verdict.warning", "database-3: port 6450 does not answer");
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_members_problem_is_coloured_by_the_members_health()
    {
        Reason pending = new("restart-pending", "a restart is pending");
        var view = PageViews.Of(3, 3).With(PageViews.Id(1), m => m with { Problems = [pending] });
        await using var door = await PageProxy.StartAsync(
            view.Degraded().With(PageViews.Id(3), m => m with { Problems = [new Reason("disk-full", "the disk is full")] }));
        await using var tab = await OpenAsync(door);

        await tab.ShowsAsync("#members", "a restart is pending");
        var colours = await tab.ValueAsync("""
            (() => {
              const found = [...document.querySelectorAll("#members .problem")].map(p => getComputedStyle(p).color);
              const tone = name => getComputedStyle(document.querySelector(`#members .state.${name}`)).color;
              return [found[0] === getComputedStyle(document.body).color, found[1] === tone("warning"), found[2] === tone("critical")];
            })()
            """);
        Assert.Equal("[true,true,true]", colours.GetRawText());
        await PageMeasures.AssertReadableAsync(tab, "remarks");
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Without_a_quorum_the_page_promises_nothing()
    {
        var view = PageViews.Of(3, 3) with
        {
            Election = ElectionStatus.NoQuorum,
            LeaderWritable = false,
            Controller = null,
            Reasons = [new Reason("waiting-for-quorum", "1 of 3: waiting for a quorum")],
        };
        await using var door = await PageProxy.StartAsync(
            view.Degraded().With(PageViews.Id(1), m => m with { Liveness = MemberLiveness.Dead }));
        await using var tab = await OpenAsync(door);

        await tab.ShowsAsync("#verdict-text", "No quorum: this node reaches no majority of the voters");
        await tab.ShowsAsync("#answers", "it cannot know whether the others have a leader");
        Assert.Empty(await tab.TextsAsync("#actions button"));
        Assert.StartsWith("✕ No quorum", (await tab.ValueAsync("document.title")).GetString(), StringComparison.Ordinal);
        await PageMeasures.AssertReadableAsync(tab, "no quorum");
        await tab.ShootAsync("no-quorum");
    }

    private static ClusterEvent Event(int number) => new("something-happened", $"event number {number}", EventScope.Cluster, null, 7);

    /// <summary>Epoch 8, led by the second member.</summary>
    private static ClusterView Led(ClusterView view, EpochPhases phases) => view
        .With(PageViews.Id(1), m => m with
        {
            Role = MemberRole.Follower,
            Writable = false,
            ReceiverRunning = true,
            SourceHost = "10.0.20.102",
            LagSeconds = 0,
        })
        .With(PageViews.Id(2), m => m with { Role = MemberRole.Leader, Writable = true, ReceiverRunning = false, LagSeconds = null }) with
    {
        Epoch = 8,
        Leader = PageViews.Id(2),
        History =
        [
            .. view.History.Select(e => e with { Open = false, ClosedAt = e.ClosedAt ?? e.OpenedAt.AddHours(1) }),
            view.History[^1] with
            {
                Number = 8, Leader = PageViews.Id(2), Phases = phases, OpenedAt = view.History[^1].OpenedAt.AddHours(1),
            },
        ],
    };

    private async Task<Tab> OpenAsync(PageProxy door)
    {
        var tab = await browser.OpenAsync();
        await tab.SizeAsync(1280, 900);
        await tab.GoAsync(door.Address);
        return tab;
    }
}
