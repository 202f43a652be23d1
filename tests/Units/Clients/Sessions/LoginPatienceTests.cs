using Microsoft.Extensions.Time.Testing;
using MySqlHa.Sessions;
using Xunit;

namespace MySqlHa.Tests.Units.Sessions;

public sealed class LoginPatienceTests
{
    [Theory]
    [InlineData(0, 10)]
    [InlineData(200, 20)]
    [InlineData(1000, 60)]
    [InlineData(9000, 60)]
    public Task A_silent_client_gets_more_time_in_a_crowd_up_to_a_minute(int others, int seconds) => Task.Run(
        () =>
        {
            var clock = new FakeTimeProvider();
            var patience = new LoginPatience(clock);
            var turn = new TaskCompletionSource();
            var isAborted = false;
            _ = patience.LimitAsync(new TaskCompletionSource<int>().Task, () => isAborted = true);
            for (var i = 0; i < others; i++)
            {
                _ = patience.WaitAsync(turn.Task);
            }

            var waited = 0;
            for (; !isAborted && waited < 100; waited++)
            {
                clock.Advance(TimeSpan.FromSeconds(1));
            }

            Assert.Equal(seconds, waited);
        },
        TestContext.Current.CancellationToken);

    [Fact]
    public async Task A_step_that_ends_in_time_keeps_its_result_or_failure()
    {
        var patience = new LoginPatience(new FakeTimeProvider());
        Assert.Equal(7, await patience.LimitAsync(Task.FromResult(7), () => Assert.Fail("aborted")));
        _ = await Assert.ThrowsAsync<IOException>(
            () => patience.LimitAsync(Task.FromException<int>(new IOException()), () => Assert.Fail("aborted")));
    }
}
