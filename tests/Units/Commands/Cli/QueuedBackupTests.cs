using System.Text.Json.Nodes;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

[Collection(CommandLineRun.Collection)]
public sealed class QueuedBackupTests
{
    private const string Copying = "making a base copy of db2";
    private static readonly OperatorAnswer Begun = new(OperatorOutcome.Done, new Reason("backup-begun", "begun"));
    private static readonly OperatorAnswer Busy = new(OperatorOutcome.Refused, new Reason("backup-runs", "busy"));

    [Theory]
    [InlineData("now --no-wait")]
    [InlineData("verify --no-wait")]
    public async Task A_busy_node_is_asked_again_only_with_queue(string command)
    {
        (await RunAsync(command, Busy)).Expect(4);

        var run = await RunAsync($"{command} --queue", Listed(doing: null), Busy, Listed(doing: null), Begun);

        run.Expect(0);
        Assert.Equal(("begun\n", "waiting: busy\n"), (run.Output, run.Error));
    }

    [Fact]
    public async Task The_copy_that_was_running_is_not_reported_as_the_new_one()
    {
        var idle = Listed(doing: null, "old");

        var run = await RunAsync("now --queue", Listed(Copying), idle, idle, Begun, Listed(Copying, "old"), Listed(null, "new", "old"));

        run.Expect(0);
        Assert.Equal("the base copy new of db2 is complete\n", run.Output);
    }

    [Fact]
    public async Task A_copy_outlasts_a_silent_node_and_its_json_has_the_id()
    {
        var silent = new OperatorAnswer(OperatorOutcome.Refused, new Reason("not-heard", "db2 is not heard"));

        var run = await RunAsync("now --json", [Listed(doing: null), Begun, .. Enumerable.Repeat(silent, 20), Listed(null, "new")]);

        run.Expect(0);
        var result = JsonNode.Parse(run.Output)!;
        Assert.Equal(("backup-made", "new"), ((string?)result["reason"]!["code"], (string?)result["copy"]));
    }

    [Theory]
    [InlineData(true, "db2")]
    [InlineData(false, "db3 db2")]
    public async Task Another_follower_makes_the_named_copy_of_a_busy_one(bool isShown, string asked)
    {
        var busy = SampleCluster.SeenByFollower.Members.MaxBy(member => member.Number)!.Id;
        var view = SampleCluster.SeenByFollower.With(busy, m => m with { BackupWork = isShown ? new BackupWork(BackupWork.Proof) : null });
        await using var api = await RunningApi.StartAsync(view);
        api.OnAsked = request => api.Answer = ((BackupRequest)request).Node == busy ? Busy : Begun;

        var run = await new SkippingClock().RunAgainstAsync(api, "backup now --no-wait --name release-42 --keep 6w".Split(' '));

        run.Expect(0);
        var requests = api.Asked.Cast<BackupRequest>().ToList();
        Assert.Equal(asked, string.Join(' ', requests.Select(request => view.Member(request.Node)!.Name)));
        Assert.Equal(("release-42", 42), (requests[^1].Name, requests[^1].KeepDays));
    }

    [Theory]
    [InlineData("--name latest", "is not allowed; use up to 64")]
    [InlineData("--name 42", "is not allowed; use up to 64")]
    [InlineData("--name a --keep 6m", "use days, weeks or years")]
    [InlineData("--name a --keep 101y", "use days, weeks or years")]
    [InlineData("--keep 1y", "pass --name too")]
    public async Task A_wrong_name_or_time_is_refused_before_a_node_is_asked(string options, string said)
    {
        var run = await RunAsync($"now {options}");

        run.Expect(2);
        Assert.Contains(said, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_refusal_ends_the_wait()
    {
        var refused = new OperatorAnswer(OperatorOutcome.Refused, new Reason("no-follower", "it leads"));

        var run = await RunAsync("verify --queue --no-wait", Listed(doing: null), refused);

        run.Expect(4);
        Assert.Contains("it leads", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_earlier_error_counts_only_after_the_work_has_ended_whatever_its_wording()
    {
        var idle = Listed(doing: null).Backups!;
        var working = Begun with { Backups = idle with { Doing = "any words", CopyError = "earlier" } };
        var failed = Begun with { Backups = idle with { CopyError = "the disk is full" } };

        var run = await RunAsync("now", Listed(doing: null), Begun, working, failed);

        run.Expect(4);
        Assert.Contains("no base copy was made: the disk is full", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 0, "4 tables are equal")]
    [InlineData(false, 1, "RESTORED BACKUPS DIFFER")]
    public async Task Verify_reports_the_new_proof(bool holds, int code, string text)
    {
        var earlier = new ProofView(!holds, "db2", default, default, default, 4, 1, 1, [], [], "");
        var backups = Listed("comparing").Backups! with { Proof = earlier };
        var before = Begun with { Backups = backups };
        var after = Begun with { Backups = backups with { Proof = earlier with { Holds = holds, Begun = DateTimeOffset.UnixEpoch } } };

        var run = await RunAsync("verify", before, Begun, before, after);

        run.Expect(code);
        Assert.Contains(text, run.Output, StringComparison.Ordinal);
        var json = await RunAsync("verify --json", before, Begun, before, after);
        json.Expect(code);
        Assert.Equal(holds, System.Text.Json.JsonElement.Parse(json.Output).GetProperty("outcome").GetString() == "done");
    }

    [Fact]
    public async Task Verify_gives_the_reason_of_its_own_attempt_and_not_of_an_earlier_one()
    {
        var earlier = new FailedProof("db2", DateTimeOffset.UnixEpoch, "the earlier reason");
        var idle = Listed(doing: null).Backups! with { FailedProof = earlier };
        var before = Begun with { Backups = idle };
        var failed = Begun with { Backups = idle with { FailedProof = new FailedProof("db2", earlier.At.AddHours(1), "no room") } };

        var run = await RunAsync("verify --wait", before, Begun, before, failed);

        run.Expect(4);
        Assert.Contains("no proof was made: no room", run.Error, StringComparison.Ordinal);
    }

    private static OperatorAnswer Listed(string? doing, params string[] ids)
    {
        var copies = ids.Select(id => new BaseCopyView(id, "db2", default, default, 1, GtidSet.Empty));
        return Begun with { Backups = new BackupsView("place", "key", null, null, [.. copies]) { Doing = doing } };
    }

    /// <summary>Runs the command against a node that gives these answers in order, and expects that all are asked for.</summary>
    private static async Task<CommandLineRun> RunAsync(string command, params OperatorAnswer[] answers)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);
        var remaining = new Queue<OperatorAnswer>(answers);
        api.OnAsked = _ => api.Answer = remaining.Dequeue();
        var run = await new SkippingClock().RunAgainstAsync(api, $"backup {command} --node 2".Split(' '));
        Assert.Empty(remaining);
        return run;
    }
}
