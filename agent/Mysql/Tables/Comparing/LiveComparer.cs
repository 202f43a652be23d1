using System.Collections.Immutable;
using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>How far a table is compared.</summary>
/// <param name="Definition">The key is valid only while the table has this definition.</param>
public sealed record TablePosition(string Definition, string After);

/// <summary>
/// Compares a follower with its leader while clients write. It waits until the follower has caught up, and reads on
/// both. What is equal then is done. What is not may only have changed meanwhile, so it is read again, and at last under a lock on the
/// leader. Only that reading can show a difference.
/// </summary>
/// <param name="acrossLink">
/// One server is outside of the cluster: definitions cannot be locked, no table is too large, and no read gives way to DDL.
/// </param>
public sealed class LiveComparer(
    ServerAccess leader,
    ServerAccess follower,
    CancellationToken cancellation,
    bool acrossLink = false)
    : IAsyncDisposable
{
    private const int Attempts = 3;

    /// <summary>A migration may alter one table many times in a row.</summary>
    private const int AttemptsBetweenDdl = 20;

    private const int KeysAtOnce = 500;
    private const int Discarded = 1814;

    /// <summary>In seconds. Clients wait for the follower while a lock is held.</summary>
    private const int WaitWithLock = 1;
    private const int WaitWithoutLock = 60;

    private readonly Stopwatch _work = Stopwatch.StartNew();
    private TableReader _leader = new(leader, cancellation) { LimitsScans = !acrossLink, Yields = !acrossLink };
    private TableReader _follower = new(follower, cancellation) { LimitsScans = !acrossLink, Yields = !acrossLink };
    private bool _hasRights;

    /// <summary>A table is compared until this many of its keys are known to differ.</summary>
    public int MaxKeys { get; set; } = 1;

    /// <summary>Called after each step with the time for which the servers worked. The comparison goes on when it returns.</summary>
    public Func<TimeSpan, Task> Pause { get; set; } = _ => Task.CompletedTask;

    /// <summary>Asks the leader for the statement with which the follower waits, for these seconds, until it has caught up.</summary>
    public Func<TableReader, int, Task<string>> WaitStatement { get; set; } =
        (server, seconds) => server.WaitStatementAsync(seconds);

    /// <summary>How many rows of the leader were compared.</summary>
    public long Rows { get; private set; }

    /// <summary>Where the present table can be resumed; null: at its beginning.</summary>
    public TablePosition? Position { get; set; }

    /// <summary>The objects of both servers.</summary>
    public async Task<ImmutableArray<SchemaObject>> ObjectsAsync(string? schema, string? name)
    {
        await RequireRightsAsync();
        var theirs = await _leader.UseAsync(c => Catalog.ObjectsAsync(c, schema, name));
        var ours = await _follower.UseAsync(c => Catalog.ObjectsAsync(c, schema, name));
        return [.. theirs.Union(ours).Order(SchemaObject.Order)];
    }

    /// <summary>Throws if nothing can be compared now, for example because the follower lags.</summary>
    public async Task<Verdict> CompareAsync(SchemaObject what)
    {
        await RequireRightsAsync();
        var verdict = what.AsTable() is { } table && UnprovedTable.IsAsideName(table)
            ? new Verdict(what) { Skipped = "it is set aside, and the leader's ids may be the wrong ones" }
            : null;
        for (var attempt = 1; verdict is null; attempt++)
        {
            try
            {
                verdict = await CompareOnceAsync(what);
            }
            catch (Exception e) when (TableReader.IsAltered(e))
            {
                var attempts = e is YieldedException ? AttemptsBetweenDdl : Attempts;
                verdict = attempt < attempts ? null : new Verdict(what) { Skipped = "it was locked or altered at each attempt" };
                await RenewSessionsAsync(); // one may have yielded while the other failed
            }
            catch (DbException e) when (MysqlSession.IsServersAnswer(e))
            {
                verdict = new Verdict(what) { Skipped = WhySkipped(e) };
            }
            catch (RefusedException e) when (e.Refusal.Reason == RefusalReason.Unfit)
            {
                verdict = new Verdict(what) { Skipped = e.Message };
            }

            if (verdict?.Difference is null)
            {
                await PauseAsync();
            }
        }

        Position = null;
        return verdict;
    }

    /// <summary>The tables that have histograms only on the leader.</summary>
    public async Task<HashSet<TableName>> WithoutHistogramsAsync() =>
        [.. (await Histograms.TablesAsync(_leader)).Except(await Histograms.TablesAsync(_follower))];

    /// <summary>The tables whose foreign keys may differ. It reads no rows. Throws if the follower lags.</summary>
    public async Task<ImmutableArray<SchemaObject>> WithOtherForeignKeysAsync()
    {
        await RequireRightsAsync();
        await CatchUpAsync();
        var theirs = (await _leader.UseAsync(Catalog.ForeignKeysAsync)).CountBy(key => key).ToHashSet();
        theirs.SymmetricExceptWith((await _follower.UseAsync(Catalog.ForeignKeysAsync)).CountBy(key => key));
        return [.. theirs.Select(key => SchemaObject.Of(key.Key.Child)).Distinct().Order(SchemaObject.Order)];
    }

    /// <summary>Waits until the follower has what the leader has now. Throws if it lags.</summary>
    public Task CatchUpAsync() => CatchUpAsync(WaitWithoutLock);

    public async ValueTask DisposeAsync()
    {
        await _leader.DisposeAsync();
        await _follower.DisposeAsync();
    }

    /// <summary>The keys that only one side has, or whose rows differ.</summary>
    internal static List<string> Unequal(List<(string Key, string Digest)> a, List<(string Key, string Digest)> b) =>
        [.. a.Except(b).Concat(b.Except(a)).Select(row => row.Key).Distinct()];

    private static string WhySkipped(DbException e) => MysqlDriver.ErrorNumber(e) switch
    {
        TableReader.TookTooLong =>
            "it has no key for reading in ranges, and is too large to be read at once",
        Discarded => "its tablespace is discarded",
        var number => $"reading it ends with MySQL's error {number}",
    };

    private async Task RenewSessionsAsync()
    {
        await DisposeAsync();
        _leader = _leader.OtherSession();
        _follower = _follower.OtherSession();
    }

    /// <summary>An object that a session may not see would count as missing.</summary>
    private async Task RequireRightsAsync()
    {
        if (_hasRights)
        {
            return;
        }

        _hasRights = await _leader.UseAsync(UserSchemas.SeesAllAsync)
            && await _follower.UseAsync(UserSchemas.SeesAllAsync);
        if (!_hasRights)
        {
            throw new RefusedException(
                RefusalReason.NotInForce,
                "The leader's agent has not allowed comparisons yet; upgrade it.");
        }
    }

    private async Task<Verdict> CompareOnceAsync(SchemaObject what)
    {
        if (what.AsTable() is { } small)
        {
            await CatchUpAsync(WaitWithoutLock);
            if (await SmallTable.FindEqualAsync(_leader, _follower, small) is { } rows)
            {
                Rows += rows;
                return new Verdict(what);
            }
        }

        var (theirs, ours) = await BothAsync(s => s.WithTriggersAsync(what), WaitWithoutLock);
        if (!Definition.AllMatch(theirs, ours) && !acrossLink)
        {
            (theirs, ours) = await LockedAsync(
                LeaderLock.Definitions,
                _ => BothAsync(s => s.WithTriggersAsync(what), WaitWithLock));
        }

        if (!Definition.AllMatch(theirs, ours))
        {
            var how = (theirs, ours) switch
            {
                (_, []) => "is missing",
                ([], _) => "does not exist on the leader",
                _ => "has another definition than on the leader",
            };
            return new Verdict(what)
            {
                Difference = new DifferenceView(what.ToString(), how),
                IsUnpaired = ours is [] || theirs is [],
            };
        }

        var name = theirs is [] ? null : what.AsTable();
        var table = name is null ? null : await _leader.ShapeAsync(name);
        if (table is null)
        {
            return new Verdict(what);
        }

        var keys = table.Key.IsEmpty
            ? []
            : await DifferingKeysAsync(table, $"{theirs[0].Sums.Facts}");
        var differs = table.Key.IsEmpty ? await DiffersAsAWholeAsync(table) : keys.Count > 0;
        var difference = new DifferenceView(what.ToString(), "has other rows than on the leader")
        {
            Keys = [.. keys],
        };
        return new Verdict(what)
        {
            HasNoKey = table.Index.Length == 0,
            Difference = differs ? difference : null,
        };
    }

    private async Task<List<string>> DifferingKeysAsync(TableShape table, string definition)
    {
        var sql = new TableSumStatements(table);
        var sums = new RangeSums(_leader, _follower, table);
        var found = new List<string>();
        var rows = 1000L;
        var resumeAfter = Position?.Definition == definition ? Position.After : null;
        await foreach (var range in _leader.RangesAsync(table, _follower, resumeAfter, () => rows))
        {
            var before = _work.Elapsed;
            await CatchUpAsync(WaitWithoutLock);
            var (theirs, ours) = await sums.OfAsync(range);
            Rows += theirs.Rows;
            rows = TableReader.NextRows(rows, _work.Elapsed - before);
            var suspects = theirs == ours ? [] : await SuspectsAsync(table, sql.In(range));
            await foreach (var key in ConfirmedAsync(table, suspects))
            {
                var described = await _follower.RowAsync(sql.Describe(key));
                found.Add(described.Text("k"));
                if (found.Count >= MaxKeys)
                {
                    return found;
                }
            }

            if (found.Count == 0 && range.Last is { } last)
            {
                Position = new TablePosition(definition, last);
            }

            await PauseAsync();
        }

        return found;
    }

    private async IAsyncEnumerable<string> ConfirmedAsync(TableShape table, List<string> suspects)
    {
        var sql = new TableSumStatements(table);
        foreach (var some in suspects.Chunk(KeysAtOnce))
        {
            var left = some.ToList();
            for (var round = 0; round < Attempts && left.Count > 0; round++)
            {
                left = await SuspectsAsync(table, sql.Among(left));
            }

            // One row at a time, so that this session never waits while it holds a lock.
            foreach (var key in left)
            {
                var row = sql.Among([key]);
                var differs = await LockedAsync(
                    $"{LeaderLock.Rows}; {sql.Lock(row)}", holder => RowDiffersAsync(holder, table, row));
                if (differs)
                {
                    yield return key;
                }

                await PauseAsync();
            }
        }
    }

    private async Task<bool> RowDiffersAsync(TableReader holder, TableShape table, string row)
    {
        var theirs = await holder.DigestsAsync(table, $"{row} FOR SHARE");
        await CatchUpAsync(WaitWithLock);
        return Unequal(theirs, await _follower.DigestsAsync(table, row)).Count > 0;
    }

    private async Task<List<string>> SuspectsAsync(TableShape table, string condition)
    {
        var (theirs, ours) = await BothAsync(
            s => s.DigestsAsync(table, condition), WaitWithoutLock);
        return Unequal(theirs, ours);
    }

    private async Task<bool> DiffersAsAWholeAsync(TableShape table)
    {
        var (theirs, ours) = await BothAsync(s => s.SumAsync(table, KeyRange.All), WaitWithoutLock);
        if (theirs != ours)
        {
            (theirs, ours) = await SumsInSnapshotsAsync(table);
        }

        Rows += theirs.Rows;
        return theirs != ours;
    }

    /// <summary>Without a key, the table is locked while both servers begin a snapshot.</summary>
    private async Task<(RowsSum Theirs, RowsSum Ours)> SumsInSnapshotsAsync(TableShape table)
    {
        await using var source = _leader.OtherSession();
        await using var copy = _follower.OtherSession();

        // Both log in before clients have to wait.
        _ = await Task.WhenAll(source.RunAsync("DO 0"), copy.RunAsync("DO 0"));
        _ = await LockedAsync(LeaderLock.Tables([table.Name], urgent: false), async _ =>
        {
            await source.BeginSnapshotAsync();
            await CatchUpAsync(WaitWithLock);
            await copy.BeginSnapshotAsync();
            return default(Nothing);
        });
        var sums = await SumsAsync();

        // A later DROP or TRUNCATE of a partition shows in a snapshot without an error, on one server before the other.
        await CatchUpAsync(WaitWithoutLock);
        if (sums.Theirs != sums.Ours && sums != await SumsAsync())
        {
            throw new RefusedException(
                RefusalReason.Busy, $"The table {table.Name} was altered during the comparison.");
        }

        return sums;

        async Task<(RowsSum Theirs, RowsSum Ours)> SumsAsync() =>
            (await source.SumAsync(table, KeyRange.All), await copy.SumAsync(table, KeyRange.All));
    }

    private async Task<(T Theirs, T Ours)> BothAsync<T>(
        Func<TableReader, Task<T>> read, int seconds)
    {
        var theirs = await read(_leader);
        await CatchUpAsync(seconds);
        return (theirs, await read(_follower));
    }

    private async Task<T> LockedAsync<T>(string take, Func<TableReader, Task<T>> work)
    {
        await CatchUpAsync(WaitWithLock); // no lock is taken for a follower that lags
        return await LeaderLock.HoldAsync(leader, take, work, cancellation, acrossLink);
    }

    private async Task CatchUpAsync(int seconds)
    {
        var wait = await WaitStatement(_leader, seconds);
        _work.Stop();
        var waited = await _follower.RunAsync(wait);
        _work.Start();
        if (waited[0].Flag("late"))
        {
            throw new RefusedException(
                RefusalReason.NotApplied, $"The follower lags by more than {seconds} s.");
        }
    }

    private async Task PauseAsync()
    {
        await Pause(_work.Elapsed);
        _work.Restart();
    }
}
