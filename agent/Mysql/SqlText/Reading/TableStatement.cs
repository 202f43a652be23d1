using System.Collections.Immutable;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.SqlText;

/// <summary>A DDL statement about tables.</summary>
public sealed class TableStatement
{
    private readonly SqlTokens _tokens;
    private readonly string _schema;

    /// <summary>The positions after the first table's name.</summary>
    private readonly IEnumerable<int> _rest;

    private TableStatement(string schema, SqlTokens t, string verb, int name)
    {
        _schema = schema;
        _tokens = t;
        Verb = verb;
        Table = NameAt(t, name, schema);
        _rest = Enumerable.Range(0, t.Count).Skip(t[name + 1] == "." ? name + 3 : name + 1);
        NewNames = NamesAfter(PrecedesNewName);
        Tables = [Table, .. NamesAfter(PrecedesOtherTable), .. NewNames];
    }

    /// <summary>Like <c>ALTER TABLE</c>.</summary>
    public string Verb { get; }

    public TableName Table { get; }

    /// <summary>The names that the statement gives to tables.</summary>
    public ImmutableArray<TableName> NewNames { get; }

    /// <summary>All tables that it creates, changes or drops.</summary>
    public ImmutableArray<TableName> Tables { get; }

    /// <summary>Each server may fill or convert the rows by itself, and get other results than the leader.</summary>
    public bool ComputesRows => Verb == "ALTER TABLE" && _rest.Any(Computes);

    /// <summary>That can happen although the table keeps its files. Otherwise MySQL has to rebuild the table to change a row.</summary>
    public bool ComputesRowsInPlace => ComputesRows && _tokens.Items(_rest.First(), _tokens.Count)
        .Any(clause => ComputesInPlace([.. Enumerable.Range(clause.From, clause.To - clause.From)]));

    /// <summary>Rows without a number get one, in the order in which a server has stored them. See <see cref="Numberings"/>.</summary>
    public bool NumbersRows => Verb == "ALTER TABLE" && Keys.GivesNumbers;

    public KeyChanges Keys => new(_tokens, _rest.FirstOrDefault(_tokens.Count));

    /// <summary>Each table that it renames, with the new name, in the order of the statement.</summary>
    public IEnumerable<(TableName From, TableName To)> Renames =>
        Verb == "RENAME TABLE" ? Tables.Zip(NewNames) : NewNames.TakeLast(1).Select(name => (Table, name));

    /// <summary>The table whose definition a CREATE TABLE copies; null: none.</summary>
    public TableName? Like => _tokens.Skip(_rest.FirstOrDefault(_tokens.Count), "(") is var at && _tokens[at] == "LIKE"
        ? NameAt(_tokens, at + 1, _schema)
        : null;

    public bool DropsConstraint => _rest.Any(at => _tokens[at] == "DROP" && _tokens[at + 1] is "FOREIGN" or "CONSTRAINT");

    /// <summary>A column has its own REFERENCES. That makes a foreign key from MySQL 9.0 on, and none before.</summary>
    public bool HasColumnReference =>
        _rest.Count(at => _tokens[at] == "REFERENCES") > _rest.Count(at => _tokens[at] == "FOREIGN" && _tokens[at - 1] != "DROP");

    /// <summary>The last engine that it names, because each partition may name one too; null: none.</summary>
    public string? Engine => _rest.Where(NamesEngine).Select(at => _tokens.Name(_tokens.Skip(at + 1, "="))).LastOrDefault();

    /// <summary>Null: the statement is not about permanent tables.</summary>
    /// <param name="schema">The session's default schema.</param>
    public static TableStatement? Read(string schema, string statement) => Read(schema, new SqlTokens(statement));

    public static TableStatement? Read(string schema, SqlTokens t)
    {
        var noun = t.Skip(1, "UNIQUE", "FULLTEXT", "SPATIAL");
        var name = (t[0], t[noun]) switch
        {
            ("TRUNCATE", _) => t.Skip(1, "TABLE"),
            ("CREATE" or "DROP", "INDEX") => t.Find("ON") + 1,
            ("CREATE" or "ALTER" or "DROP" or "RENAME" or "OPTIMIZE", "TABLE" or "TABLES") => t.Skip(noun + 1, "IF", "NOT", "EXISTS"),
            _ => t.Count,
        };
        return t.IsName(name) ? new TableStatement(schema, t, $"{t[0]} {(t[noun] == "INDEX" ? "INDEX" : "TABLE")}", name) : null;
    }

    public static TableName NameAt(SqlTokens t, int at, string schema) =>
        t[at + 1] == "." ? new TableName(t.Name(at), t.Name(at + 2)) : new TableName(schema, t.Name(at));

