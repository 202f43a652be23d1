using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Sessions;

[Flags]
internal enum SqlTraits
{
    None = 0,

    /// <summary>The first statement asks for the warnings of the one before it.</summary>
    ReadsWarnings = 1,
    ReadsRowCount = 1 << 1,
    ReadsFoundRows = 1 << 2,
    ReadsInsertId = 1 << 3,
    SetsInsertId = 1 << 4,
    CountsFoundRows = 1 << 5,
    TakesLock = 1 << 6,
    ReleasesLock = 1 << 7,

    /// <summary>A read that locks rows, or stores its result.</summary>
    NotRepeatable = 1 << 8,
    SetsRole = 1 << 9,
    SetsTrackers = 1 << 10,

    /// <summary>It runs statements that its text does not show.</summary>
    CallsRoutine = 1 << 11,
    Kills = 1 << 12,
    Sets = 1 << 13,
    SetsSavepoint = 1 << 14,
    ReadsDiagnostics = ReadsWarnings | ReadsRowCount | ReadsFoundRows,
}

/// <summary>Something in a session that cannot move to another server.</summary>
/// <param name="Reason">One of <see cref="CloseReasons"/>.</param>
internal readonly record struct Pin(string Reason, string Name = "");

/// <summary>What the text of a query tells about its effect on the session, beyond what the server reports.</summary>
internal sealed class SqlFacts
{
    /// <summary>A session with more user variables or pins than this does not move.</summary>
    public const int MostNames = 256;

    /// <summary>For commands without SQL.</summary>
    public static readonly SqlFacts None = new();

    public CommandKind Kind { get; private set; }

    public SqlTraits Traits { get; private set; }

    public TransactionControl Control { get; private set; }

    public bool HasSeveralStatements { get; private set; }

    /// <summary>The user variables that it may assign, in lower case.</summary>
    public ImmutableHashSet<string> UserVariables { get; private set; } = [];

    /// <summary>The names before an equals sign in a SET statement.</summary>
    public ImmutableHashSet<string> SystemVariables { get; private set; } = [];

    public ImmutableHashSet<Pin> Opens { get; private set; } = [];

    public Pin? Closes { get; private set; }

    /// <summary>The collation of SET NAMES, which the server does not report.</summary>
    public string? Collation { get; private set; }

    /// <summary>The target of a KILL with a literal number.</summary>
    public (uint Id, bool OnlyQuery)? Kill { get; private set; }

    public bool Has(SqlTraits any) => (Traits & any) != 0;

    public static SqlFacts Of(ReadOnlySpan<byte> sql, SqlDialect dialect = default, string schema = "")
    {
        var (facts, statements, own) = (new SqlFacts(), 0, SqlTraits.None);
        var lexer = new SqlLexer(sql, dialect);
        for (lexer.Next(); lexer.Token != SqlToken.End; lexer.Next())
        {
            if (!lexer.EndsStatement)
            {
                if (statements == 0 || facts.Control == TransactionControl.Configure)
                {
                    facts.Control = ControlOf(lexer);
                }

                facts.Kind = facts.ReadBeginning(lexer, schema, isFirst: ++statements == 1);
                var inserts = lexer.Is("INSERT") || lexer.Is("REPLACE");
                facts.ReadTokens(ref lexer, own);
                own |= SqlTraits.ReadsDiagnostics | (inserts ? SqlTraits.ReadsInsertId : 0);
            }
        }

        if (statements > 1 || lexer.IsUncertain)
        {
            (facts.Kind, facts.Closes, facts.Kill, facts.HasSeveralStatements) = (CommandKind.Compound, null, null, true);
            facts.Opens = facts.Has(SqlTraits.SetsRole) ? facts.Opens.Add(new Pin(CloseReasons.UnknownState)) : facts.Opens;
        }

        if (lexer.IsUncertain)
        {
            facts.Control = TransactionControl.None;
        }

        return facts;
    }

    private static TransactionControl ControlOf(SqlLexer lexer)
    {
        if (lexer.Skip("ROLLBACK"))
        {
            _ = lexer.Skip("WORK");
            return lexer.Is("TO") ? TransactionControl.None : TransactionControl.Rollback;
        }

        if (lexer.Skip("SET"))
        {
            _ = lexer.Skip("SESSION");
            return lexer.Is("TRANSACTION") ? TransactionControl.Configure : TransactionControl.None;
        }

        var begins = lexer.Is("BEGIN") || (lexer.Is("START") && lexer.Peek().Is("TRANSACTION"));
        return begins ? TransactionControl.Begin : TransactionControl.None;
    }

