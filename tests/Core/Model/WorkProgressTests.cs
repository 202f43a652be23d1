using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Core.Model;

public sealed class WorkProgressTests
{
    private const int Day = 24 * 60 * 60;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(true, 0L, false, null)] // rows are applied
    [InlineData(false, 1L << 20, false, null)] // sort files are merged
    [InlineData(false, 2000L, false, null)] // on a very slow disk
    [InlineData(false, 0L, false, 61)] // it waits for a lock
    [InlineData(false, 200L, false, 61)] // and logs a warning each second
    [InlineData(false, 0L, true, 3601)] // an endless loop, or a dead disk
    [InlineData(false, null, true, null)] // without the kernel's counters, being busy is the only sign
    [InlineData(false, null, false, 61)]
    public void Work_stalls_only_without_a_result(bool countersMove, long? bytesPerSecond, bool isBusy, int? stallsAfter)
    {
        var progress = new WorkProgress();
        for (var second = 0; second <= Day; second++)
        {
            var counters = countersMove ? $"{second}" : "0";
            progress = progress.After(TimeSpan.FromSeconds(1), counters, new ProcessWork(bytesPerSecond * second, isBusy));
            if (progress.HasStalled(Patience))
            {
                Assert.Equal(stallsAfter, second);
                return;
            }
        }

        Assert.Null(stallsAfter);
    }

    [Fact]
    public void A_missing_answer_is_no_progress()
    {
        var idle = new ProcessWork(0, IsBusy: false);
        var progress = new WorkProgress().After(TimeSpan.Zero, "1", idle).After(Patience, null, idle).After(Patience, "1", idle);

        Assert.True(progress.HasStalled(Patience));
    }
}
