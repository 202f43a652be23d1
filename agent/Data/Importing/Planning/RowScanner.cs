using System.Buffers;
using System.Text.Unicode;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Importing;

/// <summary>Counts and checks the rows of an INSERT. Only values of generated columns are replaced, by DEFAULT.</summary>
internal sealed class RowScanner
{
    private static readonly SearchValues<byte> Plain =
        SearchValues.Create("0123456789.xabcdefABCDEFNUL"u8);
    private readonly Step _step;
    private readonly KnownColumn[] _columns;
    private readonly SqlDialect _dialect;
    private readonly bool _hasPairs;
    private readonly bool _hasInvalidText;
    private ArrayBufferWriter<byte>? _changed;
    private int _copied;

    /// <param name="step">Its table's columns are known, or empty.</param>
    public RowScanner(Step step)
    {
        var t = step.Tokens!;
        var all = step.Table!.Columns!;
        _step = step;
        _dialect = step.Settings.Dialect;
        HeadLength = t.RowsAt;
        Columns = all;
        _hasPairs = _dialect.BeginsPair(DumpReader.LeadByte);
        _hasInvalidText = step.Settings.IsUtf8 && !Utf8.IsValid(step.Sql.Span);
        _columns = t.Has("(") && all.Length > 0
            ? [.. t.Items(t.Find("(") + 1, t.Count - 2).Select(item => Named(t.Name(item.To - 1)))]
            : Array.FindAll(all, c => c.IsVisible);
        Omitted = _columns.Length == all.Length
            ? []
            : [.. all.Except(_columns).Where(c => !c.IsGenerated)];
        Merges = t[0] == "REPLACE" || t.Has("IGNORE");
        IsStrict = !Array.Exists(all, c => c.IsGenerated) && Omitted.Length == 0;
        HasKeys = Array.Exists(all, c => c.IsKey)
            && !Array.Exists(Omitted, c => c.IsKey || c.IsNumbered);
    }

    /// <summary>The length of the text before the first row.</summary>
    public int HeadLength { get; }

    public long Count { get; set; }

    /// <summary>The rows that ask for an AUTO_INCREMENT value.</summary>
    public long Numbered { get; set; }

    public bool NumbersZero { get; private set; }

    /// <summary>All columns of the table.</summary>
    public KnownColumn[] Columns { get; }

    public KnownColumn[] Omitted { get; }

    /// <summary>It is a REPLACE or INSERT IGNORE.</summary>
    public bool Merges { get; }

    /// <summary>Each row has its primary key, so it cannot be inserted twice.</summary>
    public bool HasKeys { get; private set; }

    /// <summary>False: strict mode might refuse something that is no change of a value.</summary>
    public bool IsStrict { get; private set; }

    /// <summary>The number of empty ENUM values. MySQL stores them exactly, but with a warning.</summary>
    public long EmptyEnums { get; set; }

    public bool HasGeneratedValues => _changed is not null;

    /// <summary>Returns the statement to send; null: it has more than rows of constants.</summary>
    public Step? Scan()
    {
        var sql = _step.Sql.Span;
        var at = HeadLength;
        int next;
        do
        {
            var opening = Sign(sql, ref at);
            at = opening == '(' ? ScanRow(sql, at) : -1;
            if (at < 0)
            {
                return null;
            }

            Count++;
            next = Sign(sql, ref at);
        }
        while (next == ',');

        if (Array.Exists(Omitted, c => c.IsNumbered))
        {
            Numbered = Count;
        }

        _changed?.Write(sql[_copied..at]);
        var text = _changed?.WrittenMemory ?? _step.Sql[..at];
        return next == 0 ? _step with { Sql = text, Rows = this, Tokens = null } : null;
    }

    /// <summary>Divides a statement that was scanned, or a batch of such, into statements with at most this many rows.</summary>
    public IEnumerable<byte[]> Split(ReadOnlyMemory<byte> sql, int rows)
    {
        var at = HeadLength;
        var hasMore = true;
        while (hasMore)
        {
            var start = at;
            var end = at;
            for (var row = 0; row < rows && hasMore; row++)
            {
                end = RowEnd(sql.Span, at);
                at = end;
                hasMore = Sign(sql.Span, ref at) == ',';
            }

            yield return [.. sql.Span[..HeadLength], .. sql.Span[start..end]];
        }
    }

    private int RowEnd(ReadOnlySpan<byte> sql, int at)
    {
        _ = Sign(sql, ref at);
        do
        {
            at = CellEnd(sql, at) + 1;
        }
        while (sql[at - 1] == ',');

        return at;
    }

    /// <summary>Returns the position after the row; -1: one of its values is not a constant.</summary>
    private int ScanRow(ReadOnlySpan<byte> sql, int start)
    {
        var at = start;
        var cells = 0;
        do
        {
            var end = CellEnd(sql, at);
            if (end < 0)
            {
                return -1;
            }

            if (cells < _columns.Length)
            {
                Inspect(sql, at, end, _columns[cells]);
            }

            at = end + 1;
            cells++;
        }
        while (sql[at - 1] == ',');

        if (_columns.Length > 0 && cells != _columns.Length)
        {
            throw Wrong(start, $"a row of {_step.Table} has {cells} values for {_columns.Length} columns; correct it");
        }

        return at;
    }

