using System.Text.Json;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Auditing;

/// <summary>
/// Makes a node's batches. In each round it reads the closed files of the general log and deletes them. Their records wait in the state,
/// and become a batch in the next round, when proxies have named the clients. The batches of a node cover all time without a break, so a
/// reader notices one that is missing.
/// </summary>
internal sealed class AuditRecorder
{
    /// <summary>A backlog becomes batches of this many records at once.</summary>
    private const int MostHeld = 20_000;

    private const string Lost = "a part of the general log is lost: it grew too large without the agent, or the disk was full";

    /// <summary>A request is recorded with its outcome if that comes within this time.</summary>
    private static readonly TimeSpan OutcomeTime = TimeSpan.FromSeconds(5);

    private readonly IAuditedNode _node;
    private readonly AuditSpool _spool;
    private readonly RecorderState _state;
    private readonly SessionRecords _records;
    private readonly bool _isNew;
    private bool _hasRun;
    private int _largestBuffer;

    /// <summary>Why entries are missing, until that is recorded.</summary>
    private string? _missing;

    /// <summary>The number of held records that are from the round before.</summary>
    private int _due;

    public AuditRecorder(IAuditedNode node, AuditSettings settings, AuditSpool spool, DateTimeOffset now)
    {
        _node = node;
        _spool = spool;
        var kept = Load(spool.StateFile);
        _isNew = kept is null;
        _state = kept ?? new RecorderState { Boot = BootClock.BootId, BatchedUntil = Millis(now), ReadUntil = Millis(now) };
        _records = new SessionRecords(_state, node.Name, new TableSearch(settings.Tables), IsOwn);
    }

    /// <summary>An idle node writes an empty batch this often, so that its silence means something.</summary>
    public static TimeSpan Heartbeat { get; } = TimeSpan.FromSeconds(30);

    /// <summary>Returns the size of the largest buffer that a statement has needed.</summary>
    /// <param name="closed">The files that no server writes any more, the oldest first.</param>
    /// <param name="turn">Null: no server runs.</param>
    /// <param name="now">All entries before this time are in those files.</param>
    public int Round(List<GeneralLogFile> closed, LogTurn? turn, DateTimeOffset now)
    {
        if (_isNew && !_hasRun && closed is [{ Number: 0 } first, ..])
        {
            _state.ReadUntil = _state.BatchedUntil = Math.Min(_state.ReadUntil, first.Life);
        }

        _due = _state.Held.Count;
        var (readUntil, batchedUntil) = (_state.ReadUntil, _state.BatchedUntil);
        _missing ??= _state.Boot != BootClock.BootId ? "the machine has restarted, and may have lost the end of the general log"
            : turn is { WasOff: true } && (_hasRun || !_isNew) ? "the server's general log was off"
            : turn is { HadWriteError: true } ? "the server could not write its general log; the disk may have been full"
            : null;
        _state.Boot = BootClock.BootId;
        _hasRun = true;
        _largestBuffer = 0;
        List<GeneralLogFile> read = [];
        try
        {
            foreach (var file in closed)
            {
                if (file.Life != _state.Life || file.Number > _state.Number)
                {
                    Read(file, turn);
                }

                read.Add(file);
            }

            Enter(turn?.Open.Life ?? _state.Life, turn);
            _records.EndRound();
            if (turn is not null && turn.Open.Number != _state.Number + 1)
            {
                _missing ??= Lost;
                _state.Number = turn.Open.Number - 1;
            }

            if (_missing is { } missing)
            {
                _missing = null;
                _state.Held.Add(new HeldRecord(0, AuditRecord.Gap(_node.Name, TimeOf(readUntil), now, missing)));
                _node.ReportEvent(new Reason(EventCodes.AuditGap, $"the audit lacks records since {TimeText.Of(readUntil)}: {missing}"));
            }

            HoldRequests(now);
            _state.ReadUntil = Millis(now);
            Batch(_due, readUntil);
            if (read.Count > 0 || _state.Held.Count > 0 || _state.BatchedUntil != batchedUntil)
            {
                var json = JsonSerializer.SerializeToUtf8Bytes(_state, AuditJson.Default.RecorderState);
                AtomicFile.Replace(_spool.StateFile, json, DurableFile.Private, FileSync.None);
            }

            return _largestBuffer;
        }
        finally
        {
            // Also if the disk is full: the state in memory has their records, and the next agent would miss their numbers.
            read.ForEach(file => File.Delete(file.Path));
        }
    }

