using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using MySqlHa.Model;
using MySqlHa.Notifications;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Notifications;

/// <summary>Runs operator hooks as real processes.</summary>
public sealed class HookRunnerTests : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    /// <summary>The hooks' time limit. It is reached only when a test advances the clock.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);
    private readonly WaitingClock _clock = new();
    private readonly string _directory = Directory.CreateTempSubdirectory("mysqlha-hooks").FullName;
    private readonly EventHistory _events = new(1);
    private readonly CancellationTokenSource _stopping = new();

    private string Output => Path.Combine(_directory, "told");

    private string Told => File.Exists(Output) ? File.ReadAllText(Output) : "nothing";

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Theory]
    [InlineData("promoted", "became-leader")]
    [InlineData("follows", "became-follower")]
    [InlineData("fence", "fenced")]
    public async Task An_event_runs_its_own_hook_and_then_the_generic_hook(string code, string hook)
    {
        Write(hook, $"echo \"$MYSQLHA_HOOK $MYSQLHA_EVENT $MYSQLHA_EPOCH $MYSQLHA_NODE_NAME $MYSQLHA_TEXT\" >> {Output}");
        Write("event", $"echo \"$MYSQLHA_HOOK $MYSQLHA_EVENT_ID\" >> {Output}");
        var following = FollowEventsAsync();
        Raise(code, epoch: 9);

        var me = SampleCluster.SeenByLeader.Member(SampleCluster.SeenByLeader.Self)!;
        await ExpectOutputAsync($"{hook} {code} 9 {me.Name} {code} happened", "event 1");
        await _stopping.CancelAsync();
        await following;
    }

    [Fact]
    public async Task A_failover_is_an_epoch_that_another_node_leads()
    {
        Write("failed-over", $"echo \"$MYSQLHA_OLD_LEADER_ID to $MYSQLHA_LEADER_ID\" >> {Output}");
        var view = SampleCluster.SeenByLeader;
        var (old, now) = (view.History[^2], view.History[^1]);
        Assert.NotEqual(old.Leader, now.Leader);
        _ = FollowEventsAsync();
        Raise("epoch-established", now.Number, old.Leader); // the same node leads again: only the ackers changed
        Raise("epoch-established", now.Number, now.Leader);

        await ExpectOutputAsync($"{old.Leader.Hex} to {view.Leader!.Value.Hex}");
    }

    [Fact]
    public async Task Hooks_run_one_after_the_other_in_the_order_of_events()
    {
        Write("event", $"echo \"begin $MYSQLHA_EVENT\" >> {Output}; sleep 0.05; echo \"end $MYSQLHA_EVENT\" >> {Output}");
        _ = FollowEventsAsync();
        Raise("a");
        Raise("b");
        Raise("c");

        await ExpectOutputAsync("begin a", "end a", "begin b", "end b", "begin c", "end c");
    }

    [Fact]
    public async Task A_hook_that_times_out_is_killed_with_its_children_and_the_next_one_runs()
    {
        Write("event", $"echo $MYSQLHA_EVENT >> {Output}; [ $MYSQLHA_EVENT = b ] || sh -c 'echo $$ > {_directory}/child; sleep 600'");
        _ = FollowEventsAsync();
        Raise("a");
        Raise("b");

        var child = await ChildAsync();
        await _clock.AdvanceAfterTimerAsync(Limit);

        await ExpectOutputAsync("a", "b");
        await UntilAsync("the hook's child has ended", () => !Directory.Exists($"/proc/{child}"));
    }

    [Theory]
    [InlineData("( sleep 600 & echo $! > {0}/child )")]
    [InlineData("( setsid sleep 600 & echo $! > {0}/child )")]
    public async Task A_hooks_orphaned_children_are_killed_with_it(string start)
    {
        Write("event", $"{start.Replace("{0}", _directory, StringComparison.Ordinal)}; echo $MYSQLHA_EVENT >> {Output}; sleep 600");
        _ = FollowEventsAsync();
        Raise("a");

        await ExpectOutputAsync("a");
        var child = await ChildAsync();
        await _clock.AdvanceAfterTimerAsync(Limit);

        await UntilAsync("the hook's child has ended", () => !IsAlive(child));
    }

    [Fact]
    public async Task The_reason_for_skipping_a_hook_is_logged_once_per_change()
    {
        var log = new RecordedLog();
        var runner = Runner(log: log);
        var path = Path.Combine(_directory, "suitability");
        Write("suitability", "echo 5");
        foreach (var mode in new[] { UnixFileMode.UserRead, UnixFileMode.UserExecute | UnixFileMode.OtherWrite })
        {
            File.SetUnixFileMode(path, mode);
            for (var i = 0; i < 3; i++)
            {
                Assert.Equal(Suitability.Unknown, await runner.AskSuitabilityAsync(CancellationToken.None));
            }
        }

        Assert.Equal(
            [$"Hook suitability: {path} is not executable",
                $"Hook suitability: {path} can be written by anybody, so it is not run: chmod o-w it"],
            log.Lines.Select(l => l.Text));
    }

    [Fact]
    public async Task A_hook_gets_no_input_and_only_safe_environment_variables()
    {
        Environment.SetEnvironmentVariable("MYSQLHA_TEST_SECRET", "s3cret");
        Write("event", $"cat >> {Output}; env | sort | grep -v MYSQLHA_ | cut -d= -f1 | tr '\\n' ' ' >> {Output}");
        _ = FollowEventsAsync();
        Raise("a");

        await UntilAsync("the hook has run", () => Told.Contains("PATH", StringComparison.Ordinal));
        var names = (await File.ReadAllTextAsync(Output)).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Assert.Empty(names.Except(["PATH", "HOME", "LANG", "TZ", "PWD", "OLDPWD", "SHLVL", "_"]));
    }

    [Fact]
    public async Task Large_output_and_a_child_that_holds_the_pipes_do_not_block_the_runner()
    {
        Write("event", $"sleep 600 & head -c 1000000 /dev/zero | tr '\\0' x; echo; echo $! >> {_directory}/child; echo done >> {Output}");
        // A runner that waited for the pipes would never handle the second event, because the clock stands still.
        _ = FollowEventsAsync();
        Raise("a");
        Raise("b");

        await ExpectOutputAsync("done", "done");
        foreach (var pid in await File.ReadAllLinesAsync(Path.Combine(_directory, "child")))
        {
            using var child = Process.GetProcessById(int.Parse(pid, provider: null));
            child.Kill();
        }
    }

    [Theory]
    [InlineData(UnixFileMode.UserRead | UnixFileMode.UserWrite, "is not executable")]
    [InlineData(UnixFileMode.UserRead | UnixFileMode.UserExecute | UnixFileMode.OtherWrite, "can be written by anybody")]
    public void A_non_executable_or_world_writable_hook_is_not_run(UnixFileMode mode, string why)
    {
        Write("event", "true");
        File.SetUnixFileMode(Path.Combine(_directory, "event"), mode);

        Assert.Null(HookFolder.Find(_directory, "event", out var problem));
        Assert.Contains(why, problem, StringComparison.Ordinal);
        Assert.Null(HookFolder.Find(_directory, "fenced", out var none));
        Assert.Empty(none);
    }

    [Theory]
    [InlineData("echo 7", true, 7, "")]
    [InlineData("echo chatter; echo 1000; echo", true, 1000, "")]
    [InlineData("true", true, null, "")]
    [InlineData("echo 1001", false, null, "its last line is ‹1001›; print a number from 0 to 1000, or nothing")]
    [InlineData("echo yes", false, null, "its last line is ‹yes›; print a number from 0 to 1000, or nothing")]
    [InlineData("echo the disk is old; exit 3", false, null, "it ended with 3: ‹the disk is old›")]
    [InlineData("kill -9 $$", false, null, "it ended with 137")]
    public async Task A_suitability_hook_sets_eligibility_and_priority(
        string script, bool suitable, int? priority, string problem)
    {
        Write("suitability", script);

        Assert.Equal(
            new Suitability(suitable, priority, problem),
            await Runner().AskSuitabilityAsync(CancellationToken.None).WaitAsync(Deadline));
    }

    [Fact]
    public async Task A_suitability_hook_that_times_out_makes_the_node_unsuitable()
    {
        Write("suitability", "sleep 600");
        var asking = Runner().AskSuitabilityAsync(CancellationToken.None);
        await _clock.AdvanceAfterTimerAsync(Limit);

        Assert.Equal(new Suitability(false, null, "it was killed at its time limit of 3 s"), await asking.WaitAsync(Deadline));
    }

    [Fact]
    public async Task A_hook_deleted_while_it_runs_does_not_make_the_node_unsuitable()
    {
        Write("suitability", "rm \"$0\"; sleep 600");
        var asking = Runner().AskSuitabilityAsync(CancellationToken.None);
        await UntilAsync("the hook has deleted itself", () => !File.Exists(Path.Combine(_directory, "suitability")));
        await _clock.AdvanceAfterTimerAsync(Limit);

        Assert.Equal(Suitability.Unknown, await asking.WaitAsync(Deadline));
    }

    [Fact]
    public async Task Only_suitability_changes_are_reported_and_deleting_the_hook_resets_it()
    {
        var told = new List<Suitability>();
        Write("suitability", "exit 1");
        new JobHost(Assert.Fail, TimeProvider.System, NullLogger.Instance, _stopping.Token).Start(Runner().SuitabilityJob(told.Add));
        await UntilAsync("the first report", () => told.Count == 1);
        Write("suitability", "echo 5");
        await UntilAsync("the second report", () => told.Count == 2);
        File.Delete(Path.Combine(_directory, "suitability"));
        await UntilAsync("the third report", () => told.Count == 3);

        Assert.Equal([new(false, null, "it ended with 1"), new(true, 5), Suitability.Unknown], told);
    }

    /// <summary>A zombie process counts as dead.</summary>
    private static bool IsAlive(int pid)
    {
        try
        {
            return !File.ReadAllText($"/proc/{pid}/stat").Split(") ")[^1].StartsWith('Z');
        }
        catch (IOException)
        {
            return false;
        }
    }

    private Task FollowEventsAsync()
    {
        var jobs = new JobHost(_ => { }, TimeProvider.System, NullLogger.Instance, _stopping.Token);
        jobs.Start(Runner().EventsJob());
        return jobs.Stopped;
    }

    private HookRunner Runner(RecordedLog? log = null) => new(
        new HookOptions(_directory, Limit, TimeSpan.FromMilliseconds(20)) { Time = _clock },
        _events,
        () => SampleCluster.SeenByLeader,
        log is null ? NullLogger.Instance : log);

    private void Raise(string code, long epoch = 0, NodeId? node = null) =>
        _events.Add(DateTimeOffset.UnixEpoch, [new ClusterEvent(code, $"{code} happened", EventScope.Node, node, epoch)]);

    private void Write(string name, string script) => ShellScript.Write(Path.Combine(_directory, name), script);

    /// <summary>The process id that the hook writes to the file <c>child</c>.</summary>
    private async Task<int> ChildAsync()
    {
        var file = Path.Combine(_directory, "child");
        await UntilAsync("the hook has started its child", () => File.Exists(file) && File.ReadAllText(file).EndsWith('\n'));
        return int.Parse((await File.ReadAllTextAsync(file)).Trim(), provider: null);
    }

    private Task<bool> ExpectOutputAsync(params string[] lines) => UntilAsync(
        $"the output {string.Join(" / ", lines)}", () => File.Exists(Output) && File.ReadAllLines(Output).SequenceEqual(lines));

    private Task<bool> UntilAsync(string what, Func<bool> condition) =>
        Eventually.ReadAsync(what, () => Task.FromResult(condition()), holds => holds, Deadline.TotalSeconds, show: _ => $"output: {Told}");
}
