using System.Collections.Concurrent;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Transport;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>Background checks must continue after an error, because nothing else would detect a full disk.</summary>
public sealed class WatchingTests
{
    private const long MiB = 1 << 20;

    [Theory]
    [InlineData(200, 1003, 197)]
    [InlineData(200, 1199, 201)]
    [InlineData(500, 1503, 497)]
    [InlineData(5000, 1400, 4600)]
    public void Pauses_end_at_common_moments(int every, long now, int expected) =>
        Assert.Equal(TimeSpan.FromMilliseconds(expected), Watching.Aligned(TimeSpan.FromMilliseconds(every), now));

    [Fact]
    public async Task A_failed_check_is_logged_once_per_reason_and_checking_continues()
    {
        var log = new RecordedLog();
        using var ends = new CancellationTokenSource();
        var checks = 0;
        var watching = Watching.UntilCancelledAsync("the sky", TimeSpan.FromMilliseconds(1), Check, log, ends.Token);
        await Eventually.HoldsAsync("the checks continue", () => Volatile.Read(ref checks) > 6);
        await ends.CancelAsync();
        await watching.WaitAsync(TimeSpan.FromSeconds(15));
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
        var watching = new DiskWatch("/srv", _ => new DiskSpace(Free(), 1000 * MiB), new DiskReserve("/srv", log), inputs.Enqueue)
            .RunAsync(log, ends.Token);
        await Eventually.HoldsAsync(
            "the full disk and its recovery are reported", () => inputs.OfType<DiskNoted>().Count() == 2, seconds: 30);
        await ends.CancelAsync();
        await watching.WaitAsync(TimeSpan.FromSeconds(15));
        Assert.Equal(["the disk of /srv is full (20 MiB free)", ""], inputs.OfType<DiskNoted>().Select(t => t.Problem));
        Assert.Equal("the disk of /srv has 100 of 1000 MiB free", inputs.OfType<RoomNoted>().First().Sentence);
        Assert.Equal(2, log.Lines.Count);

        long Free() => !free.TryDequeue(out var now) ? 64 * MiB : now >= 0 ? now : throw new IOException("Input/output error");
    }
}
