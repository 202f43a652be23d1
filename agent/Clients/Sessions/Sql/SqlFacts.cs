using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Sessions;

/// <summary>Something in a session that cannot move to another server.</summary>
/// <param name="Reason">One of <see cref="CloseReasons"/>.</param>
internal readonly record struct Pin(string Reason, string Name = "");

/// <summary>What the text of a query tells about its effect on the session, beyond what the server reports.</summary>
internal sealed class SqlFacts(SqlEffects effects)
{
    /// <summary>A session with more user variables or pins than this does not move.</summary>
    public const int MostNames = 256;

    /// <summary>For commands without SQL.</summary>
    public static readonly SqlFacts None = Of([]);

    private static readonly string[] Definitions =
        ["PROCEDURE", "FUNCTION", "TRIGGER", "EVENT", "VIEW", "DEFINER", "ALGORITHM", "SQL", "OR"];

    private bool _visitsSchema;

    public CommandKind Kind { get; private set; }

    public SqlTraits Traits { get; private set; }

    public TransactionControl Control { get; private set; }

    /// <summary>The number of statements before that of <see cref="Control"/>.</summary>
    public int BeforeControl { get; private set; }

    public bool HasSeveralStatements { get; private set; }

    /// <summary>No lock of LOCK TABLES is left after it.</summary>
    public bool UnlocksTables { get; private set; }

    /// <summary>It begins with the definition of stored code. Only the answer shows whether the rest is that code's body.</summary>
    public bool DefinesCode { get; private set; }

    public bool GetsDiagnostics { get; private set; }

    /// <summary>Its last statement keeps the warnings of an earlier one, and its answer does not count them.</summary>
    public bool EndsWithDiagnostics { get; private set; }

    public SqlEffects Effects => effects;

    /// <summary>The names before an equals sign in a SET statement.</summary>
    public ImmutableHashSet<string> SystemVariables { get; private set; } = [];

    public ImmutableHashSet<Pin> Opens { get; private set; } = [];

    public ImmutableHashSet<Pin> Closes { get; private set; } = [];

    /// <summary>
    /// The collation of a plain SET NAMES, which the server does not report. Empty: the default one; null: the text does not tell.
    /// </summary>
    public string? Collation { get; private set; }

    /// <summary>The target of a KILL with a literal number.</summary>
    public (uint Id, bool OnlyQuery)? Kill { get; private set; }

    /// <summary>The text explains why the server reports a change of the session's state.</summary>
    public bool NamesStateChange => !Opens.IsEmpty || !Closes.IsEmpty || Has(SqlTraits.Sets) || _visitsSchema;

    public bool Has(SqlTraits any) => (Traits & any) != 0;

    /// <summary>A server executes a prepared statement in the schema of its preparation, and reports the way back as a change.</summary>
    public SqlFacts ExecutedIn(string presentSchema)
    {
        // The agent reads no code of sys, so only the report tells of its effects.
        var mayReachUnreadCode = effects.Words.Contains(SqlName.Of("sys"));
        if (presentSchema == effects.Schema || mayReachUnreadCode)
        {
            return this;
        }

        var visiting = (SqlFacts)MemberwiseClone();
        visiting._visitsSchema = true;
        return visiting;
    }

    public static SqlFacts Of(
        ReadOnlySpan<byte> sql, SqlDialect dialect = default, string schema = "")
    {
        var facts = new SqlFacts(new SqlEffects(dialect, schema, isStored: false));
        var statements = 0;
        var lexer = new SqlLexer(sql, dialect);
        for (lexer.Next(); lexer.Token != SqlToken.End; lexer.Next())
        {
            if (!lexer.EndsStatement)
            {
                facts.ReadStatement(ref lexer, schema, position: statements);
                statements++;
            }
        }

        facts.Traits |= facts.Effects.Traits;
        var changesQuoting = statements > 1 && facts.MayChangeQuotingOf(sql);
        if (lexer.IsUncertain || changesQuoting)
        {
            facts.Control = TransactionControl.None;
            facts.UnlocksTables &= !lexer.IsUncertain;
            facts.Traits |= SqlTraits.HidesState | SqlTraits.SetsRole | SqlTraits.SetsInsertId;
        }

        if (statements > 1 || lexer.IsUncertain)
        {
            facts.Kind = CommandKind.Compound;
            facts.HasSeveralStatements = true;
            facts.Closes = [];
            facts.Kill = null;
            facts.Collation = null;
        }

        return facts;
    }

    public static ImmutableHashSet<T> Bounded<T>(ImmutableHashSet<T> set, T item) =>
        set.Count > MostNames ? set : set.Add(item);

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

