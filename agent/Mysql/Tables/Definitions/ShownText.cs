using System.Text;
using System.Text.Unicode;
using MySqlHa.Connections;
using MySqlHa.SqlText;

namespace MySqlHa.Tables;

/// <summary>
/// Turns the bytes of SHOW CREATE into UTF-8 with the same meaning, because the driver sends nothing else. The server prints its own
/// words in UTF-8, the author's in the author's character set, and each string with an introducer in that one's.
/// </summary>
internal sealed class ShownText
{
    private readonly Definition _context;
    private readonly byte[] _text;
    private readonly SqlDialect _dialect;
    private readonly SqlTokens _t;

    public ShownText(Definition context, byte[] text)
    {
        _context = context;
        _text = text;
        _dialect = new SqlDialect(CharacterSet: context.ClientCharacterSet)
            .WithMode(context.SqlMode);
        _t = new SqlTokens(text, _dialect);
    }

    public async Task<Definition> InUtf8Async(TableReader server)
    {
        var own = ServersParts();
        var hasOneCharacterSet = _dialect.IsUtf8
            || own.TrueForAll(part => Ascii.IsValid(part.Text));
        if (Utf8.IsValid(_text) && hasOneCharacterSet)
        {
            return _context with { Create = Encoding.UTF8.GetString(_text) };
        }

        var result = new List<byte>();
        var done = 0;
        var introduced = Enumerable.Range(0, _t.Count).Where(_t.IsIntroduced).Select(Introduced);
        var end = Kept(_text.Length, _text.Length);
        foreach (var part in own.Concat(introduced).Append(end).OrderBy(part => part.From))
        {
            result.AddRange(await ConvertAsync(server, _text[done..part.From]));
            result.AddRange(part.Text);
            done = part.To;
        }

        var bytes = result.ToArray();
        if (!Utf8.IsValid(bytes))
        {
            throw new RefusedException(
                RefusalReason.Unfit,
                $"{_context.What} has bytes that are no text; write them as X'…' in it");
        }

        return _context with
        {
            Create = Encoding.UTF8.GetString(bytes),
            ClientCharacterSet = "utf8mb4",
        };
    }

    private List<Part> ServersParts()
    {
        switch (_context.What.Kind)
        {
            case "trigger":
                return [Kept(0, _t.StartOf(_t.Find("EACH")))];
            case "event":
                return [Kept(0, _t.StartOf(_t.Find("DO")))];
            case "function" or "procedure":
                // The lines between the parameters and the body are indented.
                var open = _t.Find("(");
                var close = _t.StartOf(_t.Closing(open));
                var lineEnds = Enumerable.Range(close, _text.Length - close - 1)
                    .Where(at => _text[at] == '\n');
                var body = lineEnds.FirstOrDefault(at => _text[at + 1] != ' ', close);
                return [Kept(0, _t.StartOf(open)), Kept(close, body)];
            default:
                return [];
        }
    }

    private Part Kept(int from, int to) => new(from, to, _text[from..to]);

    private Part Introduced(int at)
    {
        var part = Kept(_t.StartOf(at), _t.StartOf(at) + _t.Bytes(at).Length);
        if (Utf8.IsValid(part.Text))
        {
            return part;
        }

        var hex = CellWriter.Hex(_t.Value(at, _dialect));
        return part with { Text = Encoding.ASCII.GetBytes($" {hex}") };
    }

    private async Task<byte[]> ConvertAsync(TableReader server, byte[] text)
    {
        if (_dialect.IsUtf8 || Ascii.IsValid(text))
        {
            return text;
        }

        var literal = CellWriter.Compact(new Cell.Bytes(text, _dialect.CharacterSet));
        var row = await server.RowAsync($"SELECT HEX(CONVERT({literal} USING utf8mb4)) AS text");
        return Convert.FromHexString(row.First);
    }

    private sealed record Part(int From, int To, byte[] Text);
}
