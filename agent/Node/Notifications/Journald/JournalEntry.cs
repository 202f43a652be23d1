using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;

namespace MySqlHa.Notifications;

/// <summary>
/// An entry in journald's format: <c>FIELD=value</c> and a line feed. If the value itself has line feeds: the field, a line feed, the
/// value's length in eight bytes, the value, a line feed.
/// </summary>
internal sealed class JournalEntry
{
    /// <summary>In bytes; longer values are cut, because a datagram has to fit into the socket's buffer.</summary>
    public const int LongestValue = 48 * 1024;

    /// <summary>The first three quarters of every MESSAGE_ID; the rest is the event id. It never changes.</summary>
    private const string MessageIds = "b7c1d9f04a6e4d2c9a35e8f1";

    private readonly ArrayBufferWriter<byte> _bytes = new(512);

    public ReadOnlySpan<byte> Bytes => _bytes.WrittenSpan;

    /// <summary>
    /// Builds an entry with the message, its level and event id, and all values of the log call, each as a field with its name in capitals.
    /// </summary>
    public static JournalEntry Of(
        LogLevel level, EventId id, string text, Exception? exception, IReadOnlyList<KeyValuePair<string, object?>>? values)
    {
        var entry = new JournalEntry();
        entry.Add("MESSAGE", text);
        entry.Add("PRIORITY", Priority(level));
        entry.Add("SYSLOG_IDENTIFIER", "mysqlha");
        entry.Add("MESSAGE_ID", string.Create(CultureInfo.InvariantCulture, $"{MessageIds}{id.Id:x8}"));
        entry.Add("EVENT_ID", id.Id.ToString(CultureInfo.InvariantCulture));
        foreach (var (name, value) in values ?? [])
        {
            var shown = Convert.ToString(value, CultureInfo.InvariantCulture);
            // Zero and empty mean that there is no such value, and nobody searches for "EPOCH=0".
            if (FieldOf(name) is { } field && shown is { Length: > 0 } and not "0")
            {
                entry.Add(field, shown);
            }
        }

        if (exception is not null)
        {
            entry.Add("EXCEPTION", exception.ToString());
        }

        return entry;
    }

    /// <summary>The levels of sd-daemon: 2 critical, 3 error, 4 warning, 6 informational, 7 debug.</summary>
    public static string Priority(LogLevel level) => level switch
    {
        LogLevel.Critical => "2",
        LogLevel.Error => "3",
        LogLevel.Warning => "4",
        LogLevel.Information => "6",
        _ => "7",
    };

    /// <summary>Null: journald would reject the name, or the entry already has this field.</summary>
    private static string? FieldOf(string name)
    {
        var field = name.ToUpperInvariant();
        var good = field.Length is > 0 and <= 64 && char.IsAsciiLetterUpper(field[0])
            && field.All(c => char.IsAsciiLetterUpper(c) || char.IsAsciiDigit(c) || c == '_');
        return good && field is not ("MESSAGE" or "PRIORITY" or "SYSLOG_IDENTIFIER" or "MESSAGE_ID" or "EVENT_ID" or "TEXT") ? field : null;
    }

    private void Add(string field, string value)
    {
        var bytes = Encoding.UTF8.GetBytes(value);
        var taken = bytes.Length > LongestValue ? [.. bytes.AsSpan(0, LongestValue), .. "…"u8] : bytes;
        _bytes.Write(Encoding.ASCII.GetBytes(field));
        if (taken.AsSpan().Contains((byte)'\n'))
        {
            Span<byte> length = stackalloc byte[9];
            length[0] = (byte)'\n';
            BinaryPrimitives.WriteUInt64LittleEndian(length[1..], (ulong)taken.Length);
            _bytes.Write(length);
        }
        else
        {
            _bytes.Write("="u8);
        }

        _bytes.Write(taken);
        _bytes.Write("\n"u8);
    }
}
