using System.Collections.Immutable;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>What the proxy knows of a session, from the server's trackers and from the text of its statements.</summary>
internal sealed class SessionState : IDisposable
{
    public const string TrackersOn =
        "@@session_track_gtids = OWN_GTID, @@session_track_system_variables = '*', @@session_track_schema = ON,"
        + " @@session_track_state_change = ON, @@session_track_transaction_info = CHARACTERISTICS";

    private readonly HashSet<PreparedStatement> _midway = [];
    private ImmutableHashSet<Pin> _pins = [];
    private Reported _reported;
    private bool _locksTables;

    /// <summary>With autocommit off, a savepoint begins a transaction that the server does not report until it uses a table.</summary>
    private bool _hasOnlySavepoint;

    /// <summary>What the server has reported during the present command.</summary>
    [Flags]
    private enum Reported
    {
        None = 0,
        Change = 1,
        Commit = 1 << 1,
        Warnings = 1 << 2,
    }

    public SessionSettings Settings { get; set; } = SessionSettings.Defaults;

    public SessionValues Values { get; } = new();

    public RepeatableReads Reads { get; } = new();

    public LastStatement Last { get; } = new();

    /// <summary>By the id that the client knows.</summary>
    public Dictionary<uint, PreparedStatement> Statements { get; } = [];

    /// <summary>The text of the last SET ROLE.</summary>
    public byte[]? Role { get; set; }

    public ServerStatus Status { get; set; }

    public bool InTransaction => Status.HasFlag(ServerStatus.InTransaction) || _hasOnlySavepoint;

    /// <summary>The statements that begin the same kind of transaction again, as the server reports them.</summary>
    public string Characteristics { get; private set; } = "";

    /// <summary>Null: no transaction was lost, or the client has ended it.</summary>
    public LostTransaction? Lost { get; set; }

    /// <summary>Some drivers would skip the COMMIT or ROLLBACK of a lost transaction if a ping said that there is none.</summary>
    public ServerStatus ShownStatus => Lost is { IsEnding: false } ? Status | ServerStatus.InTransaction : Status;

    /// <summary>Because of completion_type, COMMIT and ROLLBACK do more than end a transaction.</summary>
    public bool Chains { get; set; }

    /// <summary>The open transaction has written.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>The password had expired, so the proxy could not set the session up.</summary>
    public bool IsUntracked { get; set; }

    /// <summary>When a routine or trigger last changed something. Only a later list of the agent tells what.</summary>
    public Instant UnexplainedAt { get; private set; } = Instant.Zero;

    public bool ClientTracks { get; private set; }

    /// <summary>The client has changed the trackers, and they are not switched on again yet.</summary>
    public bool TrackersChanged { get; set; }

    /// <summary>The number in the GTID of the present command's last commit; 0: none.</summary>
    public long Committed { get; private set; }

    public SqlDialect Dialect => Settings.Dialect with { NoBackslashEscapes = Status.HasFlag(ServerStatus.NoBackslashEscapes) };

    /// <summary>Why the session cannot move, apart from hidden state; null: it can. Any thread may read it.</summary>
    public string? Obstacle => !_pins.IsEmpty ? _pins.Min(p => p.Reason)
        : _locksTables ? CloseReasons.TableLock
        : Characteristics.Contains("XA ", StringComparison.Ordinal) ? CloseReasons.Xa
        : _midway.Count > 0 ? CloseReasons.Cursor
        : Values.CannotMove ? CloseReasons.UserVariable
        : TrackersChanged || IsUntracked ? CloseReasons.UnknownState
        : null;

    /// <summary>Whether this command runs within a transaction that outlasts it.</summary>
    public bool Encloses(ClientCommand command) =>
        InTransaction || (!Status.HasFlag(ServerStatus.Autocommit) && command.Kind is CommandKind.Read or CommandKind.Write);

    public bool Records(ClientCommand command) =>
        command.Kind == CommandKind.Read && Encloses(command) && Reads.IsRepeatable && !command.Facts.Has(SqlTraits.NotRepeatable)
        && (command.Statement is null || !_midway.Contains(command.Statement));

    public void Pin(Pin pin) => _pins = _pins.Add(_pins.Count < SqlFacts.MostNames ? pin : new Pin(CloseReasons.UnknownState));

    /// <summary>Notes whether the server holds a cursor or long data for a statement.</summary>
    public void SetMidway(PreparedStatement statement, bool midway) => _ = midway ? _midway.Add(statement) : _midway.Remove(statement);

    public void EndTransaction()
    {
        (Status, Characteristics, HasWritten) = (Status & ~(ServerStatus.InTransaction | ServerStatus.InReadOnlyTransaction), "", false);
        _hasOnlySavepoint = false;
        Reads.Reset(repeatable: true);
    }

    public void ServerLost()
    {
        UnexplainedAt = Instant.Zero;
        Values.ServerLost();
        Last.Lose();
        _ = Reads.TakeDigest();
        if (InTransaction && !Reads.IsRepeatable)
        {
            EndTransaction();
            Lost = new LostTransaction();
        }
    }

    public void BeginCommand() => (_reported, Committed) = (Reported.None, 0);

