using System.Collections.Immutable;
using System.Text;
using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.SqlText;

namespace MySqlHa.Sessions;

/// <summary>What the proxy knows of a session, from the server's trackers and from the text of its statements.</summary>
internal sealed class SessionState : IDisposable
{
    public const string TrackersOn = $"@@session_track_gtids = OWN_GTID, {TrackersInTransaction}";

    /// <summary>The trackers that can be changed within a transaction.</summary>
    public const string TrackersInTransaction =
        "@@session_track_system_variables = '*', @@session_track_schema = ON,"
        + " @@session_track_state_change = ON, @@session_track_transaction_info = CHARACTERISTICS";

    private readonly HashSet<PreparedStatement> _midway = [];
    private ImmutableHashSet<Pin> _pins = [];
    private Reported _reported;
    private string _characteristics = "";
    private bool _locksTables;

    /// <summary>The results of the present command after which another statement ran.</summary>
    private int _earlierResults;

    /// <summary>When a transaction last ended.</summary>
    private Instant _endedAt = Instant.Zero;

    /// <summary>With autocommit off, a savepoint begins a transaction that the server does not report until it uses a table.</summary>
    private bool _hasOnlySavepoint;

    /// <summary>What the server has reported during the present command.</summary>
    [Flags]
    private enum Reported
    {
        None = 0,
        Change = 1,
        Commit = 1 << 1,
    }

    public SessionContext Context { get; private init; } = new();

    public DeferredCharacteristics Deferred { get; } = new();

    public HiddenEffects Hidden { get; private init; } = new();

    public SessionValues Values { get; } = new();

    public RepeatableReads Reads { get; } = new();

    public LastStatement Last { get; private init; } = new();

    /// <summary>By the id that the client knows.</summary>
    public Dictionary<uint, PreparedStatement> Statements { get; } = [];

    public ServerStatus Status { get; set; }

    public bool InTransaction => Status.HasFlag(ServerStatus.InTransaction) || _hasOnlySavepoint;

