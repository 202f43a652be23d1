using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>
/// Shows the source's tables as they were at one exactly known place of its binary log. MySQL does not tell the place of a snapshot. But
/// a transaction is logged before it is visible, and all are visible that were logged before a session's own commit. So two snapshots
/// begin, each after such a commit, and the second commit is the place. The earlier snapshot is exact for the tables that nobody wrote
/// between the commits. The later one is exact for those that nobody wrote after the second. Only tables with both need a lock.
/// </summary>
/// <param name="aside">A session that is in no snapshot.</param>
internal sealed class Snapshot(
    TableReader aside, ServerAccess access, List<TableName> tables, List<ForeignKey> keys, CancellationToken cancellation)
    : IAsyncDisposable
{
    /// <summary>
    /// For sessions that have to last as long as the copy: a year idle, which is the maximum, and a day for a slow reader.
    /// </summary>
    public const string KeepOpenSql = "SET SESSION wait_timeout = 31536000, net_write_timeout = 86400";

    private const string OwnCommit = "ALTER USER CURRENT_USER() ACCOUNT UNLOCK;";

    /// <summary>Few, because each delays the source's clients for up to 2 s, and can cause deadlocks.</summary>
    private const int AttemptsWithLock = 10;

    /// <summary>The last attempts also stop what the log does not show by table, such as writes that are logged as statements.</summary>
    private const int AttemptsWithAllTables = 2;

    private static readonly TimeSpan AfterAttempt = TimeSpan.FromMilliseconds(20);

    /// <summary>Clients get as long to catch up as a lock may have delayed them.</summary>
    private static readonly TimeSpan AfterLock = TimeSpan.FromSeconds(2);

    private readonly TableReader _earlier = aside.OtherSession();
    private readonly TableReader _later = aside.OtherSession();
    private readonly RelatedTables _related = new(keys);

    /// <summary>The tables that have spoiled an attempt.</summary>
    private readonly HashSet<TableName> _busy = [];
    private HashSet<TableName> _inEarlier = [];
    private int _failedLocks;

    /// <summary>Many, because they delay no client.</summary>
    public int AttemptsWithoutLock { get; init; } = 50;

    /// <summary>The tables that were locked for the snapshot.</summary>
    public IReadOnlyList<TableName> Locked { get; private set; } = [];

    public TableReader ReaderOf(TableName table) => _inEarlier.Contains(table) ? _earlier : _later;

    /// <summary>Null: the source is too busy now. Later calls take no lock any more.</summary>
    public async Task<LinkPosition?> TryBeginAsync()
    {
        _ = await Task.WhenAll(_earlier.RunAsync(KeepOpenSql), _later.RunAsync(KeepOpenSql));
        var settings = await aside.RowAsync("SELECT @@global.binlog_order_commits AS ordered");
        var isOrdered = settings.Flag("ordered");
        for (var attempt = 0; isOrdered && attempt < AttemptsWithoutLock; attempt++)
        {
            var position = await JudgeAsync(await BeginBothAsync());
            if (position is not null)
            {
                return position;
            }

            await Task.Delay(AfterAttempt, cancellation);
        }

        for (; _failedLocks < AttemptsWithLock; _failedLocks++)
        {
            var locksAll = !isOrdered || _busy.Count == 0 || _failedLocks >= AttemptsWithLock - AttemptsWithAllTables;
            var position = await TryWithLockAsync(locksAll ? tables : [.. _busy], urgent: _failedLocks >= AttemptsWithLock / 2);
            if (position is not null)
            {
                return position;
            }

            await Task.Delay(AfterLock, cancellation);
        }

        if (!isOrdered)
        {
            throw LinkSessions.Refused("the source is too busy to begin a snapshot; set binlog_order_commits=ON");
        }

        return null;
    }

    public async ValueTask DisposeAsync()
    {
        await _earlier.DisposeAsync();
        await _later.DisposeAsync();
    }

    private static bool IsLockLost(Exception e) => e is DbException error
        ? MysqlDriver.ErrorNumber(error) is LockErrors.Timeout or LockErrors.Deadlock
        : e is RefusedException { Refusal.Reason: RefusalReason.Busy or RefusalReason.NotApplied };

    private static async Task<LinkPosition> BeginAsync(TableReader reader, string before)
    {
        var status = await reader.BeginSnapshotAsync(before, $"; {await SourceLog.EndStatementAsync(reader)}");
        return SourceLog.PositionIn(status[0]);
    }

    private async Task<LinkPosition?> TryWithLockAsync(List<TableName> locked, bool urgent)
    {
        Locked = locked;
        var take = locked.Count == 0 ? LeaderLock.Rows : LeaderLock.Tables(locked, urgent);
        try
        {
            if (locked.Count == tables.Count)
            {
                _inEarlier = [];
                return await LeaderLock.HoldAsync(access, take, _ => BeginAsync(_later, ""), cancellation, acrossLink: true);
            }

            var ends = await LeaderLock.HoldAsync(access, take, _ => BeginBothAsync(), cancellation, acrossLink: true);
            return await JudgeAsync(ends);
        }
        catch (Exception e) when (IsLockLost(e))
        {
            return null;
        }
    }

    private async Task<LogEnds> BeginBothAsync()
    {
        var before = await SourceLog.EndAsync(aside);
        var afterEarlier = await BeginAsync(_earlier, OwnCommit);
        var afterLater = await BeginAsync(_later, OwnCommit);
        return new LogEnds(before, afterEarlier, afterLater);
    }

    /// <summary>Null: neither snapshot is known to be exact for some table.</summary>
    private async Task<LinkPosition?> JudgeAsync(LogEnds ends)
    {
        var first = await AfterOwnCommitAsync(ends.Before, ends.AfterEarlier);
        var second = await AfterOwnCommitAsync(ends.AfterEarlier, ends.AfterLater);
        if (first is null || second is null)
        {
            return null;
        }

        var between = await WrittenAsync(first, second);
        var after = await WrittenAsync(second, ends.AfterLater);
        _inEarlier = after ?? [.. tables];
        var spoiled = _inEarlier.Where(table => between?.Contains(table) != false).ToList();
        if (between is not null || after is not null)
        {
            _busy.UnionWith(spoiled);
        }

        return spoiled.Count == 0 ? second : null;
    }

    /// <summary>Null: any table may have changed.</summary>
    private async Task<HashSet<TableName>?> WrittenAsync(LinkPosition from, LinkPosition to)
    {
        var changes = new SourceChanges(aside, from) { HasNewCode = false };
        await changes.AdvanceAsync(to);
        var hadDdl = changes.HasNewDefinitions || changes.Altered.Count > 0;
        return hadDdl || changes.MayHaveWrittenAny ? null : _related.WithCascades(tables.Where(changes.WasWritten));
    }

    /// <summary>Null: the log does not have it.</summary>
    private async Task<LinkPosition?> AfterOwnCommitAsync(LinkPosition from, LinkPosition to)
    {
        var length = 0u;
        var start = await SourceLog.ScanAsync(aside, from, to, found =>
        {
            var isOwn = found["Event_type"] == "Query"
                && found.Text("Info").StartsWith($"ALTER USER '{access.User}'", StringComparison.Ordinal);

            // The end has only 32 bits.
            length = isOwn ? (uint)(found.Number("End_log_pos") - found.Number("Pos")) : 0;
            return isOwn;
        });
        return length == 0 ? null : start with { Offset = start.Offset + length };
    }

    /// <summary>The ends of the source's log around the beginnings of the two snapshots.</summary>
    private sealed record LogEnds(LinkPosition Before, LinkPosition AfterEarlier, LinkPosition AfterLater);
}