    public void Track(in OkPacket ok)
    {
        string? collation = null;
        for (var entries = new PacketReader(ok.Trackers); !entries.Rest.IsEmpty;)
        {
            var kind = (Tracker)entries.Byte();
            var data = new PacketReader(entries.Counted());
            switch (kind)
            {
                case Tracker.Variable when data.Counted() is var variable && !variable.SequenceEqual("statement_id"u8):
                    var (name, value) = (Encoding.ASCII.GetString(variable), data.Text());
                    collation = name == "collation_connection" ? value : collation;
                    Set(name, value);
                    break;
                case Tracker.Schema:
                    Settings = Settings with { Schema = data.Text() };
                    break;
                case Tracker.StateChange:
                    _reported |= Reported.Change;
                    break;
                case Tracker.Gtids:
                    _ = data.Byte();
                    var gtid = data.Counted();
                    Committed = gtid.Count((byte)':') == 1 && long.TryParse(gtid[(gtid.LastIndexOfAny(":-"u8) + 1)..], out var n) ? n : 0;
                    _reported |= Reported.Commit;
                    break;
                case Tracker.Characteristics:
                    Characteristics = data.Text();
                    break;
                case Tracker.TransactionState:
                    var flags = data.Counted();
                    (HasWritten, _locksTables) = (flags.ContainsAny("Ww"u8), flags.Contains((byte)'L'));
                    break;
            }
        }

        // The variables of one statement come in any order, and a character set would replace the collation.
        Settings = collation is null ? Settings : Settings.With("collation_connection", collation);
        _reported |= ok.Warnings > 0 ? Reported.Warnings : 0;
        Status = ok.Status & ServerStatus.OfSession;
        if (ok.InsertId != 0)
        {
            Values.InsertIdChanged();
        }
    }

    public void Set(string name, string value)
    {
        Chains |= name == "completion_type" && value != "NO_CHAIN";
        if (name.StartsWith("session_track_", StringComparison.Ordinal))
        {
            TrackersChanged = true;
        }
        else if (name is "last_insert_id" or "identity")
        {
            Values.InsertIdChanged();
        }
        else if (name is "timestamp" or "insert_id" or "rand_seed1" or "rand_seed2" or "gtid_next" or "pseudo_thread_id" or "sql_log_bin")
        {
            Pin(new Pin(CloseReasons.SystemVariable)); // statements use them up, or they hide commits
        }
        else
        {
            Settings = Settings.With(name, value);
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
            Last.Ran(command, failed || _reported.HasFlag(Reported.Warnings), failed || HasWritten || _reported.HasFlag(Reported.Commit));
        }

        if (Lost is { IsEnding: true } && (!failed || InTransaction))
        {
            Lost = null;
        }

        var begins = !wasInTransaction && command.Kind == CommandKind.ImplicitCommit
            && !Characteristics.Contains("SNAPSHOT", StringComparison.Ordinal);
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

    private void TrackSavepoint(ClientCommand command, bool failed)
    {
        var isUnreported = (Status & (ServerStatus.InTransaction | ServerStatus.Autocommit)) == 0;
        var commitsImplicitly = command.Kind == CommandKind.ImplicitCommit && !command.Facts.Has(SqlTraits.Sets);
        var ends = commitsImplicitly || command.Kind is CommandKind.Commit or CommandKind.Rollback;
        var isKept = _hasOnlySavepoint && (failed || !ends);
        _hasOnlySavepoint = isUnreported && (isKept || command.Facts.Has(SqlTraits.SetsSavepoint));
    }

    private void Apply(ClientCommand command, bool failed)
    {
        var facts = command.Facts;
        Values.StatementRan();
        if (!facts.UserVariables.IsEmpty)
        {
            Values.Add(facts.UserVariables);
        }

        if (facts.Has(SqlTraits.SetsInsertId | SqlTraits.CallsRoutine) || (failed && command.Kind != CommandKind.Read))
        {
            Values.InsertIdChanged();
        }

        TrackersChanged |= facts.Has(SqlTraits.SetsTrackers);
        ClientTracks |= TrackersChanged;
        if (!facts.Opens.IsEmpty && (!failed || _reported.HasFlag(Reported.Change) || facts.HasSeveralStatements))
        {
            facts.Opens.ToList().ForEach(Pin);
        }

        var explains =
            command.Kind == CommandKind.Harmless || !facts.Opens.IsEmpty || facts.Closes is not null || facts.Has(SqlTraits.Sets);
        if (_reported.HasFlag(Reported.Change) && (facts.Has(SqlTraits.CallsRoutine) || !explains))
        {
            UnexplainedAt = Clock.Now;
        }

        if ((failed && facts is { HasSeveralStatements: true, Collation: not null })
            || (facts.Has(SqlTraits.SetsRole) && command.Code != CommandCode.Query))
        {
            Pin(new Pin(CloseReasons.UnknownState));
        }

        if (failed)
        {
            return;
        }

        // Without a reported change, DROP TABLE has not dropped a temporary table.
        _pins = facts.Closes is { } pin && (pin.Reason != CloseReasons.TemporaryTable || _reported.HasFlag(Reported.Change))
            ? _pins.Remove(pin)
            : _pins;
        Settings = facts.Collation is { } collation ? Settings.With("collation_connection", collation) : Settings;
        Role = facts.Has(SqlTraits.SetsRole) ? command.Payload[1..].ToArray() : Role;
    }
}
