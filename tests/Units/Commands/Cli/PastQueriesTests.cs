using System.Globalization;
using MySqlHa.ApiClient;
using MySqlHa.Cli;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Units.Runtime;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>'mysqlha queries' with --since, --until and --slow.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class PastQueriesTests
{
    private static readonly TimeZoneInfo Zone = TimeZoneInfo.CreateCustomTimeZone("east", TimeSpan.FromHours(1), "east", "east");

    /// <summary>09:00 in that zone.</summary>
    private static readonly PastTimes Times = new(new DateTimeOffset(2026, 3, 10, 8, 0, 0, TimeSpan.Zero), Zone);

    [Theory]
    [InlineData("02:50", "03:10", "10 01:50", "10 02:10")]
    [InlineData("23:50", "0:10", "09 22:50", "09 23:10")]
    [InlineData("8:50", "09:10", "10 07:50", "10 08:10")]
    [InlineData("2026-03-05 02:50", "03:10", "05 01:50", "05 02:10")]
    [InlineData("02:50", "2026-03-05 03:10 UTC", "05 01:50", "05 03:10")]
    [InlineData("2h", "10m ago", "10 06:00", "10 07:50")]
    [InlineData(null, "10:00", null, "09 09:00")]
    public void A_time_of_day_is_the_last_one_in_this_computers_zone(string? since, string? until, string? from, string? to)
    {
        var (begin, end) = Times.SpanOf(since, until);

        Assert.Equal((from, to), (Utc(begin), Utc(end)));

        static string? Utc(DateTimeOffset? time) => time?.UtcDateTime.ToString("dd HH:mm", CultureInfo.InvariantCulture);
    }

    [Fact]
    public void Any_text_is_a_span_or_a_usage_error()
    {
        string[] pieces =
            ["0001", "9999", "2026", "-01-01", "-12-31", " ", "T", "02:50", "25", ":", "h", "d", " ago", "+14:00", "Z", "now"];
        for (var seed = 0; seed < 5000; seed++)
        {
            var random = new Random(seed);
            var texts = Enumerable.Range(0, 2).Select(_ => string.Concat(random.GetItems(pieces, random.Next(1, 5)))).ToList();
            var error = Record.Exception(() => Times.SpanOf(texts[0], seed % 2 == 0 ? texts[1] : null));
            Assert.True(error is null or ClientException { ExitCode: ExitCodes.Usage }, $"seed {seed}: {error}");
        }
    }

    [Theory]
    [InlineData("--since: 'night' is not a time; pass a time of this computer", "--since", "night")]
    [InlineData("--since: '1h' is not before the end of the span; pass an earlier time", "--since", "1h", "--until", "2h")]
    public async Task A_wrong_time_is_refused_before_a_node_is_asked(string said, params string[] options)
    {
        var run = await CommandLineRun.OfAsync(["queries", .. options, "--address", "127.0.61.99:1", "--plain"]);

        run.Expect(ExitCodes.Usage);
        Assert.Contains(said, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void The_report_names_what_is_missing_the_changes_and_each_culprit()
    {
        using var output = new StringWriter();

        new PastLoadText(output, SampleHistory.Busy(SampleHistory.Night), Zone).Print();

        string[] expected =
        [
            "2026-03-01 04:00:00 to 04:02:00, in this computer's time (UTC+01:00)",
            "missing: db1 from 04:01:00 to 04:02:00: it is not heard",
            "FROM RUNNING PER SECOND SPENT ON, AND CHANGES",
            "04:00:00 2.50 #################### 1,200 row locks 75 %, CPU or disk 25 %",
            "04:00:20 > schema: in shop: ALTER TABLE orders DROP INDEX note",
            "04:01:00 ? ?",
            "SHARE TOTAL COUNT MEAN ROWS READ ACCOUNTS SPENT ON NODES SCHEMA STATEMENT",
            "40 % 60.0 s 100 600 ms 5,000,000 shop row locks 75 %, CPU or disk 25 % db1,db2 shop SELECT * FROM orders WHERE note = ?"
                + " [prepared] [100 without an index]",
            "60 % of the time is in other statements",
            "much more time than a day earlier:",
            "60.0 s (100 times 600 ms, 50,000 rows read each); then 50 ms (100 times 0.50 ms, 1 rows read each)",
            "SELECT * FROM orders WHERE note = ? [prepared] [100 without an index]",
            "lock waits: 1",
            "04:00:00 to 04:01:00 on db1: up to 14 sessions waited for rows of shop.orders, 420.0 s in all",
            "held by session 34 (report@10.0.0.6), idle after: UPDATE `orders` SET `note` = ? <b> [2J",
            "waiting: session 12 (shop@10.0.0.5): DELETE FROM `orders`",
            "long transactions: 1",
            "04:00:00 to 04:01:00 on db1, at least 60.0 s: session 34 (report@10.0.0.6), idle after:"
                + " UPDATE `orders` SET `note` = ? <b> [2J",
            "deadlocks: 3",
            "04:01:00 on db1",
            "rolled back: session 12 (shop@10.0.0.5): DELETE FROM `orders` [waited for shop.orders, index PRIMARY]",
            "went on: session 34 (report@10.0.0.6): UPDATE `orders` SET `note` = ? <b> [2J",
            "and 2 more deadlocks",
        ];
        const StringSplitOptions Filled = StringSplitOptions.RemoveEmptyEntries;
        Assert.Equal(expected, output.ToString().Split('\n', Filled).Select(line => string.Join(' ', line.Split(' ', Filled))));
    }

    [Fact]
    public async Task A_node_that_gives_no_answer_is_passed_over()
    {
        await using var silent = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        silent.Answer = silent.Answer with { Outcome = OperatorOutcome.Unknown };
        api.Answer = api.Answer with { Past = SampleHistory.Busy(SampleHistory.Night) };

        var run = await CommandLineRun.AgainstAsync(api, "queries", "2", "--since", "2h", "--address", silent.Address.Authority);

        run.Expect(0);
        Assert.Contains("held by session 34", run.Output, StringComparison.Ordinal);
        Assert.Equal(SampleCluster.Id2, Assert.IsType<PastQueriesRequest>(Assert.Single(api.Asked)).Node);
        _ = Assert.Single(silent.Asked);
    }

    [Fact]
    public async Task The_slow_log_has_the_entries_of_a_former_leader_and_names_a_member_without_an_answer()
    {
        await using var api = await RunningApi.StartAsync(SampleHistory.Cluster);
        var entry = new SlowStatement(SampleHistory.Night, "app@10.0.0.5", 7, "shop", 8100, 0, 9, 1, "SELECT 'last night'");
        var done = api.Answer;
        api.AnswerTo = request => request is SlowLogRequest { Node: var node } && node != SampleCluster.Id3
            ? done with { SlowLog = new SlowLog(true, 1, "slow.log", node == SampleCluster.Id2 ? [entry] : [], false) }
            : new OperatorAnswer(OperatorOutcome.Refused, new Reason("not-heard", "it is not heard"));

        var run = await CommandLineRun.AgainstAsync(api, "queries", "--slow", "--since", "9h");

        run.Expect(0);
        Assert.Contains("missing: db3: it is not heard\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("session 7 (app@10.0.0.5) on db2, schema shop\n  SELECT 'last night'", run.Output, StringComparison.Ordinal);
        Assert.All(api.Asked, asked => Assert.NotNull(((SlowLogRequest)asked).Since));
    }
}
