using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>Reads the stop words of each table that the leader's log defines. Thread-safe.</summary>
/// <param name="numberings">Calls <see cref="Defined"/> for what it reads.</param>
internal sealed class LeaderStopWords(IVerifiedNode node, CheckLedger ledger, NumberingJob numberings) : ILeaderStopWords
{
    /// <summary>The archived log waits no longer for a table that is locked. Its words are then in a later object.</summary>
    private static readonly TimeSpan NewsPatience = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ListPatience = TimeSpan.FromSeconds(2);

    /// <summary>A primary posts its note, and a standby reads it, every five seconds.</summary>
    private static readonly TimeSpan UntilSettled = TimeSpan.FromSeconds(12);

    private readonly Lock _gate = new();

    /// <summary>The tables that have to be read. True: the table was built anew or renamed.</summary>
    private readonly ConcurrentDictionary<TableName, bool> _unread = new();
    private readonly ConcurrentDictionary<TableName, string> _news = new();
    private readonly ConcurrentDictionary<TableName, string> _known = new();
    private long? _listedIn;
    private long _builtAt;
    private bool _isAllRead = true;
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

        // With nothing to read, the last reading may be one that failed under an earlier mysqld.
        var hasWork = role == MemberRole.Leader && !(_unread.IsEmpty && _reading.IsCompleted);
        return hasWork ? Reading(listIn: null).WaitAsync(cancellation) : Task.CompletedTask;
    }

    public async Task<ImmutableArray<TableStopWords>> TakeNewsAsync(bool afterDdl, CancellationToken cancellation)
    {
        if (afterDdl)
        {
            _ = await ReadLoggedAsync(listIn: null).EndsWithinAsync(NewsPatience, cancellation);
        }

        return [.. _news.Where(_news.TryRemove).Select(one => new TableStopWords(one.Key, one.Value))];
    }

    public async Task<StopWordList> ListAsync(CancellationToken cancellation)
    {
        var reading = ReadLoggedAsync(listIn: node.View!.Epoch);
        _ = await reading.EndsWithinAsync(ListPatience, cancellation);
        var isComplete = reading is { IsCompletedSuccessfully: true, Result: true };
        var tables = _known.Select(one => new TableStopWords(one.Key, one.Value)).OrderBy(one => $"{one.Table}", StringComparer.Ordinal);
        return new StopWordList([.. tables], isComplete && Stopwatch.GetElapsedTime(_builtAt) > UntilSettled);
    }

    public async Task RebuildAsync(TableStopWords wanted, CancellationToken cancellation)
    {
        // The rebuild may end this server, and the next leader has to know that.
        ledger.UpdateChecks(checks => checks with { UnfinishedRebuild = DateTimeOffset.UtcNow });
        await using var server = new TableReader(node.Agent, cancellation) { LimitsScans = false };
        var outcome = await Outcomes.OfAsync(() => StopWords.RebuildUnloggedAsync(server, wanted), () => "a rebuild");
        if (outcome is not Outcome<Nothing>.Done)
        {
            // MySQL's message may quote a row.
            var why = outcome is Outcome<Nothing>.Failed failed ? $"MySQL's error {failed.ErrorNumber}" : ServerCalls.Sentence(outcome);
            node.ReportFailure("the primary's stop words", why);
            return;
        }

        _news[wanted.Table] = _known[wanted.Table] = wanted.Words;
        ledger.UpdateChecks(checks => checks with { UnfinishedRebuild = null, Rebuilt = DateTimeOffset.UtcNow });
        node.ReportEvent(
            new Reason(EventCodes.StopWordsTaken, PlainText.OneLine($"{wanted.Table} was rebuilt with the primary's stop words")));
    }

    /// <summary>False: a table of those that are logged now was locked.</summary>
    private async Task<bool> ReadLoggedAsync(long? listIn)
    {
        numberings.Read();

        // A reading that is under way may have begun before the last tables were defined.
        await _reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Reading(listIn);
        return _isAllRead && (listIn is null || listIn == _listedIn);
    }

    /// <param name="listIn">The epoch for which all tables have to be known; null: only those that were defined.</param>
    private Task Reading(long? listIn)
    {
        lock (_gate)
        {
            var wantsList = listIn is not null && listIn != _listedIn;
            if (_reading.IsCompleted && (wantsList || !_unread.IsEmpty))
            {
                _reading = Task.Run(() => ReadAsync(wantsList ? listIn : null, node.Life));
            }

            return _reading;
        }
    }

    private async Task ReadAsync(long? listIn, CancellationToken life)
    {
        await using var server = new TableReader(node.Agent, life);
        if (listIn is not null)
        {
            _known.Clear();
            (await StopWords.TablesAsync(server)).ForEach(table => _unread.TryAdd(table, false));
            _listedIn = listIn;
        }

        // A statement that comes later enters its table again.
        var left = _unread.Where(_unread.TryRemove).ToDictionary();
        try
        {
            var isCommitted = await numberings.AwaitCommitAsync(server);
            foreach (var (table, wasBuilt) in isCommitted ? left.ToList() : [])
            {
                var hasIndex = (await StopWords.TablesAsync(server, table.Schema, table.Name)).Count > 0;
                if ((hasIndex ? await StopWords.OfAsync(server, table) : StopWords.NoIndex) is { } words)
                {
                    Note(table, words, wasBuilt);
                    _ = left.Remove(table);
                }
            }
        }
        finally
        {
            left.ToList().ForEach(one => _unread.TryAdd(one.Key, one.Value));
            _isAllRead = left.Count == 0;
        }
    }

    private void Note(TableName table, string words, bool wasBuilt)
    {
        if (words == StopWords.NoIndex)
        {
            _ = _known.TryRemove(table, out _);
            return;
        }

        _known[table] = words;
        if (wasBuilt)
        {
            _news[table] = words;
            _builtAt = Stopwatch.GetTimestamp();
        }
    }
}
