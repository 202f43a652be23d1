using System.Text;
using System.Text.Unicode;
using MySqlHa.Sessions;

namespace MySqlHa.Importing;

/// <summary>The tokens of a statement, which can be replaced. All other bytes stay as they are. Any index may be read.</summary>
internal sealed class Tokens
{
    private const int Limit = 2_000_000;
    private readonly List<Token> _all = [];
    private readonly Dictionary<int, string> _replaced = [];

    /// <param name="withRows">False: the tokens of an INSERT end with VALUES.</param>
    public Tokens(Statement statement, SqlDialect dialect, bool withRows = false)
    {
        Statement = statement;
        var lexer = new SqlLexer(statement.Text.Span, dialect);
        var depth = 0;
        for (lexer.Next(); lexer.Token != SqlToken.End && RowsAt == 0; lexer.Next())
        {
            var key = lexer.Token is SqlToken.Word or SqlToken.Symbol
                ? lexer.Name.ToUpperInvariant() : ((char)statement.Text.Span[lexer.Start]).ToString();
            _all.Add(Count < Limit
                ? new Token(lexer.Token, key, lexer.Start, lexer.End, key == "(" ? depth++ : key == ")" ? --depth : depth)
                : throw new ImportException(Place, $"this statement has more than {Limit} words and signs; split it"));
            RowsAt = !withRows && depth == 0 && key is "VALUES" or "VALUE" && this[0] is "INSERT" or "REPLACE" ? lexer.End : 0;
        }
    }

    public Statement Statement { get; }

    public Place Place => Statement.Place;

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

    public string Lower(int at) => Name(at).ToLowerInvariant();

    public Place PlaceOf(int at) => Place with { Line = Place.Line + Statement.Text.Span[..Get(at).Start].Count((byte)'\n') };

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
        var (bytes, done) = (new List<byte>(Statement.Text.Length), 0);
        foreach (var (at, text) in _replaced.Where(r => r.Key < Count).OrderBy(r => r.Key))
        {
            bytes.AddRange(Statement.Text.Span[done.._all[at].Start]);
            bytes.AddRange(Encoding.Latin1.GetBytes(text));
            done = _all[at].End;
        }

        return [.. bytes, .. Statement.Text.Span[done..]];
    }

    private ReadOnlySpan<byte> Bytes(int at) => Statement.Text.Span[Get(at).Start..Get(at).End];

    private Token Get(int at) => at >= 0 && at < Count ? _all[at] : new Token(SqlToken.End, "", 0, 0, 0);

    private readonly record struct Token(SqlToken Kind, string Key, int Start, int End, int Depth);
}
