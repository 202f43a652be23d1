using System.Collections.Immutable;
using System.Diagnostics;
using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Supervision;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>What a node knew at one place of its binary log. Reading goes on from there after a restart.</summary>
internal sealed record SavedNumberings(NumberingState State, string Log, long Offset);

/// <summary>R29: on each node, follows its own binary log with <see cref="Numberings"/>, and reports the result. Thread-safe.</summary>
internal sealed class NumberingJob
{
    /// <summary>Between two readings of a busy log, on a leader with a table that the statement could harm.</summary>
    private static readonly TimeSpan Closely = TimeSpan.FromMilliseconds(5);

    /// <summary>Between two readings of any other busy log.</summary>
    private static readonly TimeSpan Loosely = TimeSpan.FromMilliseconds(25);

    /// <summary>Limits what is read again after a restart.</summary>
    private static readonly TimeSpan SaveEvery = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly IVerifiedNode _node;
    private readonly CheckLedger _ledger;
    private readonly string _path;
    private Numberings _numberings = new(NumberingState.Unknown);
    private NumberingLog _log;
    private BinlogPosition? _position;
    private CancellationToken _life;
    private (long Version, long Offset, long At) _saved = (-1, 0, 0);
    private GtidSet? _lastNumbering;
    private volatile bool _leads;

    public NumberingJob(IVerifiedNode node, CheckLedger ledger)
    {
        _node = node;
        _ledger = ledger;
        _path = Path.Combine(node.StateDirectory, "numberings.json");
        if (Saved() is { } saved)
        {
            _numberings = new Numberings(saved.State);
            _position = new BinlogPosition(node.MysqldDirectory);
            _position.Set(saved.Log.Length == 0 ? "" : Path.Combine(node.MysqldDirectory, saved.Log), saved.Offset);
        }
        else
        {
            _numberings = new Numberings(NumberingState.Unknown with { Unproved = ledger.Record.Checks.Unproved ?? [] });
        }

        _lastNumbering = _numberings.Recent is [.., var last] ? last : null;
        _log = NewLog();
    }

    /// <summary>Gets the tables that each statement defines.</summary>
    public Action<IEnumerable<TableName>> Defined { get; init; } = _ => { };

    public ImmutableArray<UnprovedTable> Unproved => Locked(() => _numberings.Unproved.ToImmutableArray());

    public ImmutableArray<HeldTable> Held => Locked(() => _numberings.Held.ToImmutableArray());

    private bool IsRunning => _node.Self is { Mysqld: MysqldState.Running } && !_node.Life.IsCancellationRequested;

    /// <summary>Whether a server that replays this transaction of the log may get other ids.</summary>
    public bool HasNumbered(GtidSet transaction)
    {
        Read();
        return Locked(() => _numberings.Recent.Contains(transaction));
    }

    /// <summary>When this returns, the result covers all that the server has committed, and the core has been told.</summary>
    public void Read()
    {
        lock (_gate)
        {
            if (_life != _node.Life)
            {
                // A crash or a rewind may have undone statements that were read.
                _life = _node.Life;
                _log = NewLog();
                _numberings.WantsListing = true;
                _ledger.UpdateChecks(checks => checks with { Numbered = GtidSet.Empty });
            }

            if (_position is null)
            {
                _position = new BinlogPosition(_node.MysqldDirectory);
                _position.SkipToEnd();
            }

            try
            {
                _log.ReadNew(_position, Leads);
            }
            catch (FileNotFoundException)
            {
                // A log was purged meanwhile, and the index no longer names it.
                _log.ReadNew(_position, Leads);
            }
            catch (SupervisionException e)
            {
                // A damaged log must not keep a new leader closed for ever.
                _node.ReportFailure("the binary log's numberings", e.Message);
                _position.SkipToEnd();
                _numberings.WantsListing = true;
            }

            Publish();
        }
    }

    /// <summary>Reads the log whenever it has grown, until mysqld ends.</summary>
    public async Task WatchAsync(CancellationToken cancellation)
    {
        using var changes = new FileChanges();
        changes.WatchRenames(_node.MysqldDirectory); // mysqld replaces the index when it has begun a log
        var watched = "";
        while (!cancellation.IsCancellationRequested)
        {
            Read();
            var (log, isAtRisk) = Locked(() => (_position?.Place.Path ?? "", _numberings.Keyless.Any(table => table.IsFilled)));
            if (log != watched && log.Length > 0)
            {
                changes.WatchWrites(watched = log);
                continue;
            }

            await Task.Delay(isAtRisk && _leads ? Closely : Loosely, cancellation);
            await changes.NextAsync(cancellation);
        }
    }

    /// <summary>Reads the log. A follower that has applied the leader's last numbering says so, even if it saw no risk in it.</summary>
    public Task ConfirmAsync(CancellationToken cancellation)
    {
        if (!IsRunning || _node.View is not { } view)
        {
            return Task.CompletedTask;
        }

        _leads = view.Leader == view.Self;
        var announced = !_leads && view.Leader is { } leader ? view.Member(leader)?.Checks?.Numbered : null;
        lock (_gate)
        {
            Read();
            cancellation.ThrowIfCancellationRequested();
            var known = _ledger.Record.Checks.Numbered;
            if (announced is not null && known?.Contains(announced) != true && view.Member(view.Self)!.Executed.Contains(announced))
            {
                _ledger.UpdateChecks(checks => checks with { Numbered = announced });
            }
        }

        return Task.CompletedTask;
    }

