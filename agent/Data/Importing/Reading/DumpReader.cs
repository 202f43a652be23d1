using System.Buffers;
using System.Text;
using MySqlHa.SqlText;

namespace MySqlHa.Importing;

/// <param name="Text">Without its delimiter. It is valid until the next read.</param>
/// <param name="IsComment">A line of comment between statements.</param>
/// <param name="Includes">The path in a <c>source</c> line.</param>
internal readonly record struct Statement(
    Place Place, ReadOnlyMemory<byte> Text, bool IsComment = false, string? Includes = null);

/// <summary>Splits a dump into statements, and holds only one at a time. Throws <see cref="ImportException"/>.</summary>
/// <param name="limit">The longest statement, in bytes.</param>
/// <param name="version">The server's version, like 80402. Comments with code for newer servers or MariaDB become blanks.</param>
internal sealed class DumpReader(Stream stream, DumpFile file, int limit, int version)
{
    /// <summary>Tests whether a character set has pairs, whose second byte can look like a backslash or a backtick.</summary>
    public const byte LeadByte = 0x81;

    private const int MaxDelimiter = 16;

    /// <summary>MySQL's versions in comments have five digits. MariaDB writes 999999 to hide code from all servers.</summary>
    private const int NewestMysql = 99999;

    private static readonly byte[] Specials = [.. "'\"`#-/\0"u8];
    private byte[] _buffer = new byte[1 << 16];
    private byte[] _delimiter = [(byte)';'];
    private SearchValues<byte> _stops = SearchValues.Create([.. Specials, (byte)';']);
    private int _start;
    private int _end;
    private long _line = 1;
    private bool _hasEnded;
    private bool _hasWindowsLines;

    /// <summary>What messages call the file.</summary>
    public string Kind { get; init; } = "dump";

    public Place Place => new(file.Name, _line);

    private Span<byte> Rest => _buffer.AsSpan(_start, _end - _start);

    /// <summary>Null: the file has ended.</summary>
    public Statement? Next(SqlDialect dialect)
    {
        while (At(0) is >= 0 and var first)
        {
            if (first is > 0 and <= ' ' || Has(0, "\uFEFF"u8))
            {
                _ = Take(first <= ' ' ? 1 : "\uFEFF"u8.Length);
            }
            else if (first == '#' || Has(0, "--"u8))
            {
                return new Statement(Place, Take(Find(0, "\n"u8)), IsComment: true);
            }
            else if (Has(0, "/*"u8) && !IsCode(0))
            {
                _ = Take(CommentEnd(0));
            }
            else if (first is 'd' or 'D' && HasCommand("delimiter"u8))
            {
                ChangeDelimiter();
            }
            else if (first is 's' or 'S' or '\\' && (HasCommand("source"u8) || HasCommand(@"\."u8)))
            {
                return ReadInclude();
            }
            else
            {
                var length = StatementEnd(dialect);
                if (length > limit)
                {
                    throw TooLong();
                }

                return new Statement(Place, Take(length + _delimiter.Length)[..length]);
            }
        }

        return null;
    }

    private bool HasCommand(ReadOnlySpan<byte> name) =>
        At(name.Length) is ' ' or '\t' && Ascii.EqualsIgnoreCase(Rest[..name.Length], name);

    /// <summary>The path ends with its line, or at a delimiter.</summary>
    private Statement ReadInclude()
    {
        var length = Find(0, "\n"u8);
        var delimiter = Rest[..length].IndexOf(_delimiter);
        var command = Encoding.UTF8.GetString(Take(delimiter > 0 ? delimiter : length).Span);
        RequireOneLine(command, "source");
        var path = command.Split([' ', '\t'], 2)[^1].Trim();
        return new Statement(Place, default, Includes: path);
    }

    private void RequireOneLine(string command, string name)
    {
        if (command.AsSpan().TrimEnd().Contains('\r'))
        {
            throw new ImportException(
                Place,
                $"a '{name}' line ends with CR alone, so it hides the lines that follow; use LF or CRLF");
        }
    }

    private void ChangeDelimiter()
    {
        var command = Encoding.Latin1.GetString(Take(Find(0, "\n"u8)).Span);
        RequireOneLine(command, "DELIMITER");
        var words = command.Split([' ', '\t', '\r'], 3, StringSplitOptions.RemoveEmptyEntries);
        var delimiter = words is [_, var word, ..] ? word.Trim('\'', '"', '`') : "";
        if (delimiter.Length is 0 or > MaxDelimiter)
        {
            throw At(0) < 0
                ? CutOff("a delimiter is missing")
                : new ImportException(
                    Place, $"a delimiter has 1 to {MaxDelimiter} characters, and this one has {delimiter.Length}; correct the line");
        }

        _delimiter = Encoding.Latin1.GetBytes(delimiter);
        _stops = SearchValues.Create([.. Specials, _delimiter[0]]);
    }

