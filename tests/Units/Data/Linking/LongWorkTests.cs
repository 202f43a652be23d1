using MySqlHa.Linking;
using Xunit;

namespace MySqlHa.Tests.Units.Linking;

public sealed class LongWorkTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    private readonly TaskCompletionSource _finish = new();
    private int _runs;

    private static CancellationToken Life => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Work_goes_on_while_it_is_asked_for_and_gives_its_result_once()
    {
        var work = new LongWork<int>(Moment, Life);
        for (var request = 0; request < 10; request++)
        {
            _ = await Assert.ThrowsAsync<UnfinishedException>(() => work.JoinAsync("source", CountAsync));
        }

        _finish.SetResult();

        Assert.Equal(1, await ResultAsync(work));
        Assert.Equal(2, await ResultAsync(work));
    }

    [Fact]
    public async Task Work_that_nobody_asks_for_is_cancelled()
    {
        var work = new LongWork<int>(Moment, Life) { Forgotten = TimeSpan.FromSeconds(1) };
        var ended = new TaskCompletionSource<bool>();

        _ = await Assert.ThrowsAsync<UnfinishedException>(() => work.JoinAsync("source", async (_, stop) =>
        {
            await Task.Delay(TimeSpan.FromMinutes(1), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            ended.SetResult(stop.IsCancellationRequested);
            return 0;
        }));

        Assert.True(await ended.Task);
    }

    private async Task<int> ResultAsync(LongWork<int> work)
    {
        while (true)
        {
            try
            {
                return await work.JoinAsync("source", CountAsync);
            }
            catch (UnfinishedException)
            {
                Life.ThrowIfCancellationRequested();
            }
        }
    }

    private async Task<int> CountAsync(Action<string> begin, CancellationToken stop)
    {
        var run = Interlocked.Increment(ref _runs);
        await _finish.Task.WaitAsync(stop);
        return run;
    }
}
