using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Sessions;

/// <summary>
/// What a text may do to its session, judged by its words. It reads a client's command or the body of stored code. In doubt it finds too
/// much.
/// </summary>
internal sealed class SqlEffects(SqlDialect dialect, string schema, bool isStored)
{
    /// <summary>Bounds the memory of a huge statement. One with more words counts as hiding state.</summary>
    public const int MostWords = 4096;

    /// <summary>Stands for an unknown number of calls of GET_LOCK.</summary>
    public const int ManyCalls = 1 << 20;

    private const SqlTraits OfDynamicSql =
        SqlTraits.CallsRoutine | SqlTraits.HidesState | SqlTraits.SetsRole | SqlTraits.SetsInsertId;
    private static readonly FrozenDictionary<SqlName, Keyword> Keywords =
        Enum.GetValues<Keyword>().ToFrozenDictionary(keyword => SqlName.Of(Spelling(keyword)));

    /// <summary>The questions that an earlier statement of the text has answered.</summary>
    private SqlTraits _answered;

    /// <summary>Those of them that were answered before anything could be skipped.</summary>
    private SqlTraits _answeredAlways;
    private bool _mayBranch;
    private ulong _inStatement;
    private bool _ignoresErrors;
    private bool _leftSchema;
    private bool _selects;
    private bool _assignsAll;
    private int _depth;
    private InsertTarget? _insert;

    private enum Keyword
    {
        Select, Insert, Replace, Update, Delete, Load, Set, Call, Execute, Prepare, Temporary,
        Savepoint, Diagnostics, Open, Declare, Continue, Into, From, For, Lock, Duplicate,

        // These count in quotes too.
        Benchmark, GetLock, ServiceGetReadLocks, ServiceGetWriteLocks, ReleaseLock, ReleaseAllLocks,
        SqlCalcFoundRows, FoundRows, RowCount, LastInsertId, Identity, WarningCount, ErrorCount,
        Database, Schema, Use,
    }

    /// <summary>The default schema when the text was sent or stored.</summary>
    public string Schema => schema;

    public SqlTraits Traits { get; private set; }

    /// <summary>All that may be names of stored code or of its schema.</summary>
    public HashSet<SqlName> Words { get; } = [SqlName.Of(schema)];

    /// <summary>The user variables that it may assign, in lower case.</summary>
    public ImmutableHashSet<string> UserVariables { get; private set; } = [];

    /// <summary>It reads LAST_INSERT_ID() after these. That is the value of an earlier command unless they generate one.</summary>
    public ImmutableList<InsertTarget> IdSources { get; private set; } = [];

    /// <summary>The last insert that has certainly added a row.</summary>
    public InsertTarget? LastInsert { get; private set; }

    /// <summary>How often it calls GET_LOCK at most.</summary>
    public long LockCalls { get; private set; }

    private bool AddsRows => Saw(Keyword.Insert) || Saw(Keyword.Replace);

    private bool ChangesRows =>
        AddsRows || Saw(Keyword.Update) || Saw(Keyword.Delete) || Saw(Keyword.Load);

    public static SqlEffects Of(StoredDefinition definition)
    {
        var ofDefinition = default(SqlDialect).WithMode(definition.SqlMode);
        var effects = new SqlEffects(ofDefinition, definition.Schema, isStored: true);
        effects.ReadAll(Encoding.UTF8.GetBytes(definition.Text));
        return effects;
    }

    /// <summary>Reads up to the next semicolon.</summary>
    public void ReadStatement(ref SqlLexer lexer)
    {
        var leavesBranch = lexer.Is("END") || lexer.Is("ELSE") || lexer.Is("ELSEIF")
            || lexer.Is("WHEN") || lexer.Is("UNTIL");
        if (leavesBranch)
        {
            // The statements before it may not have run.
            _answered = _answeredAlways;
            LastInsert = null;
        }

        for (; !lexer.EndsStatement; lexer.Next())
        {
            _mayBranch = _mayBranch || (isStored && MayBeginBranch(lexer));
            ReadToken(lexer);
        }

        EndStatement();
    }

    private static string Spelling(Keyword keyword) =>
        string.Concat($"{keyword}".Select((c, at) => at > 0 && char.IsUpper(c) ? $"_{c}" : $"{c}"));

    private static bool IsCall(in SqlLexer lexer) => lexer.Peek().Is("(");

    /// <summary>A loop is left only from a branch, and a handler may skip the rest of its block.</summary>
    private static bool MayBeginBranch(in SqlLexer lexer) =>
        lexer.Is("IF") || lexer.Is("CASE") || lexer.Is("WHILE") || lexer.Is("LEAVE") || lexer.Is("HANDLER");

