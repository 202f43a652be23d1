using System.Globalization;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// Keeps a copy of the agent's log for reports, because the agent cannot read what it has written to journald or a console. A caller never
/// waits for the disk: lines that the disk does not take are missing in the copy.
/// </summary>
public sealed class RecentLog : ILoggerProvider, ILogger
{
    private const long Longest = 2 << 20;
    private const int MostWaiting = 2_000;
    private static readonly TimeSpan LastWrite = TimeSpan.FromSeconds(0.5);

    private readonly Channel<Entry> _waiting = Channel.CreateBounded<Entry>(MostWaiting);
    private readonly string _path;
    private readonly Task _writing;

    public RecentLog(AgentOptions options)
        : this(PathOf(options))
    {
    }

    internal RecentLog(string path)
    {
        _path = path;
        _writing = WriteAsync();
    }

    internal static string PathOf(AgentOptions options) => Path.Combine(options.StateDirectory, "agent.log");

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _waiting.Writer.TryWrite(new Entry(DateTimeOffset.UtcNow, logLevel, eventId.Id, formatter(state, exception), exception));

    public void Dispose()
    {
        _ = _waiting.Writer.TryComplete();
        _ = _writing.Wait(LastWrite);
    }

    private async Task WriteAsync()
    {
        while (await _waiting.Reader.WaitToReadAsync())
        {
            var lines = new List<string>();
            while (lines.Count < MostWaiting && _waiting.Reader.TryRead(out var entry))
            {
                lines.AddRange(entry.Lines());
            }

            try
            {
                ErrorLogJob.Rotate(_path, Longest, () => { });
                await File.AppendAllLinesAsync(_path, lines);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The disk is full, or the agent has not made its directory yet. The log itself has these lines.
            }
        }
    }

    private sealed record Entry(DateTimeOffset At, LogLevel Level, int Id, string Text, Exception? Exception)
    {
        /// <summary>Of an exception only type and stack are kept, because its message may be anybody's.</summary>
        public IEnumerable<string> Lines() =>
        [
            string.Create(CultureInfo.InvariantCulture, $"{At.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff}Z {Level} {Id} {Shareable.Line(Text)}"),
            .. Exception is { } thrown ? [$"{thrown.GetType()}{Environment.NewLine}{thrown.StackTrace}"] : (string[])[],
        ];
    }
}