    private static ImmutableHashSet<T> Bounded<T>(ImmutableHashSet<T> set, T item) => set.Count > MostNames ? set : set.Add(item);

    private static string TableName(ref SqlLexer lexer, string schema)
    {
        _ = lexer.Skip("IF") && (lexer.Skip("NOT") | lexer.Skip("EXISTS"));
        var name = lexer.Name;
        lexer.Next();
        if (lexer.Skip("."))
        {
            (schema, name) = (name, lexer.Name);
            lexer.Next();
        }

        return $"{schema}.{name}";
    }

    private CommandKind ReadBeginning(SqlLexer lexer, string schema, bool isFirst)
    {
        Span<char> verb = stackalloc char[12];
        var word = lexer.Token is SqlToken.Word or SqlToken.Symbol ? lexer.Text : [];
        var length = Ascii.ToUpper(word, verb, out _) == OperationStatus.Done ? word.Length : 0;
        lexer.Next();
        switch (verb[..length])
        {
            case "SELECT" or "WITH" or "TABLE" or "VALUES" or "(":
                return CommandKind.Read;
            case "INSERT" or "UPDATE" or "DELETE" or "REPLACE" or "DO" or "LOAD" or "RELEASE" or "EXPLAIN" or "DESCRIBE":
                return CommandKind.Write;
            case "SAVEPOINT":
                Traits |= SqlTraits.SetsSavepoint;
                return CommandKind.Write;
            case "SHOW" or "GET" when isFirst && (verb[0] == 'G' || lexer.Is("WARNINGS") || lexer.Is("ERRORS") || lexer.Is("COUNT")):
                Traits |= SqlTraits.ReadsWarnings;
                return CommandKind.Harmless;
            case "SHOW" or "USE":
                return CommandKind.Harmless;
            case "COMMIT":
                _ = lexer.Skip("WORK");
                return lexer.EndsStatement ? CommandKind.Commit : CommandKind.Compound;
            case "ROLLBACK":
                _ = lexer.Skip("WORK");
                return lexer.EndsStatement ? CommandKind.Rollback : lexer.Is("TO") ? CommandKind.Write : CommandKind.Compound;
            case "SET" when lexer.Is("RESOURCE"):
                return Open(new Pin(CloseReasons.UnknownState));
            case "SET":
                Traits |= SqlTraits.Sets | (lexer.Is("ROLE") ? SqlTraits.SetsRole : 0);
                return lexer.Is("ROLE") || lexer.Is("PASSWORD") || lexer.Is("DEFAULT") ? CommandKind.ImplicitCommit : CommandKind.Write;
            case "CREATE" when lexer.Skip("TEMPORARY") && lexer.Skip("TABLE"):
                return Open(new Pin(CloseReasons.TemporaryTable, TableName(ref lexer, schema)));
            case "DROP" or "DEALLOCATE" when lexer.Skip("PREPARE"):
                Closes = new Pin(CloseReasons.TextPrepare, lexer.Name.ToLowerInvariant());
                return CommandKind.Harmless;
            case "DROP" when lexer.Skip("TEMPORARY") | lexer.Skip("TABLE"):
                var table = TableName(ref lexer, schema);
                Closes = lexer.EndsStatement ? new Pin(CloseReasons.TemporaryTable, table) : null;
                return CommandKind.ImplicitCommit;
            case "BEGIN" or "START" or "CREATE" or "ALTER" or "DROP" or "RENAME" or "TRUNCATE" or "GRANT" or "REVOKE":
                return CommandKind.ImplicitCommit;
            case "PREPARE":
                return Open(new Pin(CloseReasons.TextPrepare, lexer.Name.ToLowerInvariant()));
            case "HANDLER":
                return Open(new Pin(CloseReasons.Handler));
            case "LOCK" when lexer.Is("INSTANCE"):
                return Open(new Pin(CloseReasons.TableLock, "instance"));
            case "UNLOCK":
                Closes = new Pin(CloseReasons.TableLock, lexer.Is("INSTANCE") ? "instance" : "flush");
                return CommandKind.ImplicitCommit;
            case "CALL" or "EXECUTE":
                Traits |= SqlTraits.CallsRoutine;
                return CommandKind.Compound;
            case "KILL":
                var onlyQuery = !lexer.Skip("CONNECTION") && lexer.Skip("QUERY");
                Traits |= SqlTraits.Kills;
                Kill = lexer.Token == SqlToken.Word && uint.TryParse(lexer.Text, out var id) && lexer.Peek().EndsStatement
                    ? (id, onlyQuery)
                    : null;
                return CommandKind.Harmless;
            default:
                return CommandKind.Compound;
        }
    }