    private static bool IsSetting(in SqlLexer lexer) =>
        lexer.Is("SESSION") || lexer.Is("TRANSACTION")
        || lexer.Is("NAMES") || lexer.Is("CHARSET") || lexer.Is("CHARACTER");

    private static bool IsLockMode(in SqlLexer lexer) => lexer.Is("UPDATE") || lexer.Is("SHARE");

    private static bool IsRoleClause(in SqlLexer lexer) =>
        lexer.Is("ROLE") && !lexer.Peek().Is("=");

    private static bool NamesSystemVariable(in SqlLexer lexer) =>
        lexer.IsSystemVariable || SystemVariables.IsKnown(lexer.Name.ToLowerInvariant());

    private static bool IsNumber(ReadOnlySpan<byte> word) =>
        !word.ContainsAnyExceptInRange((byte)'0', (byte)'9')
        || word is [(byte)'0', (byte)'x', _, _, ..];

    private bool Saw(Keyword keyword) => (_inStatement & (1UL << (int)keyword)) != 0;

    private void ReadAll(ReadOnlySpan<byte> text)
    {
        var lexer = new SqlLexer(text, dialect);
        for (lexer.Next(); lexer.Token != SqlToken.End; lexer.Next())
        {
            ReadStatement(ref lexer);
        }

        if (lexer.IsUncertain)
        {
            Traits |= SqlTraits.HidesState;
        }
    }

    private void EndStatement()
    {
        if (ChangesRows)
        {
            Traits |= SqlTraits.ChangesRows;
        }

        var mayRepeatCalls = ChangesRows || Saw(Keyword.From) || Saw(Keyword.Benchmark);
        if (Saw(Keyword.GetLock) && mayRepeatCalls)
        {
            LockCalls = ManyCalls;
        }

        if (!Saw(Keyword.Declare))
        {
            NoteAnswers();
        }

        _inStatement = 0;
        _assignsAll = false;
        _selects = false;
        _depth = 0;
        _insert = null;
    }

    /// <summary>Notes which values the statement sets for the later ones of the text.</summary>
    private void NoteAnswers()
    {
        if (!isStored || ChangesRows || _selects || Saw(Keyword.Execute) || Saw(Keyword.Call))
        {
            // A procedure may keep the row count.
            _answered |= Saw(Keyword.Call) ? SqlTraits.ReadsWarnings : SqlTraits.ReadsRowCount | SqlTraits.ReadsWarnings;
        }

        if (_selects)
        {
            _answered |= SqlTraits.ReadsFoundRows;
        }

        if (!_mayBranch)
        {
            _answeredAlways = _answered;
        }

        var mayAddNoRow = Saw(Keyword.Duplicate) || _ignoresErrors;
        if (_insert is not null && !mayAddNoRow)
        {
            LastInsert = _insert;
        }
    }

    private void ReadToken(in SqlLexer lexer)
    {
        switch (lexer.Token)
        {
            case SqlToken.Symbol:
                _depth += (char)lexer.Text[0] switch { '(' => 1, ')' => -1, _ => 0 };
                var continuesStoredSet = isStored && Saw(Keyword.Set) && lexer.Is(",");
                if (continuesStoredSet && IsSetting(lexer.Peek()))
                {
                    Traits |= SqlTraits.Sets;
                }

                break;
            case SqlToken.UserVariable when _assignsAll || IsAssigned(lexer):
                UserVariables = SqlFacts.Bounded(UserVariables, lexer.Name.ToLowerInvariant());
                Traits |= isStored ? SqlTraits.HidesState : SqlTraits.LocksOrStores;
                break;
            case SqlToken.Word when !IsNumber(lexer.Text):
            case SqlToken.Quoted when lexer.IsQuotedName:
                ReadWord(lexer);
                break;
        }
    }

    private bool IsAssigned(in SqlLexer lexer) =>
        lexer.Peek().Is(":=") || (Saw(Keyword.Set) && lexer.Peek().Is("="));

    private void ReadWord(in SqlLexer lexer)
    {
        var word = SqlName.Of(lexer.Text);
        if (isStored || Words.Count < MostWords)
        {
            _ = Words.Add(word);
        }
        else
        {
            Traits |= SqlTraits.HidesState | SqlTraits.ReadsInsertId;
        }

        if (isStored && IsAssigned(lexer) && NamesSystemVariable(lexer))
        {
            Traits |= SqlTraits.Sets;
        }

        if (!Keywords.TryGetValue(word, out var keyword))
        {
            return;
        }

        // Functions and system variables keep their meaning in quotes.
        if (lexer.Token == SqlToken.Word || keyword >= Keyword.Benchmark)
        {
            NoteContext(keyword, lexer);
            Traits |= TraitsOf(keyword, lexer) & ~_answered;
        }
    }

