using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Tests.Support;
using MySqlHa.Verification;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>Background checks must continue after an error, because nothing else would detect a full disk.</summary>
public sealed class JobHostTests
{
    private const long MiB = 1 << 20;

    [Theory]
    [InlineData(200, 1003, 197)]
    [InlineData(200, 1199, 201)]
    [InlineData(500, 1503, 497)]
    [InlineData(5000, 1400, 4600)]
    public void Pauses_end_at_common_moments(int every, long now, int expected) =>
        Assert.Equal(TimeSpan.FromMilliseconds(expected), JobHost.Aligned(TimeSpan.FromMilliseconds(every), now));

    [Fact]
    public async Task A_failed_check_is_logged_once_per_reason_and_checking_continues()
    {
        var log = new RecordedLog();
        using var ends = new CancellationTokenSource();
        var checks = 0;
        var jobs = new JobHost(_ => { }, TimeProvider.System, log, ends.Token);
        jobs.Start(new BackgroundJob("sky", "check the sky", () => TimeSpan.FromMilliseconds(1), Check));
        await Eventually.HoldsAsync("the checks continue", () => Volatile.Read(ref checks) > 6);
        await ends.CancelAsync();
        await jobs.Stopped.WaitAsync(TimeSpan.FromSeconds(15));
        string[] reasons = [.. log.Lines.Select(l => l.Text[(l.Text.LastIndexOf(':') + 2)..])];
        Assert.Equal(["clouds", "night", "clouds"], reasons);
        Assert.All(log.Lines, l => Assert.Contains("the sky", l.Text, StringComparison.Ordinal));

        void Check()
        {
            switch (Interlocked.Increment(ref checks))
            {
                case 1 or 2 or 5:
                    throw new IOException("clouds");
                case 3:
                    throw new UnauthorizedAccessException("night");
            }
        }
    }

    [Fact]
    public async Task A_full_disk_and_its_recovery_are_reported_despite_errors()
    {
        var log = new RecordedLog();
        using var ends = new CancellationTokenSource();
        var inputs = new ConcurrentQueue<CoreInput>();
        var free = new ConcurrentQueue<long>([100 * MiB, -1, 20 * MiB, -1, 40 * MiB]);
        var jobs = new JobHost(_ => { }, TimeProvider.System, log, ends.Token);
        jobs.Start(new DiskSpaceJob("/srv", _ => new DiskSpace(Free(), 1000 * MiB), new DiskReserve("/srv", log), inputs.Enqueue).Define());
        await Eventually.HoldsAsync(
            "the full disk and its recovery are reported", () => inputs.OfType<DiskNoted>().Count() == 2, seconds: 30);
        await ends.CancelAsync();
        await jobs.Stopped.WaitAsync(TimeSpan.FromSeconds(15));
        Assert.Equal(["the disk of /srv is full (20 MiB free)", ""], inputs.OfType<DiskNoted>().Select(t => t.Problem));
        Assert.Equal("the disk of /srv has 100 of 1000 MiB free", inputs.OfType<RoomNoted>().First().Sentence);
        Assert.Equal(2, log.Lines.Count);

        long Free() => !free.TryDequeue(out var now) ? 64 * MiB : now >= 0 ? now : throw new IOException("Input/output error");
    }

    [Fact]
    public async Task A_job_that_keeps_failing_is_a_problem_until_it_succeeds()
    {
        await using var run = new SteppedJob();
        await run.RoundAsync("");
        var succeededAt = run.Clock.GetUtcNow();
        for (var round = 0; round < 5; round++)
        {
            await run.RoundAsync("clouds");
        }

        Assert.Empty(run.Problems);
        run.Clock.Advance(JobHost.Patience);
        await run.RoundAsync("clouds");
        await run.RoundAsync("night");

        Assert.Equal(["the agent cannot check the sky: clouds"], run.Problems);
        Assert.Equal(new JobHealth("sky", succeededAt, run.Problems.Single()), Assert.Single(run.Jobs.Health));
        await run.RoundAsync("");
        Assert.Equal("", run.Problems.Last());
        Assert.Equal(new JobHealth("sky", run.Clock.GetUtcNow()), Assert.Single(run.Jobs.Health));
    }