    /// <summary>A name with undecoded characters may be any name that is not ASCII.</summary>
    public bool MayName(TableName table) => Tables.Any(named => MayBe(named, table));

    /// <summary>The tables whose rows the statements of a client's text number.</summary>
    public static List<TableName> NumberedIn(ReadOnlySpan<byte> text, string schema)
    {
        var tables = new List<TableName>();
        var lexer = new SqlLexer(text, default);
        for (lexer.Next(); lexer.Token != SqlToken.End; lexer.Next())
        {
            var start = lexer.Start;
            var verb = lexer.Token == SqlToken.Word ? lexer.Name.ToUpperInvariant() : "";
            while (lexer.Token != SqlToken.End && !(lexer.Token == SqlToken.Symbol && text[lexer.Start] == ';'))
            {
                lexer.Next();
            }

            if (verb is "ALTER" or "USE")
            {
                var t = new SqlTokens(text[start..(lexer.Token == SqlToken.End ? text.Length : lexer.Start)].ToArray(), default);
                schema = verb == "USE" ? t.Name(1) : schema;
                tables.AddRange(Read(schema, t) is { NumbersRows: true } statement ? [statement.Table] : []);
            }
        }

        return tables;
    }

    internal static bool MayBe(TableName written, TableName table) =>
        MayBe(written.Schema, table.Schema) && MayBe(written.Name, table.Name);

    private static bool MayBe(string written, string name) =>
        written.Equals(name, StringComparison.OrdinalIgnoreCase) || (written.Contains(SqlDialect.Undecoded) && !Ascii.IsValid(name));

    private ImmutableArray<TableName> NamesAfter(Func<int, bool> precedes) =>
        [.. _rest.Where(precedes).Select(at => NameAt(_tokens, _tokens.Skip(at + 1, "TO", "AS", "="), _schema))];

    private bool PrecedesNewName(int at) =>
        Verb == "RENAME TABLE" ? _tokens[at] == "TO" : _tokens[at] == "RENAME" && _tokens[at + 1] is not ("COLUMN" or "INDEX" or "KEY");

    private bool PrecedesOtherTable(int at) =>
        _tokens[0] is "DROP" or "RENAME" or "OPTIMIZE" ? _tokens[at] == "," : (_tokens[at - 1], _tokens[at]) == ("WITH", "TABLE");

    private bool Computes(int at) => _tokens[at] switch
    {
        "AUTO_INCREMENT" => _tokens[at + 1] is not ("=" or [>= '0' and <= '9', ..]),
        "DEFAULT" => _tokens[at + 1] == "(",
        "SERIAL" or "MODIFY" or "CHANGE" or "CONVERT" or "STORED" or "IMPORT" or "EXCHANGE" => true,
        "TIMESTAMP" or "CURRENT_TIMESTAMP" or "NOW" or "LOCALTIME" or "LOCALTIMESTAMP" => true,
        _ => false,
    };

    private bool ComputesInPlace(int[] clause)
    {
        var replacesRows = clause.Any(at => _tokens[at] is "IMPORT" or "EXCHANGE");
        if (replacesRows || !clause.Any(AddsColumn))
        {
            return replacesRows;
        }

        // The old rows get the default of an added column. That of a TIMESTAMP depends on the server, unless it is NULL.
        var excludesNull = clause.Any(at => _tokens[at] == "NOT" || (_tokens[at] == "DEFAULT" && _tokens[at + 1] != "NULL"));
        return clause.Any(at => Computes(at) && (excludesNull || !IsNullableTimestamp(at)));
    }

    private bool AddsColumn(int at) => _tokens[at] == "ADD"
        && _tokens[at + 1] is not ("INDEX" or "KEY" or "UNIQUE" or "FULLTEXT" or "SPATIAL" or "PRIMARY" or "FOREIGN" or "CONSTRAINT");

    private bool IsNullableTimestamp(int at)
    {
        var afterType = _tokens[at + 1] == "(" ? _tokens.Closing(at + 1) + 1 : at + 1;
        return _tokens[at] == "TIMESTAMP" && _tokens[afterType] == "NULL";
    }

    private bool NamesEngine(int at) => _tokens[at] == "ENGINE" && _tokens[at + 1] switch
    {
        "=" => _tokens.Depth(at) == 0 || _tokens.Find("PARTITION") < at,
        "MYISAM" or "MRG_MYISAM" or "MERGE" or "MEMORY" or "HEAP" or "ARCHIVE" or "CSV" or "BLACKHOLE" or "FEDERATED" or "EXAMPLE" => true,
        _ => false,
    };
}
