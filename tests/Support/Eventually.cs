using System.Diagnostics;
using Xunit;

namespace MySqlHa.Tests.Support;

/// <summary>The one way in which tests wait for a condition. A missed deadline fails the test with what was last seen.</summary>
internal static class Eventually
{
    private const double UsualSeconds = 60;
    private static readonly TimeSpan UsualPause = TimeSpan.FromMilliseconds(10);

    internal static Task HoldsAsync(string what, Func<bool> condition, double seconds = UsualSeconds, TimeSpan? every = null) =>
        HoldsAsync(what, () => Task.FromResult(condition()), seconds, every);

    /// <param name="every">A longer pause, for a condition that starts a process.</param>
    /// <param name="tolerates">The exceptions that mean "not yet". Any other ends the wait at once.</param>
    /// <param name="explain">Adds to a failure what helps to understand it, such as logs.</param>
    internal static async Task HoldsAsync(
        string what, Func<Task<bool>> condition, double seconds = UsualSeconds, TimeSpan? every = null,
        Func<Exception, bool>? tolerates = null, Func<Task<string>>? explain = null)
    {
        var lastError = "";
        if (!await HoldsInTimeAsync(HoldsNowAsync, seconds, every))
        {
            var explanation = explain is null ? "" : await explain();
            Assert.Fail($"not within {seconds} s: {what}{lastError}\n{explanation}".TrimEnd());
        }

        async Task<bool> HoldsNowAsync()
        {
            try
            {
                return await condition();
            }
            catch (Exception e) when (tolerates is not null && tolerates(e))
            {
                lastError = $"; the last error: {e.Message}";
                return false;
            }
        }
    }

    /// <summary>Reads a value again and again, and returns the first that is accepted.</summary>
    /// <param name="show">Describes the last value in a failure; by default, the value describes itself.</param>
    internal static async Task<T> ReadAsync<T>(
        string what, Func<Task<T>> read, Func<T, bool> accepts, double seconds = UsualSeconds, TimeSpan? every = null,
        Func<T, string>? show = null, Func<Exception, bool>? tolerates = null, Func<Task<string>>? explain = null)
    {
        T value = default!;
        var wasRead = false;
        await HoldsAsync(what, IsAcceptedAsync, seconds, every, tolerates, ExplainAsync);
        return value;

        async Task<bool> IsAcceptedAsync()
        {
            value = await read();
            wasRead = true;
            return accepts(value);
        }

        async Task<string> ExplainAsync()
        {
            var seen = wasRead ? show?.Invoke(value) ?? $"last seen: {value}" : "nothing could be read";
            return explain is null ? seen : $"{seen}\n{await explain()}";
        }
    }

    /// <summary>For a wait whose missed deadline is no failure by itself.</summary>
    internal static async Task<bool> HoldsInTimeAsync(Func<Task<bool>> condition, double seconds, TimeSpan? every = null)
    {
        var since = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            if (Stopwatch.GetElapsedTime(since).TotalSeconds >= seconds)
            {
                return false;
            }

            await Task.Delay(every ?? UsualPause);
        }

        return true;
    }
}