    private static string TableName(ref SqlLexer lexer, string schema)
    {
        if (lexer.Skip("IF"))
        {
            _ = lexer.Skip("NOT");
            _ = lexer.Skip("EXISTS");
        }

        var name = InsertParser.ReadTable(ref lexer, schema);
        return $"{name.Schema}.{name.Table}";
    }

    private static bool IsDefinition(SqlLexer lexer) =>
        (lexer.Skip("CREATE") || lexer.Skip("ALTER"))
        && Definitions.Contains(lexer.Name, StringComparer.OrdinalIgnoreCase);

    private static bool Mentions(SqlLexer lexer, string word)
    {
        while (!lexer.EndsStatement && !lexer.Is(word))
        {
            lexer.Next();
        }

        return !lexer.EndsStatement;
    }

    /// <param name="lexer">After NAMES.</param>
    private static string? CollationOf(SqlLexer lexer)
    {
        var isDefault = lexer.Is("DEFAULT");
        lexer.Next();
        var collation = lexer.Skip("COLLATE") ? lexer.Name.ToLowerInvariant() : "";
        if (isDefault || collation == "default")
        {
            return null;
        }

        return collation.Replace("utf8_", "utf8mb3_", StringComparison.Ordinal);
    }

    private static bool NamesWarnings(in SqlLexer lexer) =>
        lexer.Is("WARNINGS") || lexer.Is("ERRORS") || lexer.Is("COUNT");

    private static CommandKind KindOfRollback(SqlLexer lexer)
    {
        _ = lexer.Skip("WORK");
        if (lexer.EndsStatement)
        {
            return CommandKind.Rollback;
        }

        return lexer.Is("TO") ? CommandKind.Write : CommandKind.Compound;
    }

    private static (uint Id, bool OnlyQuery)? TargetOfKill(SqlLexer lexer)
    {
        var onlyQuery = lexer.Is("QUERY");
        if (onlyQuery || lexer.Is("CONNECTION"))
        {
            lexer.Next();
        }

        if (lexer.Token != SqlToken.Word || !uint.TryParse(lexer.Text, out var id))
        {
            return null;
        }

        return lexer.Peek().EndsStatement ? (id, onlyQuery) : null;
    }

    private bool MayChangeQuotingOf(ReadOnlySpan<byte> sql)
    {
        if (!Has(SqlTraits.Sets) || !sql.ContainsAny((byte)'\\', (byte)'"'))
        {
            return false;
        }

        return Collation is not null
            || SystemVariables.Overlaps(Sessions.SystemVariables.OfRoutines);
    }

    private void ReadStatement(ref SqlLexer lexer, string schema, int position)
    {
        var isFirst = position == 0;
        if (isFirst || Control == TransactionControl.Configure)
        {
            Control = ControlOf(lexer);
            BeforeControl = position;
        }

        var isUnlockTables = lexer.Is("UNLOCK") && !lexer.Peek().Is("INSTANCE");
        if (isUnlockTables || ControlOf(lexer) == TransactionControl.Begin)
        {
            UnlocksTables = true;
        }
        else if (lexer.Is("LOCK") || lexer.Is("FLUSH"))
        {
            UnlocksTables = false;
        }

        EndsWithDiagnostics = lexer.Is("GET") || (lexer.Is("SHOW") && NamesWarnings(lexer.Peek()));
        Kind = ReadBeginning(lexer, schema, isFirst);
        ReadEffects(ref lexer, isFirst);
    }

    private void ReadEffects(ref SqlLexer lexer, bool isFirst)
    {
        var defines = IsDefinition(lexer);
        DefinesCode |= defines && isFirst;
        var onlyNamesCode = defines || lexer.Is("DROP") || lexer.Is("GRANT") || lexer.Is("REVOKE")
            || (lexer.Is("SHOW") && lexer.Peek().Is("CREATE"));
        while (onlyNamesCode && !lexer.EndsStatement)
        {
            lexer.Next();
        }

        effects.ReadStatement(ref lexer);
    }

