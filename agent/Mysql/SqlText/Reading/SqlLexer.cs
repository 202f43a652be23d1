using System.Text;
using MySqlHa.Model;

namespace MySqlHa.SqlText;

public enum SqlToken
{
    End,

    /// <summary>A keyword, a name or a number.</summary>
    Word,

    /// <summary>A string or a name in any kind of quotes.</summary>
    Quoted,
    UserVariable,

    /// <summary>One character, <c>:=</c> or <c>@@</c>.</summary>
    Symbol,
}

/// <summary>The settings of a session that decide where a quoted text ends.</summary>
public readonly record struct SqlDialect(bool NoBackslashEscapes = false, bool AnsiQuotes = false, string CharacterSet = "")
{
    /// <summary>Stands for a character of a character set that <see cref="Decode"/> does not know.</summary>
    public const char Undecoded = '\uFFFD';

    public bool IsUtf8 => CharacterSet is "" or "utf8" or "utf8mb3" or "utf8mb4" or "binary";

    /// <summary>The meaning of a byte after a backslash.</summary>
    public static byte Unescaped(byte letter) => "0bnrtZ"u8.IndexOf(letter) is >= 0 and var at ? "\0\b\n\r\t\x1a"u8[at] : letter;

    public string Decode(ReadOnlySpan<byte> sql)
    {
        if (IsUtf8)
        {
            return Encoding.UTF8.GetString(sql);
        }

        var text = new StringBuilder(sql.Length);
        for (var at = 0; at < sql.Length; at += BeginsPair(sql[at]) ? 2 : 1)
        {
            var isKnown = sql[at] < 0x80 || (CharacterSet == "latin1" && sql[at] >= 0xa0);
            _ = text.Append(isKnown ? (char)sql[at] : Undecoded);
        }

        return text.ToString();
    }

    public SqlDialect WithMode(string sqlMode) => this with
    {
        NoBackslashEscapes = sqlMode.Contains("NO_BACKSLASH_ESCAPES", StringComparison.Ordinal),
        AnsiQuotes = sqlMode.Contains("ANSI_QUOTES", StringComparison.Ordinal),
    };

    /// <summary>Whether a backslash escapes the next byte between these quotes.</summary>
    public bool Escapes(byte quote) => !NoBackslashEscapes && (quote == '\'' || (quote == '"' && !AnsiQuotes));

    /// <summary>In these character sets the second byte of a character may look like a backslash or a quote.</summary>
    public bool BeginsPair(byte first) => first > 0x80 && CharacterSet switch
    {
        "gbk" or "gb18030" or "big5" => true,
        "sjis" or "cp932" => first is < 0xa0 or >= 0xe0,
        _ => false,
    };
}

