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
    private Reported _reported;
    private string _characteristics = "";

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

    public SessionPins Pins { get; } = new();

    public SessionValues Values { get; } = new();

    public RepeatableReads Reads { get; } = new();

    public LastStatement Last { get; private init; } = new();

    /// <summary>By the id that the client knows.</summary>
    public Dictionary<uint, PreparedStatement> Statements { get; } = [];

    public ServerStatus Status { get; set; }

    public bool InTransaction => Status.HasFlag(ServerStatus.InTransaction) || _hasOnlySavepoint;

    public bool HasUnrepeatableTransaction => InTransaction && !Reads.IsRepeatable;

    public bool IsInXa => _characteristics.Contains("XA ", StringComparison.Ordinal);

    public bool HasStatementMidway => _midway.Count > 0;

    /// <summary>The statements that begin the same kind of transaction again. The server omits a READ ONLY that BEGIN inherited.</summary>
    public string[] Beginning =>
    [
        .. Status.HasFlag(ServerStatus.InReadOnlyTransaction) ? ["SET TRANSACTION READ ONLY"] : Array.Empty<string>(),
        .. _characteristics.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries),
    ];

    /// <summary>Null: no transaction was lost, or the client has ended it.</summary>
    public LostTransaction? Lost { get; set; }

    /// <summary>Some drivers would skip the COMMIT or ROLLBACK of a lost transaction if a ping said that there is none.</summary>
    public ServerStatus ShownStatus =>
        Lost is { IsEnding: false } ? Status | ServerStatus.InTransaction : Status;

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
    public string? Obstacle => Obstacles.In(this);

    /// <summary>Whether the proxy may send statements of its own. One would use up gtid_next.</summary>
    public bool CanBeRead => !IsUntracked && !Context.HasImmovableValue && !IsInXa;

    private bool Autocommit => Status.HasFlag(ServerStatus.Autocommit);

    private bool SavepointIsUnreported =>
        (Status & (ServerStatus.InTransaction | ServerStatus.Autocommit)) == 0;

    /// <summary>What is left after COM_RESET_CONNECTION.</summary>
    public SessionState AfterReset(ServerStatus status)
    {
        Last.Reset();
        var context = Context.AfterReset();
        return new() { Context = context, Hidden = Hidden, Last = Last, Status = status };
    }

    /// <summary>Whether this command runs within a transaction that outlasts it.</summary>
    public bool Encloses(ClientCommand command) =>
        InTransaction || (!Autocommit && command.Kind is CommandKind.Read or CommandKind.Write);

    public bool Records(ClientCommand command)
    {
        var isPlainRead = command.Kind == CommandKind.Read && !command.Has(SqlTraits.NotRepeatable);
        var isMidway = command.Statement is { } statement && _midway.Contains(statement);
        return isPlainRead && !isMidway && Encloses(command) && Reads.IsRepeatable;
    }

    /// <summary>Notes whether the server holds a cursor or long data for a statement.</summary>
    public void SetMidway(PreparedStatement statement, bool midway)
    {
        if (midway)
        {
            _ = _midway.Add(statement);
        }
        else
        {
            _ = _midway.Remove(statement);
        }
    }

    public void EndTransaction()
    {
        Status &= ~(ServerStatus.InTransaction | ServerStatus.InReadOnlyTransaction);
        _characteristics = "";
        HasWritten = false;
        _hasOnlySavepoint = false;
        _endedAt = Clock.Now;
        Reads.Reset(repeatable: true);
    }

    /// <summary>Takes in the newest index of stored code, and the agent's last list.</summary>
    public void Review(AgentQuestions agents)
    {
        var completeAt = agents.CodeAt;
        foreach (var (traits, at) in Hidden.Review(agents.Code, agents.Gone))
        {
            NoteUnreported(traits, at, SqlEffects.ManyCalls);
            var isInPresentTransaction = at > _endedAt && Lost is null;
            var hidesSavepoint = SavepointIsUnreported && traits.HasFlag(SqlTraits.SetsSavepoint);
            _hasOnlySavepoint |= isInPresentTransaction && hidesSavepoint;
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

        Pins.Review(Hidden);
    }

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
        if (HasUnrepeatableTransaction)
        {
            LoseTransaction();
        }
    }

    public void LoseTransaction()
    {
        Lost = new LostTransaction(Beginning);
        EndTransaction();
    }

    public void BeginCommand()
    {
        _reported = Reported.None;
        Committed = 0;
        _earlierResults = 0;
        Hidden.BeginCommand();
    }

    public void Track(in OkPacket ok)
    {
        var isInRoutine = ok.EndsRows && ok.Status.HasFlag(ServerStatus.MoreResults);
        for (var entries = new PacketReader(ok.Trackers); !entries.Rest.IsEmpty;)
        {
            var kind = (Tracker)entries.Byte();
            var data = new PacketReader(entries.Counted());
            switch (kind)
            {
                case Tracker.Variable:
                    TrackVariable(ref data, isInRoutine);
                    break;
                case Tracker.Schema:
                    Context.SchemaReported(data.Text(), isInRoutine);
                    break;
                case Tracker.StateChange:
                    _reported |= Reported.Change;
                    break;
                case Tracker.Gtids:
                    _ = data.Byte();
                    Committed = ReportedGtids.LastNumberIn(data.Counted());
                    _reported |= Reported.Commit;
                    break;
                case Tracker.Characteristics:
                    _characteristics = data.Text();
                    break;
                case Tracker.TransactionState:
                    var flags = data.Counted();
                    HasWritten = flags.ContainsAny("Ww"u8);
                    // The flag can go before the locks do.
                    Pins.LocksTables |= flags.Contains((byte)'L');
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
        var committed = _reported.HasFlag(Reported.Commit);
        if (command.RunsSql)
        {
            Apply(command, failed);
            TrackSavepoint(command, failed);
            Deferred.CommandEnded(command, InTransaction, committed);
        }

        if (failed)
        {
            Last.Answered(rowCount: -1, warns: true);
        }

        Last.Ran(command, wrote: failed || HasWritten || committed);
        var controlRan = !failed || InTransaction || _earlierResults > command.Facts.BeforeControl;
        if (Lost is { IsEnding: true } && controlRan)
        {
            Lost = null;
        }

        if (!wasInTransaction || !InTransaction)
        {
            TransactionSince = Hidden.RanAt;
        }

        TrackReads(command, wasInTransaction, recorded, failed);
    }

    public void Dispose() => Reads.Dispose();

    private void TrackReads(ClientCommand command, bool wasInTransaction, bool recorded, bool failed)
    {
        var isBegin = command.Kind == CommandKind.ImplicitCommit
            && command.Facts.Control == TransactionControl.Begin;
        var begins = !wasInTransaction && isBegin
            && !_characteristics.Contains("SNAPSHOT", StringComparison.Ordinal);
        var hasChanged = HasWritten || _reported.HasFlag(Reported.Change);
        var ranUnrecordedSql = command.RunsSql && (failed || !recorded);
        if (!InTransaction || begins)
        {
            Reads.Reset(repeatable: !InTransaction || !HasWritten);
        }
        else if (hasChanged || ranUnrecordedSql || HasStatementMidway)
        {
            Reads.Reset(repeatable: false);
        }
        else if (recorded)
        {
            Reads.Add(command);
        }
    }

    private void TrackVariable(ref PacketReader data, bool isInRoutine)
    {
        var variable = data.Counted();
        if (variable.SequenceEqual("statement_id"u8))
        {
            return;
        }

        var name = Encoding.ASCII.GetString(variable);
        var value = data.Text();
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
        var commitsImplicitly = command.Kind == CommandKind.ImplicitCommit
            && !command.Facts.Has(SqlTraits.Sets)
            && command.Facts.Closes.IsEmpty;
        var ends = !failed && (commitsImplicitly || command.IsCommitOrRollback);
        var hasSavepoint = _hasOnlySavepoint || command.Has(SqlTraits.SetsSavepoint);
        _hasOnlySavepoint = SavepointIsUnreported && !ends && hasSavepoint;
        if (ends || (Autocommit && !InTransaction))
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
        var facts = command.Facts;
        var now = Clock.Now;
        var hidesLocks = command.Reached.Traits.HasFlag(SqlTraits.TakesLock)
            || facts.Has(SqlTraits.CallsRoutine);
        Hidden.Ran(facts.Effects, now);
        var lockCalls = hidesLocks ? SqlEffects.ManyCalls : facts.Effects.LockCalls;
        NoteUnreported(command.Traits, now, lockCalls);
        Values.StatementRan();
        Values.InsertIdChanged |= failed && facts.Has(SqlTraits.ChangesRows);
        if (!facts.Effects.UserVariables.IsEmpty)
        {
            Values.Add(facts.Effects.UserVariables);
        }

        Pins.LocksTables &= failed || !facts.UnlocksTables;
        Context.CommandEnded(failed ? null : facts.Collation);
        var mayHaveRun = !failed || facts.HasSeveralStatements;
        Context.TrackersChanged |= facts.Has(SqlTraits.SetsTrackers) && mayHaveRun;
        ClientTracks |= Context.TrackersChanged;

        var changed = _reported.HasFlag(Reported.Change);
        var explains = command.Kind == CommandKind.Harmless || facts.NamesStateChange;
        if (changed && (facts.Has(SqlTraits.CallsRoutine) || !explains))
        {
            Hidden.Changed(now);
        }

        Pins.StatementRan(facts, failed, changed);
    }
}
