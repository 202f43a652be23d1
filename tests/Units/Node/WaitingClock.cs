using Microsoft.Extensions.Time.Testing;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Units;

/// <summary>Fake time for code that sets its timers in another thread. An advance that came before the timer would be lost.</summary>
internal sealed class WaitingClock : FakeTimeProvider
{
    private int _timers;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        _ = Interlocked.Increment(ref _timers);
        return timer;
    }

    /// <summary>Advances once, after the first timer was set.</summary>
    public async Task AdvanceAfterTimerAsync(TimeSpan time)
    {
        await Eventually.HoldsAsync("a timer is set", () => Volatile.Read(ref _timers) > 0);
        Advance(time);
    }

    /// <summary>For code that pauses again and again: advances by a step before each look at the condition.</summary>
    public Task RunUntilAsync(string what, TimeSpan step, Func<Task<bool>> condition, double seconds) => Eventually.HoldsAsync(
        what,
        () =>
        {
            Advance(step);
            return condition();
        },
        seconds);

    public Task RunUntilAsync(string what, TimeSpan step, Func<bool> condition, double seconds) =>
        RunUntilAsync(what, step, () => Task.FromResult(condition()), seconds);
}
