using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>
/// On a leader: knows the stop words of its full-text tables, for those who replay its log and cannot ask it: standbys and
/// restores. Thread-safe.
/// </summary>
/// <param name="readLog">Calls <see cref="Defined"/> for all that is logged.</param>
internal sealed class LeaderStopWords(IVerifiedNode node, CheckLedger ledger, Action readLog)
{
    private const int UnknownSchema = 1049;
    private const int UnknownTable = 1146;
    private const int LockTimeout = 1205;

    /// <summary>A caller waits no longer for a list of thousands of tables, or for a table that is locked.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();

    /// <summary>The tables that have to be read. True: the table was built anew or renamed.</summary>
    private readonly ConcurrentDictionary<TableName, bool> _unread = new();
    private readonly ConcurrentDictionary<TableName, string> _news = new();
    private ImmutableDictionary<TableName, string> _known = [];
    private long? _listedIn;
    private Task _reading = Task.CompletedTask;

    public void Defined(IEnumerable<TableName> tables) => tables.ToList().ForEach(table => _unread[table] = true);

    /// <summary>Reads the tables that were defined lately.</summary>
    public Task ContinueAsync(CancellationToken cancellation)
    {
        var role = node.Self?.Role;
        if (role == MemberRole.Follower)
        {
            _unread.Clear();
            _news.Clear();
        }

        return role == MemberRole.Leader ? Reading(listIn: null).WaitAsync(cancellation) : Task.CompletedTask;
    }

    /// <summary>The full-text tables that were built anew or renamed since the last call.</summary>
    /// <param name="afterDdl">Waits a moment for those that the log has now.</param>
    public async Task<ImmutableArray<TableStopWords>> TakeNewsAsync(bool afterDdl, CancellationToken cancellation)
    {
        if (afterDdl)
        {
            await ReadLoggedAsync(listIn: null, cancellation);
        }

        return [.. _news.Where(_news.TryRemove).Select(one => new TableStopWords(one.Key, one.Value))];
    }

    /// <summary>The tables that could be read so far, in the order of their names.</summary>
    public async Task<ImmutableArray<TableStopWords>> ListAsync(CancellationToken cancellation)
    {
        await ReadLoggedAsync(listIn: node.View!.Epoch, cancellation);
        return [.. _known.Select(one => new TableStopWords(one.Key, one.Value)).OrderBy(one => $"{one.Table}", StringComparer.Ordinal)];
    }

    /// <summary>On a standby's leader. Its followers then find the difference, and rebuild their own table.</summary>
    public async Task RebuildAsync(TableStopWords wanted, CancellationToken cancellation)
    {
        await using var server = new TableReader(node.Agent, cancellation) { LimitsScans = false };
        try
        {
            _ = await StopWords.RebuildUnloggedAsync(server, wanted);
        }
        finally
        {
            _unread[wanted.Table] = true;
        }

        ledger.UpdateChecks(checks => checks with { Rebuilt = DateTimeOffset.UtcNow, CopyAfter = DateTimeOffset.UtcNow });
        node.ReportEvent(new Reason("stop-words-taken", PlainText.OneLine($"{wanted.Table} was rebuilt with the primary's stop words")));
    }

    /// <summary>Null: the table is locked. A statement is logged before its commit, so the first query waits for that.</summary>
    private static async Task<string?> WordsOfAsync(TableReader server, TableName table)
    {
        try
        {
            var exists = await server.TryAsync($"SELECT 1 FROM {Sql.Name(table)} LIMIT 0", UnknownSchema, UnknownTable);
            var hasIndex = exists && (await StopWords.TablesAsync(server, table.Schema, table.Name)).Count > 0;
            return hasIndex ? await StopWords.OfAsync(server, table) : StopWords.NoIndex;
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            // Any other error is that of a view, or of a table that cannot be searched either.
            return MysqlDriver.ErrorNumber(e) == LockTimeout ? null : StopWords.NoIndex;
        }
    }

    private async Task ReadLoggedAsync(long? listIn, CancellationToken cancellation)
    {
        readLog();
        _ = await TwiceAsync().EndsWithinAsync(Patience, cancellation);

        // A reading that is under way may have passed these tables.
        async Task TwiceAsync()
        {
            await Reading(listIn);
            await Reading(listIn);
        }
    }

    /// <param name="listIn">The epoch for which all tables have to be known; null: only those that were defined.</param>
    private Task Reading(long? listIn)
    {
        lock (_gate)
        {
            var isDue = !_unread.IsEmpty || (listIn is not null && listIn != _listedIn);
            return _reading = _reading.IsCompleted && isDue ? Task.Run(() => ReadAsync(listIn, node.Life)) : _reading;
        }
    }

    private async Task ReadAsync(long? listIn, CancellationToken life)
    {
        await using var server = new TableReader(node.Agent, life);
        _ = await server.RunAsync("SET SESSION lock_wait_timeout = 2");
        if (listIn is not null && listIn != _listedIn)
        {
            _known = [];
            (await StopWords.TablesAsync(server)).ForEach(table => _unread.TryAdd(table, false));
            _listedIn = listIn;
        }

        foreach (var table in _unread.Keys)
        {
            // A statement that comes meanwhile enters the table again.
            _ = _unread.TryRemove(table, out var wasDefined);
            string? words = null;
            try
            {
                words = await WordsOfAsync(server, table);
            }
            finally
            {
                _known = words is null or StopWords.NoIndex ? _known.Remove(table) : _known.SetItem(table, words);
                _ = words is null && _unread.TryAdd(table, wasDefined);
            }

            if (wasDefined && words is not (null or StopWords.NoIndex))
            {
                _news[table] = words;
            }
        }
    }
}
