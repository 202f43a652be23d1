using System.Buffers;
using System.Text.Unicode;
using MySqlHa.SqlText;

namespace MySqlHa.Auditing;

/// <summary>
/// Follows the quotes and comments of a growing text as a server with one dialect does. <see cref="SqlLexer"/> cannot go on where it
/// stopped, and accepts what a server refuses.
/// </summary>
internal sealed class QuoteScanner(SqlDialect dialect)
{
    private const byte InCode = 0;
    private const byte InComment = (byte)'*';

    private static readonly SearchValues<byte> Ordinary = SearchValues.Create(
        "\t\n\v\f\r !%&()+,.0123456789:;<=>?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[]^_abcdefghijklmnopqrstuvwxyz{|}~"u8);

    private int _at;

    /// <summary>One of the constants, or the open quote.</summary>
    private byte _within;

    private bool _inVersionedComment;

    /// <summary>A statement could end here.</summary>
    public bool IsClosed => _within == InCode && !IsInvalid;

    /// <summary>Outside of quotes is a byte that no statement has there.</summary>
    public bool IsInvalid { get; private set; }

    /// <summary>The first place that servers may read in a way which this class does not follow; null: there is none.</summary>
    public int? OddAt { get; private set; }

    /// <summary>Equal for dialects in which the quotes end at the same places.</summary>
    public long Course { get; private set; }

    /// <param name="text">It begins with the text of the call before. A newline follows it in the log.</param>
    public void Scan(ReadOnlySpan<byte> text)
    {
        while (_at < text.Length && !IsInvalid)
        {
            var rest = text[_at..];
            _at += _within switch
            {
                InCode => rest.IndexOfAnyExcept(Ordinary) switch
                {
                    < 0 => rest.Length,
                    0 => Special(rest, _at > 0 ? text[_at - 1] : (byte)' '),
                    var ordinary => ordinary,
                },
                InComment => Comment(rest),
                _ => Quoted(rest),
            };
        }
    }

    private static bool IsLetter(byte c) => char.IsAsciiLetterOrDigit((char)c) || (char)c is '_' or '$' or >= '\x80';

    /// <summary>Like the next methods, it returns how many bytes it has read.</summary>
    private int Special(ReadOnlySpan<byte> rest, byte before)
    {
        switch (rest)
        {
            case [(byte)'\'' or (byte)'"' or (byte)'`', ..]:
                _within = rest[0];
                return 1;
            case [(byte)'#', ..] or [(byte)'-', (byte)'-'] or [(byte)'-', (byte)'-', <= (byte)' ' or 0x7f, ..]:
                return rest.IndexOf((byte)'\n') is >= 0 and var line ? line : rest.Length;
            case [(byte)'/', (byte)'*', (byte)'!', ..]:
                _inVersionedComment = true;
                return 3;
            case [(byte)'/', (byte)'*', ..]:
                // The server logs a comment for later versions like this one: without its '!', and with brackets around an inner comment.
                _within = InComment;
                return 2;
            case [(byte)'*', (byte)'/', ..] when _inVersionedComment:
                _inVersionedComment = false;
                return 2;
            case [(byte)'$', ..]:
                NoteOdd(!IsLetter(before)); // it may begin a text in dollar quotes
                return 1;
            case [>= 0x80, ..] when dialect.IsUtf8:
                var run = rest.IndexOfAnyInRange((byte)0, (byte)0x7f) is >= 0 and var end ? end : rest.Length;
                NoteOdd(!Utf8.IsValid(rest[..run])); // latin1 has a blank among these bytes
                return run;
            default:
                IsInvalid = rest[0] is (byte)'\\' or < (byte)' ' or 0x7f && rest is not [0];
                return LengthOfCharacter(rest);
        }
    }

    private int Comment(ReadOnlySpan<byte> rest)
    {
        var end = rest.IndexOf("*/"u8);
        _within = end < 0 ? InComment : InCode;
        return end < 0 ? rest.Length : end + 2;
    }

    /// <summary>A doubled quote counts as the end of one text and the beginning of the next.</summary>
    private int Quoted(ReadOnlySpan<byte> rest)
    {
        var escapes = dialect.Escapes(_within);
        var next = escapes ? rest.IndexOfAny(_within, (byte)'\\') : rest.IndexOf(_within);
        if (next < 0)
        {
            return rest.Length;
        }

        // Only the bytes above ASCII that come directly before it decide whether it is the second half of a character.
        var at = dialect.IsUtf8 ? next : rest[..next].LastIndexOfAnyInRange((byte)0, (byte)0x7f) + 1;
        while (at < next)
        {
            at += LengthOfCharacter(rest[at..]);
        }

        if (at > next)
        {
            return at;
        }

        if (rest[next] != _within)
        {
            return next + 2;
        }

        _within = InCode;
        Course = (Course * 1_000_003) + _at + next;
        return next + 1;
    }

    private int LengthOfCharacter(ReadOnlySpan<byte> rest)
    {
        var isPair = rest is [var first, >= 0x40 and not 0x7f and var second, ..] && dialect.CharacterSet switch
        {
            "gbk" => first is > 0x80 and < 0xff && second < 0xff,
            "big5" => first is >= 0xa1 and <= 0xf9 && second is < 0x7f or (>= 0xa1 and < 0xff),
            "sjis" => first is (> 0x80 and < 0xa0) or (>= 0xe0 and <= 0xfc) && second <= 0xfc,
            _ => false,
        };
        return isPair ? 2 : 1;
    }

    private void NoteOdd(bool isOdd) => OddAt ??= isOdd ? _at : null;
}
