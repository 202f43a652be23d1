using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>
/// A program that takes orders until it is stopped. It prints the number of each order whose commit was confirmed, and <c>error NUMBER
/// TEXT</c> for each error that its driver raised.
/// </summary>
internal sealed class WritingProgram : IAsyncDisposable
{
    private readonly Process _process;
    private readonly Task _reading;
    private readonly ConcurrentQueue<string> _errors = new();
    private readonly ConcurrentQueue<string> _others = new();
    private long _last;

    /// <param name="shop">The name that marks this program's rows.</param>
    public WritingProgram(Terminal terminal, string shop, string command)
    {
        (Shop, _process) = (shop, terminal.Start($"exec {command}"));
        _reading = Task.WhenAll(ReadOutputAsync(), ReadErrorsAsync());
    }

    public string Shop { get; }

    /// <summary>The last confirmed order. All earlier ones are committed too.</summary>
    public long Last => Interlocked.Read(ref _last);

    /// <summary>The driver's errors, each with a number or name, and a text.</summary>
    public IEnumerable<(string Number, string Text)> Errors => _errors.Select(e => e.Split(' ', 3)).Select(e => (e[1], e[^1]));

    /// <summary>Waits until this many more orders are committed.</summary>
    public async Task WaitForMoreAsync(int orders, double within)
    {
        var goal = Last + orders;
        _ = await Eventually.HoldsInTimeAsync(
            () => Task.FromResult(Last >= goal || _process.HasExited), within, every: TimeSpan.FromMilliseconds(20));
        var state = _process.HasExited ? "has ended" : $"has run for {within} s";
        Assert.True(Last >= goal, $"{Shop} {state}, and is at order {Last} instead of {goal}: {RecentOutput()}");
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        await _reading;
        _process.Dispose();
    }

    private string RecentOutput() => string.Join('\n', _errors.Concat(_others).TakeLast(20));

    private async Task ReadOutputAsync()
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (long.TryParse(line, CultureInfo.InvariantCulture, out var number))
            {
                _ = Interlocked.Exchange(ref _last, number);
            }
            else
            {
                _others.Enqueue(line);
            }
        }
    }

    private async Task ReadErrorsAsync()
    {
        while (await _process.StandardError.ReadLineAsync() is { } line)
        {
            (line.StartsWith("error ", StringComparison.Ordinal) ? _errors : _others).Enqueue(line);
        }
    }
}
