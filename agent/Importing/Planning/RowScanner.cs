using System.Buffers;
using System.Text.Unicode;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.SqlText;

namespace MySqlHa.Importing;

/// <summary>Counts and checks the rows of an INSERT. Only values of generated columns are replaced, by DEFAULT.</summary>
internal sealed class RowScanner
{
    private static readonly SearchValues<byte> Plain = SearchValues.Create("0123456789.xabcdefABCDEFNUL"u8);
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
        var (t, all) = (step.Tokens!, step.Table!.Columns!);
        (_step, _dialect, HeadLength, Columns) = (step, step.Settings.Dialect, t.RowsAt, all);
        (_hasPairs, _hasInvalidText) = (_dialect.BeginsPair(0x81), step.Settings.IsUtf8 && !Utf8.IsValid(step.Sql.Span));
        KnownColumn Named(string name) => Array.Find(all, c => c.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            ?? throw new ImportException(t.Place, $"{step.Table} has no column {Quoted.Of(name)}; add it, or correct the statement");
        _columns = t.Has("(") && all.Length > 0
            ? [.. t.Items(t.Find("(") + 1, t.Count - 2).Select(item => Named(t.Name(item.To - 1)))] : Array.FindAll(all, c => c.IsVisible);
        Omitted = _columns.Length == all.Length ? [] : [.. all.Except(_columns).Where(c => !c.IsGenerated)];
        Merges = t[0] == "REPLACE" || t.Has("IGNORE");
        IsStrict = !Array.Exists(all, c => c.IsGenerated) && Omitted.Length == 0;
        HasKeys = Array.Exists(all, c => c.IsKey) && !Array.Exists(Omitted, c => c.IsKey || c.IsNumbered);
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
        for (var at = HeadLength; Sign(sql, ref at) == '(';)
        {
            var (row, cells) = (at, 0);
            do
            {
                var end = CellEnd(sql, at);
                if (end < 0)
                {
                    return null;
                }

                if (cells < _columns.Length)
                {
                    Inspect(sql, at, end, _columns[cells]);
                }

                (at, cells) = (end + 1, cells + 1);
            }
            while (sql[at - 1] == ',');

            Count += _columns.Length == 0 || cells == _columns.Length
                ? 1 : throw Wrong(row, $"a row of {_step.Table} has {cells} values for {_columns.Length} columns; correct it");
            if (Sign(sql, ref at) is not ',' and var next)
            {
                Numbered = Array.Exists(Omitted, c => c.IsNumbered) ? Count : Numbered;
                _changed?.Write(sql[_copied..at]);
                return next == 0 ? _step with { Sql = _changed?.WrittenMemory ?? _step.Sql[..at], Rows = this, Tokens = null } : null;
            }
        }

        return null;
    }

    private static bool IsConstantFunction(string name) => name.ToUpperInvariant() is "CONVERT" or "UNHEX" or ['S', 'T', '_', ..];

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
        var first = start + (sql[start..] is [(byte)' ', ..] ? 1 : sql[start..].StartsWith("_binary "u8) ? 8 : 0);
        var at = first;
        if (sql[at..] is [((byte)'\'' or (byte)'"') and var quote, ..] && !_hasPairs && _dialect.Escapes(quote))
        {
            for (at++; at < sql.Length && sql[at..].IndexOfAny(quote, (byte)'\\') is >= 0 and var found; at++)
            {
                at += found + 1;
                if (sql[at - 1] == quote)
                {
                    break;
                }
            }
        }
        else
        {
            at += sql[at..].IndexOfAnyExcept(Plain);
        }

        return at > first && at < sql.Length && sql[at] is (byte)',' or (byte)')' ? at : ExpressionEnd(sql, start);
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

            if (lexer.Token is SqlToken.End or SqlToken.UserVariable || lexer.Is("|") || lexer.Is("@@")
                || (depth == 0 && before.Token == SqlToken.Quoted && lexer.Token == SqlToken.Word)
                || (lexer.Is("(") && !IsConstantFunction(before.Name)))
            {
                return -1;
            }

            depth += lexer.Is("(") ? 1 : lexer.Is(")") ? -1 : 0;
        }
    }

    private void Inspect(ReadOnlySpan<byte> sql, int from, int to, KnownColumn column)
    {
        if (column.IsGenerated)
        {
            (_changed ??= new ArrayBufferWriter<byte>(sql.Length)).Write(sql[_copied..from]);
            _changed.Write("DEFAULT"u8);
            _copied = to;
        }
        else if (column.IsNumbered)
        {
            var number = sql[from..to].Trim(" \t\r\n'\"-"u8);
            if (number is not [>= (byte)'0' and <= (byte)'9', ..] || (number[0] == '0' && !_step.Settings.KeepsZero))
            {
                (Numbered, HasKeys) = (Numbered + 1, false);
                NumbersZero |= number is [(byte)'0'];
            }
        }
        else if (column.IsEnum && sql[from..to].Trim(" \t\r\n'\""u8).IsEmpty)
        {
            (EmptyEnums, IsStrict) = (EmptyEnums + 1, false);
        }
        else if (_hasInvalidText && column.IsText && !Utf8.IsValid(sql[from..to]) && sql[from..to].TrimStart((byte)' ')[0] != '_')
        {
            throw Wrong(from, $"a text for {_step.Table} is not UTF-8; name the file's encoding in it, for example with SET NAMES latin1");
        }
        else if (column.IsKey && char.IsAsciiLetter((char)sql[to - 1]) && sql[from..to].IndexOf("0x"u8) < 0)
        {
            HasKeys = false; // a word such as DEFAULT
        }
    }

    private ImportException Wrong(int at, string text) =>
        new(_step.Place with { Line = _step.Place.Line + _step.Sql.Span[..at].Count((byte)'\n') }, text);
}
