using System.Diagnostics;
using Xunit;

namespace MySqlHa.Tests.Support;

/// <summary>Waits for a condition, with a deadline that fails the test.</summary>
internal static class Eventually
{
    internal static Task HoldsAsync(string what, Func<bool> condition, double seconds = 60) =>
        HoldsAsync(what, () => Task.FromResult(condition()), seconds);

    /// <param name="every">A longer pause, for a condition that starts a process.</param>
    internal static async Task HoldsAsync(string what, Func<Task<bool>> condition, double seconds = 60, TimeSpan? every = null)
    {
        var since = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            Assert.True(Stopwatch.GetElapsedTime(since).TotalSeconds < seconds, $"not within {seconds} s: {what}");
            await Task.Delay(every ?? TimeSpan.FromMilliseconds(10));
        }
    }
}