    private int StatementEnd(SqlDialect dialect)
    {
        // mydumper sets no delimiter. It writes a blank after each semicolon that ends a line within a routine.
        var hasPairs = dialect.BeginsPair(LeadByte);
        var endsWithLine = file.Schema is not null && _delimiter is [(byte)';'];
        for (var at = 0; ;)
        {
            at = hasPairs ? at : Advance(at, Rest[at..].IndexOfAny(_stops));
            var c = At(at);
            var isDelimiter = c == _delimiter[0] && Has(at, _delimiter);
            if (isDelimiter && (!endsWithLine || At(at + 1) is '\n' or < 0 || EndsWindowsLine(at)))
            {
                return at;
            }

            at = c switch
            {
                < 0 => throw CutOff($"this statement has no '{Encoding.Latin1.GetString(_delimiter)}' at its end"),
                0 => throw new ImportException(
                    Place,
                    $"this is not SQL, or it is damaged: it has a zero byte; pass an intact {Kind}"),
                '\'' or '"' or '`' => QuoteEnd(at, dialect, hasPairs),
                '#' => Find(at, "\n"u8),
                '-' when At(at + 1) == '-' && At(at + 2) <= ' ' => Find(at, "\n"u8),
                '/' when At(at + 1) == '*' && !IsCode(at) => CommentEnd(at),
                _ => at + (hasPairs && IsPair(at, dialect) ? 2 : 1),
            };
        }
    }

    /// <summary>If only a routine's body has CRLF, the line before the statement does not.</summary>
    private bool EndsWindowsLine(int at) => At(at + 1) == '\r' && (_line == 1 || _hasWindowsLines);

    private int QuoteEnd(int at, SqlDialect dialect, bool hasPairs)
    {
        var quote = Rest[at++];
        var escape = dialect.Escapes(quote) ? (byte)'\\' : quote;
        while (true)
        {
            at = hasPairs ? at : Advance(at, Rest[at..].IndexOfAny(quote, escape));
            var c = At(at);
            if (c == quote)
            {
                return at + 1;
            }

            if (At(at + 1) < 0)
            {
                throw CutOff("a quote in this statement is not closed");
            }

            at += c == escape || IsPair(at, dialect) ? 2 : 1;
        }
    }

    private bool IsPair(int at, SqlDialect dialect) =>
        dialect.BeginsPair(Rest[at]) && At(at + 1) >= 0x40;

    private int CommentEnd(int at)
    {
        var end = Find(at + 2, "*/"u8) + 2;
        if (end > Rest.Length)
        {
            throw CutOff("a comment is not closed");
        }

        if (Rest[at + 2] == '!')
        {
            foreach (ref var c in Rest[at..end])
            {
                c = c == '\n' ? c : (byte)' ';
            }
        }

        return end;
    }

    private bool IsCode(int at)
    {
        var needed = 0;
        for (var digit = at + 3; digit < at + 9 && At(digit) is >= '0' and <= '9'; digit++)
        {
            needed = (needed * 10) + At(digit) - '0';
        }

        return At(at + 2) == '!' && needed <= Math.Min(version, NewestMysql);
    }

    private int Advance(int at, int found) => found < 0 ? Rest.Length : at + found;

    /// <summary>Returns the next position of the text, or the end of the file.</summary>
    private int Find(int at, ReadOnlySpan<byte> text)
    {
        while (At(at) >= 0 && !Has(at, text))
        {
            at = Advance(at + 1, Rest[(at + 1)..].IndexOf(text[0]));
        }

        return at;
    }

    private bool Has(int at, ReadOnlySpan<byte> text) =>
        At(at) == text[0] && At(at + text.Length - 1) >= 0 && Rest[at..].StartsWith(text);

    /// <summary>The byte at a position in the current statement; -1: the file ends before it.</summary>
    private int At(int at) => _start + at < _end || Fill(at) ? _buffer[_start + at] : -1;

    private bool Fill(int at)
    {
        while (_start + at >= _end && !_hasEnded)
        {
            if (_end == _buffer.Length)
            {
                MakeRoom(at);
            }

            try
            {
                var count = stream.Read(_buffer, _end, _buffer.Length - _end);
                _end += count;
                _hasEnded = count == 0;
            }
            catch (Exception e) when (DumpFile.IsUnreadable(e))
            {
                throw DumpFile.Unreadable(Place, e);
            }
        }

        return _start + at < _end;
    }

    /// <summary>Moves the current statement to the front of the buffer, or into a larger one.</summary>
    private void MakeRoom(int needed)
    {
        if (needed > limit + MaxDelimiter)
        {
            throw TooLong();
        }

        var larger = Math.Min(2L * _buffer.Length, limit + (2L * MaxDelimiter));
        var next = _start > 0 ? _buffer : new byte[larger];
        Rest.CopyTo(next);
        _buffer = next;
        _end -= _start;
        _start = 0;
    }

    private ReadOnlyMemory<byte> Take(int count)
    {
        var taken = _buffer.AsMemory(_start, count);
        _hasWindowsLines |= taken.Span is [(byte)'\r'];
        _start += count;
        _line += taken.Span.Count((byte)'\n');
        return taken;
    }

    private ImportException CutOff(string why) =>
        new(Place, $"the {Kind} is cut off: {why}; copy or make it again, or complete it");

    private ImportException TooLong() => new(
        Place,
        $"this statement is longer than the {limit} bytes that the server accepts; run 'mysqlha config set max_allowed_packet=1G'");
}