    private void NoteContext(Keyword keyword, in SqlLexer lexer)
    {
        switch (keyword)
        {
            case Keyword.Insert or Keyword.Replace when IsCall(lexer):
            case Keyword.Set when _inStatement != 0 && !isStored:
                return;
            case Keyword.Insert or Keyword.Replace when !_leftSchema:
                _insert = InsertParser.Read(lexer.Peek(), schema);
                break;
            case Keyword.Use when _inStatement == 0:
                _leftSchema = true;
                break;
            case Keyword.Select:
            case Keyword.Open when isStored && lexer.Peek().Peek().EndsStatement:
                _selects |= _depth == 0;
                break;
            case Keyword.Call or Keyword.Load or Keyword.Diagnostics:
            case Keyword.Execute when _inStatement == 0 || isStored:
            case Keyword.Into when Saw(Keyword.Select) || !AddsRows:
                _assignsAll = true;
                break;
            case Keyword.Continue:
                // CONTINUE HANDLER FOR NOT FOUND hides no error.
                _ignoresErrors |= !lexer.Peek().Peek().Peek().Is("NOT");
                break;
            case Keyword.GetLock:
                LockCalls++;
                break;
        }

        _inStatement |= 1UL << (int)keyword;
    }

    private SqlTraits TraitsOf(Keyword keyword, in SqlLexer lexer)
    {
        var mayBeVerb = isStored || _inStatement == 1UL << (int)keyword;
        return keyword switch
        {
            Keyword.For when IsLockMode(lexer.Peek()) => SqlTraits.LocksOrStores,
            Keyword.Lock => SqlTraits.LocksOrStores,
            Keyword.Into when !isStored => SqlTraits.LocksOrStores,
            Keyword.GetLock => SqlTraits.TakesLock,
            Keyword.ServiceGetReadLocks or Keyword.ServiceGetWriteLocks => SqlTraits.TakesLock,
            Keyword.ReleaseLock or Keyword.ReleaseAllLocks => SqlTraits.ReleasesLock,
            Keyword.SqlCalcFoundRows => SqlTraits.CountsFoundRows,
            Keyword.FoundRows when IsCall(lexer) => SqlTraits.ReadsFoundRows,
            Keyword.RowCount when IsCall(lexer) || Saw(Keyword.Diagnostics) =>
                SqlTraits.ReadsRowCount,
            Keyword.WarningCount or Keyword.ErrorCount when lexer.IsSystemVariable =>
                SqlTraits.ReadsWarnings,
            Keyword.LastInsertId when IsCall(lexer) =>
                lexer.Peek().Peek().Is(")") ? ReadInsertId() : SqlTraits.SetsInsertId,
            Keyword.LastInsertId or Keyword.Identity
                when lexer.IsSystemVariable && !IsAssigned(lexer) => ReadInsertId(),
            Keyword.Database or Keyword.Schema when IsCall(lexer) => SqlTraits.ReadsSchemaName,
            Keyword.Set when IsRoleClause(lexer.Peek()) => SqlTraits.SetsRole,
            Keyword.Set when isStored && IsSetting(lexer.Peek()) => SqlTraits.Sets,
            Keyword.Savepoint when mayBeVerb => SqlTraits.SetsSavepoint,
            Keyword.Temporary when isStored => SqlTraits.HidesState,
            Keyword.Call => SqlTraits.CallsRoutine,
            Keyword.Execute when mayBeVerb => OfDynamicSql,
            Keyword.Prepare when mayBeVerb && lexer.Peek().Peek().Is("FROM") =>
                ReadPrepared(lexer.Peek().Peek().Peek()),
            _ => SqlTraits.None,
        };
    }

    private SqlTraits ReadInsertId()
    {
        if (LastInsert is not { } insert || IdSources.Count >= SqlFacts.MostNames)
        {
            return SqlTraits.ReadsInsertId;
        }

        IdSources = IdSources.Add(insert);
        return SqlTraits.None;
    }

    /// <summary>A session with such a statement does not move, so a value that it reads can only be lost before its PREPARE.</summary>
    private SqlTraits ReadPrepared(in SqlLexer source)
    {
        var reads = SqlTraits.ReadsInsertId | SqlTraits.ReadsFoundRows | SqlTraits.ChangesRows;
        var isOneLiteral = source.Token == SqlToken.Quoted && source.Peek().EndsStatement;
        if (isOneLiteral && !source.Text.Contains((byte)'\\'))
        {
            var prepared = new SqlEffects(dialect, schema, isStored: false);
            prepared.ReadAll(source.Text);
            Words.UnionWith(prepared.Words);
            reads = prepared.Traits & (reads | SqlTraits.TakesLock);
        }

        return isStored ? reads | SqlTraits.HidesState : reads;
    }
}