    private CommandKind Open(Pin pin)
    {
        Opens = Bounded(Opens, pin);
        return CommandKind.Compound;
    }

    /// <param name="own">The questions that an earlier statement of the same command answers.</param>
    private void ReadTokens(ref SqlLexer lexer, SqlTraits own)
    {
        var (sets, flushes) = (lexer.Is("SET"), lexer.Is("FLUSH"));
        var assignsAll = lexer.Is("CALL") || lexer.Is("LOAD") || lexer.Is("GET") || lexer.Is("EXECUTE");
        for (; !lexer.EndsStatement; lexer.Next())
        {
            if (lexer.Token == SqlToken.UserVariable)
            {
                if (assignsAll || lexer.Peek().Is(":=") || (sets && lexer.Peek().Is("=")))
                {
                    UserVariables = Bounded(UserVariables, lexer.Name.ToLowerInvariant());
                    Traits |= SqlTraits.NotRepeatable;
                }
            }
            else if (lexer.Token != SqlToken.Symbol)
            {
                assignsAll |= Kind == CommandKind.Read && lexer.Is("INTO");
                Traits |= TraitOf(lexer) & ~own;
                if (sets)
                {
                    ReadSetting(lexer);
                }
                else if (flushes && (lexer.Is("LOCK") || lexer.Is("EXPORT")))
                {
                    _ = Open(new Pin(CloseReasons.TableLock, "flush"));
                }
            }
        }
    }

    private void ReadSetting(SqlLexer lexer)
    {
        if (lexer.Skip("NAMES"))
        {
            lexer.Next();
            Collation = lexer.Skip("COLLATE") && !lexer.Is("DEFAULT") ? lexer.Name : null;
        }
        else if (lexer.Peek().Is("=") || lexer.Peek().Is(":="))
        {
            var name = lexer.Name.ToLowerInvariant();
            SystemVariables = Bounded(SystemVariables, name);
            Collation = name is "collation_connection" or "character_set_connection" ? null : Collation;
            Kind = name == "autocommit" ? CommandKind.ImplicitCommit : Kind;
            Traits |= name.StartsWith("session_track_", StringComparison.Ordinal) ? SqlTraits.SetsTrackers : 0;
        }
    }

    private static SqlTraits TraitOf(in SqlLexer lexer) => lexer.Text.Length switch
    {
        3 or 4 when lexer.Is("FOR") || lexer.Is("LOCK") || lexer.Is("INTO") => SqlTraits.NotRepeatable,
        < 8 => SqlTraits.None,
        _ when lexer.Is("GET_LOCK") => SqlTraits.TakesLock | SqlTraits.NotRepeatable,
        _ when lexer.Is("RELEASE_LOCK") || lexer.Is("RELEASE_ALL_LOCKS") => SqlTraits.ReleasesLock | SqlTraits.NotRepeatable,
        _ when lexer.Is("SQL_CALC_FOUND_ROWS") => SqlTraits.CountsFoundRows,
        _ when lexer.Is("FOUND_ROWS") && lexer.Peek().Is("(") => SqlTraits.ReadsFoundRows | SqlTraits.NotRepeatable,
        _ when lexer.Is("ROW_COUNT") && lexer.Peek().Is("(") => SqlTraits.ReadsRowCount | SqlTraits.NotRepeatable,
        _ when lexer.Is("LAST_INSERT_ID") && lexer.Peek().Is("(") =>
            lexer.Peek().Peek().Is(")") ? SqlTraits.ReadsInsertId : SqlTraits.SetsInsertId | SqlTraits.NotRepeatable,
        _ when !lexer.IsSystemVariable => SqlTraits.None,
        _ when lexer.Is("LAST_INSERT_ID") || lexer.Is("IDENTITY") => SqlTraits.ReadsInsertId,
        _ when lexer.Is("WARNING_COUNT") || lexer.Is("ERROR_COUNT") => SqlTraits.ReadsWarnings,
        _ => SqlTraits.None,
    };
}
