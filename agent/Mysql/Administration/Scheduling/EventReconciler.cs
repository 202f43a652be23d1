using System.Collections.Concurrent;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Administration;

/// <summary>
/// Gives each scheduled event of a writable server the state that its owner last gave it. The server knows that state unless an
/// applier ran the last statement, or that said DISABLE ON REPLICA. Then the log decides (<see cref="EventStates"/>).
/// </summary>
public sealed class EventReconciler
{
    private const string State =
        """
        SELECT @@global.read_only AS closed, @@global.event_scheduler = 'ON' AS runs, @@global.lower_case_table_names > 0 AS folds
        """;

    private readonly ConcurrentQueue<string> _notes = [];
    private EventLog _log = new();

    /// <summary>Returns when an undecided event was last changed; null: there is none.</summary>
    public static async Task<DateTimeOffset?> LastChangeAsync(DbConnection connection)
    {
        var answers = await connection.QueryAllAsync(
            """
            SET time_zone = '+00:00';
            SELECT COALESCE(FLOOR(UNIX_TIMESTAMP(MAX(LAST_ALTERED))), 0) AS at FROM information_schema.EVENTS
              WHERE STATUS NOT IN ('ENABLED', 'DISABLED')
            """);
        await connection.ExecuteAsync("SET time_zone = DEFAULT");
        return answers[^1][0].Number("at") is > 0 and var seconds ? DateTimeOffset.FromUnixTimeSeconds(seconds) : null;
    }

    /// <summary>For a server that has applied these statements without logging them. Only the events that they name change.</summary>
    public static async Task<Nothing> ApplyAsync(DbConnection connection, IEnumerable<(GtidSet Transaction, EventStatement Said)> logged)
    {
        var written = await DisabledEvents.ReadAsync(connection);
        var later = logged.Where(one => !written.AsOf.Contains(one.Transaction)).Select(one => one.Said);
        var states = new EventStates(written.Names, later, (await connection.RowAsync(State)).Flag("folds"));
        foreach (var row in await connection.QueryAsync(Events.All))
        {
            if (Events.IsUndecided(row) && states.IsInLog(Events.NameOf(row)))
            {
                _ = await SwitchAsync(connection, row, Runs(row, states));
            }
        }

        return default;
    }

    /// <summary>Sentences about events that were left off, each once.</summary>
    public IEnumerable<string> TakeNotes()
    {
        while (_notes.TryDequeue(out var note))
        {
            yield return note;
        }
    }

    /// <summary>Decides the undecided events, and records which ones are off. Returns how many were enabled.</summary>
    public async Task<int> SettleAsync(DbConnection connection)
    {
        var server = await connection.RowAsync(State);
        if (server.Flag("closed"))
        {
            return 0;
        }

        var written = await DisabledEvents.ReadAsync(connection);
        var states = new EventStates(written.Names, [], server.Flag("folds"));
        var switched = new Dictionary<TableName, (EventState Said, bool On)>();
        var failed = new Dictionary<TableName, int>();
        var all = await connection.QueryAsync(Events.All);
        if (!server.Flag("runs"))
        {
            // The scheduler disables an event after its last run without logging that, so a copy of the former leader would run it again.
            foreach (var row in all.Where(row => row.Flag("enabled") && row.Flag("is_over") && states.IsListed(Events.NameOf(row))))
            {
                _ = await SwitchAsync(connection, row, on: false);
            }
        }

        // An owner may change an event right before this does. The log shows that in the next round.
        while (all.Any(Events.IsUndecided) || switched.Count > 0)
        {
            states = new EventStates(written.Names, await _log.AfterAsync(connection, written.AsOf), server.Flag("folds"));
            var wrong = all.Where(row => !failed.ContainsKey(Events.NameOf(row)) && IsWrong(row)).ToList();
            if (wrong.Count == 0)
            {
                break;
            }

            foreach (var row in wrong)
            {
                var name = Events.NameOf(row);
                switched[name] = (states.Of(name), Runs(row, states));
                if (await SwitchAsync(connection, row, switched[name].On) is > 0 and var error)
                {
                    failed[name] = error;
                }
            }

            Note(wrong.Where(row => !failed.ContainsKey(Events.NameOf(row))), states);
            all = await connection.QueryAsync(Events.All);
        }

        if (!written.Names.SetEquals(all.Where(row => !row.Flag("enabled")).Select(Events.NameOf)) || failed.Count > 0)
        {
            await RecordAsync(connection, written, states, failed.Keys);
        }

        if (failed.Count > 0)
        {
            var names = string.Join(", ", failed.Select(one => $"{one.Key} (error {one.Value})"));
            throw new RefusedException(RefusalReason.Unfit, $"These events could not be switched on or off: {names}.");
        }

        _log = new EventLog();
        return switched.Count(one => one.Value.On);

        bool IsWrong(Row row) =>
            Events.IsUndecided(row)
            || (switched.TryGetValue(Events.NameOf(row), out var done) && done.Said != states.Of(Events.NameOf(row)));
    }

