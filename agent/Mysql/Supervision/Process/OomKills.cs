using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>
/// Tells whether the kernel has just killed a process for lack of memory, of the machine or of a control group. Only its log names the
/// process, and the agent may not read that. Thread-safe.
/// </summary>
/// <param name="root">Where /proc is: another one for tests.</param>
public sealed class OomKills(string root = "/")
{
    /// <summary>How often <see cref="Look"/> has to be called, so that an old kill is not taken for a new one.</summary>
    public static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    /// <summary>The kernel counts before it sends the signal, so a look may fall between the count and the death.</summary>
    private static readonly TimeSpan Recent = 2 * Every;

    private readonly Lock _lock = new();
    private long? _count;
    private Instant? _roseAt;

    public void Look(Instant now)
    {
        lock (_lock)
        {
            var count = ReadCount();
            if (count > _count)
            {
                _roseAt = now;
            }

            _count = count;
        }
    }

    /// <summary>Whether a process that has just ended, and that the agent has not killed, was probably the victim.</summary>
    public bool Explain(ExitReport exit, Instant now)
    {
        const int Sigkill = 9;
        // The signal of an adopted process is unknown.
        var mayBeKilled = exit is { ExitCode: null, Signal: null or Sigkill };
        lock (_lock)
        {
            Look(now);
            return mayBeKilled && now - _roseAt <= Recent;
        }
    }

    /// <summary>Null: unknown.</summary>
    private long? ReadCount()
    {
        const string Field = "oom_kill ";
        try
        {
            var lines = File.ReadLines(Path.Combine(root, "proc/vmstat"));
            var line = lines.FirstOrDefault(one => one.StartsWith(Field, StringComparison.Ordinal));
            return long.TryParse(line?[Field.Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
