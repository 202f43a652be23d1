using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>
/// Makes the leader equal to the source at one place of its log, by ordinary transactions that followers and backups get too. Rows are
/// first copied without a snapshot. Then a pass compares them with a snapshot, and writes those that differ. If DDL spoils the snapshot,
/// the next pass leaves out the tables that were done and have not changed since. A new instance keeps the rows of an earlier one.
/// </summary>
internal sealed class FirstCopy(ILinkNode node, LinkRecord link, CancellationToken cancellation)
    : IAsyncDisposable
{
    public const string Session =
        $"{DefinitionWriter.AgentSession}, transaction_isolation = 'READ-COMMITTED'";
    private const string Incomplete = "the copy is not complete";

    /// <summary>Passes that DDL may spoil before the copy fails. It is high, because each keeps the work of the earlier ones.</summary>
    private const int Attempts = 100;

    /// <summary>A pass is about this many times as fast as the copy.</summary>
    private const int PassSpeed = 4;

    /// <summary>Shorter than the half minute for which the user is asked to pause writers, so an attempt falls into it.</summary>
    private static readonly TimeSpan AfterBusySource = TimeSpan.FromSeconds(20);

    /// <summary>Short, so that a gap between two XA transactions is found.</summary>
    private static readonly TimeSpan AfterPreparedXa = TimeSpan.FromMilliseconds(100);

    private readonly LinkSessions _sessions = new(node, link.Source, node.OnSource, cancellation);

    /// <summary>The tables that were equal in the last snapshot.</summary>
    private readonly HashSet<TableName> _done = [];

    /// <summary>Tables that had DDL come first in a pass, because they are likely to have it again.</summary>
    private readonly HashSet<TableName> _volatile = [];
    private readonly HashSet<string> _errors = [];
    private string? _snapshotObstacle;
    private TableName? _lockedTable;

    public RowCount Rows { get; private set; } = new(0);

    public string Remaining { get; private set; } = Incomplete;

    /// <summary>What keeps the copy from going on; null: nothing.</summary>
    public string? Obstacle => _snapshotObstacle
        ?? (_lockedTable is { } table ? $"{table} is locked on the source or the leader; end the session that holds it" : null);

    /// <summary>The cluster was empty when the link began, so all of this came from the source.</summary>
    public static async Task ClearAsync(TableReader cluster)
    {
        await ReadOnlySchemas.ReleaseAsync(cluster);
        var schemas = await cluster.ColumnAsync(Statements.Schemas);
        foreach (var schema in schemas.Where(UserSchemas.Include))
        {
            _ = await cluster.RunAsync($"{Session}; DROP SCHEMA {Sql.Name(schema)}");
        }
    }

    /// <summary>Closes the sessions at its end.</summary>
    public async Task<LinkRecord> RunAsync()
    {
        await using var self = this;
        _ = await Task.WhenAll(
            _sessions.Source.RunAsync(Snapshot.KeepOpenSql), _sessions.Cluster.RunAsync($"{Snapshot.KeepOpenSql}; {Session}"));
        var objects = new CopiedObjects(_sessions, ReportTables);
        var changes = new SourceChanges(_sessions.Source, await SourceLog.EndAsync(_sessions.Source));
        await ReadOnlySchemas.ReleaseAsync(_sessions.Cluster);
        await objects.BeginAsync();
        for (var spoiledPasses = 0; spoiledPasses < Attempts;)
        {
            var position = await TryAsync(objects, changes);
            if (position is not null)
            {
                return await FinishAsync(objects.Code) with { Position = position };
            }

            // A lock can last for hours, and is no reason to give up.
            if (_lockedTable is null)
            {
                spoiledPasses++;
            }

            await AwaitLockedTableAsync(changes);
        }

        throw LinkSessions.Refused(
            $"definitions of the source changed during each of {Attempts} passes; suspend such changes");
    }

    public ValueTask DisposeAsync() => _sessions.DisposeAsync();

    private void ReportTables(string work, int remaining) =>
        Remaining = remaining > 0 ? $"{Incomplete} (tables to {work}: {remaining})" : Incomplete;

    /// <summary>An ALTER can hold its lock for hours. No pass begins meanwhile, because a snapshot may delay clients.</summary>
    private async Task AwaitLockedTableAsync(SourceChanges changes)
    {
        while (_lockedTable is { } table)
        {
            var read = $"SELECT 1 FROM {Sql.Name(table)} LIMIT 0";
            var isLocked = await TimesOutAsync(_sessions.Source, read) || await TimesOutAsync(_sessions.Cluster, $"{read} FOR UPDATE");
            _lockedTable = isLocked ? table : null;
            await changes.AdvanceAsync(); // before the source purges its log
        }

        static async Task<bool> TimesOutAsync(TableReader server, string query)
        {
            try
            {
                _ = await server.RunAsync(query);
                return false;
            }
            catch (DbException e) when (TableReader.IsAltered(e))
            {
                return MysqlDriver.ErrorNumber(e) == LockErrors.Timeout;
            }
        }
    }

    /// <summary>DDL on the source can cause any error, so an error counts only if there was none, or if it comes again.</summary>
    private async Task<LinkPosition?> TryAsync(CopiedObjects objects, SourceChanges changes)
    {
        try
        {
            await CopyNewTablesAsync(objects, changes);
            return await PassAsync(objects, changes);
        }
        catch (Exception e)
            when (e is RefusedException { Refusal.Reason: RefusalReason.Unfit } || MysqlSession.IsServersAnswer(e))
        {
            await changes.AdvanceAsync();
            var isFirstTime = _errors.Add(e.Message);
            var hadDdl = changes.HasNewDefinitions || changes.Altered.Count > 0;
            var mayBeFromDdl = TableReader.IsAltered(e) || (isFirstTime && hadDdl);
            if (!mayBeFromDdl)
            {
                throw;
            }

            return null;
        }
    }

    private async Task CopyNewTablesAsync(CopiedObjects objects, SourceChanges changes)
    {
        if (!changes.HasNewDefinitions)
        {
            return;
        }

        var isFirst = objects.Tables.Count == 0;
        var fresh = await objects.RefreshAsync(changes);
        _done.ExceptWith(fresh);
        if (isFirst)
        {
            var rows = await RowCount.EstimateAsync(_sessions.Source);
            var copied = await RowCount.EstimateAsync(_sessions.Cluster);
            Rows = new RowCount(rows + (rows / PassSpeed), copied);
        }

        await new BulkCopy(_sessions, changes, Rows).RunAsync(fresh);
    }

    /// <summary>Returns the place at which all tables are equal; null: another pass is needed.</summary>
    private async Task<LinkPosition?> PassAsync(CopiedObjects objects, SourceChanges changes)
    {
        var sizes = await _sessions.Source.UseAsync(Catalog.SizesAsync);
        var foreignKeys = await _sessions.Cluster.UseAsync(Catalog.ForeignKeysAsync);
        var children = foreignKeys.Select(key => key.Child).ToList();
        await changes.AdvanceAsync();
        if (changes.HasNewDefinitions)
        {
            return null;
        }

        var access = LinkSessions.AccessTo(link.Source, node.OnSource);
        await using var snapshot = new Snapshot(_sessions.Source, access, [.. objects.Tables.Keys], foreignKeys, cancellation);
        var position = await BeginSnapshotAsync(snapshot, changes);
        await changes.AdvanceAsync(position);
        if (changes.HasNewDefinitions)
        {
            return null;
        }

        _volatile.UnionWith(Altered());
        _done.ExceptWith(Altered().Concat(children)); // the log lacks the rows of cascades
        _ = _done.RemoveWhere(changes.WasWritten);
        changes.Restart();
        var left = objects.Tables.Keys.Except(_done)
            .OrderBy(name => (!_volatile.Contains(name), sizes.GetValueOrDefault(name)))
            .ThenBy(name => name.Schema, StringComparer.Ordinal)
            .ToList();
        await foreach (var (name, table) in _sessions.Cluster.ShapesAsync(left))
        {
            await EqualiseAsync(name, table, objects.Tables[name], snapshot);

            // Some DDL shows in a snapshot without an error.
            await changes.AdvanceAsync();
            if (changes.EndedEarlierXa || !Altered().All(_done.Contains))
            {
                return null;
            }

            _ = _done.Add(name);
        }

        if (left.Find(name => !_done.Contains(name)) is { } lost)
        {
            throw LinkSessions.Refused($"the cluster has lost its copy of {lost}");
        }

        return position;

        IEnumerable<TableName> Altered() =>
            changes.Altered.SelectMany(name => SourceLog.TablesMatching(name, objects.Tables.Keys));
    }

    private async Task EqualiseAsync(TableName name, TableShape table, Definition definition, Snapshot snapshot)
    {
        var copier = new TableCopier(snapshot.ReaderOf(name), _sessions.Cluster, table) { Report = rows => Rows.Add(rows / PassSpeed) };
        try
        {
            await copier.EqualiseAsync(definition);
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == LockErrors.Timeout)
        {
            _lockedTable = name;
            _ = _volatile.Add(name);
            throw;
        }
    }

    /// <summary>The rows of a prepared XA transaction would be neither in the snapshot nor in the log after it.</summary>
    private async Task<LinkPosition> BeginSnapshotAsync(Snapshot snapshot, SourceChanges changes)
    {
        var seesXa = (await ServerProfile.ReadAsync(_sessions.Source)).May("XA_RECOVER_ADMIN");
        while (true)
        {
            var mustWait = await HasPreparedAsync();
            var position = mustWait ? null : await snapshot.TryBeginAsync();
            if (position is not null && !await HasPreparedAsync())
            {
                _snapshotObstacle = null;
                return position;
            }

            var isTooBusy = !mustWait && position is null;
            _snapshotObstacle = isTooBusy
                ? "the source is too busy to begin a snapshot; wait for a quieter time, or pause its writers for half a minute"
                : "an XA transaction is prepared on the source; commit it or roll it back";
            await changes.AdvanceAsync(); // before the source purges its log
            await Task.Delay(isTooBusy ? AfterBusySource : AfterPreparedXa, cancellation);
        }

        async Task<bool> HasPreparedAsync() =>
            seesXa && await _sessions.Source.RunAsync("XA RECOVER") is [_, ..];
    }

    /// <summary>Accounts are copied twice: a view needs its definer, and a grant needs its view.</summary>
    private async Task<LinkRecord> FinishAsync(List<Definition> code)
    {
        var source = await ServerProfile.ReadAsync(_sessions.Source);
        var cluster = await ServerProfile.ReadAsync(_sessions.Cluster);
        var zone = source.Zone.IsLike(cluster.Zone) ? ZoneOffsets.Keyword : source.ZoneName();
        var accounts = await CopyAccountsAsync(source, link.Accounts);
        var inZone = code.Select(
            one => one.TimeZone == ZoneOffsets.Keyword ? one with { TimeZone = zone } : one);
        await _sessions.Cluster.CreateAllAsync(inZone);
        await RunningEvents.ClearAsync(_sessions.Cluster);
        await ScheduledEvents.ObserveAsync(_sessions, source);
        _ = await ScheduledEvents.HoldBackAsync(_sessions.Cluster);
        await ReadOnlySchemas.CopyAsync(_sessions, source);
        await WayBack.CreateAccountAsync(_sessions);
        return link with { Accounts = await CopyAccountsAsync(source, accounts) };
    }

    private async Task<ImmutableSortedDictionary<string, string>> CopyAccountsAsync(
        ServerProfile source, ImmutableSortedDictionary<string, string> before)
    {
        var accounts = await SourceAccount.ReadAllAsync(_sessions.Source);
        var allOutdated = before.ToImmutableSortedDictionary(account => account.Key, _ => AccountCopy.Outdated);
        var plan = await AccountPlan.ReadAsync(_sessions, source, accounts);
        return await AccountCopy.RunAsync(_sessions, source, accounts, plan, allOutdated);
    }
}