    private CommandKind ReadBeginning(SqlLexer lexer, string schema, bool isFirst)
    {
        Span<char> verb = stackalloc char[12]; // no verb below is longer
        var word = lexer.Token is SqlToken.Word or SqlToken.Symbol ? lexer.Text : [];
        var length = Ascii.ToUpper(word, verb, out _) == OperationStatus.Done ? word.Length : 0;
        lexer.Next();
        switch (verb[..length])
        {
            case "SELECT" or "WITH" or "TABLE" or "VALUES" or "(":
                return CommandKind.Read;
            case "INSERT" or "UPDATE" or "DELETE" or "REPLACE" or "DO" or "LOAD":
            case "SAVEPOINT" or "RELEASE" or "EXPLAIN" or "DESCRIBE":
                return CommandKind.Write;
            case "GET":
                GetsDiagnostics = true;
                if (isFirst)
                {
                    Traits |= SqlTraits.ReadsWarnings | SqlTraits.ReadsRowCount;
                }

                return CommandKind.Harmless;
            case "SHOW" when isFirst && NamesWarnings(lexer):
                Traits |= SqlTraits.ReadsWarnings;
                return CommandKind.Harmless;
            case "SHOW" or "USE":
                return CommandKind.Harmless;
            case "COMMIT":
                _ = lexer.Skip("WORK");
                return lexer.EndsStatement ? CommandKind.Commit : CommandKind.Compound;
            case "ROLLBACK":
                return KindOfRollback(lexer);
            case "SET" when lexer.Is("RESOURCE"):
                return Open(new Pin(CloseReasons.UnknownState));
            case "SET":
                ReadSettings(lexer);
                var isOfAccount = lexer.Is("ROLE") || lexer.Is("PASSWORD") || lexer.Is("DEFAULT");
                var commits = isOfAccount || SystemVariables.Contains("autocommit");
                return commits ? CommandKind.ImplicitCommit : CommandKind.Write;
            case "CREATE" when lexer.Skip("TEMPORARY") && lexer.Skip("TABLE"):
                return Open(new Pin(CloseReasons.TemporaryTable, TableName(ref lexer, schema)));
            case "DROP" or "DEALLOCATE" when lexer.Skip("PREPARE"):
                Closes = [new Pin(CloseReasons.TextPrepare, lexer.Name.ToLowerInvariant())];
                return CommandKind.Harmless;
            case "DROP" when lexer.Is("TEMPORARY") || lexer.Is("TABLE"):
                ReadDroppedTables(lexer, schema);
                return CommandKind.ImplicitCommit;
            case "BEGIN" or "START" or "GRANT" or "REVOKE":
            case "CREATE" or "ALTER" or "DROP" or "RENAME" or "TRUNCATE":
                return CommandKind.ImplicitCommit;
            case "PREPARE":
                return Open(new Pin(CloseReasons.TextPrepare, lexer.Name.ToLowerInvariant()));
            case "HANDLER":
                return ReadHandler(lexer);
            case "LOCK" when lexer.Is("INSTANCE"):
                return Open(new Pin(CloseReasons.TableLock, "instance"));
            case "UNLOCK":
                var released = lexer.Is("INSTANCE") ? "instance" : "flush";
                Closes = [new Pin(CloseReasons.TableLock, released)];
                return CommandKind.ImplicitCommit;
            case "FLUSH" when Mentions(lexer, "LOCK") || Mentions(lexer, "EXPORT"):
                return Open(new Pin(CloseReasons.TableLock, "flush"));
            case "KILL":
                Traits |= SqlTraits.Kills;
                Kill = TargetOfKill(lexer);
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

    private void ReadDroppedTables(SqlLexer lexer, string schema)
    {
        _ = lexer.Skip("TEMPORARY");
        _ = lexer.Skip("TABLE");
        do
        {
            var table = TableName(ref lexer, schema);
            Closes = Bounded(Closes, new Pin(CloseReasons.TemporaryTable, table));
        }
        while (lexer.Skip(","));
    }

    private CommandKind ReadHandler(SqlLexer lexer)
    {
        var (_, name) = InsertParser.ReadTable(ref lexer, "");
        if (lexer.Skip("OPEN"))
        {
            _ = lexer.Skip("AS");
            return Open(new Pin(CloseReasons.Handler, lexer.EndsStatement ? name : lexer.Name));
        }

        Closes = lexer.Is("CLOSE") ? [new Pin(CloseReasons.Handler, name)] : [];
        return CommandKind.Compound;
    }

    private void ReadSettings(SqlLexer lexer)
    {
        Traits |= SqlTraits.Sets;
        if (lexer.Skip("NAMES"))
        {
            Collation = CollationOf(lexer);
        }

        for (; !lexer.EndsStatement; lexer.Next())
        {
            var setsNamesAgain = lexer.Is("NAMES") || lexer.Is("CHARSET") || lexer.Is("SET");
            var isName = lexer.Token is SqlToken.Word or SqlToken.Quoted;
            if (isName && (lexer.Peek().Is("=") || lexer.Peek().Is(":=")))
            {
                var name = lexer.Name.ToLowerInvariant();
                SystemVariables = Bounded(SystemVariables, name);
                if (Sessions.SystemVariables.IsTracker(name))
                {
                    Traits |= SqlTraits.SetsTrackers;
                }

                setsNamesAgain = name == "character_set_connection"
                    || name.Contains("collation", StringComparison.Ordinal);
            }

            if (setsNamesAgain)
            {
                Collation = null;
            }
        }
    }
}