    private KnownColumn Named(string name) =>
        Array.Find(Columns, c => c.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        ?? throw new ImportException(
            _step.Tokens!.Place,
            $"{_step.Table} has no column {Quoted.Of(name)}; add it, or correct the statement");

    private static int PrefixLength(ReadOnlySpan<byte> value)
    {
        if (value is [(byte)' ', ..])
        {
            return 1;
        }

        return value.StartsWith("_binary "u8) ? "_binary "u8.Length : 0;
    }

    private static int StringEnd(ReadOnlySpan<byte> sql, int start)
    {
        var quote = sql[start];
        var at = start + 1;
        while (at < sql.Length && sql[at..].IndexOfAny(quote, (byte)'\\') is >= 0 and var found)
        {
            at += found + 1;
            if (sql[at - 1] == quote)
            {
                break;
            }

            at++; // the escaped byte
        }

        return at;
    }

    /// <summary>A string with an introducer may have any bytes.</summary>
    private static bool IsInvalidText(ReadOnlySpan<byte> value) =>
        !Utf8.IsValid(value) && value.TrimStart((byte)' ')[0] != '_';

    private static bool IsConstantFunction(string name) =>
        name.ToUpperInvariant() is "CONVERT" or "UNHEX" or ['S', 'T', '_', ..];

    /// <summary>Moves past the next token, and returns its first byte; 0: the statement has ended.</summary>
    private int Sign(ReadOnlySpan<byte> sql, ref int at)
    {
        if (sql[at..] is [(byte)'(' or (byte)',', ..])
        {
            return sql[at++];
        }

        var lexer = new SqlLexer(sql[at..], _dialect);
        lexer.Next();
        var first = lexer.Token == SqlToken.End ? 0 : sql[at + lexer.Start];
        at += first == 0 ? 0 : lexer.End;
        return first;
    }

    /// <summary>Returns the position of the comma or bracket after a value; -1: it is not a constant.</summary>
    private int CellEnd(ReadOnlySpan<byte> sql, int start)
    {
        // Numbers and strings are most of a dump, and the lexer is several times slower.
        var first = start + PrefixLength(sql[start..]);
        var isQuoted = sql[first..] is [(byte)'\'' or (byte)'"', ..];
        var isString = isQuoted && !_hasPairs && _dialect.Escapes(sql[first]);
        var at = isString ? StringEnd(sql, first) : first + sql[first..].IndexOfAnyExcept(Plain);
        var endsCell = at > first && at < sql.Length && sql[at] is (byte)',' or (byte)')';
        return endsCell ? at : ExpressionEnd(sql, start);
    }

    private int ExpressionEnd(ReadOnlySpan<byte> sql, int start)
    {
        var lexer = new SqlLexer(sql[start..], _dialect);
        for (var depth = 0; ;)
        {
            var before = lexer;
            lexer.Next();
            if (depth == 0 && (lexer.Is(",") || lexer.Is(")")))
            {
                return before.Token == SqlToken.End ? -1 : start + lexer.Start;
            }

            var isVariable = lexer.Token == SqlToken.UserVariable || lexer.Is("@@");
            var isWordAfterString = before.Token == SqlToken.Quoted && lexer.Token == SqlToken.Word;
            var isOperator = lexer.Is("|") || (depth == 0 && isWordAfterString);
            var isCall = lexer.Is("(") && !IsConstantFunction(before.Name);
            if (lexer.Token == SqlToken.End || isVariable || isOperator || isCall)
            {
                return -1;
            }

            if (lexer.Is("("))
            {
                depth++;
            }
            else if (lexer.Is(")"))
            {
                depth--;
            }
        }
    }

    private void Inspect(ReadOnlySpan<byte> sql, int from, int to, KnownColumn column)
    {
        if (column.IsGenerated)
        {
            _changed ??= new ArrayBufferWriter<byte>(sql.Length);
            _changed.Write(sql[_copied..from]);
            _changed.Write("DEFAULT"u8);
            _copied = to;
        }
        else if (column.IsNumbered)
        {
            var number = sql[from..to].Trim(" \t\r\n'\"-"u8);
            var isNumber = number is [>= (byte)'0' and <= (byte)'9', ..];
            if (!isNumber || (number[0] == '0' && !_step.Settings.KeepsZero))
            {
                Numbered++;
                HasKeys = false;
                NumbersZero |= number is [(byte)'0'];
            }
        }
        else if (column.IsEnum && sql[from..to].Trim(" \t\r\n'\""u8).IsEmpty)
        {
            EmptyEnums++;
            IsStrict = false;
        }
        else if (_hasInvalidText && column.IsText && IsInvalidText(sql[from..to]))
        {
            throw Wrong(
                from,
                $"a text for {_step.Table} is not UTF-8; name the file's encoding in it, for example with SET NAMES latin1");
        }
        else if (column.IsKey
            && char.IsAsciiLetter((char)sql[to - 1])
            && sql[from..to].IndexOf("0x"u8) < 0)
        {
            HasKeys = false; // a word such as DEFAULT
        }
    }

    private ImportException Wrong(int at, string text) => new(
        _step.Place with { Line = _step.Place.Line + _step.Sql.Span[..at].Count((byte)'\n') },
        text);
}
