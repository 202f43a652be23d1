using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Backups;

/// <summary>
/// Archives what one leader commits in one epoch. It starts after the epoch is established. From then on, what the leader reports as
/// executed is undone only if an operator accepts a data loss.
/// </summary>
/// <param name="vault">The cluster's backups.</param>
/// <param name="cutter">Reads this leader's binary log.</param>
/// <param name="epoch">The epoch that this node leads.</param>
/// <param name="server">The leader's MySQL version.</param>
/// <param name="clock">The wall clock.</param>
internal sealed class LogArchiver(
    BackupVault vault, LogCutter cutter, long epoch, string server, TimeProvider clock)
{
    private const int Attempts = 3;

    private ArchiveEnd? _end;
    private DateTimeOffset _lastWrite;
    private SettingsRecord? _writtenRecord;
    private TimedJob? _filling;
    private long _noDdlFrom;
    private ImmutableArray<TableStopWords> _unwrittenWords = [];
    private ImmutableSortedDictionary<string, string>? _settings;
    private (GtidSet Executed, DateTimeOffset Read) _round = (GtidSet.Empty, default);

    /// <summary>
    /// How long this leader waits for other members to supply transactions that its own log lacks. Nothing is archived meanwhile, because
    /// the order of the log has to be kept. Each object that a member supplies extends this time.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>A standby tells by empty objects that its primary is idle, and not lost.</summary>
    public bool HasStandby { get; set; }

    /// <summary>See <see cref="LogHead.Record"/>.</summary>
    public SettingsRecord? Record { get; set; }

    /// <summary>See <see cref="StandbyRecord.Mark"/>. No member can supply what came with that copy.</summary>
    public GtidSet? CopyMark { get; init; }

    /// <summary>Whether a statement that may number rows has met a table with rows and no key. Its text does not tell.</summary>
    public Func<GtidSet, bool> HasNumbered { get; init; } = _ => true;

    /// <summary>Returns the full-text tables that were built since the last call. True: the next object has DDL.</summary>
    public Func<bool, CancellationToken, Task<ImmutableArray<TableStopWords>>> TakeStopWords { get; init; } =
        (_, _) => Task.FromResult(ImmutableArray<TableStopWords>.Empty);

    /// <summary>The end of the archive; null: not known yet.</summary>
    public ArchivePosition? End =>
        _end is { } end ? new ArchivePosition(epoch, end.Number, end.Transactions, end.Until) : null;

    /// <summary>If nothing is committed for this time, an empty object records that.</summary>
    private TimeSpan Idle => TimeSpan.FromSeconds(HasStandby ? 4 : 30);

    /// <summary>The transactions that other members are asked for now; see <see cref="LogFill"/>.</summary>
    public GtidSet Wanted { get; private set; } = GtidSet.Empty;

    /// <summary>All archived transactions, and those from before archiving began; null: not known yet.</summary>
    public GtidSet? Archived => _end?.Transactions;

    /// <summary>Up to this moment, by this leader's clock, everything is archived.</summary>
    public DateTimeOffset Until { get; private set; }

    /// <summary>
    /// Transactions of the cluster that are neither in the archive nor in this leader's log. No moment after them can be restored from an
    /// earlier base copy. Later leaders report them too, until a base copy contains them (<see cref="MarkCopied"/>).
    /// </summary>
    public GtidSet Missing => _end?.Lost ?? GtidSet.Empty;

    /// <summary>Call this when a base copy contains these transactions.</summary>
    public void MarkCopied(GtidSet transactions) =>
        _end = _end is { } end ? end with { Lost = end.Lost.Minus(transactions) } : null;

    /// <summary>
    /// Archives everything that was executed and is not archived yet. Throws <see cref="BackupStorageException"/>,
    /// <see cref="BackupConflictException"/>, <see cref="BackupDamagedException"/> and <see cref="Supervision.SupervisionException"/>.
    /// After an error the next call continues.
    /// </summary>
    /// <param name="executed">What this leader's server has executed, read for this call.</param>
    /// <param name="read">When it was read.</param>
    /// <param name="cancellation">Allowed at any moment: the next leader completes what is left.</param>
    public async Task ArchiveAsync(
        Executed executed, DateTimeOffset read, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await ArchiveAllAsync(executed, read, cancellation);
                return;
            }
            catch (BackupConflictException) when (attempt < Attempts)
            {
                // This agent wrote the object before it restarted, and the storage completed that late: continue after this object.
                _end = null;
            }
        }
    }

    private async Task ArchiveAllAsync(
        Executed server, DateTimeOffset read, CancellationToken cancellation)
    {
        var executed = server.All;
        _round = (executed, read);
        _settings = server.Settings;
        var end = _end ?? await BeginAsync(executed, read, cancellation);
        if (server.Purged.Minus(end.Transactions) is { IsEmpty: false } gone)
        {
            if (await FillAsync(end, gone, cancellation) is not { } filled)
            {
                return;
            }

            end = filled;
        }

        for (var searched = false; ; searched = true)
        {
            while (cutter.Next(end.Transactions, executed, cancellation) is { } piece)
            {
                var head = Head(end) with
                {
                    Holds = piece.Holds,
                    First = piece.First,
                    Last = piece.Last,
                    Part = piece.Part,
                    PartAt = piece.PartAt,
                };
                try
                {
                    end = await WriteAsync(end, head, piece.Events, cancellation);
                }
                catch
                {
                    cutter.UndoLast(); // later transactions may not be archived before these
                    throw;
                }
            }

            var missing = executed.Minus(end.Transactions);
            if (missing.IsEmpty)
            {
                break;
            }

            cutter.SearchAgain(); // they may be before the position where the last search ended
            if (searched)
            {
                end = await RecordLostAsync(end, missing, cancellation);
                break;
            }
        }

        // A restore of the latest moment takes its settings from the last object.
        if (read - _lastWrite >= Idle || (Record is not null && _writtenRecord?.SameAs(Record) != true))
        {
            _ = await WriteAsync(end, Head(end), [], cancellation);
        }

        Until = read;
    }

    /// <summary>
    /// Archives missing transactions that other members have supplied. Returns null while the members still have time to answer.
    /// Transactions that no member has are recorded as lost.
    /// </summary>
    private async Task<ArchiveEnd?> FillAsync(
        ArchiveEnd end, GtidSet gone, CancellationToken cancellation)
    {
        var (names, holds, supplied) = await LogFill.FindAsync(vault, epoch, cancellation);
        if (Wanted.IsEmpty || _filling is null)
        {
            _filling = new TimedJob(Timeout, clock);
        }

        Wanted = gone;
        var cameWithCopy = CopyMark is { } mark && gone.Contains(mark);
        var progress = new JobProgress("waiting for the members' logs", supplied);
        var hasStalled = _filling.HasStalledAfter(progress);
        if (!cameWithCopy && !holds.Contains(gone) && !hasStalled)
        {
            return null;
        }

        // What no member has is older than what one supplied, and no moment after it may seem complete.
        if (gone.Minus(holds) is { IsEmpty: false } oldest)
        {
            end = await RecordLostAsync(end, oldest, cancellation);
        }

        foreach (var name in names)
        {
            if (await vault.ReadIntactAsync(name, cancellation) is not { } content)
            {
                break;
            }

            var (given, events) = LogObjectFormat.Read(name, content);
            if (given.Part is null && end.Transactions.Contains(given.Holds))
            {
                continue; // archived before an interruption
            }

            var head = Head(end) with
            {
                Holds = given.Holds,
                First = given.First,
                Last = given.Last,
                Part = given.Part,
                PartAt = given.PartAt,
            };
            end = await WriteAsync(end, head, events, cancellation);
        }

        if (gone.Minus(end.Transactions) is { IsEmpty: false } lost)
        {
            end = await RecordLostAsync(end, lost, cancellation);
        }

        Wanted = GtidSet.Empty;
        await LogFill.ClearAsync(vault, epoch + 1, cancellation);
        return end;
    }

    /// <summary>Records transactions that no node has as lost, and continues after them.</summary>
    private async Task<ArchiveEnd> RecordLostAsync(
        ArchiveEnd end, GtidSet lost, CancellationToken cancellation)
    {
        end = end with { Transactions = end.Transactions.Union(lost), Lost = end.Lost.Union(lost) };
        var next = ObjectNames.Log(epoch, end.Number + 1);
        await ArchiveSurvey.SuspectAsync(vault, next, cancellation);
        return await WriteAsync(end, Head(end), [], cancellation);
    }

    /// <summary>Finds the end of the archive, or begins a new archive.</summary>
    private async Task<ArchiveEnd> BeginAsync(
        GtidSet executed, DateTimeOffset read, CancellationToken cancellation)
    {
        cutter.SearchAgain();

        // A member may have answered an earlier leader too late.
        await LogFill.ClearAsync(vault, epoch, cancellation);
        var end = await ArchiveEnd.FindAsync(vault, epoch, cancellation);
        _noDdlFrom = (end?.Number ?? 0) + 1;
        if (end is null or { Hash: "" })
        {
            var lost = end is null ? GtidSet.Empty : executed;
            end = new ArchiveEnd(executed, "", end?.Number ?? 0, read) { Lost = lost };
            return await WriteAsync(end, Head(end), [], cancellation);
        }

        // Everything that was archived had been acknowledged, so a leader has it, unless an operator accepted a data loss.
        var undone = end.Transactions.Minus(executed);
        if (!undone.IsEmpty)
        {
            return await WriteAsync(end, Head(end) with { Undone = undone }, [], cancellation);
        }

        _end = end;
        return end;
    }

    private LogHead Head(ArchiveEnd end) => new()
    {
        Epoch = epoch,
        Number = end.Number + 1,
        Previous = end.Hash,
        Before = end.Transactions,
        Holds = GtidSet.Empty,
        Lost = end.Lost,
        Until = end.Until,
        Server = server,
        Settings = _settings,
        Record = Record,
        NoDdlFrom = _noDdlFrom,
    };

    private async Task<ArchiveEnd> WriteAsync(
        ArchiveEnd end, LogHead head, byte[] events, CancellationToken cancellation)
    {
        // Only the object that completes a round may claim the round's time: the cluster can be lost after any object of a backlog.
        var reached = head.Last > end.Until && !head.Holds.IsEmpty ? head.Last.Value : end.Until;
        var completes = head.Before.Union(head.Holds).Contains(_round.Executed);
        head = head with { Until = completes || reached > _round.Read ? _round.Read : reached };
        var log = new LogObject(head, events);
        var mayHaveDdl = LogEvents.MayHaveDdl(log);
        var numbered = mayHaveDdl ? LogEvents.Numberings(log).LastOrDefault(one => HasNumbered(one.Transaction)) : null;
        _unwrittenWords = _unwrittenWords.AddRange(await TakeStopWords(mayHaveDdl, cancellation));
        head = head with { Numbered = numbered ?? end.Numbered, StopWords = _unwrittenWords.IsEmpty ? null : _unwrittenWords };
        var content = LogObjectFormat.Write(new LogObject(head, events));
        await vault.WriteAsync(ObjectNames.Log(head.Epoch, head.Number), content, cancellation);
        _lastWrite = clock.GetUtcNow();
        _writtenRecord = head.Record;
        _unwrittenWords = [];
        if (mayHaveDdl)
        {
            _noDdlFrom = head.Number + 1;
        }

        _end = ArchiveEnd.After(head, content);
        return _end;
    }
}