/// <summary>Splits SQL into tokens in one pass, without allocating. It accepts any bytes.</summary>
public ref struct SqlLexer(ReadOnlySpan<byte> sql, SqlDialect dialect)
{
    /// <summary>Every supported server runs versioned comments up to this version.</summary>
    private const int OldestServer = 80400;

    private readonly ReadOnlySpan<byte> _sql = sql;
    private int _at;
    private bool _inVersionedComment;

    public SqlToken Token { get; private set; }

    /// <summary>The position of the token, with its quotes.</summary>
    public int Start { get; private set; }

    public readonly int End => _at;

    /// <summary>The token without its quotes or its at sign.</summary>
    public ReadOnlySpan<byte> Text { get; private set; }

    /// <summary>The server may read the text differently: a quote or comment is open, or a comment is for newer servers.</summary>
    public bool IsUncertain { get; private set; }

    /// <summary>The token follows <c>@@</c>, with or without a scope.</summary>
    public bool IsSystemVariable { get; private set; }

    public readonly bool EndsStatement => Token == SqlToken.End || (Token == SqlToken.Symbol && Text[0] == ';');

    public readonly bool IsQuotedName => Token == SqlToken.Quoted && (_sql[Start] == '`' || (_sql[Start] == '"' && dialect.AnsiQuotes));

    public readonly string Name => Encoding.Latin1.GetString(Text[..Math.Min(Text.Length, 256)]);

    public readonly bool Is(string word) =>
        Text.Length == word.Length && Token is SqlToken.Word or SqlToken.Symbol && Ascii.EqualsIgnoreCase(Text, word);

    /// <summary>Moves on if the token is this word or symbol.</summary>
    public bool Skip(string word)
    {
        var found = Is(word);
        if (found)
        {
            Next();
        }

        return found;
    }

    public readonly SqlLexer Peek()
    {
        var ahead = this;
        ahead.Next();
        return ahead;
    }

    public void Next()
    {
        IsSystemVariable = Is("@@") || (IsSystemVariable && (Is("SESSION") || Is("LOCAL") || Is(".")));
        var last = _at;
        SkipSpace();
        Start = _at;
        if (_at >= _sql.Length)
        {
            Token = SqlToken.End;
            Text = [];
        }
        else if (_sql[_at..] is [(byte)'@', not (byte)'@', ..] && !(Token == SqlToken.Quoted && last == _at))
        {
            _at++;
            Text = IsQuote(_sql[_at]) ? ReadQuoted() : ReadWord(withDots: true);
            Token = SqlToken.UserVariable;
        }
        else if (IsQuote(_sql[_at]))
        {
            Text = ReadQuoted();
            Token = SqlToken.Quoted;
        }
        else if (IsLetter(_sql[_at]))
        {
            Text = ReadWord(withDots: false);
            Token = SqlToken.Word;
        }
        else
        {
            Text = _sql.Slice(_at, _sql[_at..] is [(byte)':', (byte)'=', ..] or [(byte)'@', (byte)'@', ..] ? 2 : 1);
            _at += Text.Length;
            Token = SqlToken.Symbol;
        }
    }

    private static bool IsQuote(byte c) => (char)c is '\'' or '"' or '`';

    private static bool IsLetter(byte c) => char.IsAsciiLetterOrDigit((char)c) || (char)c is '_' or '$' or >= '\x80';

    private void SkipSpace()
    {
        while (true)
        {
            var rest = _sql[_at..];
            switch (rest)
            {
                case [<= (byte)' ', ..]:
                    _at++;
                    break;
                case [(byte)'#', ..] or [(byte)'-', (byte)'-'] or [(byte)'-', (byte)'-', <= (byte)' ' or 0x7f, ..]:
                    _at += rest.IndexOf((byte)'\n') is >= 0 and var line ? line : rest.Length;
                    break;
                case [(byte)'/', (byte)'*', (byte)'!', .. var code]:
                    var digits = code.IndexOfAnyExceptInRange((byte)'0', (byte)'9') is >= 5 and var count ? count : 0;
                    IsUncertain |= digits > 0 && !(int.TryParse(code[..digits], out var version) && version <= OldestServer);
                    _at += 3 + digits;
                    _inVersionedComment = true;
                    break;
                case [(byte)'/', (byte)'*', .. var comment]:
                    var end = comment.IndexOf("*/"u8);
                    IsUncertain |= end < 0;
                    _at += end < 0 ? rest.Length : end + 4;
                    break;
                case [(byte)'*', (byte)'/', ..] when _inVersionedComment:
                    _at += 2;
                    _inVersionedComment = false;
                    break;
                default:
                    return;
            }
        }
    }

    private ReadOnlySpan<byte> ReadWord(bool withDots)
    {
        var start = _at;
        while (_at < _sql.Length && (IsLetter(_sql[_at]) || (withDots && _sql[_at] == '.')))
        {
            _at += dialect.BeginsPair(_sql[_at]) && _at + 1 < _sql.Length ? 2 : 1;
        }

        return _sql[start.._at];
    }

    private ReadOnlySpan<byte> ReadQuoted()
    {
        var quote = _sql[_at];
        _at++;
        var start = _at;
        var escapes = dialect.Escapes(quote);
        while (_at < _sql.Length)
        {
            var c = _sql[_at];
            if (c == quote && (_at + 1 == _sql.Length || _sql[_at + 1] != quote))
            {
                return _sql[start.._at++];
            }

            _at += c == quote || (c == '\\' && escapes) || dialect.BeginsPair(c) ? 2 : 1;
        }

        _at = _sql.Length;
        IsUncertain = true;
        return _sql[start..];
    }
}