    /// <summary>The statements that begin the same kind of transaction again. The server omits a READ ONLY that BEGIN inherited.</summary>
    public string[] Beginning =>
    [
        .. Status.HasFlag(ServerStatus.InReadOnlyTransaction) ? ["SET TRANSACTION READ ONLY"] : Array.Empty<string>(),
        .. _characteristics.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries),
    ];

    /// <summary>Null: no transaction was lost, or the client has ended it.</summary>
    public LostTransaction? Lost { get; set; }

    /// <summary>Some drivers would skip the COMMIT or ROLLBACK of a lost transaction if a ping said that there is none.</summary>
    public ServerStatus ShownStatus => Lost is { IsEnding: false } ? Status | ServerStatus.InTransaction : Status;

    /// <summary>When the open transaction began.</summary>
    public Instant TransactionSince { get; private set; } = Clock.Now;

    /// <summary>A change of leader may end the open transaction with error 1213. Any thread may read it.</summary>
    public bool RisksTransaction => InTransaction && (!Reads.IsRepeatable || Reads.All.Count > 0);

    /// <summary>The open transaction has written.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>The password had expired, so the proxy could not set the session up.</summary>
    public bool IsUntracked { get; set; }

    public bool ClientTracks { get; private set; }

    /// <summary>The number in the GTID of the present command's last commit; 0: none; null: it has a tag or another origin.</summary>
    public long? Committed { get; private set; }

    public SqlDialect Dialect => Context.Settings.Dialect;

    /// <summary>Why the session cannot move, apart from hidden state; null: it can. Any thread may read it.</summary>
    public string? Obstacle => !_pins.IsEmpty ? _pins.Min(p => p.Reason)
        : _locksTables ? CloseReasons.TableLock
        : _characteristics.Contains("XA ", StringComparison.Ordinal) ? CloseReasons.Xa
        : _midway.Count > 0 ? CloseReasons.Cursor
        : Values.CannotMove ? CloseReasons.UserVariable
        : Context.HasImmovableValue || (Context.HasTemporaryValue && !Context.IsUnconfirmed) ? CloseReasons.SystemVariable
        : Context.TrackersChanged || IsUntracked || Deferred.AreStuck ? CloseReasons.UnknownState
        : null;

    /// <summary>Whether the proxy may send statements of its own. One would use up gtid_next.</summary>
    public bool CanBeRead => !IsUntracked && !Context.HasImmovableValue && !_characteristics.Contains("XA ", StringComparison.Ordinal);

    private bool SavepointIsUnreported => (Status & (ServerStatus.InTransaction | ServerStatus.Autocommit)) == 0;

    /// <summary>What is left after COM_RESET_CONNECTION.</summary>
    public SessionState AfterReset(ServerStatus status)
    {
        Last.Reset();
        return new SessionState { Context = Context.AfterReset(), Hidden = Hidden, Last = Last, Status = status };
    }

    /// <summary>Whether this command runs within a transaction that outlasts it.</summary>
    public bool Encloses(ClientCommand command) =>
        InTransaction || (!Status.HasFlag(ServerStatus.Autocommit) && command.Kind is CommandKind.Read or CommandKind.Write);

    public bool Records(ClientCommand command) =>
        command.Kind == CommandKind.Read && Encloses(command) && Reads.IsRepeatable && !command.Has(SqlTraits.NotRepeatable)
        && (command.Statement is null || !_midway.Contains(command.Statement));

    public void Pin(Pin pin) => _pins = _pins.Add(_pins.Count < SqlFacts.MostNames ? pin : new Pin(CloseReasons.UnknownState));

    /// <summary>Notes whether the server holds a cursor or long data for a statement.</summary>
    public void SetMidway(PreparedStatement statement, bool midway) => _ = midway ? _midway.Add(statement) : _midway.Remove(statement);

    public void EndTransaction()
    {
        (Status, _characteristics, HasWritten) = (Status & ~(ServerStatus.InTransaction | ServerStatus.InReadOnlyTransaction), "", false);
        _hasOnlySavepoint = false;
        _endedAt = Clock.Now;
        Reads.Reset(repeatable: true);
    }

    /// <summary>Takes in the newest index of stored code, and the agent's last list.</summary>
    public void Review(AgentQuestions agents)
    {
        var completeAt = agents.CodeAt;
        foreach (var (traits, at) in Hidden.Review(agents.Code))
        {
            NoteUnreported(traits, at, SqlEffects.ManyCalls);
            var isInPresentTransaction = at > _endedAt && Lost is null;
            _hasOnlySavepoint |= isInPresentTransaction && SavepointIsUnreported && traits.HasFlag(SqlTraits.SetsSavepoint);
            if (isInPresentTransaction && InTransaction && (traits & SqlTraits.NotRepeatable) != 0)
            {
                Reads.Reset(repeatable: false);
            }
        }

        Hidden.ForgetWords(completeAt);
        if (Hidden.ListedVariables is { Length: > 0 } variables)
        {
            Values.Add(variables);
        }

        if (!_pins.IsEmpty && Hidden.CurrentList is { MayLackObjects: false } && !Hidden.HasListedObjects)
        {
            _pins = _pins.Except(_pins.Where(IsListed));
        }
    }

    /// <summary>Why the session cannot continue without its server; null: all of its state is known.</summary>
    public string? ReasonToClose(bool locksAreCopied) => Obstacle ?? this switch
    {
        { Hidden.MayHoldLock: true } when !locksAreCopied => CloseReasons.UserLock,
        { Hidden.MayHaveObjects: true } or { Context.IsUnconfirmed: true } => CloseReasons.UnknownState,
        { Values.VariablesChanged: true } => CloseReasons.UserVariable,

        // With this setting, any IS NULL may read the insert id.
        { Values.InsertIdChanged: true } when Context.Settings.Values["sql_auto_is_null"] is "1" or "ON" => CloseReasons.LostValue,
        _ => null,
    };

    /// <summary>The command was committed, but its answer and its reports went with the server.</summary>
    public void CommittedUnanswered(ClientCommand command)
    {
        Apply(command, failed: false);
        Context.IsUnconfirmed |= command.Has(SqlTraits.Sets);
        Values.InsertIdChanged = true;
        Last.Answered(rowCount: -1, warns: true);
        Last.Ran(command, wrote: true);
        EndTransaction();
    }

    public void ServerLost()
    {
        Values.ServerLost();
        Last.Replace();
        _ = Reads.TakeDigest();
        if (InTransaction && !Reads.IsRepeatable)
        {
            LoseTransaction();
        }
    }

    public void LoseTransaction()
    {
        Lost = new LostTransaction(Beginning);
        EndTransaction();
    }

    public void BeginCommand() => (_reported, Committed, _earlierResults) = (Reported.None, 0, 0);

    public void Track(in OkPacket ok)
    {
        var isInRoutine = ok.EndsRows && ok.Status.HasFlag(ServerStatus.MoreResults);
        for (var entries = new PacketReader(ok.Trackers); !entries.Rest.IsEmpty;)
        {
            var kind = (Tracker)entries.Byte();
            var data = new PacketReader(entries.Counted());
            switch (kind)
            {
                case Tracker.Variable when data.Counted() is var variable && !variable.SequenceEqual("statement_id"u8):
                    TrackVariable(Encoding.ASCII.GetString(variable), data.Text(), isInRoutine);
                    break;
                case Tracker.Schema:
                    Context.SchemaReported(data.Text(), isInRoutine);
                    break;
                case Tracker.StateChange:
                    _reported |= Reported.Change;
                    break;
                case Tracker.Gtids:
                    _ = data.Byte();
                    Committed = LastNumberIn(data.Counted());
                    _reported |= Reported.Commit;
                    break;
                case Tracker.Characteristics:
                    _characteristics = data.Text();
                    break;
                case Tracker.TransactionState:
                    var flags = data.Counted();
                    HasWritten = flags.ContainsAny("Ww"u8);
                    _locksTables |= flags.Contains((byte)'L'); // the flag can go before the locks do
                    break;
            }
        }

        Status = ok.Status & ServerStatus.OfSession;
        _earlierResults += ok.Status.HasFlag(ServerStatus.MoreResults) ? 1 : 0;
        if (ok.InsertId != 0)
        {
            Values.InsertIdChanged = true;
            Context.IsUnconfirmed |= Context.HasTemporaryValue;
        }
    }

    /// <param name="wasInTransaction">Before the command.</param>
    /// <param name="recorded">What <see cref="Records"/> said before the command.</param>
    public void EndCommand(ClientCommand command, bool wasInTransaction, bool recorded, bool failed)
    {
        if (command.RunsSql)
        {
            Apply(command, failed);
            TrackSavepoint(command, failed);
            Deferred.CommandEnded(command, InTransaction, committed: _reported.HasFlag(Reported.Commit));
        }

        if (failed)
        {
            Last.Answered(rowCount: -1, warns: true);
        }

        Last.Ran(command, wrote: failed || HasWritten || _reported.HasFlag(Reported.Commit));
        if (Lost is { IsEnding: true } && (!failed || InTransaction || _earlierResults > command.Facts.BeforeControl))
        {
            Lost = null;
        }

        var begins = !wasInTransaction && command is { Kind: CommandKind.ImplicitCommit, Facts.Control: TransactionControl.Begin }
            && !_characteristics.Contains("SNAPSHOT", StringComparison.Ordinal);
        if (!wasInTransaction || !InTransaction)
        {
            TransactionSince = Hidden.RanAt;
        }

        if (!InTransaction || begins)
        {
            Reads.Reset(repeatable: !InTransaction || !HasWritten);
        }
        else if (HasWritten || _reported.HasFlag(Reported.Change) || (command.RunsSql && (failed || !recorded)) || _midway.Count > 0)
        {
            Reads.Reset(repeatable: false);
        }
        else if (recorded)
        {
            Reads.Add(command);
        }
    }

    public void Dispose() => Reads.Dispose();

    /// <summary>The server reports when such an object is made or dropped, and the agent lists its session.</summary>
    private static bool IsListed(Pin pin) => pin.Reason is CloseReasons.TemporaryTable or CloseReasons.TextPrepare;

    /// <param name="gtids">All commits of one statement, such as UUID:11-13:17.</param>
    private static long? LastNumberIn(ReadOnlySpan<byte> gtids)
    {
        var intervals = gtids[(gtids.IndexOf((byte)':') + 1)..];
        var isPlain = !intervals.ContainsAnyExceptInRange((byte)'-', (byte)':');
        return isPlain && long.TryParse(intervals[(intervals.LastIndexOfAny(":-"u8) + 1)..], out var number) ? number : null;
    }

    private void TrackVariable(string name, string value, bool isInRoutine)
    {
        Deferred.VariableReported(name, Status.HasFlag(ServerStatus.InTransaction));
        if (name is "last_insert_id" or "identity")
        {
            Values.InsertIdChanged = true;
        }
        else
        {
            Context.VariableReported(name, value, isInRoutine);
        }
    }

    private void TrackSavepoint(ClientCommand command, bool failed)
    {
        var commitsImplicitly = command.Kind == CommandKind.ImplicitCommit && !command.Facts.Has(SqlTraits.Sets)
            && command.Facts.Closes.IsEmpty;
        var ends = !failed && (commitsImplicitly || command.Kind is CommandKind.Commit or CommandKind.Rollback);
        _hasOnlySavepoint = SavepointIsUnreported && !ends && (_hasOnlySavepoint || command.Has(SqlTraits.SetsSavepoint));
        if (ends || (Status.HasFlag(ServerStatus.Autocommit) && !InTransaction))
        {
            _endedAt = Hidden.RanAt;
        }
    }

    private void NoteUnreported(SqlTraits traits, Instant at, long lockCalls)
    {
        if (traits.HasFlag(SqlTraits.TakesLock))
        {
            Hidden.Locked(at, lockCalls);
        }

        if (traits.HasFlag(SqlTraits.HidesState))
        {
            Hidden.Changed(at);
        }

        if (at >= Context.ReadAt)
        {
            Context.IsUnconfirmed |= traits.HasFlag(SqlTraits.SetsRole);
            Values.InsertIdChanged |= (traits & (SqlTraits.SetsInsertId | SqlTraits.CallsRoutine)) != 0;
        }
    }

    private void Apply(ClientCommand command, bool failed)
    {
        var (facts, now) = (command.Facts, Clock.Now);
        var hidesLocks = command.Reached.Traits.HasFlag(SqlTraits.TakesLock) || facts.Has(SqlTraits.CallsRoutine);
        Hidden.Ran(facts.Effects, now);
        NoteUnreported(command.Traits, now, hidesLocks ? SqlEffects.ManyCalls : facts.Effects.LockCalls);
        Values.StatementRan();
        Values.InsertIdChanged |= failed && facts.Has(SqlTraits.ChangesRows);
        if (!facts.Effects.UserVariables.IsEmpty)
        {
            Values.Add(facts.Effects.UserVariables);
        }

        _locksTables &= failed || !facts.UnlocksTables;
        Context.CommandEnded(failed ? null : facts.Collation);
        Context.TrackersChanged |= facts.Has(SqlTraits.SetsTrackers) && (!failed || facts.HasSeveralStatements);
        ClientTracks |= Context.TrackersChanged;

        var changed = _reported.HasFlag(Reported.Change);
        var explains = command.Kind == CommandKind.Harmless || !facts.Opens.IsEmpty || !facts.Closes.IsEmpty || facts.Has(SqlTraits.Sets);
        if (changed && (facts.Has(SqlTraits.CallsRoutine) || !explains))
        {
            Hidden.Changed(now);
        }

        if (!facts.Opens.IsEmpty && (!failed || changed || facts.HasSeveralStatements))
        {
            facts.Opens.ToList().ForEach(Pin);
        }

        if (!facts.Closes.IsEmpty && !failed)
        {
            _pins = _pins.Except(facts.Closes.Where(pin => changed || pin.Reason != CloseReasons.TemporaryTable));
        }
    }
}