    /// <summary>After a start and after DDL: replaces what the log suggests about keys by what the server says.</summary>
    public async Task ListAsync(CancellationToken cancellation)
    {
        if (!IsRunning || !Locked(() => _numberings.WantsListing && _life == _node.Life))
        {
            return;
        }

        var begun = Stopwatch.GetTimestamp();
        var (numberings, known) = Locked(() =>
        {
            _numberings.BeginListing();
            return (_numberings, _numberings.Keyless.Select(one => one.Table).ToHashSet());
        });
        TableKeys? keys = null;
        try
        {
            await using var server = new TableReader(_node.Agent, cancellation);
            keys = await AwaitCommitAsync(server) ? await TableKeys.ReadAsync(server, known) : null;
        }
        finally
        {
            EndListing(numberings, keys);
        }

        // With thousands of tables and a long migration, listings take a tenth of the time.
        await Task.Delay(Stopwatch.GetElapsedTime(begun) * 9, cancellation);
    }

    /// <summary>A transaction is logged before its commit. False: the last one that was read still waits for an acknowledgement.</summary>
    public async Task<bool> AwaitCommitAsync(TableReader server)
    {
        var last = Locked(() => _log.Last);
        return !(await server.RowAsync($"SELECT WAIT_FOR_EXECUTED_GTID_SET({Sql.Quoted($"{last}")}, 5) AS late")).Flag("late");
    }

    public void Proved(IEnumerable<UnprovedTable> tables)
    {
        lock (_gate)
        {
            tables.ToList().ForEach(_numberings.Proved);
            Publish();
        }
    }

    /// <param name="byClone">The new data has no binary logs yet.</param>
    public void DataReplaced(bool byClone)
    {
        lock (_gate)
        {
            File.Delete(_path);
            _numberings = new Numberings(NumberingState.Unknown);
            _log = NewLog();
            _position = byClone ? new BinlogPosition(_node.MysqldDirectory) : null;
            _saved = (-1, 0, 0);
            _lastNumbering = null;
        }
    }

    private static ImmutableArray<T>? OrNull<T>(IEnumerable<T> all) => all.ToImmutableArray() is [_, ..] some ? some : null;

    private void EndListing(Numberings numberings, TableKeys? keys)
    {
        lock (_gate)
        {
            if (keys is null || numberings != _numberings)
            {
                _numberings.WantsListing = true;
                return;
            }

            Read();
            _numberings.EndListing(keys.Keyless, keys.Aside, keys.IgnoresCase);
            Publish();
        }
    }

    private void Publish()
    {
        var hasChanged = _saved.Version != _numberings.Version;
        var hasNews = hasChanged && Report();
        var (log, offset) = _position?.Place ?? ("", 0);
        var isOld = (hasChanged || offset != _saved.Offset) && Stopwatch.GetElapsedTime(_saved.At) > SaveEvery;
        if (hasNews || isOld)
        {
            var saved = new SavedNumberings(_numberings.State, Path.GetFileName(log), offset);
            try
            {
                SecretFile.Replace(_path, JsonSerializer.Serialize(saved, CheckJson.Default.SavedNumberings));
                _saved = (_numberings.Version, offset, Stopwatch.GetTimestamp());
            }
            catch (IOException)
            {
                // A full disk must not stop a promotion. The older file is still right for its place, and the next call tries again.
                _saved = (-1, 0, 0);
            }
        }
    }

    /// <summary>False: the report has all this already.</summary>
    private bool Report()
    {
        var known = _ledger.Record.Checks;
        var last = _numberings.Recent is [.., var newest] ? newest : null;
        var hasNumbered = !ReferenceEquals(last, _lastNumbering);
        if (!hasNumbered && _numberings.Unproved.SequenceEqual(known.Unproved ?? []) && _numberings.Held.SequenceEqual(known.Held ?? []))
        {
            return false;
        }

        _lastNumbering = last;
        _ledger.UpdateChecks(checks => checks with
        {
            Unproved = OrNull(_numberings.Unproved),
            Held = OrNull(_numberings.Held),
            Numbered = hasNumbered ? last : checks.Numbered,
            CopyAfter = hasNumbered ? DateTimeOffset.UtcNow : checks.CopyAfter,
        });
        return true;
    }

    private bool Leads() => _node.Self is { Role: MemberRole.Leader };

    private NumberingLog NewLog() => new(_numberings) { Defined = tables => Defined(tables) };

    private T Locked<T>(Func<T> read)
    {
        lock (_gate)
        {
            return read();
        }
    }

    /// <summary>Null: there is no usable file.</summary>
    private SavedNumberings? Saved()
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(_path), CheckJson.Default.SavedNumberings);
        }
        catch (Exception e) when (e is JsonException or IOException)
        {
            return null;
        }
    }
}