    [Fact]
    public async Task Two_failures_are_no_problem_however_far_apart_and_a_job_may_report_its_own()
    {
        var own = new ConcurrentQueue<string>();
        await using var run = new SteppedJob(job => job with { ReportProblem = own.Enqueue });
        await run.RoundAsync("clouds");
        run.Clock.Advance(TimeSpan.FromHours(1));
        await run.RoundAsync("clouds");
        Assert.Empty(own);

        await run.RoundAsync("clouds");

        Assert.Equal(["the agent cannot check the sky: clouds"], own);
        Assert.Empty(run.Problems);
    }

    [Fact]
    public async Task A_long_round_that_goes_on_ends_the_problem_but_is_no_success()
    {
        await using var run = new SteppedJob(job => job with { HasLongRounds = true });
        await run.RoundAsync("clouds");
        await run.RoundAsync("clouds");
        run.Clock.Advance(JobHost.Patience * 0.6);
        await run.RoundAsync("clouds");
        run.Clock.Advance(JobHost.Patience * 0.6);
        await run.RoundAsync("clouds");
        Assert.NotEmpty(Assert.Single(run.Problems));

        await Eventually.HoldsAsync("the problem ends", () =>
        {
            run.Clock.Advance(JobHost.Patience);
            return run.Problems.Last().Length == 0;
        });
        Assert.Null(Assert.Single(run.Jobs.Health).SucceededAt);
    }

    [Fact]
    public async Task Long_rounds_that_always_fail_late_are_a_problem()
    {
        await using var run = new SteppedJob(job => job with { HasLongRounds = true });
        await Eventually.HoldsAsync("the job is a problem", async () =>
        {
            run.Clock.Advance(JobHost.Patience * 1.5);
            await run.RoundAsync("clouds");
            return !run.Problems.IsEmpty;
        });
    }

    [Theory]
    [InlineData(RefusalReason.NotApplied, false)]
    [InlineData(RefusalReason.Busy, false)]
    [InlineData(RefusalReason.Unfit, true)]
    public void Lag_and_load_postpone_a_check(RefusalReason reason, bool fails) =>
        Assert.Equal(!fails, Verifier.Postpones(new RefusedException(reason, "not now")));

    [Fact]
    public async Task A_postponed_round_is_neither_a_success_nor_a_failure()
    {
        await using var run = new SteppedJob(job => job with
        {
            Round = async Task<string> (stopping) => throw new RoundPostponedException(new IOException(await job.Round(stopping))),
        });
        for (var round = 0; round < 5; round++)
        {
            run.Clock.Advance(JobHost.Patience);
            await run.RoundAsync("not now");
        }

        Assert.Equal(new JobHealth("sky"), Assert.Single(run.Jobs.Health));
    }

    [Fact]
    public async Task Two_jobs_cannot_share_a_name()
    {
        await using var run = new SteppedJob();
        _ = Assert.Throws<ArgumentException>(() => run.Jobs.Start(BackgroundJob.Once("sky", "look again", () => { })));
    }

    /// <summary>A job without pauses, whose rounds end when the test gives their results.</summary>
    private sealed class SteppedJob : IAsyncDisposable
    {
        private readonly CancellationTokenSource _ends = new();
        private readonly Channel<string> _results = Channel.CreateUnbounded<string>();
        private readonly SemaphoreSlim _wake = new(100);
        private int _begun;
        private int _ended;

        public SteppedJob(Func<BackgroundJob, BackgroundJob>? change = null)
        {
            Jobs = new JobHost(Problems.Enqueue, Clock, new RecordedLog(), _ends.Token);
            var job = new BackgroundJob("sky", "check the sky", () => TimeSpan.FromHours(1), NextResultAsync) { Wake = _wake };
            Jobs.Start(change?.Invoke(job) ?? job);
        }

        public FakeTimeProvider Clock { get; } = new();

        public ConcurrentQueue<string> Problems { get; } = [];

        public JobHost Jobs { get; }

        /// <summary>Returns when the next round has begun.</summary>
        public async Task RoundAsync(string result)
        {
            await _results.Writer.WriteAsync(result);
            _ended++;
            await Eventually.HoldsAsync("the next round begins", () => Volatile.Read(ref _begun) > _ended);
        }

        public async ValueTask DisposeAsync()
        {
            await _ends.CancelAsync();
            await Jobs.Stopped.WaitAsync(TimeSpan.FromSeconds(15));
            _ends.Dispose();
            _wake.Dispose();
        }

        private Task<string> NextResultAsync(CancellationToken stopping)
        {
            _ = Interlocked.Increment(ref _begun);
            return _results.Reader.ReadAsync(stopping).AsTask();
        }
    }
}
