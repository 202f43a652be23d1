using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Page;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Api.Page;

/// <summary>Tests the top of the page in a real browser: connecting, backups, space and charts.</summary>
[Collection(ChromiumCollection.Name)]
public sealed class PageOwnerTests(Chromium browser)
{
    private const long GiB = 1L << 30;
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;
    private static readonly ProofStatus Proof = new(Now.AddHours(-5), 840, true, 212) { Percent = 100 };

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_page_begins_with_connection_backups_space_and_a_week_of_charts()
    {
        await using var door = await PageProxy.StartAsync(Healthy());
        door.Trends["week"] = [.. Enumerable.Range(0, 2016).Where(n => n is < 600 or > 630).Select(Point)];
        await using var tab = await OpenAsync(door);
        await tab.ShowsAsync(
            "#connect", "mysql --host=10.0.20.103 --port=6450 --user=app --password --ssl-mode=VERIFY_IDENTITY --ssl-ca=mysqlha-ca.pem");
        await tab.ShowsAsync("#backups", "Backed up and verified");
        await tab.ShowsAsync("#backups", "100 GiB stored; about $15 a month");
        await tab.ShowsAsync("#backups", "Every moment from");
        await tab.ShowsAsync("#space", "Full in about 120 days");
        await tab.ShowsAsync("#trends-state", "No measurements yet");

        await tab.ClickAsync("#ranges button:last-child");
        await tab.ShowsAsync("#trends", "40 % used");
        Assert.Equal(["0", "400", "800"], await tab.TextsAsync(".curve:first-child .value"));
        Assert.InRange((await tab.TextsAsync(".curve:first-child .time")).Count, 6, 8);
        Assert.True(await tab.HoldsAsync("document.querySelector('.series').getAttribute('d').match(/M/g).length === 2"));
        await PageMeasures.AssertReadableAsync(tab, "a week");
        await tab.ShootAsync("page", downTo: "table:has(#members)", without: ".statements, .overview");
        await tab.HoverAsync(".curve svg");
        await tab.ShowsAsync("#trends", "38 % used");
        await tab.HoverAsync("h1");

        await tab.SizeAsync(390, 1595);
        await tab.UntilAsync("the charts are narrow", "document.querySelectorAll('.curve:first-child .time').length < 5");
        await PageMeasures.AssertReadableAsync(tab, "a week on a phone");
        await tab.ShootAsync("page-phone");
        PageMeasures.AssertClean(tab, door.Address);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_cards_say_what_is_missing_or_wrong()
    {
        var view = Healthy();
        ClusterView Disk(long free, long? growth) =>
            view.With(PageViews.Id(2), m => m with { DiskFree = free * GiB, Usage = m.Usage! with { GrowthPerDay = growth * GiB } });
        (ClusterView View, string Selector, string Words)[] cases =
        [
            (view.In(StandbyPhase.Following), "#answers", "Clients can read"),
            (view.In(StandbyPhase.Primary), "#standby", "Cluster bbbbbbbb has the primary"),
            (view.In(StandbyPhase.Copying), "#backups .unknown", "Nothing to back up yet"),
            (view.In(StandbyPhase.Fenced), "#standby .warning", "Replaced by cluster aaaaaaaa"),
            (view with { Backups = null }, "#backups .warning", "Not backed up"),
            (view with { Backups = new BackupsStatus() }, "#backups .warning", "No base copy yet"),
            (view with { Backups = view.Backups! with { Proof = null } }, "#backups .unknown", "not verified yet"),
            (view with { Backups = view.Backups! with { Proof = Proof with { Holds = false } } }, "#backups .critical", "failed"),
            (view.With(PageViews.Id(1), m => m with { Problems = [new Reason("backups", "no bucket")] }), "#backups .warning", "attention"),
            (view with { Backups = view.Backups! with { FailedProof = new("db2", Now, "<b>gone") } }, "#backups .warning", "no result"),
            (view with { Backups = view.Backups! with { FailedProof = new("db2", Now, "<b>gone") } }, "#backups", "<b>gone"),
            (view with { Backups = view.Backups! with { FailedProof = new("db2", Now.AddDays(-1), "old") } }, "#backups .ok", "verified"),
            (Disk(100, 20), "#space .warning", "Full in about 5 days"),
            (Disk(100, 400), "#space .critical", "Full in about 6 hours"),
            (Disk(20, 0), "#space .warning", "10 % free"),
            (Disk(20, null), "#space", "needs an hour"),
            (view with { Proxy = null }, "#connect", "--host=10.0.20.101 --port=3306"),
            (view with { Proxy = view.Proxy! with { Sessions = null } }, "#connect", "Port 6446 of any node"),
            (view.With(PageViews.Id(1), m => m with { Certificate = MemberView.OfOwner }), "#connect .warning", "Port 6450"),
            (view with { History = [view.History[0] with { Leader = PageViews.Id(9), LeaderName = "db2" }] }, "#lanes", "old db2"),
        ];
        await using var door = await PageProxy.StartAsync(view);
        await using var tab = await OpenAsync(door);
        foreach (var (changed, selector, words) in cases)
        {
            door.Api.View = changed;
            await tab.ShowsAsync(selector, words);
        }

        door.Api.View = view.With(PageViews.Id(1), m => m with { TlsRefusals = new TlsRefusals(3, Now) });
        await tab.ShowsAsync("#connect", "3 logins were refused because the client used no TLS");
        await tab.ShowsAsync("#connect .ok", "Port 6450");
        var blocked = new BlockedTable("shop.orders", 12, 4711, "app@10.0.0.7", "idle");
        door.Api.View = view.With(view.Leader!.Value, m => m with { BinlogReaders = ["cdc@10.0.0.9"], BlockedTable = blocked });
        await tab.ShowsAsync("#reasons", "refuses its binary log to cdc@10.0.0.9");
        await tab.ShowsAsync("#reasons", "12 sessions wait for the table shop.orders, which session 4711");
        PageMeasures.AssertClean(tab, door.Address);
    }

    [Fact(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_leader_that_is_read_only_for_a_link_is_no_fault_but_a_problem_of_the_link_is()
    {
        await using var door = await PageProxy.StartAsync(
            Healthy().With(PageViews.Id(1), m => m with { Writable = false }) with { LeaderWritable = false });
        void Link(string? problem, bool serves) => door.Api.View = door.Api.View with
        {
            LeaderServes = serves,
            Link = new LinkView(LinkPhase.Following, "old:3306", ReadOnly: true, "0.2 s behind", []) { Problem = problem },
        };
        Link(null, serves: true);
        await using var tab = await OpenAsync(door);
        await tab.ShowsAsync("#verdict.ok", "Link: following – 0.2 s behind");
        await tab.ShowsAsync("#connect", "Port 6446 of any node");
        Assert.Empty(await tab.TextsAsync("main .critical, main .warning"));
        await tab.ShootAsync("link", whole: true);

        Link("the old server does not answer", serves: true);
        await tab.ShowsAsync("#verdict.warning", "the old server does not answer");
        Link(null, serves: false);
        await tab.ShowsAsync("#verdict.critical", "not ready yet");
        PageMeasures.AssertClean(tab, door.Address);
    }

    [Theory(Skip = "needs chromium, or CHROMIUM", SkipUnless = nameof(Has.Chromium), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    [InlineData(1)]
    [InlineData(3)]
    public async Task The_card_of_the_backups_lists_the_copies_and_begins_work_without_calling_it_done(int nodes)
    {
        var view = PageViews.Of(nodes, nodes) with { Standalone = nodes == 1, Backups = Healthy().Backups };
        await using var api = await RunningApi.StartAsync(view);
        api.Answer = api.Answer with { Reason = new Reason(ReasonCodes.BackupBegun, "it has begun") };
        await using var tab = await browser.OpenAsync();
        await tab.GoAsync(api.Address);
        _ = await tab.ValueAsync($"sessionStorage.setItem('mysqlha-token', '{RunningApi.Token}')");
        await tab.ShowsAsync("#copies", "7 base copies");
        await tab.ClickAsync("#copies-head");
        await tab.ShowsAsync("#copies", "20260301T020003Z-5b1d9a0e");

        foreach (var button in (string[])["#backup-now", "#backup-verify"])
        {
            await tab.ClickAsync(button);
            await tab.ClickAsync("#dialog-do");
            await tab.ShowsAsync("#dialog-answer.unknown", "Started");
            await tab.ClickAsync("#dialog-close");
            await tab.UntilAsync("the dialog is closed", "action === null");
        }

        Assert.Equal([new BackupRequest(7, PageViews.Id(nodes)), new VerifyBackupsRequest(7, PageViews.Id(nodes))], api.Asked);
        PageMeasures.AssertClean(tab, api.Address);
    }

    private static ClusterView Healthy()
    {
        var view = SampleCluster.WithSessions(PageViews.Of(3, 3));
        var usage = new NodeUsage { MemorySize = 8 * GiB, DataBytes = 68 * GiB, BinlogBytes = 9 * GiB, GrowthPerDay = GiB };
        return view with
        {
            Members =
            [
                .. view.Members.Select(
                    m => m with { Certificate = MemberView.OfCluster, DiskSize = 200 * GiB, DiskFree = 120 * GiB, Usage = usage }),
            ],
            Backups = new BackupsStatus
            {
                ArchivedUntil = Now, Copied = Now.AddHours(-6), Proof = Proof,
                Restorable = new RestorableStatus(
                    Now, [new(Now.AddDays(-7), Now.AddMinutes(-2))], IsOpen: true, [new("20260301T020003Z-5b1d9a0e", Now.AddHours(-6))], 7),
                Stored = new StoredStatus(Now, 100 * GiB, 90_000) { MonthlyCents = 1526 },
            },
        };
    }

    /// <summary>A load that rises and falls once a day, on data that grows by 1 GiB a day.</summary>
    private static Trend Point(int number)
    {
        var days = (number - 2015) / 288.0;
        var load = 0.55 + (0.3 * Math.Sin(days * Math.Tau)) + (0.08 * Math.Sin(days * 17)) + (0.04 * Math.Sin(number * number));
        return new Trend(Now.AddDays(days), 700 * load, load * load / 2, 0, (80 + days) / 200)
        {
            Reads = 5200 * load, Clients = 30 + (40 * load), Cpu = load * 0.6, FollowerCpu = load * 0.25,
            Memory = (long)((5 + (load / 5)) * GiB), IoWritten = (long)(load * 25e6), IoRead = (long)(load * 4e6),
            DataBytes = (long)((68 + days) * GiB), BinlogBytes = 9 * GiB,
        };
    }

    private async Task<Tab> OpenAsync(PageProxy door)
    {
        var tab = await browser.OpenAsync();
        await tab.SizeAsync(1280, 1060);
        await tab.GoAsync(door.Address);
        return tab;
    }
}