    /// <summary>
    /// MySQL disables an event whose schedule is over when it is defined or has run, and logs neither. Enabled, it would run at once.
    /// </summary>
    private static bool Runs(Row row, EventStates states)
    {
        var name = Events.NameOf(row);
        var wasDefinedLate = Events.IsUndecided(row) && row.Flag("was_over") && states.IsInLog(name);
        var hasEnded = row.Flag("is_over") && states.IsListed(name);
        return states.Of(name) == EventState.Enabled && !wasDefinedLate && !hasEnded;
    }

    /// <summary>Returns the number of the server's error; 0: it is done.</summary>
    private static async Task<int> SwitchAsync(DbConnection connection, Row row, bool on)
    {
        var error = 0;
        try
        {
            await connection.ExecuteAsync(Events.Switch(row, on));
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            error = MysqlDriver.ErrorNumber(e);
        }

        await connection.ExecuteAsync(Events.UseDriversCharacterSet);
        return error;
    }

    /// <summary>Commits only if other events are off than before. If one changes meanwhile, the next turn records it.</summary>
    private static async Task RecordAsync(DbConnection connection, DisabledEvents written, EventStates states, ICollection<TableName> stuck)
    {
        var off = await OffAsync();
        if (off is null || written.Names.SetEquals(off))
        {
            return;
        }

        var executed = await ServerFacts.ExecutedAsync(connection);
        if (await OffAsync() is { } again && again.SetEquals(off))
        {
            await new DisabledEvents(off, executed).ReplaceAsync(connection, written);
        }

        // Null: there is a new undecided event, for which the log is needed.
        async Task<HashSet<TableName>?> OffAsync()
        {
            var rows = (await connection.QueryAsync(Events.All)).Where(row => !row.Flag("enabled")).ToList();
            var isKnown = rows.TrueForAll(row => row.Flag("disabled") || stuck.Contains(Events.NameOf(row)));
            return isKnown ? [.. rows.Where(row => row.Flag("disabled") || !Runs(row, states)).Select(Events.NameOf)] : null;
        }
    }

    private void Note(IEnumerable<Row> decided, EventStates states)
    {
        var off = decided.Where(row => !Runs(row, states)).Select(Events.NameOf).ToLookup(states.Of, name => name.ToString());
        Add(EventState.DisabledOnReplica, "they were defined with DISABLE ON REPLICA, as a dump of a replica does for every event");
        Add(EventState.Enabled, "their schedule is over");

        void Add(EventState said, string why)
        {
            foreach (var names in off[said].Chunk(20))
            {
                _notes.Enqueue(
                    $"these events stay disabled, because {why}: {string.Join(", ", names.Select(PlainText.OneLine))};"
                    + " run ALTER EVENT … ENABLE for those that you need");
            }
        }
    }
}
