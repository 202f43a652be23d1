using System.Text;
using System.Text.Unicode;

namespace MySqlHa.SqlText;

/// <summary>The tokens of a statement, which can be replaced. All other bytes stay as they are. Any index may be read.</summary>
public class SqlTokens
{
    protected const int Limit = 2_000_000;
    private readonly ReadOnlyMemory<byte> _text;
    private readonly List<Token> _all = [];
    private readonly Dictionary<int, string> _replaced = [];

    /// <param name="withRows">False: the tokens of an INSERT end with VALUES.</param>
    public SqlTokens(ReadOnlyMemory<byte> text, SqlDialect dialect, bool withRows = true)
    {
        _text = text;
        var lexer = new SqlLexer(text.Span, dialect);
        var depth = 0;
        for (lexer.Next(); lexer.Token != SqlToken.End && RowsAt == 0 && !IsCutOff; lexer.Next())
        {
            var key = lexer.Token is SqlToken.Word or SqlToken.Symbol
                ? lexer.Name.ToUpperInvariant() : ((char)text.Span[lexer.Start]).ToString();
            depth -= key == ")" ? 1 : 0;
            _all.Add(new Token(lexer.Token, key, lexer.Start, lexer.End, depth));
            depth += key == "(" ? 1 : 0;
            RowsAt = !withRows && depth == 0 && key is "VALUES" or "VALUE" && this[0] is "INSERT" or "REPLACE" ? lexer.End : 0;
        }
    }

    public SqlTokens(string text, SqlDialect dialect = default)
        : this(Encoding.UTF8.GetBytes(text), dialect)
    {
    }

    /// <summary>The statement has too many tokens, and the last ones are missing.</summary>
    public bool IsCutOff => Count > Limit;

    public int Count => _all.Count;

    /// <summary>Where the rows of an INSERT begin; 0: there are none.</summary>
    public int RowsAt { get; }

    /// <summary>A word in upper case, or a symbol. For quoted text its quote, and for a user variable <c>@</c>.</summary>
    public string this[int at] => Get(at).Key;

    /// <summary>The number of brackets around a token.</summary>
    public int Depth(int at) => Get(at).Depth;

    public bool IsName(int at) => Get(at).Kind is SqlToken.Word or SqlToken.Quoted;

    public bool TouchesNext(int at) => Get(at).End == Get(at + 1).Start;

    /// <summary>The token as it is written, with one character for each byte.</summary>
    public string Raw(int at) => Encoding.Latin1.GetString(Bytes(at));

    /// <summary>The token without its quotes.</summary>
    public string Name(int at)
    {
        var text = (Utf8.IsValid(Bytes(at)) ? Encoding.UTF8 : Encoding.Latin1).GetString(Bytes(at));
        return Get(at).Kind == SqlToken.Quoted && text.Length > 1
            ? text[1..^1].Replace(this[at] + this[at], this[at], StringComparison.Ordinal) : text;
    }

    /// <summary>The bytes of a string literal.</summary>
    public byte[] Value(int at, SqlDialect dialect)
    {
        var literal = Bytes(at);
        var value = new List<byte>();
        for (var i = 1; i < literal.Length - 1; i++)
        {
            var isEscape = literal[i] == '\\' && dialect.Escapes(literal[0]) && (char)literal[i + 1] is not ('%' or '_');
            i += isEscape || literal[i] == literal[0] ? 1 : 0;
            value.Add(isEscape ? SqlDialect.Unescaped(literal[i]) : literal[i]);
        }

        return [.. value];
    }

    /// <summary>Whether the token is a string that names its own character set, like <c>_latin1'a'</c>.</summary>
    public bool IsIntroduced(int at) => this[at] is "'" or "\"" && this[at - 1] is ['_', _, ..] or "N";

    public string Lower(int at) => Name(at).ToLowerInvariant();

    public int StartOf(int at) => Get(at).Start;

    public ReadOnlySpan<byte> Bytes(int at) => _text.Span[Get(at).Start..Get(at).End];

    /// <summary>Moves past each of these optional words, in their order.</summary>
    public int Skip(int at, params ReadOnlySpan<string> words)
    {
        foreach (var word in words)
        {
            at += this[at] == word ? 1 : 0;
        }

        return at;
    }

    /// <summary>The next token with this key and at most this depth, or <see cref="Count"/>.</summary>
    public int Find(string key, int from = 0, int depth = int.MaxValue)
    {
        while (from < Count && (this[from] != key || Depth(from) > depth))
        {
            from++;
        }

        return Math.Min(from, Count);
    }

    public bool Has(string key) => Find(key) < Count;

    public int Closing(int bracket) => Find(")", bracket, Depth(bracket));

    /// <summary>Splits a range at its commas. Ends are exclusive.</summary>
    public IEnumerable<(int From, int To)> Items(int from, int to)
    {
        for (int depth = Depth(from), end; from < to; from = end + 1)
        {
            end = Math.Min(to, Find(",", from, depth));
            yield return (from, end);
        }
    }

    /// <param name="text">One character for each byte.</param>
    public void Replace(int at, string text) => _replaced[at] = text;

    public void Remove(int from, int to)
    {
        for (; from < to; from++)
        {
            Replace(from, "");
        }
    }

    /// <summary>The token after its replacement.</summary>
    public string Current(int at) => _replaced.GetValueOrDefault(at) ?? Raw(at);

    public byte[] ToBytes()
    {
        var bytes = new List<byte>(_text.Length);
        var done = 0;
        foreach (var (at, text) in _replaced.Where(r => r.Key < Count).OrderBy(r => r.Key))
        {
            bytes.AddRange(_text.Span[done.._all[at].Start]);
            bytes.AddRange(Encoding.Latin1.GetBytes(text));
            done = _all[at].End;
        }

        return [.. bytes, .. _text.Span[done..]];
    }

    public override string ToString() => Encoding.UTF8.GetString(ToBytes());

    private Token Get(int at) => at >= 0 && at < Count ? _all[at] : new Token(SqlToken.End, "", 0, 0, 0);

    private readonly record struct Token(SqlToken Kind, string Key, int Start, int End, int Depth);
}
