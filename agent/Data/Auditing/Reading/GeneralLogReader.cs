using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace MySqlHa.Auditing;

/// <summary>
/// Splits a complete file of MySQL's general log into entries. An entry is "TIME, tab, id, blank, command, tab, text, newline", and the
/// server does not escape the text. So an entry first ends before the next line that begins like one, and the caller can
/// <see cref="Extend"/> it. Only the present entry is in memory.
/// </summary>
internal sealed class GeneralLogReader(Stream file)
{
    /// <summary>A time with its offset, an id of ten digits, and the longest name of a command.</summary>
    private const int LongestHead = 96;

    private byte[] _buffer = new byte[64 * 1024];

    /// <summary>The present entry's place in the buffer. The positions after it are relative to it.</summary>
    private int _start;

    private int _length;
    private int _text;
    private int _firstEnd;
    private int _end;
    private Range _command;
    private bool _hasBegun;
    private bool _isRead;
    private bool _takesLines;

    public uint Connection { get; private set; }

    public ReadOnlySpan<byte> Command => Buffered[_command];

    public ReadOnlySpan<byte> Text => Buffered[_text.._end] is [.. var text, (byte)'\n'] ? text : Buffered[_text.._end];

    /// <summary>The file does not begin with the server's header, or ends within an entry. Known when all is read.</summary>
    public bool IsTorn { get; private set; }

    public int BufferSize => _buffer.Length;

    /// <summary>Null: the line names no real time, so the server did not write it.</summary>
    public DateTimeOffset? At
    {
        get
        {
            Span<char> text = stackalloc char[LongestHead];
            var length = Encoding.ASCII.GetChars(Buffered[..Buffered.IndexOf((byte)'\t')], text);
            const string Format = "yyyy-MM-dd'T'HH:mm:ss.ffffffK";
            return DateTimeOffset.TryParseExact(text[..length], Format, CultureInfo.InvariantCulture, DateTimeStyles.None, out var at)
                ? at.ToUniversalTime()
                : null;
        }
    }

    private ReadOnlySpan<byte> Buffered => _buffer.AsSpan(_start, _length);

    public bool MoveNext()
    {
        if (!_hasBegun)
        {
            _hasBegun = true;
            _end = IsHeadAt(0) ? 0 : NextHead(0);
            IsTorn = Buffered[.._end].IndexOf(" started with:\n"u8) < 0;
        }

        IsTorn |= _end > 0 && Buffered[_end - 1] != '\n';
        _start += _end;
        _length -= _end;
        _end = 0;
        if (!Has(1))
        {
            return false;
        }

        _text = ReadHead(Buffered, out var connection, out _command);
        Connection = connection;
        _firstEnd = _end = NextHead(_text);
        return true;
    }

    /// <summary>Takes what looks like the next entry as more text of this one. False: there is nothing more.</summary>
    public bool Extend()
    {
        if (_takesLines || !Has(_end + 1))
        {
            // Otherwise each of many forged entries with an open quote would be read to the end of the file.
            _takesLines = true;
            return false;
        }

        _end = NextHead(_end);
        return true;
    }

    /// <summary>Undoes each <see cref="Extend"/>.</summary>
    public void Shorten() => _end = _firstEnd;

    /// <summary>Returns the length of an entry's head; 0: the line has none.</summary>
    private static int ReadHead(ReadOnlySpan<byte> line, out uint connection, out Range command)
    {
        (connection, command) = (0, default);
        line = line[..Math.Min(line.Length, LongestHead)];
        var time = "0000-00-00T00:00:00.000000"u8;
        if (!Fits(line, time))
        {
            return 0;
        }

        var zone = line[time.Length..];
        var at = time.Length + (Fits(zone, "Z\t"u8) ? 2 : Fits(zone, "+00:00\t"u8) || Fits(zone, "-00:00\t"u8) ? 7 : 0);
        if (at == time.Length)
        {
            return 0;
        }

        at = line.Length - line[at..].TrimStart((byte)' ').Length;
        if (!Utf8Parser.TryParse(line[at..], out connection, out var digits) || !line[(at + digits)..].StartsWith((byte)' '))
        {
            return 0;
        }

        at += digits + 1;
        var name = line[at..].IndexOfAnyExceptInRange((byte)' ', (byte)'z');
        if (name <= 0 || line[at + name] != '\t')
        {
            return 0;
        }

        command = at..(at + name);
        return at + name + 1;
    }

    /// <summary>A zero in the pattern stands for any digit.</summary>
    private static bool Fits(ReadOnlySpan<byte> line, ReadOnlySpan<byte> pattern)
    {
        for (var at = 0; at < pattern.Length; at++)
        {
            if (at == line.Length || (pattern[at] == '0' ? !char.IsAsciiDigit((char)line[at]) : line[at] != pattern[at]))
            {
                return false;
            }
        }

        return true;
    }

    private bool IsHeadAt(int at)
    {
        _ = Has(at + LongestHead);
        return ReadHead(Buffered[at..], out _, out _) > 0;
    }

    /// <summary>The beginning of the next line with a head, or the end of the file.</summary>
    private int NextHead(int at)
    {
        while (Has(at + 1))
        {
            var newline = Buffered[at..].IndexOf((byte)'\n');
            at = newline < 0 ? _length : at + newline + 1;
            if (newline >= 0 && IsHeadAt(at))
            {
                break;
            }
        }

        return at;
    }

    private bool Has(int count)
    {
        while (_length < count && !_isRead)
        {
            if (_start + _length == _buffer.Length)
            {
                var isMostlyUsed = _length > _buffer.Length / 2;
                var larger = (int)Math.Min(2L * _buffer.Length, Array.MaxLength);
                var room = isMostlyUsed ? GC.AllocateUninitializedArray<byte>(larger) : _buffer;
                Buffered.CopyTo(room);
                _buffer = room;
                _start = 0;
            }

            var read = file.Read(_buffer.AsSpan(_start + _length));
            _length += read;
            _isRead = read == 0;
        }

        return _length >= count;
    }
}
