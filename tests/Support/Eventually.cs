using System.Diagnostics;
using Xunit;

namespace MySqlHa.Tests.Support;

/// <summary>The one way in which tests wait for a condition. A missed deadline fails the test with what was last seen.</summary>
internal static class Eventually
{
    private const double UsualSeconds = 60;
    private static readonly TimeSpan UsualPause = TimeSpan.FromMilliseconds(10);

    internal static Task HoldsAsync(string what, Func<bool> condition, double seconds = UsualSeconds) =>
        HoldsAsync(what, () => Task.FromResult(condition()), seconds);

    /// <param name="every">A longer pause, for a condition that starts a process.</param>
    internal static Task HoldsAsync(string what, Func<Task<bool>> condition, double seconds = UsualSeconds, TimeSpan? every = null) =>
        ReadAsync(what, condition, holds => holds, seconds, every, show: _ => "");

    /// <summary>Reads a value again and again, and returns the first that is accepted.</summary>
    /// <param name="show">Describes the last value in a failure; by default, the value describes itself.</param>
    internal static async Task<T> ReadAsync<T>(
        string what, Func<Task<T>> read, Func<T, bool> accepts, double seconds = UsualSeconds, TimeSpan? every = null,
        Func<T, string>? show = null)
    {
        var since = Stopwatch.GetTimestamp();
        var value = await read();
        while (!accepts(value))
        {
            if (Stopwatch.GetElapsedTime(since).TotalSeconds >= seconds)
            {
                var seen = show is null ? $"last seen: {value}" : show(value);
                Assert.Fail($"not within {seconds} s: {what}\n{seen}".TrimEnd());
            }

            await Task.Delay(every ?? UsualPause);
            value = await read();
        }

        return value;
    }
}