    private static long Millis(DateTimeOffset time) => time.ToUnixTimeMilliseconds();

    private static DateTimeOffset TimeOf(long millis) => DateTimeOffset.FromUnixTimeMilliseconds(millis);

    /// <summary>A crash of the machine may leave an incomplete one. The reader then shows the time since the last batch as a gap.</summary>
    private static RecorderState? Load(string path)
    {
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize(File.ReadAllBytes(path), AuditJson.Default.RecorderState) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private bool IsOwn(string user, string host) =>
        OwnSessions.Include(user, host, (_node.View?.Members ?? []).Select(member => member.Address.Host));

    /// <summary>The next server gives the same ids to other sessions.</summary>
    private void Enter(long life, LogTurn? turn)
    {
        if (life != _state.Life)
        {
            _records.Listed = null;
            _records.EndRound();
            Batch(_state.Held.Count, _state.BatchedUntil);
            _state.Sessions.Clear();
            _state.ServerModes = SqlModes.None;
            _state.Life = life;
            _state.Number = -1;
        }

        _state.ServerModes |= turn?.Modes ?? SqlModes.None;
        _records.Listed = turn?.Open.Life == life ? turn.Sessions : null;
    }

    private void Read(GeneralLogFile file, LogTurn? turn)
    {
        using var stream = new FileStream(file.Path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);
        Enter(file.Life, turn);
        var follows = file.Number == _state.Number + 1;
        _state.Number = file.Number;

        // A file whose reading fails is not tried again, because it would hold up all later ones.
        var missingBefore = _missing;
        _missing ??= "the agent could not read a part of the general log";
        var entries = new GeneralLogReader(stream);
        while (entries.MoveNext())
        {
            _records.Take(entries);
            if (_state.Held.Count >= MostHeld)
            {
                Batch(_due > 0 ? _due : MostHeld / 2, _state.BatchedUntil);
            }
        }

        _largestBuffer = Math.Max(_largestBuffer, entries.BufferSize);
        _missing = missingBefore ?? (follows && !entries.IsTorn ? null : Lost);
    }

    /// <summary>Every node records every request, so that none is lost with a node. The reader shows each once.</summary>
    private void HoldRequests(DateTimeOffset now)
    {
        // A new cluster on this node counts from 1 again.
        var kept = _node.View?.Audit ?? [];
        var last = kept.Any(request => request.Number >= _state.Request) ? _state.Request : 0;
        var requests = kept.Where(request => request.Number > last).OrderBy(request => request.Number);
        foreach (var request in requests.TakeWhile(request => request.Outcome is not null || (now - request.At).Duration() > OutcomeTime))
        {
            _state.Request = request.Number;
            var outcome = request.Outcome switch
            {
                OperatorOutcome.Done => "done",
                OperatorOutcome.Refused => $"refused ({request.Reason?.Code})",
                OperatorOutcome.Unknown => "outcome unknown",
                _ => "begun",
            };
            var text = $"{request.Request}: {outcome}";
            var node = request.Via.Split(" (")[0]; // without its address
            var record = new AuditRecord(request.At, node, AuditKinds.Request, request.Who, request.From, text);

            // Others are from before the audit, or from a time in which this node was away.
            if (request.At > TimeOf(_state.BatchedUntil) - AuditSearch.Lateness)
            {
                _state.Held.Add(new HeldRecord(0, record with { Request = request.Number }));
            }
        }
    }

    /// <summary>Makes a batch of the first held records. The next one begins after it even if it is dropped, which shows a gap.</summary>
    /// <param name="until">No later record is before this time.</param>
    private void Batch(int count, long until)
    {
        var records = _records.Release(count);
        _due = 0;
        var from = _state.BatchedUntil;
        if (records.Count > 0 || until - from >= Heartbeat.TotalMilliseconds)
        {
            // A forged entry may name any time.
            var latest = Math.Min(records.Max(record => (long?)Millis(record.At)) ?? 0, Millis(DateTimeOffset.UtcNow));
            _state.BatchedUntil = Math.Max(Math.Max(until, latest), from + 1);
            var members = (_node.View?.Members ?? []).Where(member => member.IsMember()).Select(member => member.Name);
            if (_spool.TryAdd(new AuditBatch(_node.Name, from, _state.BatchedUntil, [.. members], records)) is { } why)
            {
                _node.ReportEvent(new Reason(EventCodes.AuditGap, $"the audit drops records: {why}"));
            }
        }
    }
}
